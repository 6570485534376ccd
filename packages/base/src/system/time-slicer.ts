import type { Clock } from '../ports/clock.ts';
import type { Steps } from '../steps.ts';

/**
 * The time in ms that all queues together may use in one turn of the event loop. `runNow` has the same amount once more, so a turn spends 6 ms
 * at most on long work, apart from the step that crosses the limit, and stays below 10 ms with its I/O.
 */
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
class TimeSlicer {
  static readonly #byClock = new WeakMap<MonotonicClock, TimeSlicer>();

  readonly #clock: MonotonicClock;
  /** The queues that have jobs, in the order of their next steps. */
  readonly #rotation = new Set<Job[]>();
  #isServing = false;
  /** The time in ms that `serveNow` has used since the last slice. */
  #usedNowMs = 0;

  private constructor(clock: MonotonicClock) {
    this.#clock = clock;
  }

  static of(clock: MonotonicClock): TimeSlicer {
    let slicer = TimeSlicer.#byClock.get(clock);
    if (slicer === undefined) TimeSlicer.#byClock.set(clock, (slicer = new TimeSlicer(clock)));
    return slicer;
  }

  add(queue: Job[], job: Job): void {
    queue.push(job);
    this.#rotation.add(queue);
    if (this.#isServing) return;
    this.#isServing = true;
    this.#serveNextTurn();
  }

  serveNow(queue: Job[]): void {
    const startMs = this.#clock.monotonic();
    const endMs = startMs + SLICE_MS - this.#usedNowMs;
    for (let nowMs = startMs; queue.length > 0 && nowMs < endMs; nowMs = this.#clock.monotonic()) {
      if (this.#step(queue) === 'handed-over') break;
    }
    this.#usedNowMs += this.#clock.monotonic() - startMs;
  }

  #serveNextTurn(): void {
    setImmediate(() => {
      this.#usedNowMs = 0;
      this.#serveUntil(this.#clock.monotonic() + SLICE_MS, false);
    });
  }

  /** Every turn takes at least one step, so that jobs advance even when the slice is over before it has begun. */
  #serveUntil(endMs: number, hasStepped: boolean): void {
    // A set's iterator also visits a queue that `#step` has moved to the end, so this loop rotates.
    for (const queue of this.#rotation) {
      if (hasStepped && this.#clock.monotonic() >= endMs) return this.#serveNextTurn();
      hasStepped = true;
      // A tick that a microtask requests runs after all microtasks, so the work of the awaiting code is done and counted by then.
      if (this.#step(queue) === 'handed-over') return queueMicrotask(() => process.nextTick(() => this.#serveUntil(endMs, true)));
    }
    this.#isServing = false;
  }

  #step(queue: Job[]): ReturnType<Job> {
    const outcome = queue[0]?.() ?? 'finished';
    if (outcome === 'preempted') queue.push(queue.shift()!);
    else if (outcome !== 'unfinished') queue.shift();
    this.#rotation.delete(queue);
    if (queue.length > 0) this.#rotation.add(queue);
    return outcome;
  }
}
