import { sleep } from '@lictor/base';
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
  const { clock } = deps;
  let beganMs = 0;
  let hurry = new AbortController();
  const leftOf = (intervalMs: number): number => Math.max(0, beganMs + intervalMs - clock.monotonic());
  let round = 0;
  const read: Read<readonly CheckServiceNode[]> = async (cursor) => {
    if (cursor !== undefined) await sleep(clock, leftOf(POLL_MS), hurry.signal).catch(() => sleep(clock, leftOf(MIN_POLL_MS), signal));
    signal.throwIfAborted();
    beganMs = clock.monotonic();
    hurry = new AbortController();
    const value = await execute(signal);
    // The order of the instances is random, so comparing results would not detect a change. Each result gets a new cursor.
    return { value, cursor: String(++round) };
  };
  const pollNow = (): void => hurry.abort('poll now');
  signal.addEventListener('abort', pollNow, { once: true });
  watch(name, read, deps, signal, onInstances);
  return { pollNow };
}
