import { open, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { RaftError } from '../core/errors.ts';
import type { LogDisk, RecordBatch, StoredRecord } from './log-disk.ts';
import { decodeReference, encodeReference, type Reference } from './log-record.ts';
import { syncFolder } from './system-files.ts';

/** From this size on, a further sync costs less than LevelDB does. */
const LARGE_BYTES = 128 * 1024;
const SUFFIX = '.entries';

/**
 * Keeps the large records of each batch in a file beside LevelDB's, and only references to them in LevelDB. LevelDB writes and checksums all
 * that it holds three times, which took 40 % of the processor time of large writes.
 *
 * 1. A file is durable before its references are written, and never changes. So a batch is as atomic as LevelDB makes it.
 * 2. A file is removed only after its last reference is durably gone. What a crash has left is removed after the next write.
 */
export class EntryFiles implements LogDisk {
  readonly #level: LogDisk;
  readonly #folder: string;
  readonly #mayWrite: () => boolean;
  /** The number of the file of each large record. */
  readonly #fileOf = new Map<number, number>();
  /** The files that may have lost their last reference. */
  readonly #released = new Set<number>();
  #lastFile = 0;
  #removing = Promise.resolve();
  /** The file whose record the caller of `read` has taken last. */
  #reading: string | undefined;

  /**
   * @param level its removals must be durable when they resolve
   * @param mayWrite whether new files may be written, which earlier releases cannot read
   */
  constructor(level: LogDisk, folder: string, mayWrite: () => boolean) {
    this.#level = level;
    this.#folder = folder;
    this.#mayWrite = mayWrite;
  }

  async open(): Promise<void> {
    await this.#level.open();
    this.#lastFile = (await this.#list()).reduce((last, file) => Math.max(last, file), this.#lastFile);
  }

  async *read(): AsyncIterable<readonly StoredRecord[]> {
    this.#fileOf.clear();
    this.#released.clear();
    this.#reading = undefined;
    for await (const records of this.#level.read()) {
      let start = 0;
      for (const [position, { index, bytes }] of records.entries()) {
        const reference = decodeReference(bytes);
        if (reference === undefined) continue;
        yield records.slice(start, position);
        start = position + 1;
        this.#fileOf.set(index, reference.file);
        this.#reading = this.#pathOf(reference.file);
        yield [{ index, bytes: await readRecord(this.#reading, reference) }];
        this.#reading = undefined;
      }
      yield records.slice(start);
    }
    for (const file of await this.#list()) this.#released.add(file);
  }

  async write({ puts, deletes }: RecordBatch): Promise<void> {
    const large = puts.filter(isLarge);
    const file = large.length > 0 && this.#mayWrite() ? ++this.#lastFile : undefined;
    if (file !== undefined) await this.#writeFile(file, large);
    await this.#level.write({ puts: file === undefined ? puts : withReferences(puts, file), deletes });
    for (const index of deletes) this.#release(index);
    for (const { index } of puts) this.#release(index);
    if (file !== undefined) for (const { index } of large) this.#fileOf.set(index, file);
    this.#removeUnused();
  }

  async removeRange(from: number, through: number): Promise<void> {
    await this.#level.removeRange(from, through);
    for (const index of this.#fileOf.keys()) if (index >= from && index <= through) this.#release(index);
    this.#removeUnused();
  }

  async close(): Promise<void> {
    await this.#removing;
    await this.#level.close();
  }

  async locateDamage(): Promise<string> {
    return this.#reading ?? (await this.#level.locateDamage?.()) ?? this.#folder;
  }

  async #writeFile(file: number, records: readonly StoredRecord[]): Promise<void> {
    const parts = records.map(({ bytes }) => bytes);
    const handle = await open(this.#pathOf(file), 'wx', 0o600);
    try {
      const { bytesWritten } = await handle.writev(parts);
      // A write that ends early does not say why. That of the rest does.
      const isShort = bytesWritten < parts.reduce((sum, { length }) => sum + length, 0);
      if (isShort) await handle.writeFile(Buffer.concat(parts).subarray(bytesWritten));
      await Promise.all([handle.sync(), syncFolder(this.#folder)]);
    } catch (thrown) {
      this.#remove(file);
      throw thrown;
    } finally {
      await handle.close();
    }
  }

  #release(index: number): void {
    const file = this.#fileOf.get(index);
    if (file === undefined) return;
    this.#fileOf.delete(index);
    this.#released.add(file);
  }

  #removeUnused(): void {
    if (this.#released.size === 0) return;
    for (const file of this.#fileOf.values()) this.#released.delete(file);
    for (const file of this.#released) this.#remove(file);
    this.#released.clear();
  }

  /** Writes do not wait for this. A file that cannot be removed is found again at the next opening. */
  #remove(file: number): void {
    this.#removing = this.#removing.then(() => rm(this.#pathOf(file))).catch(() => undefined);
  }

  async #list(): Promise<readonly number[]> {
    const names = (await readdir(this.#folder)).filter((name) => name.endsWith(SUFFIX));
    return names.map((name) => Number(name.slice(0, -SUFFIX.length))).filter((file) => Number.isSafeInteger(file));
  }

  #pathOf(file: number): string {
    return join(this.#folder, `${file}${SUFFIX}`);
  }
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
