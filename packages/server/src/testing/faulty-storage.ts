import { join } from 'node:path';
import { silentLogger } from '@lictor/base';
import type { FakeClock } from '@lictor/base/testing';
import { DiskLogStore, FileSnapshotStore, levelDisk, type LogDisk, type SnapshotFiles, systemFiles } from '@lictor/raft/internal';
import { until } from '@lictor/test-kit';
import type { RaftStorage } from '../consensus/index.ts';

/** The faults of a storage. They are read at each operation, so a test can change them at any time. */
export interface StorageFaults {
  /** Fails writes of the log. With `isWritten` the data is on disk anyway. */
  write?: { readonly error: Error; readonly isWritten: boolean };
  /** Fails the removal of entries that are part of a snapshot. */
  trim?: Error;
  /** Fails small files beside the log, such as the one that names the cluster. */
  file?: Error;
  /** Fails snapshot files after this many bytes. */
  snapshot?: { readonly error: Error; readonly afterBytes: number };
}

/** Storage on real files, with the faults that a test sets. */
export function createFaultyStorage(dataDir: string, faults: StorageFaults): RaftStorage {
  const folder = join(dataDir, 'raft');
  return {
    log: new DiskLogStore(wrapLog(levelDisk(join(folder, 'log')), faults)),
    snapshots: new FileSnapshotStore(wrapSnapshots(systemFiles(join(folder, 'snapshots')), faults), silentLogger),
    files: wrapFiles(systemFiles(folder), faults),
  };
}

export function noSpace(): Error {
  return Object.assign(new Error('ENOSPC: no space left on device, write'), { code: 'ENOSPC' });
}

/** Moves the clock in small steps, between which the real files get their turn. */
export async function advanceUntil({ clock }: { readonly clock: FakeClock }, isDone: () => boolean): Promise<void> {
  await until(async () => {
    await clock.advance(250);
    return isDone();
  });
}

function wrapLog(disk: LogDisk, faults: StorageFaults): LogDisk {
  return {
    ...disk,
    write: async (batch) => {
      const { write } = faults;
      if (write === undefined || write.isWritten) await disk.write(batch);
      if (write !== undefined) throw write.error;
    },
    removeRange: async (from, through) => {
      if (faults.trim !== undefined) throw faults.trim;
      await disk.removeRange(from, through);
    },
  };
}

function wrapSnapshots(files: SnapshotFiles, faults: StorageFaults): SnapshotFiles {
  return {
    ...files,
    open: async (name, keepBytes) => {
      const file = await files.open(name, keepBytes);
      let bytes = keepBytes;
      return {
        ...file,
        append: async (part) => {
          bytes += part.length;
          if (faults.snapshot !== undefined && bytes > faults.snapshot.afterBytes) throw faults.snapshot.error;
          await file.append(part);
        },
      };
    },
  };
}

function wrapFiles(files: SnapshotFiles, faults: StorageFaults): SnapshotFiles {
  return {
    ...files,
    open: async (name, keepBytes) => {
      if (faults.file !== undefined) throw faults.file;
      return await files.open(name, keepBytes);
    },
  };
}
