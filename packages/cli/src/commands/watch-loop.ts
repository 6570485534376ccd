import { type Clock, sleep } from '@lictor/protocol';
import type { Answer, QueryOptions } from '@lictor/sdk';
import { stringifyJson } from '@lictor/sdk/internal';
import { sortMaps } from '../text/go-maps.ts';
import type { WatchQuery } from './watch-plan.ts';

export interface WatchLoopOptions {
  /** The value of -type. */
  readonly type: string;
  /** The options of every query. */
  readonly query: QueryOptions;
  readonly signal: AbortSignal;
  readonly clock: Clock;
  /** Called after each failure; the watch continues after `retryMs`. */
  readonly onError: (error: unknown, retryMs: number) => void;
}

/** The pause after a failure, as in Consul: 5 s times the square of the number of failures, at most 3 minutes. */
const RETRY_MS = 5_000;
const LONGEST_RETRY_MS = 180_000;
/** The shortest time between two queries without a change. A query that returned sooner did not block. */
const SHORTEST_WAIT_MS = 1_000;

/**
 * Yields the first answer of a blocking query, then each different one, until the signal aborts. When the index goes back, the query starts
 * again from the beginning (Consul's documentation of blocking queries, "Implementation Details").
 */
export async function* watchChanges(ask: WatchQuery, options: WatchLoopOptions): AsyncGenerator<Answer<unknown>, void, void> {
  const { type, query, signal, clock, onError } = options;
  let index = '';
  let seenIndex = '';
  let lastText: string | undefined;
  for (let failures = 0; !signal.aborted; ) {
    const startedMs = clock.monotonic();
    let answer: Answer<unknown>;
    try {
      answer = await ask({ ...query, signal, ...(index === '' ? {} : { index }) }, seenIndex);
      failures = 0;
    } catch (error) {
      if (signal.aborted) return;
      failures++;
      index = '';
      const retryMs = Math.min(RETRY_MS * failures * failures, LONGEST_RETRY_MS);
      onError(error, retryMs);
      await pause(clock, retryMs, signal);
      continue;
    }
    const next = answer.meta.indexText;
    const value = sortMaps(answer.value, type === 'services');
    const text = stringifyJson(value);
    const isNews = text !== lastText && !(type === 'event' && lastText !== undefined && isEmptyList(value));
    const hasMoved = next !== index;
    index = isBefore(next, index) || Number(next) === 0 ? '' : next;
    seenIndex = next;
    if (isNews) {
      lastText = text;
      yield { ...answer, value };
    } else if (index === '' || !hasMoved) await pause(clock, startedMs + SHORTEST_WAIT_MS - clock.monotonic(), signal);
  }
}

async function pause(clock: Clock, delayMs: number, signal: AbortSignal): Promise<void> {
  if (delayMs > 0) await sleep(clock, delayMs, signal).catch(() => undefined);
}

function isEmptyList(value: unknown): boolean {
  return Array.isArray(value) && value.length === 0;
}

/** True when the index went back. Indexes beyond 2^53 never do: those of events are hashes without an order. */
function isBefore(next: string, previous: string): boolean {
  return /^\d{1,15}$/.test(next) && /^\d{1,15}$/.test(previous) && Number(next) < Number(previous);
}
