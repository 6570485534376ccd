import { type Clock, silentLogger, silentMetrics } from '@lictor/base';
import type { Entry } from '@lictor/raft/internal';
import { COMMAND_HANDLERS, decodeCommand, Fsm, RaftStateMachine, sessionsTable, StateStore } from '@lictor/server/internal';
import { KvHistory } from './kv-history.ts';
import type { LogMirror } from './log-mirror.ts';
import { describeState, stateHash } from './state-hash.ts';

/** An applied entry. */
interface AppliedEntry {
  readonly logIndex: number;
  readonly term: number;
  readonly hash: number;
}

const RESTORE_TYPE = 'restore.commit';
/**
 * Returns a clock on which commands take no time, so that a restore also completes within one event. Each reference needs its own: the time
 * slicer keeps its state by clock, and one simulation must not affect the next.
 */
function frozenClock(): Clock {
  return {
    now: () => 0,
    monotonic: () => 0,
    setTimer: () => {
      throw new Error('the reference has no timers');
    },
  };
}

/**
 * The correct state after each index. Every entry that any server applies is applied here one by one, without batches, snapshots or
 * restarts. All servers must agree with it.
 */
export class Reference {
  readonly store = new StateStore();
  readonly history: KvHistory;
  readonly #machine: RaftStateMachine;
  readonly #byState = new Map<number, AppliedEntry>();
  readonly #terms: (number | undefined)[] = [];
  /** For each entry, the term of the first server that applied it. The entry was committed in this term or an earlier one. */
  readonly #committedIn: number[] = [];
  /** The last index that was committed in each term. */
  readonly #lastByTerm = new Map<number, number>();
  readonly #values = new Map<string, number>();
  readonly #report: (what: string) => void;
  readonly #nowMs: () => number;
  readonly #committedEntry: (index: number) => Entry | undefined;
  #logIndex = 0;
  #queue: (() => void | Promise<unknown>)[] = [];
  #isBusy = false;
  commands = 0;

  /** `committedEntry` searches the logs of all servers. */
  constructor(nowMs: () => number, report: (what: string) => void, committedEntry: (index: number) => Entry | undefined) {
    this.#committedEntry = committedEntry;
    this.#nowMs = nowMs;
    this.#report = report;
    this.history = new KvHistory(report);
    const fsm = new Fsm(this.store, COMMAND_HANDLERS, { clock: frozenClock(), logger: silentLogger, metrics: silentMetrics });
    this.#machine = new RaftStateMachine(fsm, frozenClock());
  }

  /** The index of the last command that any server has applied. */
  get stateIndex(): number {
    return this.store.appliedIndex;
  }

