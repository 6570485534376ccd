import { mapInSteps } from '@lictor/base';
import { SliceQueue } from '@lictor/base/system';
import type { Clock } from '@lictor/protocol';
import { createMeta, sizeOf, type SnapshotMeta, writeArchive } from '../fsm/snapshot/archive.ts';
import { encodeSnapshot } from '../fsm/snapshot/index.ts';
import type { StateSnapshot, StateStore } from '../state/store.ts';
import { systemMetadataTable } from '../state/tables/system.ts';
import type { Consensus } from './types.ts';

export interface Backup {
  readonly meta: SnapshotMeta;
  readonly archive: Uint8Array;
}

/** Packs this server's present state into an archive that `snapshot restore` takes. */
export async function createBackup(store: StateStore, consensus: Pick<Consensus, 'term' | 'configuration'>, clock: Clock): Promise<Backup> {
  const snapshot = store.snapshot();
  const encoding = mapInSteps(encodeSnapshot(withoutMetadata(snapshot)), (slice) => slice);
  const state = await new SliceQueue(clock).runNow(encoding);
  const meta = createMeta(snapshot.appliedIndex, consensus.term, clock.now(), sizeOf(state), consensus.configuration());
  return { meta, archive: await writeArchive({ meta, state }, clock) };
}

/** Leaves out the system metadata, such as the feature level. A backup may be restored into another cluster, whose servers are older. */
function withoutMetadata(snapshot: StateSnapshot): StateSnapshot {
  return { ...snapshot, tables: new Map([...snapshot.tables].filter(([name]) => name !== systemMetadataTable.name)) };
}
