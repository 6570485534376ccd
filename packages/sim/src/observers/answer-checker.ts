import type { KvEntry, ReadReply } from '@lictor/protocol/internal';
import type { ServerProcess } from '../cluster/process.ts';
import { sameRow, type Version } from './kv-history.ts';
import type { Reference } from './reference.ts';

/** The requirements of a read, taken when it starts. */
export interface ReadExpectation {
  readonly key: string;
  /** The answer must show the state at this index or a later one. */
  readonly floor: number;
  readonly describe: string;
}

export interface BlockedRead {
  readonly minIndex: number;
  readonly shownMs: number;
  readonly sinceMs: number;
  readonly pausedMs: number;
}

interface Commit {
  readonly index: number;
  readonly atMs: number;
}

/** The maximum virtual time until a committed change reaches a blocking query on the same server. */
const WAKE_MS = 100;

/** Checks that answers are correct and as fresh as they claim. */
export class AnswerChecker {
  readonly #reference: Reference;
  readonly #report: (what: string) => void;
  readonly #nowMs: () => number;
  readonly #commits = new Map<ServerProcess, Commit[]>();
  /** The highest index that a completed write or linearizable read has returned. */
  acknowledged = 0;

  constructor(reference: Reference, nowMs: () => number, report: (what: string) => void) {
    this.#reference = reference;
    this.#nowMs = nowMs;
    this.#report = report;
  }

  noteStart(process: ServerProcess): void {
    this.#commits.set(process, []);
  }

