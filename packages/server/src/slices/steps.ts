import type { Steps } from '@lictor/base';
import type { Clock } from '@lictor/protocol';

/** How long one turn of the event loop may spend on such work. With other work, a turn has to stay below 10 ms. */
const SLICE_MS = 3;

interface Job {
  /** Does one step; true when there is more to do. */
  step(): boolean;
  readonly fail: (error: unknown) => void;
}

/** Runs long jobs one after the other, with one slice in each turn of the event loop. */
export class SliceQueue {
  readonly #clock: Pick<Clock, 'monotonic'>;
  readonly #nextTurn: (run: () => void) => void;
  readonly #jobs: Job[] = [];
  #isScheduled = false;

  constructor(clock: Pick<Clock, 'monotonic'>, nextTurn: (run: () => void) => void = (run) => void setImmediate(run)) {
    this.#clock = clock;
    this.#nextTurn = nextTurn;
  }

  /** Rejects with the error of the steps, or with the signal's reason. */
  run<T>(steps: Steps<T>, signal?: AbortSignal): Promise<T> {
    return new Promise((resolve, reject) => {
      const step = (): boolean => {
        signal?.throwIfAborted();
        const { done, value } = steps.next();
        if (done === true) resolve(value);
        return done !== true;
      };
      this.#jobs.push({ step, fail: reject });
      this.#schedule();
    });
  }

  /** Like `run`, with the first slice in this turn, so that short work is not delayed. */
  runNow<T>(steps: Steps<T>): Promise<T> {
    const result = this.run(steps);
    this.#turn();
    return result;
  }

  #schedule(): void {
    if (this.#isScheduled || this.#jobs.length === 0) return;
    this.#isScheduled = true;
    this.#nextTurn(() => {
      this.#isScheduled = false;
      this.#turn();
      this.#schedule();
    });
  }

  #turn(): void {
    const endMs = this.#clock.monotonic() + SLICE_MS;
    for (let job = this.#jobs[0]; job !== undefined; job = this.#jobs[0]) {
      if (!isUnfinished(job)) this.#jobs.shift();
      if (this.#clock.monotonic() >= endMs) return;
    }
  }
}

function isUnfinished(job: Job): boolean {
  try {
    return job.step();
  } catch (thrown) {
    job.fail(thrown);
    return false;
  }
}

/** `flatMap` with a step for each item. */
export function* flatMapInSteps<Item, Result>(items: Iterable<Item>, map: (item: Item) => readonly Result[]): Steps<Result[]> {
  const results: Result[] = [];
  for (const item of items) {
    for (const result of map(item)) results.push(result);
    yield;
  }
  return results;
}
