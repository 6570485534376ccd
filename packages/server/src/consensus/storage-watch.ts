import { type Clock, toError } from '@lictor/base';
import type { LogStore, SnapshotStore } from '@lictor/raft/internal';
import { diskFaultOf } from './errors.ts';
import type { RaftStorage } from './storage.ts';

/** The number of recent writes of the log that are kept, the fewest that allow a statement, and for how long they count. */
const KEPT_WRITES = 16;
const MIN_WRITES = 4;
const MAX_AGE_MS = 300_000;
/** A write in progress counts by itself once it has taken this long. */
const STALLED_MS = 2000;

/** The log and the snapshots as Raft uses them, with what they show about the disk. */
export class StorageWatch {
  readonly log: LogStore;
  readonly snapshots: SnapshotStore;
  readonly #clock: Clock;
  readonly #writes: { readonly endMs: number; readonly tookMs: number }[] = [];
  #writingSinceMs: number | undefined;
  /** The code of the error with which the last snapshot has failed; empty after a success. */
  snapshotFault = '';

  /** @param onDownloadFault is called when the disk does not take the leader's snapshot, without which this server cannot catch up */
  constructor({ log, snapshots }: RaftStorage, clock: Clock, onDownloadFault: (error: Error) => void) {
    this.#clock = clock;
    this.log = {
      load: () => log.load(),
      write: (batch) => this.#timed(log.write(batch)),
      trim: (index) => log.trim(index),
      clear: () => log.clear(),
      close: () => log.close(),
    };
    const report = (thrown: unknown): never => {
      if (diskFaultOf(thrown) !== undefined) onDownloadFault(toError(thrown));
      throw thrown;
    };
    this.snapshots = {
      latest: () => snapshots.latest(),
      install: (meta) => this.#noted(snapshots.install(meta)),
      save: (meta, state) => this.#noted(snapshots.save(meta, state)),
      receive: async (meta) => {
        const receiver = await snapshots.receive(meta).catch(report);
        return {
          offset: receiver.offset,
          append: (bytes) => receiver.append(bytes).catch(report),
          finish: () => receiver.finish().catch(report),
          close: () => receiver.close(),
        };
      },
    };
  }

  /** The lower quartile of recent writes, so that large batches and a busy event loop do not count as a slow disk. */
  get logWriteMs(): number {
    const nowMs = this.#clock.monotonic();
    const times = this.#writes.filter(({ endMs }) => nowMs - endMs <= MAX_AGE_MS).map(({ tookMs }) => tookMs);
    const usualMs = times.length < MIN_WRITES ? 0 : (times.sort((left, right) => left - right)[Math.floor(times.length / 4)] ?? 0);
    const currentMs = nowMs - (this.#writingSinceMs ?? nowMs);
    return Math.round(Math.max(usualMs, currentMs < STALLED_MS ? 0 : currentMs));
  }

  async #timed(write: Promise<void>): Promise<void> {
    const startMs = (this.#writingSinceMs = this.#clock.monotonic());
    try {
      await write;
    } finally {
      this.#writingSinceMs = undefined;
    }
    const endMs = this.#clock.monotonic();
    if (this.#writes.push({ endMs, tookMs: endMs - startMs }) > KEPT_WRITES) this.#writes.shift();
  }

  async #noted<Result>(write: Promise<Result>): Promise<Result> {
    try {
      const result = await write;
      this.snapshotFault = '';
      return result;
    } catch (thrown) {
      this.snapshotFault = diskFaultOf(thrown) ?? 'UNKNOWN';
      throw thrown;
    }
  }
}
