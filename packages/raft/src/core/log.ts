import { type Entry, entryBytes, type Membership, type SnapshotMeta } from './entry.ts';
import { assertInvariant } from './errors.ts';
import { decodeMembership } from './membership.ts';

interface MembershipAt {
  readonly index: number;
  readonly membership: Membership;
}

/**
 * The part of the log after the last compaction, in memory.
 *
 * 1. Entries are contiguous; the first one follows `base`.
 * 2. `applied` <= `committed` <= `lastIndex`; nothing at or below `committed` is ever truncated.
 * 3. `stable` <= `lastIndex`: the prefix that storage has acknowledged.
 * 4. `membership` is the latest in the log, committed or not (Raft 6).
 */
export class RaftLog {
  #base: Pick<SnapshotMeta, 'index' | 'term'>;
  #entries: Entry[];
  #snapshot: SnapshotMeta;
  #memberships: MembershipAt[];
  #committed: number;
  #stable: number;
  /** The first index that has not been passed to storage yet. */
  #unsaved: number;

  constructor(snapshot: SnapshotMeta, entries: readonly Entry[], committed: number) {
    this.#snapshot = snapshot;
    this.#base = { index: snapshot.index, term: snapshot.term };
    this.#entries = [];
    this.#memberships = [{ index: snapshot.index, membership: snapshot.membership }];
    for (const entry of entries) if (entry.index > snapshot.index) this.#push(entry);
    this.#stable = this.lastIndex;
    this.#unsaved = this.lastIndex + 1;
    this.#committed = Math.min(Math.max(committed, snapshot.index), this.lastIndex);
  }

  get snapshot(): SnapshotMeta {
    return this.#snapshot;
  }

  get firstIndex(): number {
    return this.#base.index + 1;
  }

  get lastIndex(): number {
    return this.#base.index + this.#entries.length;
  }

  get lastTerm(): number {
    return this.#entries.at(-1)?.term ?? this.#base.term;
  }

  get committed(): number {
    return this.#committed;
  }

  get stable(): number {
    return this.#stable;
  }

  get membership(): Membership {
    return this.#latestMembership().membership;
  }

  /** The index of the entry that holds the current membership. */
  get membershipIndex(): number {
    return this.#latestMembership().index;
  }

  /** Every membership that may turn out to be in force: the one at the commit index and all later ones. */
  get possibleMemberships(): readonly Membership[] {
    const from = this.#memberships.findLastIndex(({ index }) => index <= this.#committed);
    return this.#memberships.slice(Math.max(0, from)).map(({ membership }) => membership);
  }

  /** The membership in force at `index`. */
  membershipAt(index: number): Membership {
    const found = this.#memberships.findLast((at) => at.index <= index);
    assertInvariant(found !== undefined, `membership at ${index} is compacted away`);
    return found.membership;
  }

