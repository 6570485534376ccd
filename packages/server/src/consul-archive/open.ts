import { mapInSteps, type Steps } from '@lictor/base';
import { SliceQueue } from '@lictor/base/system';
import { type Clock, LictorError, type Random } from '@lictor/protocol';
import { joinInSteps, readArchive, type SnapshotMeta } from '../fsm/snapshot/archive.ts';
import { MAX_RECORD_BYTES } from '../fsm/snapshot/format.ts';
import { type DecodedSnapshot, encodeSnapshot } from '../fsm/snapshot/index.ts';
import { MAX_ENTRY_VALUES, measureMsgpack } from '../msgpack/measure.ts';
import type { StateReader } from '../state/types.ts';
import { ConsulImporter, type ImportedState } from './import/importer.ts';

export interface OpenDeps {
  readonly clock: Clock;
  readonly random: Random;
  /** Reads the state that the archive is to replace. */
  readonly present: () => StateReader;
}

export type OpenedArchive =
  | { readonly format: 'lictor'; readonly meta: SnapshotMeta; readonly state: Uint8Array }
  | { readonly format: 'consul'; readonly meta: SnapshotMeta; readonly imported: ImportedState };

/**
 * Verifies an archive of either format. Consul's state is converted while it is decompressed, and is never in memory as a whole.
 * @throws LictorError `rejected`
 */
export async function openArchive(archive: Uint8Array, { clock, random, present }: OpenDeps): Promise<OpenedArchive> {
  const importer = new ConsulImporter(random);
  const { meta, state, isConsul } = await readArchive(archive, clock, (piece) => importer.push(piece));
  if (!isConsul) return { format: 'lictor', meta, state };
  return { format: 'consul', meta, imported: await new SliceQueue(clock).runNow(importer.finish(meta.Index, present())) };
}

/**
 * Encodes imported tables as Lictor's own state, which is what the log carries. So only the leader converts, and all servers get the same rows.
 * @throws LictorError `rejected` when a row exceeds the limits within which the other servers decode
 */
export function* encodeImported({ lastIndex, tables }: DecodedSnapshot): Steps<Uint8Array> {
  const slices = yield* mapInSteps(encodeSnapshot({ appliedIndex: lastIndex, tables }), (slice) => slice);
  // A record has fewer values than bytes, so only a long slice can hold one that is too large.
  for (const [position, slice] of slices.entries()) {
    if (slice.length <= MAX_ENTRY_VALUES) continue;
    checkRecords(slice, position === 0);
    yield;
  }
  return yield* joinInSteps(slices);
}

function checkRecords(slice: Uint8Array, hasHeader: boolean): void {
  for (let start = hasHeader ? 0 : 1; start < slice.length; ) {
    const end = measureMsgpack(slice, start);
    if (typeof end === 'string' || end - start >= MAX_RECORD_BYTES) {
      throw new LictorError('rejected', 'failed to restore snapshot of Consul: a row is too large for the servers');
    }
    start = end + 1;
  }
}
