import { setImmediate as immediately } from 'node:timers';
// oxlint-disable-next-line lictor/one-time-slicer -- The applier charges the slicer's budget, and waits only when that is used up.
import { setImmediate } from 'node:timers/promises';
import type { Clock } from '@lictor/base';
import { type TurnBudget, turnBudgetOf } from '@lictor/base/system';
import type { Entry } from '../core/entry.ts';
import type { NodeMetrics } from './node-metrics.ts';
import type { StateMachine } from './ports.ts';

/** The number of entries that are applied between two readings of the clock. */
const SLICE = 128;
/** Applied entries are removed from the queue in groups of this size, since removing from the front is slow. */
const DROP_APPLIED = 4096;

export interface ApplierEvents {
  /** These entries are applied. `results` holds one value per entry, undefined for entries that are not commands. */
  applied(entries: readonly Entry[], results: readonly unknown[]): void;
  failed(error: unknown): void;
}

/**
 * Applies committed entries in order, and yields to the event loop in between. It draws on the process's budget for long work, but waits in
 * no `SliceQueue`, because every commit would then be answered one turn later.
 */
export class Applier {
  readonly #machine: StateMachine;
  readonly #clock: Clock;
  readonly #metrics: NodeMetrics;
  readonly #turnMs: number;
  readonly #budget: TurnBudget;
  readonly #events: ApplierEvents;
  #queue: Entry[] = [];
  #running: Promise<void> | undefined;
  #stopped = false;
  /** When applying began in this turn of the event loop; undefined once the loop has turned. */
  #turnStartMs: number | undefined;
  /** When entries were pushed to the idle applier, for the metric `raft.fsm.enqueue`. */
  #pushedMs = 0;
  /** Pending while an asynchronous command runs: the state machine is then between two indexes. */
  #applying: Promise<unknown> | undefined;
  applied: number;

  constructor(machine: StateMachine, clock: Clock, metrics: NodeMetrics, turnMs: number, applied: number, events: ApplierEvents) {
    this.#machine = machine;
    this.#clock = clock;
    this.#metrics = metrics;
    this.#turnMs = turnMs;
    this.#budget = turnBudgetOf(clock);
    this.applied = applied;
    this.#events = events;
  }

  /** The index that the state machine is at or, while an asynchronous command runs, a promise of its end. */
  get position(): number | Promise<unknown> {
    return this.#applying ?? this.applied;
  }

  push(entries: readonly Entry[]): void {
    for (const entry of entries) this.#queue.push(entry);
    if (this.#running !== undefined || this.#stopped) return;
    this.#pushedMs = this.#clock.monotonic();
    this.#running = this.#loop();
  }

  /** Resolves once all entries so far are applied. */
  async idle(): Promise<void> {
    await this.#running;
  }

  /** Stops after the current slice; queued entries are not applied. */
  async stop(): Promise<void> {
    this.#stopped = true;
    await this.#running;
  }

  async #loop(): Promise<void> {
    // Let the caller finish first, so that its effects stay in order.
    await Promise.resolve();
    try {
      let nowMs = this.#clock.monotonic();
      this.#metrics.enqueued(nowMs - this.#pushedMs);
      for (let at = 0; at < this.#queue.length && !this.#stopped; ) {
        while (this.#isTurnOver(nowMs)) {
          await setImmediate();
          nowMs = this.#clock.monotonic();
        }
        const entries = this.#queue.slice(at, at + SLICE);
        at += entries.length;
        const startMs = this.#clock.monotonic();
        const results = this.#apply(entries);
        this.#done(entries, results instanceof Promise ? await this.#finish(results) : results);
        nowMs = this.#clock.monotonic();
        this.#metrics.applied(nowMs - startMs);
        if (!(results instanceof Promise)) this.#budget.charge(nowMs - startMs);
        // Under steady load the queue never becomes empty, so remove applied entries now and then.
        if (at >= this.#queue.length || at >= DROP_APPLIED) {
          this.#queue.splice(0, at);
          at = 0;
        }
      }
    } catch (thrown) {
      this.#stopped = true;
      this.#events.failed(thrown);
    } finally {
      this.#running = undefined;
    }
  }

  /**
   * Whether applying has gone on long enough since the event loop last ran. The time counts from then, not from the start of this loop:
   * with a log in memory, a client that proposes again after each result needs no turn of the event loop, and everything else would starve.
   */
  #isTurnOver(nowMs: number): boolean {
    if (this.#turnStartMs === undefined) {
      this.#turnStartMs = nowMs;
      immediately(() => {
        this.#turnStartMs = undefined;
      });
    }
    return nowMs - this.#turnStartMs >= this.#turnMs || this.#budget.restMs <= 0;
  }

  #apply(entries: readonly Entry[]): readonly unknown[] | Promise<readonly unknown[]> {
    const commands = entries.filter(({ kind }) => kind === 'command');
    return commands.length === 0 ? [] : this.#machine.apply(commands);
  }

  async #finish<T>(results: Promise<T>): Promise<T> {
    this.#applying = results.catch(() => undefined);
    const finished = await results;
    this.#applying = undefined;
    return finished;
  }

  #done(entries: readonly Entry[], results: readonly unknown[]): void {
    this.applied = entries.at(-1)?.index ?? this.applied;
    let next = 0;
    const byPosition = entries.map(({ kind }) => (kind === 'command' ? results[next++] : undefined));
    this.#events.applied(entries, byPosition);
  }
}
