import type { Clock } from '@lictor/base';
import type { PersistBatch } from '../core/effects.ts';
import type { Entry, SnapshotMeta } from '../core/entry.ts';
import type { LogStore } from './ports.ts';

/** The batches that one write has made durable. */
export interface Written {
  readonly batches: readonly PersistBatch[];
  readonly entries: number;
  /** The size of the entries' data. */
  readonly entryBytes: number;
  /** Whether the term and the vote were written too. */
  readonly hasHardState: boolean;
  /**
   * The durations of the write in ms. `waitedMs` counts from the arrival of the oldest batch, and `tookMs` covers only the write itself.
   */
  readonly waitedMs: number;
  readonly tookMs: number;
}

export interface LogWriterEvents {
  /** Called before the batch is written: the state machine restores this snapshot, and the log is cleared. */
  install(meta: SnapshotMeta): Promise<void>;
  written(written: Written): void;
  /** A write has failed, and no other will follow. */
  failed(error: unknown): void;
}

/** Writes batches one after the other. Batches that arrive during a write are joined into the next one, with one sync. */
export class LogWriter {
  readonly #log: LogStore;
  readonly #clock: Clock;
  readonly #events: LogWriterEvents;
  #batches: PersistBatch[] = [];
  /** When the oldest of `#batches` arrived. */
  #waitingSinceMs: number | undefined;
  #tasks: (() => Promise<void>)[] = [];
  #running: Promise<void> | undefined;
  #stopped = false;
  #writing = false;
  /** When the oldest batch that is not durable yet arrived; undefined when all are durable. */
  sinceMs: number | undefined;

  constructor(log: LogStore, clock: Clock, events: LogWriterEvents) {
    this.#log = log;
    this.#clock = clock;
    this.#events = events;
  }

  /** Whether a write is under way, so that `written` will be called. */
  get isWriting(): boolean {
    return this.#writing;
  }

  push(batch: PersistBatch): void {
    this.#waitingSinceMs ??= this.#clock.monotonic();
    this.sinceMs ??= this.#waitingSinceMs;
    this.#batches.push(batch);
    this.#start();
  }

  /** Runs a task between two writes. */
  run(task: () => Promise<void>): void {
    this.#tasks.push(task);
    this.#start();
  }

  /** Finishes the current write and starts no other. */
  async stop(): Promise<void> {
    this.#stopped = true;
    await this.#running;
  }

  #start(): void {
    if (this.#running !== undefined || this.#stopped) return;
    this.#running = this.#loop();
  }

  async #loop(): Promise<void> {
    try {
      while (!this.#stopped && this.#batches.length + this.#tasks.length > 0) {
        await this.#tasks.shift()?.();
        const batches = this.#takeBatches();
        if (batches.length === 0) continue;
        this.#writing = true;
        const written = await this.#write(batches);
        this.#writing = false;
        // The callback may push new batches, which the next round writes.
        if (!this.#stopped) this.#events.written(written);
      }
    } catch (thrown) {
      this.#stopped = true;
      this.#events.failed(thrown);
    } finally {
      this.#running = undefined;
    }
  }

  /** Takes the batches before the next one that starts with a snapshot. */
  #takeBatches(): readonly PersistBatch[] {
    const next = this.#batches.findIndex(({ snapshot }, position) => position > 0 && snapshot !== undefined);
    const batches = this.#batches.splice(0, next === -1 ? this.#batches.length : next);
    if (this.#batches.length === 0) this.#waitingSinceMs = undefined;
    return batches;
  }

  async #write(batches: readonly PersistBatch[]): Promise<Written> {
    const startMs = this.#clock.monotonic();
    const sinceMs = this.sinceMs ?? startMs;
    const snapshot = batches[0]?.snapshot;
    if (snapshot !== undefined) await this.#events.install(snapshot);
    const hardState = batches.findLast((batch) => batch.hardState !== undefined)?.hardState;
    const entries = joined(batches);
    if (hardState !== undefined || entries.length > 0) await this.#log.write({ hardState, entries });
    const endMs = this.#clock.monotonic();
    this.sinceMs = this.#waitingSinceMs;
    const entryBytes = entries.reduce((sum, { data }) => sum + data.length, 0);
    return {
      batches,
      entries: entries.length,
      entryBytes,
      hasHardState: hardState !== undefined,
      tookMs: endMs - startMs,
      waitedMs: endMs - sinceMs,
    };
  }
}

/** Joins the entries of several batches. A later batch replaces everything from its first entry on. */
function joined(batches: readonly PersistBatch[]): readonly Entry[] {
  if (batches.length === 1) return batches[0]?.entries ?? [];
  const all: Entry[] = [];
  for (const { entries } of batches) {
    const first = entries[0];
    if (first === undefined) continue;
    while ((all.at(-1)?.index ?? 0) >= first.index) all.pop();
    for (const entry of entries) all.push(entry);
  }
  return all;
}
