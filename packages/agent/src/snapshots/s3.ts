import { Readable } from 'node:stream';
import type { ObjectStore } from '@lictor/cloud';
import type { S3SnapshotStorage } from '@lictor/config/internal';
import type { SnapshotDestination } from '@lictor/server/internal';

/** Keeps snapshots in a bucket. The AWS SDK is loaded at the first use, so a server that never leads does not hold it in memory. */
export function s3Destination({ keyPrefix, ...settings }: S3SnapshotStorage): SnapshotDestination {
  const folder = keyPrefix === '' ? '' : `${keyPrefix}/`;
  let store: ObjectStore | undefined;
  const open = async (): Promise<ObjectStore> => (store ??= await (await import('@lictor/cloud')).openS3Store(settings));
  return {
    locate: (name) => `s3://${settings.bucket}/${folder}${name}`,
    put: async (name, archive, signal) => (await open()).put(folder + name, Readable.from([archive]), signal),
    putStream: async (name, archive, signal) => (await open()).put(folder + name, archive, signal),
    get: async (name, signal) => (await open()).get(folder + name, signal),
    list: async (prefix, signal) => (await (await open()).list(folder + prefix, signal)).map(({ key }) => key.slice(folder.length)),
    delete: async (name, signal) => (await open()).delete(folder + name, signal),
  };
}
