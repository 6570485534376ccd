import { messageOf } from '@lictor/base';
import { SliceQueue } from '@lictor/base/system';
import { type Entry, entryBytes, type SnapshotMeta } from '../core/entry.ts';
import type { NodeDeps, NodeOptions } from './options.ts';
import type { RecoveredNode } from './recover.ts';

export interface SnapshotterEvents {
  /** @throws when that index is compacted away */
  metaAt(index: number): SnapshotMeta;
  /**
   * The snapshot is durable. Followers may need entries from `keepFrom` on. Entries through the last of `trims` are not even needed by the
   * previous snapshot, and are to be removed in these steps.
   */
  saved(meta: SnapshotMeta, keepFrom: number, trims: readonly number[]): void;
  /** Entries through `index` need not stay in memory, although no snapshot covers them yet. */
  evictable(index: number): void;
}

interface Mark {
  readonly index: number;
  /** The size of all entries through `index` since the start. */
  readonly bytes: number;
}

/** Sending and restoring this many bytes of a snapshot takes about as long as replicating and applying one small entry. */
const BYTES_PER_ENTRY = 1024;
/** The number of entries that are removed from the disk between two writes. New entries wait while that happens. */
const TRIM_ENTRIES = 1000;
/** The log may grow to this multiple of the newest snapshot, so that snapshots take a ninth of what the disk writes. */
const EXPANSION_FACTOR = 8;

/** Decides when to write a snapshot and how much of the log to keep. */
export class Snapshotter {
  readonly #options: NodeOptions;
  readonly #deps: NodeDeps;
  readonly #events: SnapshotterEvents;
  /** One mark for each applied batch, to find out how many bytes of entries to keep. */
  #marks: Mark[] = [];
  #bytes = 0;
  #bytesAtLast = 0;
  #bytesAtEviction = 0;
  #lastMs: number;
  #latestBytes: number;
  #trimmedThrough: number;
  #hasFailed = false;
  #running: Promise<void> | undefined;
  /** The newest snapshot. */
  latest: Pick<SnapshotMeta, 'index' | 'term'>;

  constructor(options: NodeOptions, deps: NodeDeps, recovered: RecoveredNode, events: SnapshotterEvents) {
    this.#options = options;
    this.#deps = deps;
    this.#events = events;
    this.latest = recovered.snapshot;
    this.#latestBytes = recovered.snapshotBytes;
    this.#trimmedThrough = recovered.trimmedThrough;
    this.#lastMs = deps.clock.monotonic();
  }

