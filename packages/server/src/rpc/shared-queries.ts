import { type Clock, hashText } from '@lictor/base';
import { turnBudgetOf } from '@lictor/base/system';
import { cancelled, LictorError } from '@lictor/protocol/internal';
import type { Stamp } from '../state/change-clock.ts';
import type { Waiter } from '../state/notifier.ts';
import type { TableReader } from '../state/reader.ts';
import type { StateStore } from '../state/store.ts';
import type { Dependencies } from '../state/types.ts';
import type { TokenWatch } from './tokens.ts';

/** The result of one evaluation of a query. */
export interface Evaluation {
  readonly index: number;
  readonly value: unknown;
  readonly resultsFilteredByAcls: boolean;
  /** What the query has read. Absent when its reader did not record that. */
  readonly dependencies?: Dependencies | undefined;
}

/** Evaluates a query with a reader that records what is read. `last` is the query's previous result. */
export type Evaluate = (reader: TableReader, last?: Evaluation) => Evaluation;

export interface BlockOptions {
  readonly minIndex: number;
  readonly waitMs: number;
  readonly signal?: AbortSignal | undefined;
  /** The watch of the caller's token. `endWaitsOf` with this watch ends the wait early, with the query's last answer. */
  readonly watch?: TokenWatch | undefined;
  /** The index below which the caller's replies never go, which is the index of its permissions. */
  readonly lowestIndex?: number;
  /** Whether the caller accepts the state of a server without a leader. */
  readonly isStale?: boolean;
}

/** The number of cached answers of idle queries (those without blocked callers), and of the rows read for them in total. */
const MAX_IDLE_ANSWERS = 512;
const MAX_IDLE_ROWS = 500_000;
/** Callers control the length of a request, so this many of its characters count as one row. */
const KEY_LENGTH_PER_ROW = 16;
/** The number of remembered query keys. An answer is cached only from the second call of a query on. */
const MAX_SEEN_KEYS = 4096;
/** The time in ms that one turn of the event loop may spend on evaluations if the process's budget allows, and the number of callers that it may answer. */
const TURN_MS = 5;
const TURN_ANSWERS = 512;
/** No answer of a turn leaves before all of them are ready, so a burst that needs several turns begins with a short one. */
const FIRST_TURN_ANSWERS = 8;
/** The range of the pause after an answer, in which the changes of a query are gathered. A shorter one is not worth its timer. */
const MIN_PAUSE_MS = 25;
const MAX_PAUSE_MS = 1000;

/** Waits for the next answer of a query, and is called once. */
export interface Caller {
  minIndex: number;
  readonly isStale: boolean;
  /** The time in ms that an answer costs this caller. The sum for all callers passes before the query's next answer. Default: 0. */
  readonly costMs?: number;
  readonly watch: TokenWatch | undefined;
  /** The caller's own evaluation. It is used after a shared one has failed, because an error names the caller's token. */
  readonly evaluate: Evaluate;
  resolve(evaluation: Evaluation): void;
  reject(error: LictorError): void;
}

/** A query with its last answer. The answer is current as long as `waiter` is armed and `stamp` holds. */
export interface SharedQuery {
  readonly key: string;
  /** The evaluation function of one of the callers. The functions of all callers give equal answers. */
  evaluate: Evaluate;
  readonly callers: Set<Caller>;
  evaluation: Evaluation;
  /** The number of rows that the evaluation read, plus those that stand for the key. */
  rows: number;
  waiter: Waiter | undefined;
  /** Set only when the evaluation has read data whose changes do not reach `waiter`, such as coordinates. */
  stamp: Stamp | undefined;
  pausedUntilMs: number;
}

/**
 * Lets identical queries share one evaluation, blocking or not.
 *
 * 1. An answer is current until data that its query read changes; the notifier reports that.
 * 2. Only queries with blocked callers are evaluated again; outdated answers of other queries are dropped.
 * 3. After an answer, a timeout or an abort, no timer, listener or reference to the caller remains.
 */
