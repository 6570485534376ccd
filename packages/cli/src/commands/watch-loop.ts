import { type Backoff, type BlockingQuery, type Clock, followQuery, longestBackoffMs } from '@lictor/base';
import { type Answer, type QueryOptions, stringifyJson } from '@lictor/sdk';
import { indexCursorOf } from '@lictor/sdk/internal';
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

/** Consul defines the pauses of a watch exactly and prints them, so they have no jitter. */
const RETRY_BACKOFF: Backoff = { firstMs: 5_000, maxMs: 180_000, growth: 'square' };
/** The shortest time between two queries that return the same index. A query that returned sooner did not block. */
const IDLE_INTERVAL_MS = 1_000;

/**
 * Yields the first answer of a blocking query, and then each answer with another value, until the signal aborts. Unlike the SDK's `watch`, it
 * compares the values, because a handler must not run when only the index has changed.
 */
export async function* watchChanges(ask: WatchQuery, options: WatchLoopOptions): AsyncGenerator<Answer<unknown>, void, void> {
  const { type, query, signal, clock, onError } = options;
  // A service of the agent is no replicated state, so it has a hash and no index.
  const isByHash = type === 'agent_service';
  let lastIndex = '';
  let lastText: string | undefined;
  const blockingQuery: BlockingQuery<Answer<unknown>> = {
    ask: (cursor) =>
      ask({ ...query, signal, ...(cursor !== undefined && (isByHash ? { hash: String(cursor) } : { index: cursor })) }, lastIndex),
    cursorOf: ({ meta }) => (isByHash ? meta.contentHash : indexCursorOf(meta)),
    onFailure(error, failures) {
      const retryMs = longestBackoffMs(RETRY_BACKOFF, failures);
      onError(error, retryMs);
      return retryMs;
    },
    idleIntervalMs: IDLE_INTERVAL_MS,
  };
  for await (const { answer } of followQuery(blockingQuery, clock, signal)) {
    lastIndex = answer.meta.indexText;
    const value = sortMaps(answer.value, type === 'services');
    const text = stringifyJson(value);
    const hasNoNewEvent = type === 'event' && lastText !== undefined && text === '[]';
    if (text === lastText || hasNoNewEvent) continue;
    lastText = text;
    yield { ...answer, value };
  }
}
