import { type Clock, sleep } from './ports/clock.ts';

/** The state past which a query blocks. A number is an index, which only grows. A string is a hash, which has no order. */
export type Cursor = number | string;

export interface BlockingQuery<Answer> {
  /** The cursor of an answer that the caller already has, so that even the first query blocks. Default: none. */
  readonly initialCursor?: Cursor | undefined;
  /** Makes one query. Without a cursor it must not block. */
  ask(cursor: Cursor | undefined): Promise<Answer>;
  /** Returns the cursor of an answer. 0 and the empty string mean that the next query cannot block. */
  cursorOf(answer: Answer): Cursor;
  /**
   * Is called after each failed query, with the number of failures in a row.
   * @returns the pause before the next query in ms, usually from `backoffMs`
   */
  onFailure(error: unknown, failures: number): number;
  /** Whether the cursor is still valid after this error. Default: it is not, because the indexes may have been reset meanwhile. */
  keepsCursor?(error: unknown): boolean;
  /** The shortest time in ms from the start of a query that brought news to the next query, which gathers a burst of changes. Default: 0. */
  readonly newsIntervalMs?: number;
  /** The same for a query that brought no news or cannot block, so that a server that does not block is not asked in a busy loop. */
  readonly idleIntervalMs: number;
}

export interface QueryRound<Answer> {
  readonly answer: Answer;
  /** False when the answer has the cursor that the query was sent with, as after the end of its wait time. */
  readonly isNews: boolean;
}

/**
 * Repeats a blocking query until the signal aborts, and yields every answer. Failures never end it. When an index goes back, as after the
 * restore of a snapshot, the next query starts from the beginning ("Implementation Details" in Consul's documentation of blocking queries).
 */
export async function* followQuery<Answer>(
  query: BlockingQuery<Answer>,
  clock: Clock,
  signal: AbortSignal | undefined,
): AsyncGenerator<QueryRound<Answer>, void, void> {
  const isAborted = (): boolean => signal?.aborted === true;
  let cursor = query.initialCursor;
  let failures = 0;
  while (!isAborted()) {
    const startedMs = clock.monotonic();
    let answer: Answer;
    try {
      answer = await query.ask(cursor);
    } catch (error) {
      if (isAborted()) return;
      if (query.keepsCursor?.(error) !== true) cursor = undefined;
      await pause(clock, query.onFailure(error, ++failures), signal);
      continue;
    }
    if (isAborted()) return;
    failures = 0;
    const current = query.cursorOf(answer);
    const isNews = current !== cursor;
    cursor = canBlockPast(current, cursor) ? current : undefined;
    yield { answer, isNews };
    const intervalMs = isNews && cursor !== undefined ? (query.newsIntervalMs ?? 0) : query.idleIntervalMs;
    await pause(clock, startedMs + intervalMs - clock.monotonic(), signal);
  }
}

function canBlockPast(current: Cursor, previous: Cursor | undefined): boolean {
  if (typeof current === 'string') return current !== '';
  return current > 0 && (typeof previous !== 'number' || current >= previous);
}

async function pause(clock: Clock, delayMs: number, signal: AbortSignal | undefined): Promise<void> {
  if (delayMs > 0) await sleep(clock, delayMs, signal).catch(() => undefined);
}
