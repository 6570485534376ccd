import type { SnapshotMeta } from '../core/entry.ts';
import { RaftError } from '../core/errors.ts';
import type { SnapshotReceiver, StoredSnapshot } from '../driver/ports.ts';
import type { SnapshotFile, SnapshotFiles } from './ports.ts';
import { SnapshotDecoder } from './snapshot-format.ts';
import { openSnapshot } from './snapshot-reader.ts';

export function partName({ index, term }: SnapshotMeta): string {
  return `part-${index}-${term}`;
}

export function receivedName({ index, term }: SnapshotMeta): string {
  return `received-${index}-${term}`;
}

/** Receives a snapshot into a file. Only complete and verified frames are written, so a later attempt can continue after them. */
export class FileReceiver implements SnapshotReceiver {
  readonly #files: SnapshotFiles;
  readonly #meta: SnapshotMeta;
  readonly #maxBytes: number;
  readonly #decoder: SnapshotDecoder;
  readonly #file: SnapshotFile;
  readonly offset: number;
  #isOpen = true;

  private constructor(files: SnapshotFiles, meta: SnapshotMeta, maxBytes: number, decoder: SnapshotDecoder, file: SnapshotFile) {
    this.#files = files;
    this.#meta = meta;
    this.#maxBytes = maxBytes;
    this.#decoder = decoder;
    this.#file = file;
    this.offset = decoder.verifiedBytes;
  }

  static async open(files: SnapshotFiles, meta: SnapshotMeta, maxBytes: number): Promise<FileReceiver> {
    const name = partName(meta);
    const decoder = (await files.list()).includes(name) ? await verifyPart(files, name) : new SnapshotDecoder();
    return new FileReceiver(files, meta, maxBytes, decoder, await files.open(name, decoder.verifiedBytes));
  }

  async append(bytes: Uint8Array): Promise<void> {
    this.#mustBeOpen();
    try {
      for (const { frame } of this.#decoder.push(bytes)) {
        this.#decoder.checkDownload(this.#meta, this.#maxBytes);
        await this.#file.append(frame);
      }
    } catch (thrown) {
      // The earlier part may belong to another server's snapshot at the same index, so the next attempt starts from the beginning.
      await this.#discard();
      throw thrown;
    }
  }

  async finish(): Promise<StoredSnapshot> {
    this.#mustBeOpen();
    if (!this.#decoder.isComplete) throw new RaftError('corrupt', 'the snapshot is incomplete');
    try {
      await this.#file.sync();
    } catch (thrown) {
      // A later attempt would read the file from the system's cache, and its sync would succeed without writing what this one has lost.
      await this.#discard();
      throw thrown;
    }
    await this.close();
    await this.#files.rename(partName(this.#meta), receivedName(this.#meta));
    return await openSnapshot(this.#files, receivedName(this.#meta));
  }

  async close(): Promise<void> {
    if (!this.#isOpen) return;
    this.#isOpen = false;
    await this.#file.close();
  }

  /** Does nothing if a later attempt has taken over the file. */
  async #discard(): Promise<void> {
    if (!this.#isOpen) return;
    await this.close().catch(() => undefined);
    await this.#files.remove(partName(this.#meta));
  }

  #mustBeOpen(): void {
    if (!this.#isOpen) throw new RaftError('stopped', 'this download was replaced by another one');
  }
}

async function verifyPart(files: SnapshotFiles, name: string): Promise<SnapshotDecoder> {
  const decoder = new SnapshotDecoder();
  try {
    for await (const bytes of files.read(name, 0)) for (const _ of decoder.push(bytes)) continue;
  } catch (thrown) {
    if (!(thrown instanceof RaftError)) throw thrown;
    return new SnapshotDecoder();
  }
  // The decoder may hold an incomplete frame from the end of the file. Read only the complete ones again.
  const whole = new SnapshotDecoder();
  let left = decoder.verifiedBytes;
  for await (const bytes of files.read(name, 0)) {
    for (const _ of whole.push(bytes.subarray(0, left))) continue;
    left -= Math.min(left, bytes.length);
    if (left === 0) break;
  }
  return whole;
}