  /**
   * Resolves when the reference has caught up with all servers. Returns undefined when it already has; only a restore takes several turns.
   */
  caughtUp(): Promise<void> | undefined {
    if (!this.#isBusy) return undefined;
    return new Promise((resolve) => this.#queue.push(resolve));
  }

  /** Returns the highest log index that was committed in an earlier term. */
  lastBefore(term: number): number {
    let last = 0;
    for (const [each, index] of this.#lastByTerm) if (each < term && index > last) last = index;
    return last;
  }

  /** Returns the term of the entry that was committed at `index` in `term` or before; undefined if there is none or it is unknown. */
  termAt(index: number, term: number): number | undefined {
    return (this.#committedIn[index] ?? Infinity) <= term ? this.#terms[index] : undefined;
  }

  has(stateIndex: number): boolean {
    return this.#byState.has(stateIndex);
  }

  /** Returns the index of the entry that wrote this value; undefined if there is none. */
  writtenAt(value: string): number | undefined {
    return this.#values.get(value);
  }

  liveSessionsWithTtl(): number {
    return [...this.store.plainReader().scan(sessionsTable)].filter(({ TTL }) => TTL !== '').length;
  }

  /**
   * Call this when a server in `term` has applied a batch or installed a snapshot. Its log provides entries that no other server has
   * applied before.
   */
  committed(name: string, mirror: LogMirror, store: StateStore, term: number): void {
    const { appliedIndex } = store;
    if (appliedIndex === 0) return;
    const hash = stateHash(store);
    this.#queue.push(() => this.#advance(name, mirror, appliedIndex, term));
    this.#queue.push(() => this.#compare(name, mirror, appliedIndex, hash, () => describeState(store)));
    this.#work();
  }

  #work(): void {
    while (!this.#isBusy) {
      const answer = this.#queue.shift()?.();
      if (answer === undefined) {
        if (this.#queue.length === 0) return;
        continue;
      }
      this.#isBusy = true;
      void answer.finally(() => {
        this.#isBusy = false;
        this.#work();
      });
    }
  }

  #advance(name: string, mirror: LogMirror, stateIndex: number, term: number): void | Promise<unknown> {
    while (this.stateIndex < stateIndex) {
      const next = this.#entryAt(this.#logIndex + 1, mirror);
      if (next === undefined) return this.#report(`state machine safety: ${name} is at ${stateIndex} without entry ${this.#logIndex + 1}`);
      const answer = this.#apply(next, term);
      if (answer === undefined) continue;
      return answer.then(() => this.#advance(name, mirror, stateIndex, term));
    }
    return undefined;
  }

  /**
   * Entries that are not commands do not change the state. A server may therefore have a snapshot that ends with one, before any server has
   * applied the next command.
   */
  #entryAt(index: number, mirror: LogMirror): Entry | undefined {
    return mirror.entries.get(index) ?? (index <= mirror.snapshotIndex ? this.#committedEntry(index) : undefined);
  }

  #apply(entry: Entry, term: number): Promise<unknown> | undefined {
    this.#logIndex = entry.index;
    this.#terms[entry.index] = entry.term;
    // The term is 0 while a server starts or stops.
    const committedIn = term === 0 ? Infinity : term;
    this.#committedIn[entry.index] = committedIn;
    this.#lastByTerm.set(committedIn, entry.index);
    if (entry.kind !== 'command') return undefined;
    this.commands++;
    const isRestore = this.#note(entry);
    const answer = this.#machine.apply([entry]);
    const noteApplied = (): void => {
      const { appliedIndex } = this.store;
      this.#byState.set(appliedIndex, { logIndex: entry.index, term: entry.term, hash: stateHash(this.store) });
      this.history.applied(this.store, appliedIndex, isRestore, this.#nowMs());
    };
    if (answer instanceof Promise) return answer.then(noteApplied);
    noteApplied();
    return undefined;
  }

  /** Checks that a client's value is written at most once, since no write with an unknown outcome may be repeated. */
  #note(entry: Entry): boolean {
    const { type, body } = decodeCommand(entry.data);
    for (const value of writtenValues(body)) {
      const before = this.#values.get(value);
      if (before !== undefined) this.#report(`at most once: ${value} was written by entries ${before} and ${entry.index}`);
      this.#values.set(value, entry.index);
    }
    return type === RESTORE_TYPE;
  }

  #compare(name: string, mirror: LogMirror, stateIndex: number, hash: number, describe: () => string): void {
    const applied = this.#byState.get(stateIndex);
    if (applied === undefined) return this.#report(`state machine safety: ${name} is at ${stateIndex}, which no entry has led to`);
    if (applied.hash !== hash) return this.#report(`state machine safety: ${name} has a different state at ${stateIndex}: ${describe()}`);
    const held = mirror.entries.get(applied.logIndex);
    if (held !== undefined && held.term !== applied.term && applied.logIndex > mirror.snapshotIndex) {
      this.#report(`state machine safety: ${name} has applied entry ${applied.logIndex} of term ${held.term}, not ${applied.term}`);
    }
  }
}

function writtenValues(body: unknown): readonly string[] {
  const { entry, operations } = (body ?? {}) as {
    readonly entry?: { readonly Value?: Uint8Array };
    readonly operations?: readonly { readonly KV?: { readonly Value?: Uint8Array } }[];
  };
  const values = entry === undefined ? (Array.isArray(operations) ? operations.map(({ KV }) => KV?.Value) : []) : [entry.Value];
  return values.filter((value) => value !== undefined && value.length > 0).map((value) => Buffer.from(value ?? '').toString('latin1'));
}
