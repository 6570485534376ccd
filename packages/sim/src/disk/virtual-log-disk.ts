import { type Random, randomInteger, randomItem } from '@lictor/base';
import type { LogDisk, RecordBatch, StoredRecord } from '@lictor/raft/internal';
import { type DiskDeps, diskError, flipBit, mayFail } from './disk-deps.ts';

/**
 * The log disk of a machine, with the guarantees of LevelDB: batches are atomic. It outlives the processes that use it, and a crash undoes
 * unsynced changes.
 */
export class VirtualLogDisk {
  readonly #records = new Map<number, Uint8Array>();
  /** Removals that are not durable yet. */
  readonly #removed = new Map<number, Uint8Array>();
  #writing: RecordBatch | undefined;

  /** Opens the disk for one process. */
  open(deps: DiskDeps): LogDisk {
    return {
      open: () => deps.wait().then(() => mayFail(deps)),
      read: () => this.#read(deps),
      write: (batch) => this.#write(batch, deps),
      removeRange: (from, through) => this.#removeRange(from, through, deps),
      close: () => Promise.resolve(),
    };
  }

  /** A batch is stored completely or not at all, because its checksum detects torn writes and flipped bits. */
  crash(random: Random): void {
    if (this.#writing !== undefined && random.float() < 0.5) this.#put(this.#writing);
    this.#writing = undefined;
    // Removals are written in ascending order, so the last ones are lost.
    const lostFrom = randomInteger(random, 2 * this.#removed.size + 1);
    [...this.#removed].slice(lostFrom).forEach(([index, bytes]) => this.#records.set(index, bytes));
    this.#removed.clear();
  }

  wipe(): void {
    this.#records.clear();
    this.#removed.clear();
    this.#writing = undefined;
  }

  /** Flips one bit in a random acknowledged record. Returns its index, or undefined if there is none. */
  flip(random: Random): number | undefined {
    const indexes = [...this.#records.keys()].sort((left, right) => left - right);
    const index = randomItem(random, indexes);
    const record = index === undefined ? undefined : this.#records.get(index);
    if (index === undefined || record === undefined) return undefined;
    const copy = Uint8Array.from(record);
    flipBit(copy, random);
    this.#records.set(index, copy);
    return index;
  }

  async *#read(deps: DiskDeps): AsyncGenerator<readonly StoredRecord[]> {
    await deps.wait();
    const records = [...this.#records].sort(([left], [right]) => left - right).map(([index, bytes]) => ({ index, bytes }));
    for (let at = 0; at < records.length; at += 512) yield records.slice(at, at + 512);
  }

  async #write(batch: RecordBatch, deps: DiskDeps): Promise<void> {
    this.#writing = batch;
    await deps.wait();
    if (this.#writing === batch) this.#writing = undefined;
    const fault = deps.takeFault();
    // After an I/O error it is unknown whether the data was written.
    if (fault === undefined || (fault === 'EIO' && deps.random.float() < 0.5)) this.#put(batch);
    if (fault !== undefined) throw diskError(fault);
  }

  async #removeRange(from: number, through: number, deps: DiskDeps): Promise<void> {
    await deps.wait();
    mayFail(deps);
    for (let index = from; index <= through; index++) {
      const bytes = this.#records.get(index);
      if (bytes === undefined) continue;
      this.#records.delete(index);
      this.#removed.set(index, bytes);
    }
  }

  #put({ puts, deletes }: RecordBatch): void {
    this.#removed.clear();
    for (const index of deletes) this.#records.delete(index);
    for (const { index, bytes } of puts) this.#records.set(index, Uint8Array.from(bytes));
  }
}
