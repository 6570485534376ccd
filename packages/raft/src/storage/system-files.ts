import { createReadStream } from 'node:fs';
import { type FileHandle, mkdir, open, readdir, readFile, rename, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { errorCodeOf, lazyValue } from '@lictor/base';
import { loadDropPageCache } from '@lictor/base/system';
import type { SnapshotFiles } from './ports.ts';

const READ_BYTES = 256 * 1024;
const dropPageCache = lazyValue(loadDropPageCache);

/** Snapshot files in a real folder. */
export function systemFiles(folder: string): SnapshotFiles {
  let hasSyncFailed = false;
  const sync = async (): Promise<void> => {
    try {
      await syncFolder(folder);
      hasSyncFailed = false;
    } catch (thrown) {
      hasSyncFailed = true;
      throw thrown;
    }
  };
  return {
    list: async () => {
      await mkdir(folder, { recursive: true, mode: 0o700 });
      // Callers rely on the files that they find, so a new name must be durable before it is listed.
      if (hasSyncFailed) await sync();
      return await readdir(folder);
    },
    sizeOf: async (name) => (await stat(join(folder, name))).size,
    read: (name, offset) => createReadStream(join(folder, name), { start: offset, highWaterMark: READ_BYTES }),
    open: async (name, keepBytes) => {
      await mkdir(folder, { recursive: true, mode: 0o700 });
      const file = await open(join(folder, name), 'a', 0o600);
      await file.truncate(keepBytes).catch(async (thrown: unknown) => {
        await file.close();
        throw thrown;
      });
      return {
        copiesBytes: true,
        append: (bytes) => file.writeFile(bytes),
        sync: () => file.sync().then(() => dropCache(file)),
        close: () => file.close(),
      };
    },
    rename: async (from, to) => {
      await rename(join(folder, from), join(folder, to));
      await sync();
    },
    remove: (name) => rm(join(folder, name), { force: true }),
  };
}

/** Frees the synced pages of a file that is seldom read. The next write uses them again, where new ones cost a sixth of its processor time. */
export function dropCache(file: FileHandle): void {
  dropPageCache()(file.fd);
}

/** Without this sync, a crash could undo the creation or renaming of a file. */
export async function syncFolder(folder: string): Promise<void> {
  const handle = await open(folder, 'r');
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}

/** Returns an empty text for a file that does not exist. */
export function textOf(path: string): Promise<string> {
  return readFile(path, 'utf8').catch((thrown: unknown) => {
    if (errorCodeOf(thrown) === 'ENOENT') return '';
    throw thrown;
  });
}
