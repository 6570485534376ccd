import { freeBytes } from '@lictor/base';
import type { Entry, HardState } from '../core/entry.ts';
import { ADVICE, RaftError } from '../core/errors.ts';
import type { LogStore, StoredLog } from '../driver/ports.ts';
import type { LogDisk, RecordBatch, StoredRecord } from './ports.ts';
import { decodeEntry, decodeLogState, encodeEntry, encodeLogState, type LogState } from './log-record.ts';

const STATE_INDEX = 0;
/** The number of entries that one batch of `clear` removes, so that it is built in less than 10 ms. */
const CLEARED_AT_ONCE = 2000;
const FRESH: LogState = { hardState: { term: 0, vote: undefined, commit: 0 }, lastIndex: 0, lastChecksum: 0 };

/**
 * The log on a disk whose batches are atomic.
 *
 * 1. Each batch contains the hard state and the end of the log, so they always match the entries.
 * 2. Each record contains the checksum of its predecessor, so `load` returns only entries that were written as one log.
 * 3. After an error nothing more is written, since the content of the disk is unknown. `close` and `load` open the log again, which must
 *    then end with the last acknowledged batch or with the failed one.
 */
export class DiskLogStore implements LogStore {
  readonly #disk: LogDisk;
  #state: LogState | undefined;
  /** The index of the first record on disk; 0 if there is none. */
  #firstIndex = 0;
  /** The checksums from `#firstIndex` on. A record that follows a truncation needs the one of its predecessor. */
  #checksums: number[] = [];
  #failure: RaftError | undefined;
  /** The states that the disk may have after a failure; empty without one. */
  #possible: readonly LogState[] = [];

  constructor(disk: LogDisk) {
    this.#disk = disk;
  }

