import type { Clock } from '../ports/clock.ts';
import type { Steps } from '../steps.ts';

/**
 * The time in ms that all long work of a process may use in one turn of the event loop, apart from the steps that cross the limit. With its
 * I/O, a turn then stays below 10 ms.
 */
const TURN_MS = 8;
/** The part of that time which the jobs of all queues may use together. */
const SLICE_MS = 3;

type MonotonicClock = Pick<Clock, 'monotonic'>;

/**
 * Does one step of a job. `handed-over` means that the job has resolved a promise, and that its work is done by the code that awaits it.
 * `preempted` means that the job is unfinished and moves to the end of its queue.
 */
type Job = () => 'unfinished' | 'preempted' | 'finished' | 'handed-over';

export interface SliceQueueOptions {
  /**
   * Moves a job that has run for the length of a slice to the end of the queue, so that a long job does not delay the short ones behind it.
   * Jobs can then finish in any order. Default: false.
   */
  readonly isRoundRobin?: boolean;
}

/**
 * Runs long jobs one after the other, in slices between which the event loop turns. All queues with the same clock share one slice in each
 * turn and take steps in rotation. A process has one clock, so its limit holds however many queues there are, and no queue starves another.
 */
export class SliceQueue {
  readonly #slicer: TimeSlicer;
  readonly #jobs: Job[] = [];
  readonly #clock: MonotonicClock;
  readonly #isRoundRobin: boolean;

  constructor(clock: MonotonicClock, { isRoundRobin = false }: SliceQueueOptions = {}) {
    this.#slicer = TimeSlicer.of(clock);
    this.#clock = clock;
    this.#isRoundRobin = isRoundRobin;
  }

  /** Runs the steps after the earlier jobs of this queue. It rejects with the error of a step, or with the reason of the signal. */
  run<T>(steps: Steps<T>, signal?: AbortSignal): Promise<T> {
    return new Promise((resolve, reject) => {
      const job: Job = () => {
        try {
          signal?.throwIfAborted();
          const { done, value } = steps.next();
          if (done !== true) return 'unfinished';
          resolve(value);
        } catch (thrown) {
          reject(thrown);
        }
        return 'finished';
      };
      this.#slicer.add(this.#jobs, this.#isRoundRobin ? preemptible(job, this.#clock) : job);
    });
  }

  /** Like `run`, but takes the first steps at once if this turn has time left, so that short work is not delayed. */
  runNow<T>(steps: Steps<T>, signal?: AbortSignal): Promise<T> {
    const result = this.run(steps, signal);
    this.#slicer.serveNow(this.#jobs);
    return result;
  }

  /** Resolves when the caller may do a short piece of work. What it does until it next waits for I/O or a timer counts towards the slice. */
  turn(): Promise<void> {
    return new Promise((resolve) => {
      this.#slicer.add(this.#jobs, () => {
        resolve();
        return 'handed-over';
      });
    });
  }
}

/**
 * The time for long work in the present turn of the event loop, which the process's queues share. It is for work that cannot wait in a queue
 * because callers wait for its result, such as applying committed entries.
 */
export interface TurnBudget {
  /** The time in ms that is left in this turn. */
  readonly restMs: number;
  /** Counts time in ms that the caller has used. */
  charge(usedMs: number): void;
}

export function turnBudgetOf(clock: MonotonicClock): TurnBudget {
  return TimeSlicer.of(clock);
}

function preemptible(job: Job, clock: MonotonicClock): Job {
  let endMs: number | undefined;
  return () => {
    endMs ??= clock.monotonic() + SLICE_MS;
    const outcome = job();
    if (outcome !== 'unfinished' || clock.monotonic() < endMs) return outcome;
    endMs = undefined;
    return 'preempted';
  };
}

/** Divides the slice of each turn among the queues of one clock. Tests and simulated servers have their own clocks, and so their own slicers. */
class TimeSlicer implements TurnBudget {
  static readonly #byClock = new WeakMap<MonotonicClock, TimeSlicer>();

  readonly #clock: MonotonicClock;
  /** The queues that have jobs, in the order of their next steps. */
  readonly #rotation = new Set<Job[]>();
  #isServing = false;
  /** The time in ms that `serveNow` has used since the last slice. */
  #usedNowMs = 0;
  /** The time in ms that `serveNow` and other work have charged since the last slice. */
  #chargedMs = 0;

  private constructor(clock: MonotonicClock) {
    this.#clock = clock;
  }

  static of(clock: MonotonicClock): TimeSlicer {
    let slicer = TimeSlicer.#byClock.get(clock);
    if (slicer === undefined) TimeSlicer.#byClock.set(clock, (slicer = new TimeSlicer(clock)));
    return slicer;
  }

  get restMs(): number {
    return TURN_MS - this.#chargedMs;
  }

  charge(usedMs: number): void {
    if (usedMs <= 0) return;
    this.#chargedMs += usedMs;
    this.#startServing();
  }

  add(queue: Job[], job: Job): void {
    queue.push(job);
    this.#rotation.add(queue);
    this.#startServing();
  }

  serveNow(queue: Job[]): void {
    const startMs = this.#clock.monotonic();
    const endMs = startMs + Math.min(SLICE_MS - this.#usedNowMs, this.restMs);
    for (let nowMs = startMs; queue.length > 0 && nowMs < endMs; nowMs = this.#clock.monotonic()) {
      if (this.#step(queue) === 'handed-over') break;
    }
    const usedMs = this.#clock.monotonic() - startMs;
    this.#usedNowMs += usedMs;
    this.charge(usedMs);
  }

  #startServing(): void {
    if (this.#isServing) return;
    this.#isServing = true;
    this.#serveNextTurn();
  }

  #serveNextTurn(): void {
    setImmediate(() => {
      // The slice ends the turn, so it gets what the other work has left.
      const sliceMs = Math.min(SLICE_MS, this.restMs);
      this.#usedNowMs = 0;
      this.#chargedMs = 0;
      this.#serveUntil(this.#clock.monotonic() + sliceMs, false);
    });
  }

  /** Every turn takes at least one step, so that jobs advance even when the slice is over before it has begun. */
  #serveUntil(endMs: number, hasStepped: boolean): void {
    while (this.#rotation.size > 0) {
      const queue = this.#rotation.values().next().value!;
      if (hasStepped && this.#clock.monotonic() >= endMs) return this.#serveNextTurn();
      hasStepped = true;
      // A tick that a microtask requests runs after all microtasks, so the work of the awaiting code is done and counted by then.
      if (this.#step(queue) === 'handed-over') return queueMicrotask(() => process.nextTick(() => this.#serveUntil(endMs, true)));
    }
    // Time that was charged during this slice has to be reset in the next turn.
    if (this.#chargedMs > 0) this.#serveNextTurn();
    else this.#isServing = false;
  }

  #step(queue: Job[]): ReturnType<Job> {
    const outcome = queue[0]?.() ?? 'finished';
    if (outcome === 'preempted') queue.push(queue.shift()!);
    else if (outcome !== 'unfinished') queue.shift();
    // A single queue keeps its place, because moving it to the end of the rotation takes longer than most steps.
    if (queue.length > 0 && this.#rotation.size === 1) return outcome;
    this.#rotation.delete(queue);
    if (queue.length > 0) this.#rotation.add(queue);
    return outcome;
  }
}