  /** Call this directly after these entries were applied. */
  applied(entries: readonly Entry[]): void {
    const last = entries.at(-1);
    if (last === undefined) return;
    for (const entry of entries) this.#bytes += entryBytes(entry);
    this.#marks.push({ index: last.index, bytes: this.#bytes });
    this.#offerEviction();
    const { snapshotEntries, snapshotIntervalMs, snapshotBytes, maxLogBytes = 0 } = this.#options;
    const dueBytes = Math.max(snapshotBytes, Math.min(EXPANSION_FACTOR * this.#latestBytes, maxLogBytes));
    const isOld = this.#deps.clock.monotonic() - this.#lastMs >= snapshotIntervalMs;
    const isDue = (isOld && last.index - this.latest.index >= snapshotEntries) || this.#bytes - this.#bytesAtLast >= dueBytes;
    // A failure is logged and counted in `#take`, and a later snapshot will try again.
    if (isDue && this.#running === undefined) this.#start(last.index).catch(() => undefined);
  }

  /** Forgets an `expected` snapshot that was damaged or deleted, so that a follower which needs it gets a new one. */
  found(expected: Snapshotter['latest'], stored: Snapshotter['latest'] = { index: 0, term: 0 }): void {
    if (this.latest === expected && stored.index < expected.index) this.latest = stored;
  }

  /** A snapshot from another server has been installed. */
  installed(snapshot: SnapshotMeta, sizeBytes: number): void {
    this.latest = snapshot;
    this.#latestBytes = sizeBytes;
    this.#trimmedThrough = snapshot.index;
    this.#marks = [];
    this.#bytesAtLast = this.#bytes;
  }

  /**
   * Whether a new snapshot at `applied` would bring a follower that has entries through `index` up to date sooner than the newest snapshot
   * and the log. That is so when many writes have changed a small state.
   */
  isShortcut(index: number, applied: number): boolean {
    const missing = applied - Math.max(index, this.latest.index);
    // After a failure the follower gets the log, or it would wait for a snapshot again and again.
    if (this.#hasFailed || missing < Math.max(this.#options.snapshotEntries, 1)) return false;
    const mostBytes = this.#latestBytes + this.#bytes - this.#bytesAtLast;
    return missing > Math.max(this.#deps.machine.snapshotCost?.() ?? Infinity, mostBytes / BYTES_PER_ENTRY);
  }

  /**
   * Takes a snapshot now, regardless of the limits. `position` returns the index of the state machine, or a promise to wait for while a
   * command runs.
   * @throws when the snapshot cannot be written
   */
  async take(position: () => number | Promise<unknown>): Promise<void> {
    for (;;) {
      await this.idle();
      const index = position();
      if (typeof index !== 'number') await index;
      else if (index <= this.latest.index) return;
      else if (this.#running === undefined) {
        await this.#start(index);
        return;
      }
    }
  }

  /**
   * Large entries would fill the memory long before the next snapshot is due. The part that stays grows with the state, because a larger
   * snapshot is a worse replacement for it.
   */
  #offerEviction(): void {
    const keptBytes = Math.max(this.#options.trailingBytes, this.#latestBytes) / 16;
    if (this.#hasFailed || this.#bytes - this.#bytesAtEviction < keptBytes / 4) return;
    this.#bytesAtEviction = this.#bytes;
    const mark = this.#marks.findLast(({ bytes }) => this.#bytes - bytes > keptBytes);
    if (mark !== undefined) this.#events.evictable(mark.index);
  }

  #start(index: number): Promise<void> {
    this.#running = this.#take(index).finally(() => {
      this.#running = undefined;
    });
    return this.#running;
  }

  /** Resolves when the snapshot that is being written has ended. */
  async idle(): Promise<void> {
    await this.#running?.catch(() => undefined);
  }

  async #take(index: number): Promise<void> {
    const { clock, logger, metrics, machine, snapshots } = this.#deps;
    const startMs = clock.monotonic();
    const bytes = this.#bytes;
    try {
      const meta = this.#events.metaAt(index);
      const slices = machine.snapshot();
      const recordedMs = clock.monotonic();
      metrics.addSample('raft.fsm.snapshot', recordedMs - startMs);
      metrics.addSample('raft.snapshot.create', recordedMs - startMs);
      const { sizeBytes } = await snapshots.save(meta, paced(slices, new SliceQueue(clock)));
      const previous = this.latest.index;
      if (index <= previous) return;
      this.latest = meta;
      this.#latestBytes = sizeBytes;
      this.#hasFailed = false;
      const keepFrom = this.#keepFrom(index, bytes);
      this.#marks = this.#marks.filter((mark) => mark.index >= keepFrom);
      metrics.addSample('raft.snapshot.persist', clock.monotonic() - recordedMs);
      metrics.addSample('raft.snapshot.takeSnapshot', clock.monotonic() - startMs);
      logger.info('snapshot taken', { index, sizeBytes });
      this.#events.saved(meta, keepFrom, this.#trimsThrough(Math.min(previous, keepFrom - 1)));
    } catch (thrown) {
      // The log still contains everything, so it only grows. The next attempt waits for the usual interval.
      this.#hasFailed = true;
      metrics.incrCounter('raft.snapshot.failed', 1);
      logger.error('a snapshot could not be written', { index, error: messageOf(thrown) });
      throw thrown;
    } finally {
      this.#bytesAtLast = this.#bytes;
      this.#lastMs = clock.monotonic();
    }
  }

  #trimsThrough(index: number): readonly number[] {
    const trims: number[] = [];
    while (this.#trimmedThrough < index) {
      this.#trimmedThrough = Math.min(this.#trimmedThrough + TRIM_ENTRIES, index);
      trims.push(this.#trimmedThrough);
    }
    return trims;
  }

  #keepFrom(index: number, bytes: number): number {
    const { trailingEntries, trailingBytes } = this.#options;
    const byBytes = this.#marks.findLast((mark) => mark.index <= index && bytes - mark.bytes > trailingBytes);
    return Math.max(index - trailingEntries + 1, (byBytes?.index ?? 0) + 1, 1);
  }
}

/** Asks the state machine for each further slice in a turn of the queue, so that encoding counts towards the process's time slice. */
async function* paced(slices: AsyncIterable<Uint8Array>, queue: SliceQueue): AsyncGenerator<Uint8Array> {
  for await (const slice of slices) {
    yield slice;
    await queue.turn();
  }
}
