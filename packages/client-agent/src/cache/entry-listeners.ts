import type { Clock } from '@lictor/base';
import { cancelled, type LictorError } from '@lictor/protocol/internal';

interface Waiter {
  readonly minIndex: number;
  resolve(outcome: 'changed' | 'timeout'): void;
  reject(error: LictorError): void;
}

interface Watch {
  /** The listeners that the watch belongs to. `replace` moves it to those of another entry. */
  owner: EntryListeners;
  wake(): void;
}

/** The callers that wait for an entry's first value (`minIndex` 0) or for a change after an index, and the watches on the entry. */
export class EntryListeners {
  /** Each set is undefined before its first use, because most of the thousands of entries need only one of them. */
  #waiting: Set<Waiter> | undefined;
  #watches: Set<Watch> | undefined;

  /** True while nothing needs the entry, so that it may be dropped. */
  get isEmpty(): boolean {
    return (this.#waiting?.size ?? 0) === 0 && !this.isWatched;
  }

  get isWatched(): boolean {
    return this.#watches !== undefined && this.#watches.size > 0;
  }

  /** Waits for a change. @throws LictorError `cancelled`, or the error of the first fetch */
  wait(clock: Clock, minIndex: number, maxWaitMs: number, signal: AbortSignal | undefined): Promise<'changed' | 'timeout'> {
    return new Promise((resolve, reject) => {
      const timer = clock.setTimer(maxWaitMs, () => finish(() => resolve('timeout')));
      const onAbort = (): void => finish(() => reject(cancelled()));
      const waiter: Waiter = {
        minIndex,
        resolve: (outcome) => finish(() => resolve(outcome)),
        reject: (error) => finish(() => reject(error)),
      };
      const finish = (settle: () => void): void => {
        if (this.#waiting?.delete(waiter) !== true) return;
        timer.cancel();
        signal?.removeEventListener('abort', onAbort);
        settle();
      };
      (this.#waiting ??= new Set()).add(waiter);
      if (signal?.aborted) onAbort();
      else signal?.addEventListener('abort', onAbort, { once: true });
    });
  }

  /** Calls `wake` in each `notifyWatches`, until the watch is ended. */
  watch(wake: () => void): Watch {
    const watch: Watch = { owner: this, wake };
    (this.#watches ??= new Set()).add(watch);
    return watch;
  }

  endWatch(watch: Watch): void {
    watch.owner.#watches?.delete(watch);
  }

  /** Takes over from an entry that this one replaces: its watches continue here, and its waiting callers are woken to look again. */
  replace(previous: EntryListeners): void {
    for (const watch of previous.#watches ?? []) {
      watch.owner = this;
      (this.#watches ??= new Set()).add(watch);
    }
    previous.#watches = undefined;
    previous.notifyChange();
  }

  notifyWatches(): void {
    for (const watch of this.#watches ?? []) watch.wake();
  }

  /** Wakes the callers that wait for a change. */
  notifyChange(): void {
    for (const waiter of this.#waiting ?? []) waiter.resolve('changed');
  }

  /** Rejects the callers that wait for a first value. Others have a value and continue to wait. */
  fail(error: LictorError): void {
    for (const waiter of this.#waiting ?? []) if (waiter.minIndex === 0) waiter.reject(error);
  }

  failAll(error: LictorError): void {
    for (const waiter of this.#waiting ?? []) waiter.reject(error);
  }
}