export class SharedQueries {
  readonly #store: StateStore;
  readonly #clock: Clock;
  readonly #queries = new Map<string, SharedQuery>();
  /** Queries without blocked callers, least recently used first. */
  readonly #idle = new Set<SharedQuery>();
  #idleRows = 0;
  /** Hashes of keys, because a key can be as long as a request. */
  readonly #seen = new Set<number>();
  /** Queries with blocked callers whose data changed, in the order of change. */
  readonly #dirty = new Set<SharedQuery>();
  #answers: (() => void)[] = [];
  /** The blocked callers by the watch of their token, so that a change of one token does not scan the callers of the others. */
  readonly #watched = new WeakMap<TokenWatch, Map<Caller, SharedQuery>>();
  readonly #changedWatches: TokenWatch[] = [];
  #isScheduled = false;
  #closed: LictorError | undefined;
  #blocked = 0;

  constructor(store: StateStore, clock: Clock) {
    this.#store = store;
    this.#clock = clock;
  }

  /** The number of blocked callers. */
  get blocked(): number {
    return this.#blocked;
  }

  /** The number of queries with a cached answer, idle or not. */
  get size(): number {
    return this.#queries.size;
  }

  /** Returns the current answer, from the cache when nothing has changed since its evaluation. */
  read(key: string, evaluate: Evaluate): Evaluation {
    const known = this.#queries.get(key);
    if (known !== undefined && this.#isCurrent(known)) {
      this.#touch(known);
      return known.evaluation;
    }
    if (known === undefined && !this.#wasSeen(key)) return evaluate(this.#store.reader());
    return this.#current(key, evaluate).evaluation;
  }

  /** Resolves as soon as the answer's index exceeds `minIndex`, or with the current answer after `waitMs`. */
  block(key: string, evaluate: Evaluate, options: BlockOptions): Promise<Evaluation> {
    const { minIndex, waitMs, signal, watch, lowestIndex = 0, isStale = false } = options;
    if (signal?.aborted) return Promise.reject(cancelled());
    let query: SharedQuery;
    try {
      query = this.open(key, evaluate);
    } catch (thrown) {
      return Promise.reject(LictorError.from(thrown));
    }
    if (query.evaluation.index > minIndex) return Promise.resolve(query.evaluation);
    return new Promise((resolve, reject) => {
      const onAbort = (): void => {
        this.remove(query, caller);
        caller.reject(cancelled());
      };
      const timer = this.#clock.setTimer(waitMs, () => this.#timeOut(query, caller, lowestIndex));
      const release = (): void => {
        timer.cancel();
        signal?.removeEventListener('abort', onAbort);
      };
      const caller: Caller = {
        minIndex,
        isStale,
        watch,
        evaluate,
        resolve: (evaluation) => {
          release();
          resolve(evaluation);
        },
        reject: (error) => {
          release();
          reject(error);
        },
      };
      signal?.addEventListener('abort', onAbort, { once: true });
      this.add(query, caller);
    });
  }

  /** Returns a query with its current answer. @throws the error of the evaluation, or that of `close` */
  open(key: string, evaluate: Evaluate): SharedQuery {
    if (this.#closed !== undefined) throw this.#closed;
    return this.#current(key, evaluate);
  }

  /** Makes a caller wait for a query that `open` has just returned. */
  add(query: SharedQuery, caller: Caller): void {
    const { watch } = caller;
    query.callers.add(caller);
    if (watch !== undefined) this.#watched.set(watch, (this.#watched.get(watch) ?? new Map<Caller, SharedQuery>()).set(caller, query));
    this.#markActive(query);
    this.#blocked++;
  }

  /** Ends the wait of a caller without an answer, unless it is over already. */
  remove(query: SharedQuery, caller: Caller): void {
    if (!query.callers.delete(caller)) return;
    this.#release(caller);
    if (query.callers.size > 0) return;
    if (query.waiter?.isArmed) this.#markIdle(query);
    else this.#forget(query);
  }

  /** Fails the callers that need a leader, a limited number in each turn. */
  interruptUnlessStale(error: LictorError): void {
    for (const query of this.#queries.values()) {
      for (const caller of query.callers) {
        if (caller.isStale) continue;
        this.remove(query, caller);
        this.#answers.push(() => caller.reject(error));
      }
    }
    this.#schedule();
  }

  /** Ends the waits of all callers with this watch. Their answers join the common queue, of which each turn delivers a limited number. */
  endWaitsOf(watch: TokenWatch): void {
    this.#changedWatches.push(watch);
    this.#schedule();
  }

  /** Fails all blocked callers and every later call of `block`, and drops all answers. */
  close(error: LictorError): void {
    this.#closed = error;
    this.interrupt(error);
  }

  /** Fails the callers that are blocked now, and drops all answers. */
  interrupt(error: LictorError): void {
    for (const answer of this.#answers.splice(0)) answer();
    for (const query of this.#queries.values()) {
      this.#answerAll(query, query.callers, (caller) => caller.reject(error));
      if (query.waiter !== undefined) this.#store.notifier.leave(query.waiter);
    }
    this.#queries.clear();
    this.#idle.clear();
    this.#idleRows = 0;
    this.#dirty.clear();
    this.#seen.clear();
    for (const answer of this.#answers.splice(0)) answer();
  }

  #current(key: string, evaluate: Evaluate): SharedQuery {
    const known = this.#queries.get(key);
    if (known !== undefined && this.#isCurrent(known)) {
      this.#touch(known);
      return known;
    }
    if (known !== undefined) {
      known.evaluate = evaluate;
      this.#evaluate(known);
      return known;
    }
    const query: SharedQuery = {
      key,
      evaluate,
      callers: new Set(),
      evaluation: UNEVALUATED,
      rows: 0,
      waiter: undefined,
      stamp: undefined,
      pausedUntilMs: -Infinity,
    };
    this.#evaluate(query);
    this.#queries.set(key, query);
    this.#markIdle(query);
    return query;
  }

  #isCurrent({ waiter, stamp }: SharedQuery): boolean {
    return waiter?.isArmed === true && (stamp === undefined || this.#store.changeClock.isCurrent(stamp));
  }

  #evaluate(query: SharedQuery): void {
    const reader = this.#store.reader();
    query.evaluation = query.evaluate(reader, query.evaluation);
    const rows = reader.rowsRead + Math.floor(query.key.length / KEY_LENGTH_PER_ROW);
    if (this.#idle.has(query)) this.#idleRows += rows - query.rows;
    query.rows = rows;
    const { notifier, changeClock } = this.#store;
    const dependencies = reader.dependencies();
    query.stamp = dependencies.peeked && changeClock.stamp(dependencies);
    if (query.waiter === undefined) query.waiter = notifier.wait(dependencies, (reason) => this.#onWake(query, reason));
    else notifier.renew(query.waiter, dependencies);
  }

  #onWake(query: SharedQuery, reason: 'changed' | 'abandoned'): void {
    if (query.callers.size === 0) return this.#forget(query);
    // After a restore indexes may have gone back, so the callers get the next answer whatever its index is.
    if (reason === 'abandoned') for (const caller of query.callers) caller.minIndex = -1;
    this.#markDirty(query);
  }

  #markDirty(query: SharedQuery): void {
    this.#dirty.add(query);
    this.#schedule();
  }

  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    // A microtask runs after the writers got their answers, and once for all batches of this turn.
    queueMicrotask(() => this.#turn(true));
  }

  /** Delivers answers first, then evaluates queries. Remaining work is left to the next turn. */
  #turn(isFirst: boolean): void {
    const budget = turnBudgetOf(this.#clock);
    const startMs = this.#clock.monotonic();
    const deadlineMs = startMs + Math.min(TURN_MS, budget.restMs);
    let answersLeft = TURN_ANSWERS;
    do {
      if (this.#changedWatches.length > 0) this.#collectChanged();
      if (isFirst && this.#answers.length > TURN_ANSWERS) answersLeft = Math.min(answersLeft, FIRST_TURN_ANSWERS);
      const due = this.#answers.splice(0, answersLeft);
      answersLeft -= due.length;
      for (const answer of due) answer();
      if (answersLeft === 0) break;
      const [query] = this.#dirty;
      if (query === undefined) continue;
      this.#dirty.delete(query);
      this.#reevaluate(query);
    } while (this.#hasWork && this.#clock.monotonic() < deadlineMs);
    budget.charge(this.#clock.monotonic() - startMs);
    this.#isScheduled = this.#hasWork;
    if (this.#isScheduled) this.#clock.setTimer(0, () => this.#turn(false));
  }

  #collectChanged(): void {
    for (const watch of this.#changedWatches.splice(0)) {
      for (const [caller, query] of this.#watched.get(watch) ?? []) {
        const { evaluation } = query;
        this.#answers.push(() => caller.resolve(evaluation));
        this.remove(query, caller);
      }
    }
  }

  get #hasWork(): boolean {
    return this.#dirty.size > 0 || this.#answers.length > 0 || this.#changedWatches.length > 0;
  }

  #reevaluate(query: SharedQuery): void {
    if (query.callers.size === 0) return;
    const nowMs = this.#clock.monotonic();
    if (nowMs < query.pausedUntilMs) return void this.#clock.setTimer(query.pausedUntilMs - nowMs, () => this.#markDirty(query));
    try {
      if (!query.waiter?.isArmed) this.#evaluate(query);
    } catch {
      this.#answerAll(query, query.callers, (caller) => this.#evaluateAlone(caller));
      this.#forget(query);
      return;
    }
    const { evaluation } = query;
    const due = [...query.callers].filter((caller) => evaluation.index > caller.minIndex);
    const costMs = due.reduce((sum, caller) => sum + (caller.costMs ?? 0), 0);
    if (costMs >= MIN_PAUSE_MS) query.pausedUntilMs = nowMs + Math.min(costMs, MAX_PAUSE_MS);
    this.#answerAll(query, due, (caller) => caller.resolve(evaluation));
    if (query.callers.size === 0) this.#markIdle(query);
  }

  #answerAll(query: SharedQuery, callers: Iterable<Caller>, answer: (caller: Caller) => void): void {
    for (const caller of callers) {
      query.callers.delete(caller);
      this.#release(caller);
      this.#answers.push(() => answer(caller));
    }
  }

  #timeOut(query: SharedQuery, caller: Caller, lowestIndex: number): void {
    if (!query.callers.has(caller)) return;
    // Evaluate again when a change is still pending, or when the caller knows a higher index than the answer has: the index of an empty
    // answer also rises with other changes (see `StateReader`), and no caller should see it go back.
    const isBehind = Math.max(query.evaluation.index, lowestIndex) < caller.minIndex;
    if (!this.#isCurrent(query) || isBehind) this.#evaluateFor(query, caller);
    else caller.resolve(query.evaluation);
    this.remove(query, caller);
  }

  /** After a failed evaluation each caller evaluates for itself, because the error names its token. */
  #evaluateAlone(caller: Caller): void {
    try {
      caller.resolve(caller.evaluate(this.#store.reader()));
    } catch (thrown) {
      caller.reject(LictorError.from(thrown));
    }
  }

  #evaluateFor(query: SharedQuery, caller: Caller): void {
    try {
      query.evaluate = caller.evaluate;
      this.#evaluate(query);
      caller.resolve(query.evaluation);
    } catch (thrown) {
      caller.reject(LictorError.from(thrown));
    }
  }

  #release(caller: Caller): void {
    this.#blocked--;
    if (caller.watch !== undefined) this.#watched.get(caller.watch)?.delete(caller);
  }

  #wasSeen(key: string): boolean {
    const hash = hashText(key);
    if (this.#seen.has(hash)) return true;
    if (this.#seen.size >= MAX_SEEN_KEYS) this.#seen.clear();
    this.#seen.add(hash);
    return false;
  }

  #touch(query: SharedQuery): void {
    if (this.#idle.delete(query)) this.#idle.add(query);
  }

  /**
   * Keeps the answer of a query without blocked callers for later calls. The least recently used answers are dropped when the cache is
   * full.
   */
  #markIdle(query: SharedQuery): void {
    if (this.#idle.has(query)) return;
    this.#idle.add(query);
    this.#idleRows += query.rows;
    for (const oldest of this.#idle) {
      const fits = this.#idle.size <= MAX_IDLE_ANSWERS && this.#idleRows <= MAX_IDLE_ROWS;
      // Keep the newest query: its caller may be about to block on it.
      if (fits || oldest === query) return;
      this.#forget(oldest);
    }
  }

  #markActive(query: SharedQuery): void {
    if (this.#idle.delete(query)) this.#idleRows -= query.rows;
  }

  #forget(query: SharedQuery): void {
    if (query.waiter !== undefined) this.#store.notifier.leave(query.waiter);
    query.waiter = undefined;
    this.#markActive(query);
    if (this.#queries.get(query.key) === query) this.#queries.delete(query.key);
  }
}

const UNEVALUATED: Evaluation = { index: 0, value: undefined, resultsFilteredByAcls: false };
