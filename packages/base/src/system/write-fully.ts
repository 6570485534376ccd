import { setTimeout as sleep } from 'node:timers/promises';
import { type Backoff, longestBackoffMs } from '../backoff.ts';
import { errorCodeOf } from '../unknown.ts';

const RETRY: Backoff = { firstMs: 1, maxMs: 100 };

/**
 * Writes all bytes to a non-blocking descriptor, and pauses while its reader has no room. A blocking write in the thread pool would take a
 * thread from the disks, and would keep the process from exiting.
 * @param writeSome Returns how many bytes it has written
 */
export async function writeFully(bytes: Uint8Array, writeSome: (bytes: Uint8Array) => number | Promise<number>): Promise<void> {
  let failures = 0;
  for (let rest = bytes; rest.length > 0; ) {
    try {
      rest = rest.subarray(await writeSome(rest));
      failures = 0;
    } catch (error) {
      if (errorCodeOf(error) !== 'EAGAIN') throw error;
      await sleep(longestBackoffMs(RETRY, ++failures));
    }
  }
}
