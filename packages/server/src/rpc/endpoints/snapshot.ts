import { mapInSteps } from '@lictor/base';
import { SliceQueue } from '@lictor/base/system';
import type { Consensus } from '../../consensus/types.ts';
import { encodeSnapshot } from '../../fsm/snapshot/index.ts';
import { createMeta, readArchive, sizeOf, writeArchive } from '../../fsm/snapshot/archive.ts';
import type { StateSnapshot, StateStore } from '../../state/store.ts';
import { systemMetadataTable } from '../../state/tables/system.ts';
import type { AsyncReadEndpoint, AsyncReadEndpoints, WriteEndpoint, WriteEndpoints } from '../types.ts';

export interface SnapshotServices {
  readonly store: StateStore;
  readonly consensus: Consensus;
  /** Restarts the leader's tasks, which hold data from the replaced state in memory. */
  readonly reassertLeadership: () => Promise<void>;
}

export function createSnapshotAsyncReads({ store, consensus }: SnapshotServices) {
  const save: AsyncReadEndpoint<'Snapshot.Save'> = async (_request, { clock }) => {
    const snapshot = store.snapshot();
    const encoding = mapInSteps(encodeSnapshot(withoutMetadata(snapshot)), (slice) => slice);
    const state = await new SliceQueue(clock).runNow(encoding);
    const index = snapshot.appliedIndex;
    const meta = createMeta(index, consensus.term, clock.now(), sizeOf(state), consensus.configuration());
    return { index, value: await writeArchive({ meta, state }, clock) };
  };
  return { 'Snapshot.Save': save } satisfies AsyncReadEndpoints;
}

/** Leaves out the system metadata, such as the feature level. A backup may be restored into another cluster, whose servers are older. */
function withoutMetadata(snapshot: StateSnapshot): StateSnapshot {
  return { ...snapshot, tables: new Map([...snapshot.tables].filter(([name]) => name !== systemMetadataTable.name)) };
}

export function createSnapshotWrites({ consensus, reassertLeadership }: SnapshotServices) {
  const restore: WriteEndpoint<'Snapshot.Restore'> = async ({ archive }, { logger, clock }) => {
    const { meta, state } = await readArchive(archive, clock);
    const index = await consensus.restore(state);
    logger.warn('state restored from a snapshot', { snapshot: meta.ID, index });
    await reassertLeadership();
    return { index, value: undefined };
  };
  return { 'Snapshot.Restore': restore } satisfies WriteEndpoints;
}
