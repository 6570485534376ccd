import type { Clock, Steps } from '@lictor/base';
import { SliceQueue } from '@lictor/base/system';
import { BOOTSTRAP_KEY } from '../fsm/commands/acl.ts';
import { createMeta, packArchive, type SnapshotMeta } from '../fsm/snapshot/archive.ts';
import { encodeSnapshot } from '../fsm/snapshot/encode.ts';
import { BUFFERED_STATE_BYTES } from '../fsm/snapshot/format.ts';
import type { StateSnapshot, StateStore } from '../state/store.ts';
import { createTableState, type TableState } from '../state/table-state.ts';
import { restoreChunksTable, systemMetadataTable } from '../state/tables/system.ts';
import type { Consensus } from './types.ts';

export interface Backup {
  readonly meta: SnapshotMeta;
  /** It is packed while it is read, which can be done once. */
  readonly archive: AsyncIterable<Uint8Array>;
}

/** Packs this server's present state into an archive that `snapshot restore` takes. */
export async function createBackup(store: StateStore, consensus: Pick<Consensus, 'term' | 'configuration'>, clock: Clock): Promise<Backup> {
  const { appliedIndex, tables } = store.snapshot();
  const snapshot = { appliedIndex, tables: tablesToBackUp(tables) };
  const { size, slices } = await new SliceQueue(clock).runNow(measure(snapshot));
  const meta = createMeta(appliedIndex, consensus.term, clock.now(), size, consensus.configuration());
  return { meta, archive: packArchive(meta, { size, slices }, clock) };
}

/**
 * A backup may be restored into another cluster, whose servers are older, so it has no system metadata such as the feature level. It keeps
 * only the record of the ACL bootstrap, without which any caller of that cluster could get a management token.
 */
function tablesToBackUp(all: ReadonlyMap<string, TableState>): ReadonlyMap<string, TableState> {
  const bootstrap = all.get(systemMetadataTable.name)?.rows.get(BOOTSTRAP_KEY);
  const metadata = { ...createTableState(systemMetadataTable), index: bootstrap?.ModifyIndex ?? 0 };
  if (bootstrap !== undefined) metadata.rows.set(BOOTSTRAP_KEY, bootstrap);
  const tables = new Map(all).set(systemMetadataTable.name, metadata);
  tables.delete(restoreChunksTable.name);
  return tables;
}

/** An archive states the size before the state. So a long state is encoded twice, which needs neither memory nor room on a disk. */
function* measure(snapshot: Pick<StateSnapshot, 'appliedIndex' | 'tables'>): Steps<{ size: number; slices: Iterable<Uint8Array> }> {
  const buffered: Uint8Array[] = [];
  let size = 0;
  for (const slice of encodeSnapshot(snapshot)) {
    size += slice.length;
    if (size <= BUFFERED_STATE_BYTES) buffered.push(slice);
    yield;
  }
  return { size, slices: size <= BUFFERED_STATE_BYTES ? buffered : encodeSnapshot(snapshot) };
}
