import { PassThrough } from 'node:stream';
import { type Parts, partsOf } from '@lictor/base';
import { cancelled, METHODS, rejected } from '@lictor/protocol/internal';
import { createBackup } from '../../consensus/backup.ts';
import type { Consensus } from '../../consensus/types.ts';
import type { ImportedState } from '../../consul-archive/import/importer.ts';
import { hasFeature } from '../../fsm/features.ts';
import { joinParts } from '../../fsm/snapshot/archive.ts';
import type { StateStore } from '../../state/store.ts';
import { enforceAclRule } from '../method.ts';
import type { AsyncReadEndpoints, WriteContext, WriteEndpoints } from '../types.ts';

/** The reader of Consul's archives is loaded at the first restore, which keeps it out of every server's start and memory. */
const loadArchiveReader = () => import('../../consul-archive/open.ts');
/** Each part of a download costs a round trip. */
const PART_BYTES = 1024 * 1024;

export interface SnapshotServices {
  readonly store: StateStore;
  readonly consensus: Consensus;
  /** Restarts the leader's tasks, which hold data from the replaced state in memory. */
  readonly reassertLeadership: () => Promise<void>;
}

export function createSnapshotAsyncReads({ store, consensus }: SnapshotServices) {
  return {
    'Snapshot.Save': async (_request, { clock }) => {
      const { meta, archive } = await createBackup(store, consensus, clock);
      return { index: meta.Index, value: await joinParts(archive, clock) };
    },
    'Snapshot.Download': async (request, context) => {
      const { meta, archive } = await createBackup(store, consensus, context.clock);
      const parts = partsOf(archive, PART_BYTES);
      const { signal } = context.options;
      signal?.addEventListener('abort', () => void parts.return().catch(() => undefined), { once: true });
      const next = async (): Promise<Uint8Array> => {
        enforceAclRule(METHODS['Snapshot.Download'].acl, request, context);
        const { value } = await parts.next();
        // The end of a cancelled transfer must not pass for the end of the archive.
        if (signal?.aborted === true) throw cancelled();
        return value?.bytes ?? new Uint8Array(0);
      };
      return { index: meta.Index, value: next };
    },
  } satisfies AsyncReadEndpoints;
}

export function createSnapshotWrites({ store, consensus, reassertLeadership }: SnapshotServices) {
  const restoreImported = async (imported: ImportedState, { logger }: WriteContext): Promise<number> => {
    if (!hasFeature(store.reader(), 'consul-archives')) {
      throw rejected('a snapshot of Consul can be restored once all servers run a version that supports it');
    }
    const { encodeImported } = await loadArchiveReader();
    for (const note of imported.notes) logger.warn('restoring a snapshot of Consul', { note });
    return consensus.restore(encodeImported(imported), imported);
  };
  const restoreArchive = async (archive: Parts, context: WriteContext): Promise<number> => {
    const { logger, clock, random } = context;
    const { openArchive } = await loadArchiveReader();
    const opened = await openArchive(archive, { clock, random, present: () => store.snapshot().reader() }, (state) =>
      consensus.restore(state),
    );
    const index = opened.format === 'consul' ? await restoreImported(opened.imported, context) : opened.result;
    logger.warn('state restored from a snapshot', { snapshot: opened.meta.ID, index });
    await reassertLeadership();
    return index;
  };
  return {
    'Snapshot.Restore': async ({ archive }, context) => ({
      index: await restoreArchive([archive], context),
      value: undefined,
    }),
    'Snapshot.Upload': async (request, context) => {
      const archive = new PassThrough().on('error', () => undefined);
      context.options.signal?.addEventListener('abort', () => archive.destroy(cancelled()), { once: true });
      let restoring: Promise<number> | undefined;
      const take = async (part: Uint8Array): Promise<number> => {
        enforceAclRule(METHODS['Snapshot.Upload'].acl, request, context);
        if (context.options.signal?.aborted === true) throw cancelled();
        restoring ??= restoreArchive(archive, context).finally(() => archive.destroy());
        if (part.length > 0) return Promise.race([restoring, new Promise<number>((resolve) => void archive.write(part, () => resolve(0)))]);
        archive.end();
        return restoring;
      };
      return { index: store.appliedIndex, value: take };
    },
  } satisfies WriteEndpoints;
}
