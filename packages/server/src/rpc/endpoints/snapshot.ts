import { SliceQueue } from '@lictor/base/system';
import { LictorError } from '@lictor/protocol';
import { createBackup } from '../../consensus/backup.ts';
import type { Consensus } from '../../consensus/types.ts';
import type { ImportedState } from '../../consul-archive/import/importer.ts';
import { hasFeature } from '../../fsm/features.ts';
import type { StateStore } from '../../state/store.ts';
import type { AsyncReadEndpoint, AsyncReadEndpoints, WriteContext, WriteEndpoint, WriteEndpoints } from '../types.ts';

/** The reader of Consul's archives is loaded at the first restore, which keeps it out of every server's start and memory. */
const loadArchiveReader = () => import('../../consul-archive/open.ts');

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

export function createSnapshotWrites({ store, consensus, reassertLeadership }: SnapshotServices) {
  const restoreImported = async (imported: ImportedState, { logger, clock }: WriteContext): Promise<number> => {
    if (!hasFeature(store.reader(), 'consul-archives')) {
      throw new LictorError('rejected', 'a snapshot of Consul can be restored once all servers run a version that supports it');
    }
    const { encodeImported } = await loadArchiveReader();
    const state = await new SliceQueue(clock).runNow(encodeImported(imported));
    for (const note of imported.notes) logger.warn('restoring a snapshot of Consul', { note });
    return consensus.restore(state, imported);
  };
  const restore: WriteEndpoint<'Snapshot.Restore'> = async ({ archive }, context) => {
    const { logger, clock, random } = context;
    const { openArchive } = await loadArchiveReader();
    const opened = await openArchive(archive, { clock, random, present: () => store.snapshot().reader() });
    const index = await (opened.format === 'consul' ? restoreImported(opened.imported, context) : consensus.restore(opened.state));
    logger.warn('state restored from a snapshot', { snapshot: opened.meta.ID, index });
    await reassertLeadership();
    return { index, value: undefined };
  };
  return { 'Snapshot.Restore': restore } satisfies WriteEndpoints;
}
