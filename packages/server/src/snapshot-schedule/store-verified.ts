import { messageOf } from '@lictor/base';
import type { Clock } from '@lictor/protocol';
import { checkSnapshot } from '../fsm/snapshot/archive.ts';
import type { SnapshotDestination } from './types.ts';

/**
 * Stores an archive, and proves that the stored copy can be restored: it has the same bytes, and they decode as they would for a restore.
 * A copy without that proof is deleted, because it would later take the place of a good one among those that are kept.
 * @throws Error that names the copy and the cause
 */
export async function storeVerified(
  destination: SnapshotDestination,
  name: string,
  archive: Uint8Array,
  clock: Clock,
  signal: AbortSignal,
): Promise<void> {
  await destination.put(name, archive, signal);
  try {
    await requireSameBytes(await destination.get(name, signal), archive);
    await checkSnapshot(archive, clock);
  } catch (cause) {
    // The failed verification is the error to report.
    await destination.delete(name, signal).catch(() => undefined);
    throw new Error(`${destination.locate(name)} failed its verification: ${messageOf(cause)}`, { cause });
  }
}

async function requireSameBytes(copy: AsyncIterable<Uint8Array>, original: Uint8Array): Promise<void> {
  let end = 0;
  for await (const part of copy) {
    if (Buffer.compare(part, original.subarray(end, end + part.length)) !== 0) throw new Error('it differs from what was written');
    end += part.length;
  }
  if (end < original.length) throw new Error(`it has only ${end} of ${original.length} bytes`);
}
