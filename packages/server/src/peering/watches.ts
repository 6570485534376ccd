import type { Waiter } from '../state/notifier.ts';
import type { StateStore } from '../state/store.ts';
import type { StateReader } from '../state/types.ts';

/** Named queries of the state. A query becomes stale when a row that it has read changes. All queries are removed when `signal` aborts. */
export class StateWatches<Name> {
  readonly #store: StateStore;
  readonly #signal: AbortSignal;
  readonly #waiters = new Map<Name, Waiter>();
  readonly #stale = new Set<Name>();
  #wake = (): void => undefined;

  constructor(store: StateStore, signal: AbortSignal) {
    this.#store = store;
    this.#signal = signal;
    signal.addEventListener('abort', () => {
      for (const name of this.#waiters.keys()) this.forget(name);
      this.#wake();
    });
  }

  /** Whether a query has to be read again. A query that was never read is also stale. */
  isStale(name: Name): boolean {
    return this.#stale.has(name) || !this.#waiters.has(name);
  }

  /** Runs a query and watches the rows that it reads. @throws the signal's reason */
  read<Value>(name: Name, query: (reader: StateReader) => Value): Value {
    this.#signal.throwIfAborted();
    const { notifier } = this.#store;
    const reader = this.#store.reader();
    const value = query(reader);
    const onChange = (): void => {
      this.#stale.add(name);
      this.#wake();
    };
    const waiter = this.#waiters.get(name);
    if (waiter === undefined) this.#waiters.set(name, notifier.wait(reader.dependencies(), onChange));
    else notifier.renew(waiter, reader.dependencies());
    this.#stale.delete(name);
    return value;
  }

  forget(name: Name): void {
    const waiter = this.#waiters.get(name);
    if (waiter !== undefined) this.#store.notifier.leave(waiter);
    this.#waiters.delete(name);
    this.#stale.delete(name);
  }

  /** Resolves when a query is stale or the signal has aborted. */
  async changed(): Promise<void> {
    if (this.#stale.size === 0 && !this.#signal.aborted) await new Promise<void>((resolve) => (this.#wake = resolve));
  }
}
