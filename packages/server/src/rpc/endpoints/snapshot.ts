import { createBackup } from '../../consensus/backup.ts';
import type { Consensus } from '../../consensus/types.ts';
import { readArchive } from '../../fsm/snapshot/archive.ts';
import type { StateStore } from '../../state/store.ts';
import type { AsyncReadEndpoint, AsyncReadEndpoints, WriteEndpoint, WriteEndpoints } from '../types.ts';

export interface SnapshotServices {
  readonly store: StateStore;
  readonly consensus: Consensus;
  /** Restarts the leader's tasks, which hold data from the replaced state in memory. */
  readonly reassertLeadership: () => Promise<void>;
}

export function createSnapshotAsyncReads({ store, consensus }: SnapshotServices) {
  const save: AsyncReadEndpoint<'Snapshot.Save'> = async (_request, { clock }) => {
    const { meta, archive } = await createBackup(store, consensus, clock);
    return { index: meta.Index, value: archive };
  };
  return { 'Snapshot.Save': save } satisfies AsyncReadEndpoints;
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
