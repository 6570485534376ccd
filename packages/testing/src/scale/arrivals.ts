import { quantile } from '@lictor/test-kit';

/** The distribution of the times that a change took to reach the watchers, in ms since it was requested. */
export interface Spread {
  readonly count: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly maxMs: number;
}

/** Waits until one change has arrived at every watcher. */
export class Arrivals {
  readonly #expected: number;
  readonly #startedMs: number;
  readonly #times = new Map<string, number>();
  readonly #all = Promise.withResolvers<void>();

  /** Times count from the construction, so it has to happen when the change is requested. */
  constructor(expected: number) {
    this.#expected = expected;
    this.#startedMs = performance.now();
  }

  note(watcher: string): void {
    if (this.#times.has(watcher)) return;
    this.#times.set(watcher, performance.now() - this.#startedMs);
    if (this.#times.size === this.#expected) this.#all.resolve();
  }

  /** @throws Error when the change has not arrived everywhere in time */
  async spread(waitMs: number): Promise<Spread> {
    const late = setTimeout(
      () => this.#all.reject(new Error(`${this.#times.size} of ${this.#expected} watchers heard within ${waitMs} ms`)),
      waitMs,
    );
    await this.#all.promise.finally(() => clearTimeout(late));
    return spreadOf([...this.#times.values()]);
  }
}

export function spreadOf(timesMs: readonly number[]): Spread {
  return { count: timesMs.length, p50Ms: quantile(timesMs, 0.5), p99Ms: quantile(timesMs, 0.99), maxMs: quantile(timesMs, 1) };
}
