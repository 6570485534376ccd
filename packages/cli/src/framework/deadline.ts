import type { Clock } from '@lictor/base';

/** Gives `action` a signal that aborts with `parent` or after `limitMs`. @throws Error that names the limit when the time has run out */
export async function withDeadline<T>(
  clock: Clock,
  limitMs: number,
  parent: AbortSignal,
  action: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const late = new AbortController();
  const timer = clock.setTimer(limitMs, () => late.abort());
  try {
    return await action(AbortSignal.any([parent, late.signal]));
  } catch (cause) {
    throw late.signal.aborted ? new Error(`no answer within ${Math.round(limitMs / 1000)} s`, { cause }) : cause;
  } finally {
    timer.cancel();
  }
}
