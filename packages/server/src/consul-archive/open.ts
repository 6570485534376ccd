import type { Clock, Parts, Random } from '@lictor/base';
import { SliceQueue } from '@lictor/base/system';
import { consumeArchive, type SnapshotMeta } from '../fsm/snapshot/archive.ts';
import type { DecodedSnapshot } from '../fsm/snapshot/decode.ts';
import { encodeSnapshot } from '../fsm/snapshot/encode.ts';
import type { StateReader } from '../state/types.ts';
import { ConsulImporter, type ImportedState } from './import/importer.ts';

export interface OpenDeps {
  readonly clock: Clock;
  readonly random: Random;
  /** Reads the state that the archive is to replace. */
  readonly present: () => StateReader;
}

export type OpenedArchive<Result> =
  | { readonly format: 'lictor'; readonly meta: SnapshotMeta; readonly result: Result }
  | { readonly format: 'consul'; readonly meta: SnapshotMeta; readonly imported: ImportedState };

/**
 * Verifies an archive of either format. Consul's state is converted while it is decompressed, and is never in memory as a whole.
 * @param consume Reads a state of Lictor to its end, which comes only when the archive has been verified
 * @throws LictorError `rejected`
 */
export async function openArchive<Result>(
  archive: Parts,
  { clock, random, present }: OpenDeps,
  consume: (state: AsyncIterable<Uint8Array>) => Promise<Result>,
): Promise<OpenedArchive<Result>> {
  const importer = new ConsulImporter(random);
  const slices = new SliceQueue(clock);
  const { meta, result } = await consumeArchive(archive, clock, async (state, isConsul) => {
    if (!isConsul) return { result: await consume(state) };
    for await (const piece of state) await slices.runNow(importer.push(piece));
    return undefined;
  });
  if (result !== undefined) return { format: 'lictor', meta, ...result };
  return { format: 'consul', meta, imported: await slices.runNow(importer.finish(meta.Index, present())) };
}

/** Encodes imported tables as Lictor's own state, which is what the log carries. So only the leader converts, and all servers get the same rows. */
export function encodeImported({ lastIndex, tables }: DecodedSnapshot): Iterable<Uint8Array> {
  return encodeSnapshot({ appliedIndex: lastIndex, tables });
}