  async load(): Promise<StoredLog> {
    const entries: Entry[] = [];
    this.#firstIndex = 0;
    this.#checksums = [];
    const state = await this.#run(async () => {
      await this.#disk.open();
      return await this.#readChecked(entries);
    });
    this.#possible = [];
    this.#state = state;
    return { hardState: state.hardState, entries };
  }

  async write({ hardState, entries }: { readonly hardState: HardState | undefined; readonly entries: readonly Entry[] }): Promise<void> {
    const before = this.#loaded();
    const first = entries[0]?.index;
    if (first !== undefined && before.lastIndex > 0 && (first > before.lastIndex + 1 || first < this.#firstIndex)) {
      throw new RaftError('corrupt', `entries from ${first} do not follow a log from ${this.#firstIndex} to ${before.lastIndex}`);
    }
    const kept = first === undefined || before.lastIndex === 0 ? 0 : first - this.#firstIndex;
    const checksums: number[] = [];
    const puts: StoredRecord[] = [];
    // The first record after a trim or clear has no predecessor.
    let previous = this.#checksums[kept - 1] ?? 0;
    for (const entry of entries) {
      const { bytes, checksum } = encodeEntry(entry, previous);
      puts.push({ index: entry.index, bytes });
      checksums.push(checksum);
      previous = checksum;
    }
    const lastIndex = entries.at(-1)?.index ?? before.lastIndex;
    const lastChecksum = entries.length === 0 ? before.lastChecksum : previous;
    const state: LogState = { hardState: hardState ?? before.hardState, lastIndex, lastChecksum };
    await this.#commit(state, puts, indexes(lastIndex + 1, before.lastIndex));
    if (this.#disk.copiesBytes === true) for (const { bytes } of puts) freeBytes(bytes);
    if (first === undefined) return;
    if (before.lastIndex === 0) this.#firstIndex = first;
    // Change the list in place: it may have a million items, and most writes add one.
    this.#checksums.length = kept;
    for (const checksum of checksums) this.#checksums.push(checksum);
  }

  async trim(index: number): Promise<void> {
    const { lastIndex } = this.#loaded();
    // The last entry must stay, because the state refers to it.
    const through = Math.min(index, lastIndex - 1);
    if (this.#firstIndex === 0 || through < this.#firstIndex) return;
    await this.#run(() => this.#disk.removeRange(this.#firstIndex, through));
    this.#checksums.splice(0, through - this.#firstIndex + 1);
    this.#firstIndex = through + 1;
  }

  async clear(): Promise<void> {
    const { hardState } = this.#loaded();
    // The steps begin at the end, so a crash leaves a log that ends before its snapshot or still disagrees with it. The next start clears that.
    while (this.#checksums.length > CLEARED_AT_ONCE) {
      const kept = this.#checksums.length - CLEARED_AT_ONCE;
      const state = { hardState, lastIndex: this.#firstIndex + kept - 1, lastChecksum: this.#checksums[kept - 1] ?? 0 };
      await this.#commit(state, [], indexes(state.lastIndex + 1, this.#loaded().lastIndex));
      this.#checksums.length = kept;
    }
    await this.#commit({ hardState, lastIndex: 0, lastChecksum: 0 }, [], indexes(this.#firstIndex, this.#loaded().lastIndex));
    this.#firstIndex = 0;
    this.#checksums = [];
  }

  async close(): Promise<void> {
    if (this.#failure !== undefined && this.#state !== undefined) this.#possible = [...this.#possible, this.#state];
    this.#state = undefined;
    this.#failure = undefined;
    await this.#disk.close();
  }

  async #commit(state: LogState, puts: readonly StoredRecord[], deletes: readonly number[]): Promise<void> {
    const batch: RecordBatch = { puts: [{ index: STATE_INDEX, bytes: encodeLogState(state) }, ...puts], deletes };
    try {
      await this.#run(() => this.#disk.write(batch));
    } catch (thrown) {
      this.#possible = [state];
      throw thrown;
    }
    this.#state = state;
  }

  /** @throws RaftError `corrupt` with the place of the damage and the remedy */
  async #readChecked(entries: Entry[]): Promise<LogState> {
    try {
      const state = await this.#readAll(entries);
      const isSame = (other: LogState): boolean => Buffer.compare(encodeLogState(other), encodeLogState(state)) === 0;
      if (this.#possible.length === 0 || this.#possible.some(isSame)) return state;
      throw new RaftError('corrupt', 'it has lost writes that the disk had acknowledged');
    } catch (thrown) {
      const reason = causeOf(thrown);
      if (thrown instanceof RaftError ? thrown.code !== 'corrupt' : !reason.includes('Corruption')) throw thrown;
      const place = await this.#disk.locateDamage?.();
      const what = place === undefined ? 'the raft log' : `the raft log in ${place}`;
      throw new RaftError('corrupt', `${what} is damaged: ${reason}. ${ADVICE}`, { cause: thrown });
    }
  }

  async #readAll(entries: Entry[]): Promise<LogState> {
    let state: LogState | undefined;
    for await (const records of this.#disk.read()) {
      for (const record of records) {
        if (record.index === STATE_INDEX) state = readState(record);
        else this.#readEntry(record, entries);
      }
    }
    if (state === undefined) {
      if (entries.length > 0) throw new RaftError('corrupt', 'the log has entries but no state');
      return FRESH;
    }
    const { lastIndex, lastChecksum, hardState } = state;
    const last = entries.at(-1);
    if ((last?.index ?? 0) !== lastIndex || (this.#checksums.at(-1) ?? 0) !== lastChecksum) {
      throw new RaftError('corrupt', `the log should end at entry ${lastIndex} but ends at ${last?.index ?? 0}`);
    }
    if ((last?.term ?? 0) > hardState.term) throw new RaftError('corrupt', `entry ${lastIndex} is of a later term than this server`);
    return state;
  }

  #readEntry(record: StoredRecord, entries: Entry[]): void {
    const { index } = record;
    const decoded = decodeEntry(record.bytes);
    if (decoded === undefined || decoded.entry.index !== index) throw new RaftError('corrupt', `entry ${index} is damaged`);
    const before = entries.at(-1);
    if (before !== undefined) {
      if (index !== before.index + 1) throw new RaftError('corrupt', `entries ${before.index + 1} to ${index - 1} are missing`);
      if (decoded.entry.term < before.term) throw new RaftError('corrupt', `entry ${index} is of an earlier term than the one before`);
      if (decoded.previous !== this.#checksums.at(-1))
        throw new RaftError('corrupt', `entry ${index} does not follow entry ${before.index}`);
    } else {
      this.#firstIndex = index;
    }
    entries.push(decoded.entry);
    this.#checksums.push(decoded.checksum);
  }

  #loaded(): LogState {
    if (this.#failure !== undefined) throw this.#failure;
    if (this.#state === undefined) throw new RaftError('stopped', 'the log is not open');
    return this.#state;
  }

  async #run<T>(act: () => Promise<T>): Promise<T> {
    if (this.#failure !== undefined) throw this.#failure;
    try {
      return await act();
    } catch (thrown) {
      this.#failure =
        thrown instanceof RaftError ? thrown : new RaftError('storage', `the raft log failed: ${causeOf(thrown)}`, { cause: thrown });
      throw this.#failure;
    }
  }
}

function readState(record: StoredRecord): LogState {
  const state = decodeLogState(record.bytes);
  if (state === undefined) throw new RaftError('corrupt', "the log's own state (record 0) is damaged");
  return state;
}

function indexes(from: number, through: number): number[] {
  return from === 0 || through < from ? [] : Array.from({ length: through - from + 1 }, (_, position) => from + position);
}

/** LevelDB puts the reason of an error into `cause`. */
function causeOf(thrown: unknown): string {
  if (!(thrown instanceof Error)) return String(thrown);
  return thrown.cause instanceof Error ? `${thrown.message}: ${thrown.cause.message}` : thrown.message;
}
