import { sleep } from '@lictor/base';
import type { LictorClient } from '../client.ts';
import { isRetryable } from '../errors.ts';
import type { Answer, QueryOptions } from '../query.ts';

export interface MonitorOptions {
  /** Consecutive failed reads that are retried. With 0 the first one counts as a loss. */
  readonly retries: number;
  readonly retryMs: number;
  /** Ends the monitor when the lock is released. */
  readonly signal: AbortSignal;
}

/** Reads with blocking, consistent queries. Resolves when `isHeld` returns false or `signal` is aborted. */
export async function monitor<T>(
  client: LictorClient,
  query: (options: QueryOptions) => Promise<Answer<T>>,
  isHeld: (value: T) => boolean,
  options: MonitorOptions,
): Promise<void> {
  const { signal, retryMs } = options;
  let index = 0;
  let retries = options.retries;
  while (!signal.aborted) {
    try {
      const { value, meta } = await query({ consistency: 'consistent', signal, ...(index > 0 ? { index } : {}) });
      if (!isHeld(value)) return;
      index = meta.index;
      retries = options.retries;
    } catch (error) {
      if (signal.aborted || retries <= 0 || !isRetryable(error)) return;
      retries--;
      index = 0;
      await sleep(client.clock, retryMs, signal).catch(() => undefined);
    }
  }
}
