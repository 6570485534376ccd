import type { Clock, Logger, Metrics, Timer } from '@lictor/base';
import type { StateReader } from '../state/types.ts';
import type { Applied } from './types.ts';

/** Work that only the leading server does. `start` and `stop` are idempotent, and `stop` cancels all timers. */
export interface LeaderTask {
  /** Resolves after the first attempt, whether it succeeded or not. */
  start(): void | Promise<void>;
  stop(): void;
}

/** What every leader task may use. */
export interface LeaderTaskDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Metrics;
  /** A reader of the current state; take a new one after every wait. */
  reader(): StateReader;
  /** Proposes a command with the current time. */
  propose<Result>(type: string, body: unknown): Promise<Applied<Result>>;
}

const RETRY_MS = 5000;

/** A task that has to succeed once after leadership is gained, and is retried until it does. */
export class RetriedTask implements LeaderTask {
  /** Names the task in log lines. */
  readonly #name: string;
  readonly #run: () => Promise<void>;
  readonly #deps: { readonly clock: Clock; readonly logger: Logger };
  #timer: Timer | undefined;
  #isRunning = false;

  constructor(name: string, run: () => Promise<void>, deps: { readonly clock: Clock; readonly logger: Logger }) {
    this.#name = name;
    this.#run = run;
    this.#deps = deps;
  }

  async start(): Promise<void> {
    if (this.#isRunning) return;
    this.#isRunning = true;
    await this.#attempt();
  }

  stop(): void {
    this.#isRunning = false;
    this.#timer?.cancel();
  }

  async #attempt(): Promise<void> {
    try {
      await this.#run();
    } catch (error) {
      this.#deps.logger.error(`${this.#name} failed`, { error });
      if (this.#isRunning) this.#timer = this.#deps.clock.setTimer(RETRY_MS, () => void this.#attempt());
    }
  }
}
