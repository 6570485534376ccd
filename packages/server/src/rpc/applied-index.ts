import type { Clock } from '@lictor/base';
import { cancelled, LictorError } from '@lictor/protocol/internal';
import type { StateStore } from '../state/store.ts';

interface Wait {
  readonly index: number;
  readonly settle: (error?: LictorError) => void;
}

/** Waits until this server has applied a given log index, so that a client can read its own writes on any server. */
export class AppliedIndexWaits {
  readonly #store: StateStore;
  readonly #clock: Clock;
  readonly #waits = new Set<Wait>();

  constructor(store: StateStore, clock: Clock) {
    this.#store = store;
    this.#clock = clock;
    store.onCommit(() => this.#check());
  }

  get size(): number {
    return this.#waits.size;
  }

  /** @throws LictorError `deadline-exceeded`, `cancelled` */
  wait(index: number, waitMs: number, signal?: AbortSignal): Promise<void> {
    if (this.#store.appliedIndex >= index) return Promise.resolve();
    if (signal?.aborted) return Promise.reject(cancelled());
    return new Promise((resolve, reject) => {
      const onAbort = (): void => wait.settle(cancelled());
      const onTimeout = (): void => {
        wait.settle(new LictorError('deadline-exceeded', `this server has not applied index ${index} in time`));
      };
      const timer = this.#clock.setTimer(waitMs, onTimeout);
      const wait: Wait = {
        index,
        settle: (error) => {
          this.#waits.delete(wait);
          timer.cancel();
          signal?.removeEventListener('abort', onAbort);
          if (error === undefined) resolve();
          else reject(error);
        },
      };
      signal?.addEventListener('abort', onAbort, { once: true });
      this.#waits.add(wait);
    });
  }

  close(error: LictorError): void {
    for (const wait of this.#waits) wait.settle(error);
  }

  #check(): void {
    for (const wait of this.#waits) if (this.#store.appliedIndex >= wait.index) wait.settle();
  }
}
