import { appendFileSync, closeSync, fstatSync, mkdirSync, openSync, readSync } from 'node:fs';
import { dirname } from 'node:path';
import { type Clock, errorCodeOf, isObject, type Logger, maybeParseJson, type Timer } from '@lictor/base';
import { writeFileAtomic } from '@lictor/base/system';

// This file stores the members of a gossip pool for the agent's next start.

/** Changes are collected for this long and written together, as in Serf's snapshot. */
const FLUSH_MS = 500;
const RETRY_MS = 30_000;
/** Of a larger file only this many bytes at the end are read. Compaction keeps the agent's own files smaller. */
const MAX_READ_BYTES = 4 * 1024 * 1024;
/** The file is compacted when its lines exceed twice the number of members by this many. */
const SPARE_LINES = 128;

export interface MemberSnapshotDeps {
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * The members of a pool in a file, such as `serf/local.snapshot`. Changes are appended as one JSON object per line. A line that a crash cut
 * off is skipped, and removed at the next start. Disk errors are logged and never stop gossip.
 */
export class MemberSnapshot {
  readonly #path: string;
  readonly #deps: MemberSnapshotDeps;
  /** The members before the pending changes. Folding copies the list, so it is done once for a batch. */
  #known: KnownMembers;
  #pending: MemberChange[] = [];
  #lines = 0;
  #timer: Timer | undefined;
  #isClosed = false;

  constructor(path: string, deps: MemberSnapshotDeps) {
    this.#path = path;
    this.#deps = deps;
    const text = this.#read();
    this.#known = foldChanges(text);
    if (text !== '') this.#guarded(() => this.#compact());
  }

  /** The members of the last run, with the changes noted since. */
  get known(): KnownMembers {
    return foldChanges(this.#pending, this.#known);
  }

  note(change: MemberChange): void {
    if (this.#isClosed || (this.#pending.length === 0 && this.#isKnown(change))) return;
    this.#pending.push(change);
    this.#timer ??= this.#deps.clock.setTimer(FLUSH_MS, () => this.flush());
  }

  #isKnown(change: MemberChange): boolean {
    return change.type === 'alive' && !this.#known.hasLeft && this.#known.members.get(change.name) === change.address;
  }

  flush(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    if (this.#pending.length === 0 && this.#lines < Infinity) return;
    const changes = this.#pending.splice(0);
    this.#known = foldChanges(changes, this.#known);
    this.#lines += changes.length;
    const isLong = this.#lines > 2 * this.#known.members.size + SPARE_LINES;
    this.#guarded(() => (isLong ? this.#compact() : this.#append(changes)));
  }

  /** Writes the pending changes, and ignores later ones. */
  close(): void {
    this.#isClosed = true;
    this.flush();
  }

  #guarded(write: () => void): void {
    try {
      write();
    } catch (error) {
      this.#deps.logger.warn('the known members could not be written', { file: this.#path, error });
      // The file lacks changes and may end in half a line, so the next attempt replaces it.
      this.#lines = Infinity;
      if (!this.#isClosed) this.#timer ??= this.#deps.clock.setTimer(RETRY_MS, () => this.flush());
    }
  }

  #compact(): void {
    const { members, hasLeft } = this.#known;
    const changes: MemberChange[] = [...members].map(([name, address]) => ({ type: 'alive', name, address }));
    if (hasLeft) changes.push({ type: 'left' });
    writeFileAtomic(this.#path, changes.map(encodeChange).join(''));
    this.#lines = changes.length;
  }

  #append(changes: readonly MemberChange[]): void {
    mkdirSync(dirname(this.#path), { recursive: true, mode: 0o700 });
    appendFileSync(this.#path, changes.map(encodeChange).join(''), { mode: 0o600 });
  }

  #read(): string {
    try {
      return readEnd(this.#path, MAX_READ_BYTES);
    } catch (error) {
      const isMissing = errorCodeOf(error) === 'ENOENT';
      if (!isMissing) this.#deps.logger.warn('the known members could not be read', { file: this.#path, error });
      return '';
    }
  }
}

/** @throws Error */
function readEnd(path: string, limitBytes: number): string {
  const descriptor = openSync(path, 'r');
  try {
    const { size } = fstatSync(descriptor);
    const bytes = Buffer.alloc(Math.min(size, limitBytes));
    const read = readSync(descriptor, bytes, 0, bytes.length, size - bytes.length);
    return bytes.subarray(0, read).toString('utf8');
  } finally {
    closeSync(descriptor);
  }
}

/** One line of a snapshot of members. */
export type MemberChange =
  | { readonly type: 'alive'; readonly name: string; readonly address: string }
  | { readonly type: 'failed' | 'gone'; readonly name: string }
  /** This agent has left the pool on purpose. */
  | { readonly type: 'left' };

export interface KnownMembers {
  /** The gossip address of each member, by the member's name. */
  readonly members: ReadonlyMap<string, string>;
  /** Whether this agent has left the pool since it recorded these members. */
  readonly hasLeft: boolean;
}

/** The most members that are kept: far more than an agent needs to find its pool again. */
const MAX_MEMBERS = 10_000;
const NO_MEMBERS: KnownMembers = { members: new Map(), hasLeft: false };

export function encodeChange(change: MemberChange): string {
  return `${JSON.stringify(change)}\n`;
}

/**
 * Applies changes, from a text or one by one, to the known members. Lines that are no changes are skipped. A failure never removes the last
 * member, because this agent itself may have been cut off.
 */
export function foldChanges(changes: string | readonly MemberChange[], before: KnownMembers = NO_MEMBERS): KnownMembers {
  const list = typeof changes === 'string' ? parseChanges(changes) : changes;
  const members = new Map(before.members);
  let { hasLeft } = before;
  for (const change of list) {
    if (change.type === 'left') hasLeft = true;
    else if (change.type === 'alive') {
      hasLeft = false;
      members.delete(change.name);
      if (members.size < MAX_MEMBERS) members.set(change.name, change.address);
    } else if (change.type === 'gone' || members.size > 1) members.delete(change.name);
  }
  return { members, hasLeft };
}

function parseChanges(text: string): MemberChange[] {
  return text.split('\n').flatMap((line) => parseChange(line) ?? []);
}

function parseChange(line: string): MemberChange | undefined {
  const value = maybeParseJson(line);
  if (!isObject(value)) return undefined;
  const { type, name, address } = value;
  if (type === 'left') return { type };
  if (typeof name !== 'string' || name === '') return undefined;
  if (type === 'alive' && typeof address === 'string') return { type, name, address };
  return type === 'failed' || type === 'gone' ? { type, name } : undefined;
}
