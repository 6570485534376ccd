import { createReadStream } from 'node:fs';
import { mkdir, readdir, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { syncFolderIfSupported } from '@lictor/base/system';
import type { ObjectStore } from '@lictor/cloud';
import type { RuntimeConfig, S3SnapshotStorage } from '@lictor/config/internal';
import type { SnapshotDestination, SnapshotPlan } from '@lictor/server/internal';

/** Each read waits for a turn of the event loop, so the default of 64 KiB is slow on a busy server. */
const READ_BYTES = 512 * 1024;

/** The schedule of snapshots that a server's configuration asks for, if any. */
export function snapshotPlanOf(currentConfig: () => RuntimeConfig): SnapshotPlan | undefined {
  const { snapshots } = currentConfig();
  if (snapshots === undefined) return undefined;
  const { intervalMs, retain, encryptTo, storage } = snapshots;
  return {
    intervalMs,
    retain,
    encryptTo,
    destination: storage.kind === 'folder' ? folderDestination(storage.path) : s3Destination(storage, currentConfig),
  };
}

/** Keeps snapshots as files that only the agent's user can read, because they hold the secrets of tokens and the CA's keys. */
function folderDestination(folder: string): SnapshotDestination {
  const locate = (name: string): string => join(folder, name);
  const put = async (name: string, archive: Uint8Array | AsyncIterable<Uint8Array>, signal: AbortSignal): Promise<void> => {
    const partial = locate(`${name}.partial`);
    await mkdir(folder, { recursive: true, mode: 0o700 });
    try {
      await writeFile(partial, archive, { mode: 0o600, flush: true, signal });
      await rename(partial, locate(name));
    } catch (error) {
      // On a full disk the part would take the space that the next attempt needs.
      await rm(partial, { force: true }).catch(() => undefined);
      throw error;
    }
    // The new name must be durable before older snapshots are deleted.
    await syncFolderIfSupported(folder);
  };
  return {
    locate,
    put,
    putStream: put,
    get: async (name, signal) => createReadStream(locate(name), { signal, highWaterMark: READ_BYTES }),
    list: async (prefix) => (await readdir(folder)).filter((name) => name.startsWith(prefix)),
    delete: (name) => rm(locate(name), { force: true }),
  };
}

/** Keeps snapshots in a bucket. The AWS SDK is loaded at the first use, so a server that never leads does not hold it in memory. */
function s3Destination({ keyPrefix, ...settings }: S3SnapshotStorage, currentConfig: () => RuntimeConfig): SnapshotDestination {
  const folder = keyPrefix === '' ? '' : `${keyPrefix}/`;
  let opened: { readonly store: ObjectStore; readonly keys: S3SnapshotStorage['keys'] } | undefined;
  const open = async (): Promise<ObjectStore> => {
    const storage = currentConfig().snapshots?.storage;
    const { keys } = storage?.kind === 's3' ? storage : settings;
    if (opened === undefined || opened.keys !== keys) {
      const { openS3Store } = await import('@lictor/cloud');
      opened = { store: await openS3Store({ ...settings, keys }), keys };
    }
    return opened.store;
  };
  return {
    locate: (name) => `s3://${settings.bucket}/${folder}${name}`,
    put: async (name, archive, signal) => (await open()).put(folder + name, Readable.from([archive]), signal),
    putStream: async (name, archive, signal) => (await open()).put(folder + name, archive, signal),
    get: async (name, signal) => (await open()).get(folder + name, signal),
    list: async (prefix, signal) => (await (await open()).list(folder + prefix, signal)).map(({ key }) => key.slice(folder.length)),
    delete: async (name, signal) => (await open()).delete(folder + name, signal),
  };
}