  /** Undefined for an index that is compacted away or does not exist. */
  termOf(index: number): number | undefined {
    if (index === this.#base.index) return this.#base.term;
    return this.#entries[index - this.firstIndex]?.term;
  }

  /** Returns entries from `from` through `to`, as many as fit into `maxBytes` but at least one if there is one. */
  slice(from: number, to: number, maxBytes = Infinity): readonly Entry[] {
    const start = from - this.firstIndex;
    assertInvariant(start >= 0, `entries from ${from} are compacted away, the log begins at ${this.firstIndex}`);
    let end = start;
    let bytes = 0;
    for (const stop = to - this.firstIndex; end <= stop; end++) {
      const entry = this.#entries[end];
      if (entry === undefined) break;
      bytes += entryBytes(entry);
      if (bytes > maxBytes && end > start) break;
    }
    return this.#entries.slice(start, end);
  }

  /** Whether a log that ends with this entry is at least as complete as this one (Raft 5.4.1). */
  isUpToDate(lastIndex: number, lastTerm: number): boolean {
    return lastTerm > this.lastTerm || (lastTerm === this.lastTerm && lastIndex >= this.lastIndex);
  }

  /** Appends entries that this server creates as the leader. */
  append(entries: readonly Entry[]): void {
    for (const entry of entries) this.#push(entry);
  }

  /**
   * Merges entries from the leader that follow a matching `prevIndex`. Conflicting entries are truncated, equal ones are kept (Raft 5.3).
   */
  merge(entries: readonly Entry[]): void {
    const position = entries.findIndex((entry) => this.termOf(entry.index) !== entry.term);
    const first = entries[position];
    if (first === undefined) return;
    if (first.index <= this.lastIndex) this.#truncate(first.index);
    this.append(entries.slice(position));
  }

  /** The last index at or before `index` whose term is at most `term`. The two logs cannot match after it (fast backtracking, Raft 5.3). */
  findConflict(index: number, term: number): { readonly index: number; readonly term: number } {
    for (let at = Math.min(index, this.lastIndex); at >= this.#base.index; at--) {
      const here = this.termOf(at);
      if (here !== undefined && here <= term) return { index: at, term: here };
    }
    return { index: 0, term: 0 };
  }

  commitTo(index: number): void {
    if (index <= this.#committed) return;
    assertInvariant(index <= this.lastIndex, `commit of ${index} beyond the last entry ${this.lastIndex}`);
    this.#committed = index;
  }

  /** Returns the entries that storage has not been given, and counts them as given. */
  takeUnsaved(): readonly Entry[] {
    const entries = this.#unsaved > this.lastIndex ? [] : this.slice(this.#unsaved, this.lastIndex);
    this.#unsaved = this.lastIndex + 1;
    return entries;
  }

  /** Storage has acknowledged everything through this entry. Has no effect if that entry was truncated meanwhile. */
  stableTo(index: number, term: number): void {
    if (index > this.#stable && this.termOf(index) === term) this.#stable = index;
  }

  /** Drops entries before `keepFrom`, as far as the durable snapshot described by `meta` covers them. */
  compact(meta: SnapshotMeta, keepFrom: number): void {
    assertInvariant(meta.index <= this.#committed, `snapshot at ${meta.index} beyond commit ${this.#committed}`);
    if (meta.index > this.#snapshot.index) this.#snapshot = meta;
    this.evict(Math.min(keepFrom - 1, this.#snapshot.index));
  }

  /** Drops applied entries through `index` from memory. Unless the snapshot covers them, a follower that needs them needs a newer one. */
  evict(index: number): void {
    assertInvariant(index <= this.#committed, `eviction at ${index} beyond commit ${this.#committed}`);
    const through = Math.min(index, this.#stable);
    if (through <= this.#base.index) return;
    const term = this.termOf(through);
    assertInvariant(term !== undefined, `the term of entry ${through} is unknown`);
    this.#entries.splice(0, through - this.#base.index);
    this.#base = { index: through, term };
    const kept = this.#memberships.findLastIndex(({ index }) => index <= through);
    this.#memberships.splice(0, Math.max(0, kept));
  }

  /** Replaces the whole log by a snapshot from the leader. */
  restore(meta: SnapshotMeta): void {
    assertInvariant(meta.index > this.#committed, `snapshot at ${meta.index} is not ahead of commit ${this.#committed}`);
    this.#snapshot = meta;
    this.#base = { index: meta.index, term: meta.term };
    this.#entries = [];
    this.#memberships = [{ index: meta.index, membership: meta.membership }];
    this.#committed = meta.index;
    this.#stable = meta.index;
    this.#unsaved = meta.index + 1;
  }

  #push(entry: Entry): void {
    assertInvariant(entry.index === this.lastIndex + 1, `entry ${entry.index} does not follow entry ${this.lastIndex}`);
    assertInvariant(entry.term >= this.lastTerm, `term ${entry.term} after term ${this.lastTerm}`);
    this.#entries.push(entry);
    if (entry.kind === 'membership') this.#memberships.push({ index: entry.index, membership: decodeMembership(entry.data) });
  }

  #truncate(from: number): void {
    assertInvariant(from > this.#committed, `truncation at ${from} of committed ${this.#committed}`);
    this.#entries.length = from - this.firstIndex;
    while ((this.#memberships.at(-1)?.index ?? 0) >= from) this.#memberships.pop();
    this.#stable = Math.min(this.#stable, from - 1);
    this.#unsaved = Math.min(this.#unsaved, from);
  }

  #latestMembership(): MembershipAt {
    const latest = this.#memberships.at(-1);
    assertInvariant(latest !== undefined, 'no membership');
    return latest;
  }
}
