import { crc32 } from 'node:zlib';
import type { Entry, HardState, LogStore, StoredLog } from '@lictor/raft/internal';

/** The log of one server as it was written, and the part that was acknowledged. */
export class LogMirror {
  readonly nodeId: string;
  readonly entries = new Map<number, Entry>();
  lastIndex = 0;
  /** The highest index that its disk has acknowledged. */
  ackedIndex = 0;
  ackedState: HardState = { term: 0, vote: undefined, commit: 0 };
  /** The index of the last snapshot from a leader. The log before it may be empty. */
  snapshotIndex = 0;

  constructor(nodeId: string) {
    this.nodeId = nodeId;
  }
}

/** Checks the guarantees of a log from the view of its users. */
export class LogObserver {
  readonly #mirrors = new Map<string, LogMirror>();
  /** Every entry that was ever written, by index and term, to check log matching. */
  readonly #known = new Map<string, { readonly checksum: number; readonly previousTerm: number | undefined }>();
  /** The leader of each term, which the observer of messages records. */
  readonly leaders = new Map<number, string>();
  readonly #report: (what: string) => void;

  constructor(report: (what: string) => void) {
    this.#report = report;
  }

  mirrorOf(nodeId: string): LogMirror {
    const known = this.#mirrors.get(nodeId) ?? new LogMirror(nodeId);
    this.#mirrors.set(nodeId, known);
    return known;
  }

  /** Returns the entry from any server that knows it to be committed. */
  committedEntry(index: number): Entry | undefined {
    for (const { ackedState, entries } of this.#mirrors.values()) {
      const entry = ackedState.commit >= index ? entries.get(index) : undefined;
      if (entry !== undefined) return entry;
    }
    return undefined;
  }

  watch(nodeId: string, name: string, isDead: () => boolean, log: LogStore): LogStore {
    const mirror = this.mirrorOf(nodeId);
    return {
      load: async () => {
        const stored = await log.load();
        this.#loaded(mirror, name, stored);
        return stored;
      },
      write: async (batch) => {
        this.#writing(mirror, name, batch);
        await log.write(batch);
        const { hardState, entries } = batch;
        if (isDead()) return;
        mirror.ackedState = hardState ?? mirror.ackedState;
        mirror.ackedIndex = entries.at(-1)?.index ?? mirror.ackedIndex;
      },
      trim: (index) => log.trim(index),
      clear: () => {
        mirror.entries.clear();
        mirror.lastIndex = 0;
        mirror.ackedIndex = 0;
        return log.clear();
      },
      close: () => log.close(),
    };
  }

  #writing(mirror: LogMirror, name: string, { hardState, entries }: Parameters<LogStore['write']>[0]): void {
    const before = mirror.ackedState;
    if (hardState !== undefined) this.#checkState(name, before, hardState);
    const [first] = entries;
    if (first === undefined) return;
    if (first.index <= mirror.lastIndex && this.leaders.get(first.term) === mirror.nodeId && first.term === (hardState ?? before).term) {
      this.#report(`leader append-only: ${name} overwrites entry ${first.index} in term ${first.term}, which it leads`);
    }
    const last = entries.at(-1)?.index ?? 0;
    for (let index = last + 1; index <= mirror.lastIndex; index++) mirror.entries.delete(index);
    for (const entry of entries) {
      this.#match(mirror, name, entry, crc32(entry.data));
      mirror.entries.set(entry.index, entry);
    }
    mirror.lastIndex = last;
    mirror.ackedIndex = Math.min(mirror.ackedIndex, first.index - 1);
  }

  #checkState(name: string, before: HardState, { term, vote }: HardState): void {
    // A server may crash during the bootstrap, before it has announced the cluster. It then discards its first entry.
    if (before.term === 1 && before.vote === undefined && before.commit === 0 && term === 0) return;
    if (term < before.term) this.#report(`monotone term: ${name} returns from ${before.term} to ${term}`);
    if (term === before.term && before.vote !== undefined && vote !== before.vote) {
      this.#report(`monotone vote: ${name} votes for ${String(vote)} after ${before.vote} in term ${term}`);
    }
  }

  #match(mirror: LogMirror, name: string, { index, term }: Entry, checksum: number): void {
    const previousTerm = mirror.entries.get(index - 1)?.term;
    const key = `${index}-${term}`;
    const known = this.#known.get(key);
    if (known === undefined) {
      this.#known.set(key, { checksum, previousTerm });
      return;
    }
    const isSamePlace = known.previousTerm === undefined || previousTerm === undefined || known.previousTerm === previousTerm;
    if (known.checksum !== checksum || !isSamePlace) this.#report(`log matching: ${name} has a different entry ${index} of term ${term}`);
  }

  /** Checks after a restart that all acknowledged data exists. */
  #loaded(mirror: LogMirror, name: string, { hardState, entries }: StoredLog): void {
    const { ackedState } = mirror;
    this.#checkState(name, ackedState, hardState);
    if (hardState.commit < ackedState.commit)
      this.#report(`monotone commit: ${name} restarts with ${hardState.commit} after ${ackedState.commit}`);
    const last = entries.at(-1)?.index ?? 0;
    // A write during the crash may have replaced the end by a shorter one.
    const isReplaced = entries.some(({ index, term }) => mirror.entries.get(index)?.term !== term);
    if (last < mirror.ackedIndex && !isReplaced && last >= mirror.snapshotIndex) {
      this.#report(`durability: the log of ${name} ends at ${last} after a restart, but ${mirror.ackedIndex} was acknowledged`);
    }
    for (const entry of entries) mirror.entries.set(entry.index, entry);
    mirror.lastIndex = last;
    mirror.ackedIndex = last;
    mirror.ackedState = hardState;
  }
}
