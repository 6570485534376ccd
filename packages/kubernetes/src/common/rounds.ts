import { type Backoff, backoffMs, messageOf, sleep } from '@lictor/base';
import type { WorkQueueDeps } from '../api/work-queue.ts';

/** The time between two comparisons with the servers, which find what a person or a restore has changed there. */
export const ROUND_MS = 30_000;
const RETRY_BACKOFF: Backoff = { firstMs: 200, maxMs: 5000 };

/**
 * Runs `round` now and then every `ROUND_MS`, until the signal aborts. A round that fails is repeated sooner, and logged as `failure`.
 * @returns a promise that resolves when the first round has succeeded, and never rejects
 */
export function repeatRounds(round: (isFirst: boolean) => Promise<void>, failure: string, deps: WorkQueueDeps): Promise<void> {
  const { clock, random, logger, signal } = deps;
  const first = Promise.withResolvers<void>();
  const loop = async (): Promise<void> => {
    for (let isFirst = true, failures = 0; !signal.aborted; ) {
      const startedMs = clock.monotonic();
      try {
        await round(isFirst);
        first.resolve();
        [isFirst, failures] = [false, 0];
      } catch (error) {
        if (!signal.aborted) logger[failures++ === 0 ? 'warn' : 'debug'](failure, { error: messageOf(error) });
      }
      const pauseMs = failures > 0 ? backoffMs(RETRY_BACKOFF, failures, random) : startedMs + ROUND_MS - clock.monotonic();
      await sleep(clock, Math.max(pauseMs, RETRY_BACKOFF.firstMs), signal).catch(() => undefined);
    }
  };
  void loop();
  return first.promise;
}

/** Visits the keys evenly over one round, so that a queue is never so full of them that a real change has to wait. */
export async function spreadOverRound(
  keys: ReadonlySet<string>,
  visit: (key: string) => void,
  { clock, signal }: WorkQueueDeps,
): Promise<void> {
  const startedMs = clock.monotonic();
  for (const [position, key] of [...keys].entries()) {
    const pauseMs = startedMs + (position * ROUND_MS) / keys.size - clock.monotonic();
    if (pauseMs > 0) await sleep(clock, pauseMs, signal);
    visit(key);
  }
}
