import { messageOf } from '@lictor/base';
import { type Clock, type Logger, type Random, sleep } from '@lictor/protocol';
import { tokenRefusalOf } from '@lictor/sdk/internal';
import type { Read } from './control-plane.ts';

export interface WatchDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** Called when the agent begins to refuse the token. The next value means that it accepts the token again. */
  readonly onDenied?: (reason: string) => void;
}

/** When a read returns sooner than this without a change, the next one is delayed, so that the loop cannot spin. */
const MIN_ROUND_MS = 10;

/** Polling interval for reads that cannot block. A connection that a new intention denies must end within a second. */
const POLL_MS = 500;

const RETRY_STEP_MS = 5000;
const MAX_RETRY_MS = 180_000;
/** The pause after a denial does not grow, so that a right that is granted again takes effect soon. */
const DENIED_RETRY_MS = 2000;

/**
 * Reads repeatedly until aborted and passes each new value to `onValue`. While the agent is unreachable, `onValue` is not called, so the
 * caller keeps the last good value. Each failed read is logged, and a lasting denial once.
 */
export function watch<T>(what: string, read: Read<T>, deps: WatchDeps, signal: AbortSignal, onValue: (value: T) => void): void {
  void run(what, read, deps, signal, onValue);
}

async function run<T>(what: string, read: Read<T>, deps: WatchDeps, signal: AbortSignal, onValue: (value: T) => void): Promise<void> {
  let cursor: string | undefined;
  let attempt = 0;
  let denial: string | undefined;
  while (!signal.aborted) {
    const startedMs = deps.clock.monotonic();
    try {
      const reading = await read(cursor, signal);
      if (signal.aborted) return;
      if (attempt > 0) deps.logger.info('agent is back', { watch: what });
      attempt = 0;
      denial = undefined;
      if (reading.cursor !== cursor) {
        cursor = reading.cursor;
        onValue(reading.value);
      } else if (deps.clock.monotonic() - startedMs < MIN_ROUND_MS) {
        await sleep(deps.clock, MIN_ROUND_MS, signal);
      }
      if (reading.isUnindexed === true) await sleep(deps.clock, POLL_MS, signal);
    } catch (error) {
      if (signal.aborted) return;
      const reason = tokenRefusalOf(error);
      const retryMs = reason === undefined ? retryDelayMs(++attempt, deps) : DENIED_RETRY_MS;
      if (reason === undefined) report(what, error, retryMs, cursor !== undefined, deps.logger);
      else if (reason !== denial) {
        denial = reason;
        report(what, reason, retryMs, false, deps.logger);
        deps.onDenied?.(reason);
      }
      // Indexes may have been reset during the outage, so the next read must not block.
      cursor = undefined;
      await sleep(deps.clock, retryMs, signal).catch(() => undefined);
    }
  }
}

function report(what: string, error: unknown, retryMs: number, hasValue: boolean, logger: Logger): void {
  const message = messageOf(error);
  const keeping = hasValue ? { note: 'serving with the last good data' } : {};
  logger.error('Watch errored', { type: what, error: message, retry: `${Math.round(retryMs / 1000)}s`, ...keeping });
}

/** Retries as Consul's watches do, after 5 s times the attempt squared and at most 180 s. Jitter shortens the delay by up to a quarter. */
function retryDelayMs(attempt: number, { random }: WatchDeps): number {
  const fullMs = Math.min(RETRY_STEP_MS * attempt * attempt, MAX_RETRY_MS);
  return fullMs * (1 - random.float() / 4);
}
