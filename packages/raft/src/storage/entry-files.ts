import { constants, type FileHandle, open, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { RaftError } from '../core/errors.ts';
import type { LogDisk, StoredRecord } from './ports.ts';
import { decodeReference, encodeReference, type Reference } from './log-record.ts';
import { dropCache, syncFolder } from './system-files.ts';

/** From this size on, a further sync costs less than LevelDB does. */
const LARGE_BYTES = 128 * 1024;
/** A file takes batches until it has this size. Creating and removing one for each batch cost a tenth of the processor time. */
const FILE_BYTES = 16 * 1024 * 1024;
/** A batch begins at a multiple of this, so that a write torn by a power cut touches no block of an earlier one. */
const BLOCK_BYTES = 4096;
const SUFFIX = '.entries';
const CREATE = constants.O_WRONLY | constants.O_CREAT | constants.O_EXCL;
/** A separate sync would first wait for a turn of the busy event loop. On macOS this flag leaves the data in the drive's cache. */
const SYNCED_WRITES = process.platform === 'linux' ? constants.O_DSYNC : 0;

type Place = Omit<Reference, 'length'>;

interface OpenFile {
  readonly file: number;
  readonly handle: FileHandle;
  /** The offset of the next batch. */
  end: number;
}

/**
 * Keeps large records in files beside LevelDB's, and only references to them in LevelDB. LevelDB writes and checksums all
 * that it holds three times, which took 40 % of the processor time of large writes.
 *
 * 1. A record is durable before its reference is written, and files only grow. So a batch is as atomic as LevelDB makes it.
 * 2. A file is removed only after its last reference is durably gone. What an earlier opening has left is removed after the next write.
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
  /** The file that takes the next batch. It is not removed. */
  let current: OpenFile | undefined;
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
    for (const file of released) {
      if (file === current?.file) continue;
      released.delete(file);
      remove(file);
    }
  }

  async function closeCurrent(): Promise<void> {
    const closing = current?.handle.close();
    current = undefined;
    await closing;
  }

  /** Returns the place of the first record. */
  async function append(records: readonly StoredRecord[]): Promise<Place> {
    if (current !== undefined && current.end >= FILE_BYTES) await closeCurrent();
    current ??= { file: ++lastFile, handle: await open(pathOf(lastFile), CREATE | SYNCED_WRITES, 0o600), end: 0 };
    const target = current;
    const { file, handle, end: offset } = target;
    try {
      const [end] = await Promise.all([writeRecords(handle, records, offset), offset === 0 && syncFolder(folder)]);
      target.end = Math.ceil(end / BLOCK_BYTES) * BLOCK_BYTES;
      return { file, offset };
    } catch (thrown) {
      // The disk may be full, so the batch gives its room back.
      if (offset === 0) remove(file);
      else await handle.truncate(offset).catch(() => undefined);
      await closeCurrent();
      throw thrown;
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
      const place = large.length > 0 && mayWrite() ? await append(large) : undefined;
      await level.write({ puts: place === undefined ? puts : withReferences(puts, place), deletes });
      for (const index of deletes) release(index);
      for (const { index } of puts) release(index);
      if (place !== undefined) for (const { index } of large) fileOf.set(index, place.file);
      removeUnused();
    },

    async removeRange(from, through) {
      await level.removeRange(from, through);
      for (const index of fileOf.keys()) if (index >= from && index <= through) release(index);
      removeUnused();
    },

    async close() {
      await Promise.allSettled([removing, closeCurrent()]);
      await level.close();
    },

    locateDamage: async () => reading ?? (await level.locateDamage?.()) ?? folder,
  };
}

/** Returns the offset after the last record, when all are durable. */
async function writeRecords(handle: FileHandle, records: readonly StoredRecord[], offset: number): Promise<number> {
  const parts = records.map(({ bytes }) => bytes);
  const length = parts.reduce((sum, part) => sum + part.length, 0);
  let written = (await handle.writev(parts, offset)).bytesWritten;
  // A write that ends early does not say why. That of the rest does.
  while (written < length) written += (await handle.writev([Buffer.concat(parts).subarray(written)], offset + written)).bytesWritten;
  if (SYNCED_WRITES === 0) await handle.sync();
  dropCache(handle);
  return offset + length;
}

async function listFiles(folder: string): Promise<readonly number[]> {
  const names = (await readdir(folder)).filter((name) => name.endsWith(SUFFIX));
  return names.map((name) => Number(name.slice(0, -SUFFIX.length))).filter((file) => Number.isSafeInteger(file));
}

function isLarge({ bytes }: StoredRecord): boolean {
  return bytes.length >= LARGE_BYTES;
}

function withReferences(records: readonly StoredRecord[], { file, offset }: Place): readonly StoredRecord[] {
  let end = offset;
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
