import { type FileHandle, open, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { RaftError } from '../core/errors.ts';
import type { LogDisk, StoredRecord } from './log-disk.ts';
import { decodeReference, encodeReference, type Reference } from './log-record.ts';
import { syncAndDropCache, syncFolder } from './system-files.ts';

/** From this size on, a further sync costs less than LevelDB does. */
const LARGE_BYTES = 128 * 1024;
const SUFFIX = '.entries';

/**
 * Keeps the large records of each batch in a file beside LevelDB's, and only references to them in LevelDB. LevelDB writes and checksums all
 * that it holds three times, which took 40 % of the processor time of large writes.
 *
 * 1. A file is durable before its references are written, and never changes. So a batch is as atomic as LevelDB makes it.
 * 2. A file is removed only after its last reference is durably gone. What a crash has left is removed after the next write.
 *
 * @param level its removals must be durable when they resolve, and it must copy the bytes that it keeps
 * @param mayWrite whether new files may be written, which earlier releases cannot read
 */
export function withEntryFiles(level: LogDisk, folder: string, mayWrite: () => boolean): LogDisk {
  /** The number of the file of each large record. */
  const fileOf = new Map<number, number>();
  /** The files that may have lost their last reference. */
  const released = new Set<number>();
  let lastFile = 0;
  let removing = Promise.resolve();
  /** The file whose record the caller of `read` has taken last. */
  let reading: string | undefined;

  const pathOf = (file: number): string => join(folder, `${file}${SUFFIX}`);

  /** Writes do not wait for this. A file that cannot be removed is found again at the next opening. */
  function remove(file: number): void {
    removing = removing.then(() => rm(pathOf(file))).catch(() => undefined);
  }

  function release(index: number): void {
    const file = fileOf.get(index);
    if (file === undefined) return;
    fileOf.delete(index);
    released.add(file);
  }

  function removeUnused(): void {
    if (released.size === 0) return;
    for (const file of fileOf.values()) released.delete(file);
    for (const file of released) remove(file);
    released.clear();
  }

  async function writeFile(file: number, records: readonly StoredRecord[]): Promise<void> {
    const handle = await open(pathOf(file), 'wx', 0o600);
    try {
      await Promise.all([writeRecords(handle, records), syncFolder(folder)]);
    } catch (thrown) {
      remove(file);
      throw thrown;
    } finally {
      await handle.close();
    }
  }

  return {
    copiesBytes: true,

    async open() {
      await level.open();
      lastFile = (await listFiles(folder)).reduce((last, file) => Math.max(last, file), lastFile);
    },

    async *read() {
      fileOf.clear();
      released.clear();
      reading = undefined;
      for await (const records of level.read()) {
        let start = 0;
        for (const [position, { index, bytes }] of records.entries()) {
          const reference = decodeReference(bytes);
          if (reference === undefined) continue;
          yield records.slice(start, position);
          start = position + 1;
          fileOf.set(index, reference.file);
          reading = pathOf(reference.file);
          yield [{ index, bytes: await readRecord(reading, reference) }];
          reading = undefined;
        }
        yield records.slice(start);
      }
      for (const file of await listFiles(folder)) released.add(file);
    },

    async write({ puts, deletes }) {
      const large = puts.filter(isLarge);
      const file = large.length > 0 && mayWrite() ? ++lastFile : undefined;
      if (file !== undefined) await writeFile(file, large);
      await level.write({ puts: file === undefined ? puts : withReferences(puts, file), deletes });
      for (const index of deletes) release(index);
      for (const { index } of puts) release(index);
      if (file !== undefined) for (const { index } of large) fileOf.set(index, file);
      removeUnused();
    },

    async removeRange(from, through) {
      await level.removeRange(from, through);
      for (const index of fileOf.keys()) if (index >= from && index <= through) release(index);
      removeUnused();
    },

    async close() {
      await removing;
      await level.close();
    },

    locateDamage: async () => reading ?? (await level.locateDamage?.()) ?? folder,
  };
}

async function writeRecords(handle: FileHandle, records: readonly StoredRecord[]): Promise<void> {
  const parts = records.map(({ bytes }) => bytes);
  const { bytesWritten } = await handle.writev(parts);
  // A write that ends early does not say why. That of the rest does.
  const isShort = bytesWritten < parts.reduce((sum, { length }) => sum + length, 0);
  if (isShort) await handle.writeFile(Buffer.concat(parts).subarray(bytesWritten));
  await syncAndDropCache(handle);
}

async function listFiles(folder: string): Promise<readonly number[]> {
  const names = (await readdir(folder)).filter((name) => name.endsWith(SUFFIX));
  return names.map((name) => Number(name.slice(0, -SUFFIX.length))).filter((file) => Number.isSafeInteger(file));
}

function isLarge({ bytes }: StoredRecord): boolean {
  return bytes.length >= LARGE_BYTES;
}

function withReferences(records: readonly StoredRecord[], file: number): readonly StoredRecord[] {
  let end = 0;
  return records.map((record) => {
    if (!isLarge(record)) return record;
    const { length } = record.bytes;
    end += length;
    return { index: record.index, bytes: encodeReference({ file, offset: end - length, length }) };
  });
}

/** A file that is too short gives a short record, whose checksum fails. @throws RaftError `corrupt` when the file is missing */
async function readRecord(path: string, { offset, length }: Reference): Promise<Uint8Array> {
  const handle = await open(path, 'r').catch((thrown: NodeJS.ErrnoException) => {
    throw thrown.code === 'ENOENT' ? new RaftError('corrupt', 'the file is missing') : thrown;
  });
  try {
    const bytes = Buffer.allocUnsafeSlow(length);
    let filled = 0;
    for (let last = -1; filled < length && last !== 0; filled += last) {
      last = (await handle.read(bytes, filled, length - filled, offset + filled)).bytesRead;
    }
    return bytes.subarray(0, filled);
  } finally {
    await handle.close();
  }
}
