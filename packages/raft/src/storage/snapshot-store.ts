import { freeBytes, type Logger, oneAtATime } from '@lictor/base';
import type { SnapshotMeta } from '../core/entry.ts';
import { RaftError } from '../core/errors.ts';
import type { SnapshotReceiver, SnapshotStore, StoredSnapshot } from '../driver/ports.ts';
import type { SnapshotFiles } from './ports.ts';
import { MAX_DATA_BYTES, SnapshotEncoder } from './snapshot-format.ts';
import { openSnapshot, readersOf } from './snapshot-reader.ts';
import { FileReceiver, partName, receivedName } from './snapshot-receiver.ts';

const NAME = /^snapshot-(\d{20})-(\d{20})$/;
const WRITING = 'writing.tmp';
const KEPT = 2;
/** A snapshot is synced after this many bytes. One sync of a whole large file would keep the disk from the log's syncs for as long as it takes. */
const SYNC_BYTES = 2 * 1024 * 1024;

export interface SnapshotStoreOptions {
  /** The maximum size in bytes of a snapshot that another server sends. Default: 16 GiB. */
  readonly maxBytes: number;
}

export const DEFAULT_SNAPSHOT_OPTIONS: SnapshotStoreOptions = { maxBytes: 16 * 1024 ** 3 };

/**
 * Snapshots in the files of one folder.
 *
 * 1. `snapshot-<index>-<term>` is complete and durable, since it is renamed only after a sync.
 * 2. `received-<index>-<term>` is complete but not in use before `install`; `part-<index>-<term>` is an unfinished download.
 * 3. The newest two are kept. If the newest is damaged, the previous one and the log lead to the same state.
 */
export class FileSnapshotStore implements SnapshotStore {
  readonly #files: SnapshotFiles;
  readonly #logger: Logger;
  readonly #maxBytes: number;
  #receiver: FileReceiver | undefined;
  readonly #inTurn = oneAtATime();
  /** The snapshot that this process has written or verified. A large snapshot is then not read again for each follower that needs it. */
  #known: { readonly name: string; readonly snapshot: StoredSnapshot } | undefined;

  constructor(files: SnapshotFiles, logger: Logger, { maxBytes }: SnapshotStoreOptions = DEFAULT_SNAPSHOT_OPTIONS) {
    this.#files = files;
    this.#logger = logger;
    this.#maxBytes = maxBytes;
  }

  async latest(): Promise<StoredSnapshot | undefined> {
    for (const name of (await this.#names()).toReversed()) {
      if (this.#known?.name === name) return this.#known.snapshot;
      try {
        const snapshot = await openSnapshot(this.#files, name, this.#onDamage);
        this.#known = { name, snapshot };
        return snapshot;
      } catch (thrown) {
        if (!(thrown instanceof RaftError) || thrown.code === 'newer-format') throw thrown;
        this.#logger.error('a snapshot is damaged; trying the previous one', { name, error: thrown.message });
      }
    }
    return undefined;
  }

  async save(meta: SnapshotMeta, state: AsyncIterable<Uint8Array>): Promise<StoredSnapshot> {
    const encoder = new SnapshotEncoder();
    const file = await this.#files.open(WRITING, 0);
    try {
      await file.append(encoder.header(meta));
      let unsyncedBytes = 0;
      for await (const bytes of state) {
        for (let at = 0; at < bytes.length; at += MAX_DATA_BYTES) {
          const frame = encoder.data(bytes.subarray(at, at + MAX_DATA_BYTES));
          await file.append(frame);
          if (file.copiesBytes === true) freeBytes(frame);
        }
        unsyncedBytes += bytes.length;
        if (unsyncedBytes < SYNC_BYTES) continue;
        await file.sync();
        unsyncedBytes = 0;
      }
      await file.append(encoder.footer());
      await file.sync();
    } catch (thrown) {
      await file.close().catch(() => undefined);
      await this.#files.remove(WRITING);
      throw thrown;
    }
    await file.close();
    return await this.#publish(WRITING, meta);
  }

  /** Runs one call at a time: two simultaneous downloads would write to the same file. */
  receive(meta: SnapshotMeta): Promise<SnapshotReceiver> {
    return this.#inTurn(() => this.#receive(meta));
  }

  async #receive(meta: SnapshotMeta): Promise<SnapshotReceiver> {
    // A peer that starts again has abandoned its earlier attempt.
    await this.#receiver?.close();
    const part = partName(meta);
    for (const name of await this.#files.list()) {
      if (/^(part|received)-/.test(name) && name !== part) await this.#files.remove(name);
    }
    this.#receiver = await FileReceiver.open(this.#files, meta, this.#maxBytes);
    return this.#receiver;
  }

  async install(meta: SnapshotMeta): Promise<StoredSnapshot> {
    return await this.#publish(receivedName(meta), meta);
  }

  async #publish(name: string, meta: SnapshotMeta): Promise<StoredSnapshot> {
    const final = `snapshot-${digits(meta.index)}-${digits(meta.term)}`;
    await this.#files.rename(name, final);
    for (const old of (await this.#names()).slice(0, -KEPT)) await this.#files.remove(old);
    const snapshot = { meta, sizeBytes: await this.#files.sizeOf(final), ...readersOf(this.#files, final, this.#onDamage) };
    this.#known = { name: final, snapshot };
    return snapshot;
  }

  /** Forgets a snapshot that has turned out to be damaged, so that the next call of `latest` looks for another one. */
  readonly #onDamage = (name: string): void => {
    if (this.#known?.name === name) this.#known = undefined;
  };

  /** Returns the names of the snapshots, the oldest first. */
  async #names(): Promise<readonly string[]> {
    return (await this.#files.list()).filter((name) => NAME.test(name)).sort();
  }
}

function digits(value: number): string {
  return String(value).padStart(20, '0');
}
