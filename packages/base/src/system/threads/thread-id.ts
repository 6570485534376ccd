import { readlinkSync, statSync } from 'node:fs';
import { basename } from 'node:path';
import { threadId } from 'node:worker_threads';

let ownId: number | undefined;

/** Identifies this thread in its process, and is never 0. It is the kernel's ID on Linux, and a negative number where there is no `/proc`. */
export function ownThreadId(): number {
  try {
    return (ownId ??= Number(basename(readlinkSync('/proc/thread-self'))));
  } catch {
    return (ownId = -1 - threadId);
  }
}

/** Asks the kernel, because a thread that is blocked gets no event. @returns undefined when that cannot be known */
export function hasThreadEnded(id: number): boolean | undefined {
  try {
    return id < 0 ? undefined : statSync(`/proc/self/task/${id}`, { throwIfNoEntry: false }) === undefined;
  } catch {
    return undefined;
  }
}
