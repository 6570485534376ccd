import type { Clock } from '@lictor/base';
import type { CheckServiceNode } from '@lictor/protocol/internal';
import type { Read } from '../control-plane/control-plane.ts';
import { watch, type WatchDeps } from '../control-plane/watch.ts';

/** Prepared queries do not support blocking, so they are executed at this interval. */
const POLL_MS = 30_000;
/** The shortest interval, used when the found instances do not accept connections. */
const MIN_POLL_MS = 1_000;

export interface QueryPoll {
  /** Executes the query soon, because there are no instances or none accepts connections. */
  pollNow(): void;
}

/**
 * Executes a prepared query repeatedly until aborted, and passes each result to `onInstances`. While the agent is unreachable, the caller
 * keeps the last result.
 */
export function pollQuery(
  name: string,
  execute: (signal: AbortSignal) => Promise<readonly CheckServiceNode[]>,
  deps: WatchDeps,
  signal: AbortSignal,
  onInstances: (instances: readonly CheckServiceNode[]) => void,
): QueryPoll {
  const pollTimer = new PollTimer(deps.clock, signal);
  let round = 0;
  const read: Read<readonly CheckServiceNode[]> = async (cursor) => {
    if (cursor !== undefined) await pollTimer.wait();
    pollTimer.begin();
    const value = await execute(signal);
    // The order of the instances is random, so comparing results would not detect a change. Each result gets a new cursor.
    return { value, cursor: String(++round) };
  };
  watch(name, read, deps, signal, onInstances);
  return { pollNow: () => pollTimer.pollNow() };
}

/** Times the pause between two executions, which `pollNow` shortens. */
class PollTimer {
  readonly #clock: Clock;
  readonly #signal: AbortSignal;
  #beganMs = 0;
  #isPollDue = false;
  #replan: (() => void) | undefined;

  constructor(clock: Clock, signal: AbortSignal) {
    this.#clock = clock;
    this.#signal = signal;
  }

  begin(): void {
    this.#beganMs = this.#clock.monotonic();
    this.#isPollDue = false;
  }

  pollNow(): void {
    if (this.#isPollDue) return;
    this.#isPollDue = true;
    this.#replan?.();
  }

  /** @throws when aborted */
  wait(): Promise<void> {
    return new Promise((resolve, reject) => {
      const plan = () => {
        const untilMs = this.#beganMs + (this.#isPollDue ? MIN_POLL_MS : POLL_MS);
        return this.#clock.setTimer(Math.max(0, untilMs - this.#clock.monotonic()), () => end(resolve));
      };
      const end = (settle: () => void): void => {
        timer.cancel();
        this.#replan = undefined;
        this.#signal.removeEventListener('abort', onAbort);
        settle();
      };
      const onAbort = (): void => end(() => reject(new Error('aborted')));
      let timer = plan();
      this.#replan = () => {
        timer.cancel();
        timer = plan();
      };
      this.#signal.addEventListener('abort', onAbort, { once: true });
      if (this.#signal.aborted) onAbort();
    });
  }
}
