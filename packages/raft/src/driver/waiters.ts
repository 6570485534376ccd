import { setImmediate } from 'node:timers';
import type { Entry } from '../core/entry.ts';
import { RaftError } from '../core/errors.ts';
import { isJoint } from '../core/membership.ts';
import type { Raft } from '../core/raft.ts';

export interface Applied {
  readonly index: number;
  /** The state machine's result. */
  readonly result: unknown;
}

export interface Waiter<T> {
  readonly resolve: (value: T) => void;
  readonly reject: (error: Error) => void;
}

interface Proposal extends Waiter<Applied> {
  readonly term: number;
}

/** Proposals that wait for their results, by index. */
export class Proposals {
  readonly #waiting = new Map<number, Proposal>();

  add(index: number, term: number, { resolve, reject }: Waiter<Applied>): void {
    this.#waiting.set(index, { term, resolve, reject });
  }

  applied({ index, term }: Entry, result: unknown): void {
    const proposal = this.#waiting.get(index);
    if (proposal === undefined) return;
    this.#waiting.delete(index);
    if (proposal.term === term) proposal.resolve({ index, result });
    else proposal.reject(new RaftError('not-leader', 'another leader has replaced this entry'));
  }

  /** This server no longer leads `term`, so it will not learn whether uncommitted proposals are committed. */
  leadershipLost(term: number | undefined, committed: number): void {
    for (const [index, proposal] of this.#waiting) {
      if (proposal.term === term || index <= committed) continue;
      this.#waiting.delete(index);
      proposal.reject(unknownOutcome('leadership was lost'));
    }
  }

  /** A snapshot has replaced the entries through `index`, so their results are unknown. */
  skippedTo(index: number): void {
    for (const [at, proposal] of this.#waiting) {
      if (at > index) continue;
      this.#waiting.delete(at);
      proposal.reject(unknownOutcome('a snapshot has replaced the log'));
    }
  }

  failAll(why: string): void {
    for (const { reject } of this.#waiting.values()) reject(unknownOutcome(why));
    this.#waiting.clear();
  }
}

/** Calls that wait until an index is applied. */
export class IndexWaiters {
  #waiting: (Waiter<void> & { readonly index: number })[] = [];

  add(index: number, { resolve, reject }: Waiter<void>): void {
    this.#waiting.push({ index, resolve, reject });
  }

  applied(through: number): void {
    if (this.#waiting.length === 0) return;
    const reached = this.#waiting.filter(({ index }) => index <= through);
    this.#waiting = this.#waiting.filter(({ index }) => index > through);
    for (const { resolve } of reached) resolve();
  }

  failAll(error: Error): void {
    for (const { reject } of this.#waiting.splice(0)) reject(error);
  }
}

interface Change extends Waiter<void> {
  readonly index: number;
  readonly term: number;
}

/** Calls that wait for a membership change. Each ends when the last phase is committed, even if this server then no longer leads. */
export class MembershipChanges {
  #waiting: Change[] = [];

  add(index: number, term: number, { resolve, reject }: Waiter<void>): void {
    this.#waiting.push({ index, term, resolve, reject });
  }

  /** Call this after each commit, and before `leadershipLost`. */
  settle(log: Raft): void {
    if (this.#waiting.length === 0) return;
    const isSettled = !isJoint(log.snapshotAt(log.committed).membership);
    this.#waiting = this.#waiting.filter(({ index, term, resolve, reject }) => {
      if (index > log.committed) return true;
      if (log.termOf(index) !== term) reject(new RaftError('not-leader', 'another leader has replaced this entry'));
      else if (isSettled) resolve();
      else return true;
      return false;
    });
  }

  leadershipLost(term: number | undefined): void {
    const lost = this.#waiting.filter((change) => change.term !== term);
    this.#waiting = this.#waiting.filter((change) => change.term === term);
    for (const { reject } of lost) reject(unknownOutcome('leadership was lost'));
  }

  failAll(why: string): void {
    for (const { reject } of this.#waiting.splice(0)) reject(unknownOutcome(why));
  }
}

/**
 * Reads that wait for a quorum to confirm the leader. Those of one turn of the event loop become one read of the core. It starts after all of
 * them have arrived, so its index and its heartbeat round are late enough for each.
 */
export class ReadQueue {
  readonly #start: (id: number) => void;
  readonly #waiting = new Map<number, Waiter<number>>();
  #nextId = 1;
  /** The read that has not started yet. */
  #gathering: Promise<number> | undefined;

  constructor(start: (id: number) => void) {
    this.#start = start;
  }

  /** Resolves with the index that has to be applied before the read is answered. A server that is alone has no round to share. */
  add(isAlone: boolean): Promise<number> {
    this.#gathering ??= new Promise((resolve, reject) => {
      const id = this.#nextId++;
      this.#waiting.set(id, { resolve, reject });
      const startSoon = isAlone ? queueMicrotask : setImmediate;
      startSoon(() => {
        this.#gathering = undefined;
        if (this.#waiting.has(id)) this.#start(id);
      });
    });
    return this.#gathering;
  }

  /** Removes a read that the core has answered. */
  take(id: number): Waiter<number> | undefined {
    const waiter = this.#waiting.get(id);
    this.#waiting.delete(id);
    return waiter;
  }

  failAll(error: Error): void {
    for (const { reject } of this.#waiting.values()) reject(error);
    this.#waiting.clear();
  }
}

function unknownOutcome(why: string): RaftError {
  return new RaftError('outcome-unknown', `${why} before the outcome was known; it may still be committed`);
}
