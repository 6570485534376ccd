import { type Backoff, type BlockingQuery, backoffMs, type Clock, type Cursor, followQuery, type Random } from '@lictor/base';
import { keepProcessAlive, systemClock, systemRandom } from '@lictor/base/system';
import { TransportError } from './errors.ts';
import type { Answer, QueryMeta, QueryOptions } from './query.ts';

export interface WatchOptions {
  /** Ends the iteration, and cancels the query in progress. Default: the watch runs until the caller leaves its loop. */
  readonly signal?: AbortSignal;
  /** The longest time that one query blocks, in ms. Default: the server's 300,000. */
  readonly waitMs?: number;
  /** The clock for the pauses between queries. Default: the system's. */
  readonly clock?: Clock;
  /** The source of the jitter in the pauses after failures. Default: the system's. */
  readonly random?: Random;
  /**
   * Is called after every failed query, with the pause before the next one. The pause grows from at most 1 s to at most 3 minutes. Default:
   * failures are not reported.
   */
  readonly onError?: (error: unknown, retryInMs: number) => void;
}

/** The pause after a failure grows with the square of the number of failures, as for Consul's watches. */
const RETRY_BACKOFF: Backoff = { firstMs: 1_000, maxMs: 180_000, growth: 'square', jitter: 0.5 };
/** The shortest time between two queries, because changes may come in bursts. */
const NEWS_INTERVAL_MS = 10;
/** The shortest time between two queries that returned no change, in case the server does not block. */
const IDLE_INTERVAL_MS = 1_000;

/**
 * Repeats a blocking query and yields the first answer and each later one whose index has changed. The index is reset when it goes backwards
 * (after a restored snapshot or with a new cluster) or is 0. Failures never end the watch; they are retried with growing, jittered delays.
 * See "Implementation Details" in Consul's documentation of blocking queries.
 *
 *     for await (const { value } of watch((query) => client.health.service('web', query), { signal })) ...
 */
export function watch<T>(
  query: (options: QueryOptions) => Promise<Answer<T>>,
  options: WatchOptions = {},
): AsyncGenerator<Answer<T>, void, void> {
  return followChanges((index, common) => query(index === undefined ? common : { ...common, index }), indexCursorOf, options);
}

/** Does what `watch` does for GET /v1/agent/service/:id, which blocks by content hash. */
export function watchHash<T>(
  query: (options: QueryOptions) => Promise<Answer<T>>,
  options: WatchOptions = {},
): AsyncGenerator<Answer<T>, void, void> {
  return followChanges(
    (hash, common) => query(hash === undefined ? common : { ...common, hash: String(hash) }),
    ({ contentHash }) => contentHash,
    options,
  );
}

/** Returns the index of an answer. One above 2^53 stays text: such indexes come from /v1/event/list, and are hashes without an order. */
export function indexCursorOf({ index, indexText }: QueryMeta): Cursor {
  return Number(indexText) > Number.MAX_SAFE_INTEGER ? indexText : index;
}

async function* followChanges<T>(
  ask: (cursor: Cursor | undefined, common: QueryOptions) => Promise<Answer<T>>,
  cursorOf: (meta: QueryMeta) => Cursor,
  { signal, waitMs, clock = systemClock, random = systemRandom, onError }: WatchOptions,
): AsyncGenerator<Answer<T>, void, void> {
  const query: BlockingQuery<Answer<T>> = {
    ask: (cursor) => ask(cursor, { ...(waitMs !== undefined && { waitMs }), ...(signal !== undefined && { signal }) }),
    cursorOf: ({ meta }) => cursorOf(meta),
    onFailure(error, failures) {
      const retryInMs = backoffMs(RETRY_BACKOFF, failures, random);
      onError?.(error, retryInMs);
      return retryInMs;
    },
    // A TransportError says only that the connection is dead, so the cursor is still valid.
    keepsCursor: (error) => error instanceof TransportError,
    newsIntervalMs: NEWS_INTERVAL_MS,
    idleIntervalMs: IDLE_INTERVAL_MS,
  };
  const rounds = followQuery(query, clock, signal);
  for (;;) {
    const { done, value: round } = await keepProcessAlive(rounds.next());
    if (done) return;
    if (round.isNews) yield round.answer;
  }
}
