import { setTimeout as sleep } from 'node:timers/promises';
import { seededRandom } from '@lictor/base';
import { median, until } from '@lictor/test-kit';
import type { Caller, CreateCaller } from './callers.ts';
import { type Load, type Metered, p99, startMeter } from './sample.ts';

const MAX_CALLERS = 64;

interface PooledCaller {
  readonly caller: Caller;
  arrivedMs: number;
}

/**
 * Sends requests at random intervals, whether or not the earlier ones are answered, as the users of a real service do. It opens callers on
 * demand and keeps them for later loads. A request's latency includes its wait for a caller and for that caller's connection.
 */
export class OpenLoop {
  readonly #createCaller: CreateCaller;
  readonly #all: PooledCaller[] = [];
  readonly #idle: PooledCaller[] = [];
  readonly #waiting: number[] = [];
  #latenciesMs: number[] = [];
  #failure: Error | undefined;

  constructor(createCaller: CreateCaller) {
    this.#createCaller = createCaller;
  }

  /** The load's value is the median latency in milliseconds. Every program gets the same intervals. */
  load(perSecond: number, program: Metered): Load {
    return async (durationMs) => {
      const random = seededRandom(perSecond);
      const count = Math.ceil((perSecond * durationMs) / 1000);
      const stop = startMeter(program);
      this.#latenciesMs = [];
      for (let sent = 0, dueMs = performance.now(); sent < count; sent++) {
        dueMs -= (Math.log(1 - random.float()) * 1000) / perSecond;
        const pauseMs = dueMs - performance.now();
        if (pauseMs > 0) await sleep(pauseMs);
        this.#send(performance.now());
      }
      await until(() => this.#failure !== undefined || this.#latenciesMs.length === count, 'all requests are answered');
      if (this.#failure !== undefined) throw this.#failure;
      return { ...stop(count), value: median(this.#latenciesMs), p99Ms: p99(this.#latenciesMs) };
    };
  }

  [Symbol.dispose](): void {
    for (const { caller } of this.#all) caller.close();
  }

  #send(arrivedMs: number): void {
    const pooled = this.#idle.pop() ?? (this.#all.length < MAX_CALLERS ? this.#open() : undefined);
    if (pooled === undefined) return void this.#waiting.push(arrivedMs);
    pooled.arrivedMs = arrivedMs;
    pooled.caller.call();
  }

  #open(): PooledCaller {
    const onAnswer = (): void => {
      this.#latenciesMs.push(performance.now() - pooled.arrivedMs);
      this.#idle.push(pooled);
      const next = this.#waiting.shift();
      if (next !== undefined) this.#send(next);
    };
    const pooled = {
      caller: this.#createCaller({ onAnswer, onError: (error) => (this.#failure ??= error) }, this.#all.length),
      arrivedMs: 0,
    };
    this.#all.push(pooled);
    return pooled;
  }
}
