import type { Clock } from '@lictor/base';

export interface Deadline {
  /** Aborts at the deadline or with the caller's signal. */
  readonly signal: AbortSignal;
  readonly isOver: () => boolean;
  end(): void;
}

/** The deadline of one probe. The caller calls `end` when the probe is done. */
export function startDeadline(clock: Clock, timeoutMs: number, outer: AbortSignal): Deadline {
  const controller = new AbortController();
  let isOver = false;
  const timer = clock.setTimer(timeoutMs, () => {
    isOver = true;
    controller.abort(new Error('context deadline exceeded'));
  });
  const onAbort = (): void => controller.abort(outer.reason);
  if (outer.aborted) onAbort();
  else outer.addEventListener('abort', onAbort, { once: true });
  return {
    signal: controller.signal,
    isOver: () => isOver,
    end: () => {
      timer.cancel();
      outer.removeEventListener('abort', onAbort);
    },
  };
}
