import { LictorError } from '../errors.ts';
import type { Clock, Random } from '@lictor/base';

/** Errors which mean that the call was not executed, so another server can be asked. */
const NOT_DONE: ReadonlySet<string> = new Set(['no-leader', 'unavailable']);

/**
 * Whether a call can be sent again after this error.
 * @param isRepeatable whether that is harmless when the first call was carried out (`METHODS`)
 */
export function mayRepeat({ code }: LictorError, isRepeatable: boolean): boolean {
  return NOT_DONE.has(code) || (code === 'outcome-unknown' && isRepeatable);
}

export interface PauseOptions {
  /** The longest allowed pause, in ms. */
  readonly atMostMs: number;
  /** The average length of the pause, in ms. */
  readonly meanMs: number;
  /** Registers a listener whose call ends the pause early. @returns a function that removes it */
  readonly onChange: (listener: () => void) => () => void;
  readonly signal: AbortSignal | undefined;
}

/** Waits between two attempts for a random time, or until `onChange` reports a change. @throws LictorError `cancelled` */
export function pauseBeforeRetry(clock: Clock, random: Random, { atMostMs, meanMs, onChange, signal }: PauseOptions): Promise<void> {
  return new Promise((resolve, reject) => {
    const finish = (end: () => void): void => {
      timer.cancel();
      unsubscribe();
      signal?.removeEventListener('abort', onAbort);
      end();
    };
    const onAbort = (): void => finish(() => reject(new LictorError('cancelled', 'request cancelled')));
    const timer = clock.setTimer(Math.min(atMostMs, meanMs * (0.5 + random.float())), () => finish(resolve));
    const unsubscribe = onChange(() => finish(resolve));
    if (signal?.aborted === true) onAbort();
    else signal?.addEventListener('abort', onAbort, { once: true });
  });
}