  noteCommit(process: ServerProcess): void {
    const { appliedIndex } = process.server.store;
    const commits = this.#commits.get(process) ?? [];
    const before = commits.at(-1)?.index ?? 0;
    if (appliedIndex < before) this.#report(`monotone state: ${process.machine.name} goes back from ${before} to ${appliedIndex}`);
    commits.push({ index: appliedIndex, atMs: this.#nowMs() });
  }

  /**
   * Returns the oldest index that a stale read may show which began at `sinceMs` and is answered now, through a server whose log has failed.
   * While that log stays failed, the answer must come from a server with a working one.
   */
  floorAfterFailure(process: ServerProcess, sinceMs: number): number {
    const { logFailedMs = Infinity, server } = process;
    const isAlone = server.consensus.configuration().Servers.filter(({ Voter }) => Voter).length === 1;
    if (logFailedMs > this.#nowMs() - WAKE_MS || isAlone) return 0;
    const fromMs = Math.max(sinceMs, logFailedMs);
    const isDown = ({ logFailedMs: failedMs = Infinity, endedMs }: ServerProcess): boolean =>
      Math.min(failedMs + WAKE_MS, endedMs) < fromMs;
    const sources = [...this.#commits].filter(([other]) => other !== process && !isDown(other));
    if (sources.length === 0 || (process.host.answeredMs ?? 0) < this.#nowMs() - WAKE_MS) {
      this.#report(`failed log: ${process.machine.name} answers a stale read that no server with a working log has answered`);
    }
    return Math.min(...sources.map(([, commits]) => commits.findLast(({ atMs }) => atMs < fromMs)?.index ?? 0));
  }

  /** Returns the index that the server's clients could see `WAKE_MS` ago. A blocking query must not return an older state. */
  appliedLately(process: ServerProcess): number {
    const beforeMs = this.#nowMs() - WAKE_MS;
    return this.#commits.get(process)?.findLast(({ atMs }) => atMs <= beforeMs)?.index ?? 0;
  }

  acknowledge(index: number, what: string): void {
    if (!this.#reference.has(index)) this.#report(`durability: ${what} was acknowledged at ${index}, where no server has applied an entry`);
    if (index > this.acknowledged) this.acknowledged = index;
  }

  /** @returns the version that the answer contains */
  read({ meta, value }: ReadReply<KvEntry | null>, { key, floor, describe }: ReadExpectation): Version | undefined {
    const { history } = this.#reference;
    const versions = history.versionsOf(key);
    const inForce = versions.findLastIndex(({ index }) => index <= floor);
    const candidates = versions.slice(Math.max(0, inForce)).filter(({ row }) => sameRow(row, value));
    const shown = candidates.find((version) => this.#isLabelledRight(key, version, meta.index));
    if (shown !== undefined) return shown;
    const known = versions.filter(({ row }) => sameRow(row, value));
    const found = value === null ? 'nothing' : `ModifyIndex ${value.ModifyIndex} LockIndex ${value.LockIndex} Session ${value.Session}`;
    const answer = `${describe} of ${key} answers ${found} at index ${meta.index}`;
    if (candidates.length > 0) this.#report(`index rule: ${answer}; this has been correct since ${String(candidates.at(-1)?.index)}`);
    else if (known.length > 0)
      this.#report(
        `stale: ${answer}, which was outdated at ${floor}; the value there has been correct since ${String(versions[inForce]?.index)}`,
      );
    else this.#report(`never: ${answer}, which was never the state`);
    return undefined;
  }

  /** @returns an index at which the answer was correct */
  list({ meta, value }: ReadReply<readonly KvEntry[]>, { key: prefix, floor, describe }: ReadExpectation): number | undefined {
    const { history } = this.#reference;
    const newest = Math.max(0, ...value.map(({ ModifyIndex }) => ModifyIndex));
    for (let index: number | undefined = floor; index !== undefined; index = history.changeAfter(prefix, index)) {
      const rows = history.rowsAt(prefix, index);
      if (rows.length !== value.length || !rows.every((row, position) => sameRow(row, value[position] ?? null))) continue;
      const next = history.changeAfter(prefix, index);
      if (meta.index >= newest && (next === undefined || next > meta.index || history.restores.includes(next))) return index;
    }
    const found = value.map(({ Key, ModifyIndex }) => `${Key}@${ModifyIndex}`).join(' ');
    this.#report(`list: ${describe} of ${prefix} answers ${found} at index ${meta.index}, which was not correct at or after ${floor}`);
    return undefined;
  }

  /** Whether a reader that continues from this index misses no change. */
  #isLabelledRight(key: string, { index, row }: Version, label: number): boolean {
    const { history } = this.#reference;
    if (row !== null && label < row.ModifyIndex) return false;
    if (row === null && label < index && history.restores.length === 0) return false;
    const next = history.changeAfter(key, index);
    return next === undefined || next > label || history.restores.includes(next);
  }

  /**
   * Checks that a blocking stale read was answered as soon as there was a change. The reader got its previous answer at `shownMs`, and
   * knows all earlier changes.
   */
  woken(process: ServerProcess, key: string, { minIndex, shownMs, sinceMs, pausedMs }: BlockedRead): void {
    const { history } = this.#reference;
    const commitOf = (index: number): Commit | undefined => this.#commits.get(process)?.find((commit) => commit.index >= index);
    // Changes by a restore before the query are not new: they have older indexes.
    const restored = history.restores.findLast((index) => (commitOf(index)?.atMs ?? Infinity) <= sinceMs) ?? 0;
    // Removals below a prefix are forgotten after a while, and the index then decreases.
    const shown = key.endsWith('/') ? (this.#commits.get(process)?.findLast(({ atMs }) => atMs <= shownMs)?.index ?? 0) : 0;
    const change = history.changeAfter(key, Math.max(minIndex, restored, shown));
    const commit = change === undefined ? undefined : commitOf(change);
    if (change === undefined || commit === undefined) return;
    const lateMs = this.#nowMs() - Math.max(sinceMs, commit.atMs) - pausedMs;
    if (lateMs <= WAKE_MS) return;
    this.#report(
      `blocking query: ${process.machine.name} has ${key} at ${change}, but answers the query from ${minIndex} of ${sinceMs} ${lateMs} ms late (committed ${commit.atMs}, paused ${pausedMs})`,
    );
  }
}
