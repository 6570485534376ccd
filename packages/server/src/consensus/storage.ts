import { join } from 'node:path';
import type { Logger } from '@lictor/base';
import { LictorError } from '@lictor/protocol/internal';
import {
  DiskLogStore,
  FileSnapshotStore,
  levelDisk,
  type LogStore,
  MemoryLogStore,
  MemorySnapshotStore,
  type SnapshotFiles,
  type SnapshotStore,
  systemFiles,
  type TornWrite,
} from '@lictor/raft/internal';

/** Where a server stores its log, snapshots and small files. Tests pass a storage with faults. */
export interface RaftStorage {
  /** Raft's entries, term and vote. */
  readonly log: LogStore;
  /** The snapshots that replace the beginning of the log. */
  readonly snapshots: SnapshotStore;
  /** The folder for small files such as `cluster.json` and `peers.json`; null when everything is in memory. */
  readonly files: SnapshotFiles | null;
  /** The files of the data directory itself; absent when everything is in memory. */
  readonly dataDir?: SnapshotFiles;
}

/**
 * Storage in `<dataDir>/raft`, with the log, `snapshots/` and files for operators where Consul has them.
 * @param mayUseFiles whether large entries may get files of their own; default: no
 */
export function diskStorage(dataDir: string, logger: Logger, mayUseFiles?: () => boolean): RaftStorage {
  const folder = join(dataDir, 'raft');
  return {
    log: new DiskLogStore(levelDisk(join(folder, 'log'), (torn) => warnOfTornWrite(logger, torn), mayUseFiles)),
    snapshots: new FileSnapshotStore(systemFiles(join(folder, 'snapshots')), logger),
    files: systemFiles(folder),
    dataDir: systemFiles(dataDir),
  };
}

/** The removed write was never acknowledged, so no data is lost; operators should still know of it. */
export function warnOfTornWrite(logger: Logger, { file, bytes }: TornWrite): void {
  logger.warn('removed the last write of the log: a crash had cut it off, and it was never acknowledged', { file, bytes });
}

/** Storage for `-dev`, which is lost when the process ends. */
export function memoryStorage(): RaftStorage {
  return { log: new MemoryLogStore(), snapshots: new MemorySnapshotStore(), files: null };
}

/**
 * Empties a log that belongs to no cluster. A crash during `bootstrap` leaves such a log, with only its first entry.
 * @throws LictorError for any other log without a cluster
 */
export async function discardIncompleteBootstrap(log: LogStore): Promise<void> {
  const { hardState, entries } = await log.load();
  if (hardState.term === 0 && entries.length === 0) return;
  if (hardState.term > 1 || hardState.commit > 0 || entries.length > 1) {
    throw new LictorError(
      'internal',
      'the data directory has a raft log, but the file that names its cluster (raft/cluster.json) is missing',
    );
  }
  await log.clear();
  await log.write({ hardState: { term: 0, vote: undefined, commit: 0 }, entries: [] });
}
