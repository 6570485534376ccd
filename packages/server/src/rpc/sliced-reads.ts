import type { Clock, Steps } from '@lictor/protocol';
import type { ReadContext } from '../queries/acl.ts';
import { SliceQueue } from '../slices/steps.ts';
import { TableReader } from '../state/reader.ts';
import type { StateStore } from '../state/store.ts';
import type { StateReader, Table } from '../state/types.ts';

interface Computed<Value> {
  readonly value: Value;
  readonly resultsFilteredByAcls: boolean;
}

/** The answer of a sliced read. It is computed when the first caller needs it, and once for all that share it. */
export class DeferredAnswer<Value> {
  #answer: Promise<Computed<Value>> | (() => Promise<Computed<Value>>);

  constructor(compute: () => Promise<Computed<Value>>) {
    this.#answer = compute;
  }

  get(): Promise<Computed<Value>> {
    if (typeof this.#answer === 'function') this.#answer = this.#answer();
    return this.#answer;
  }
}

/**
 * Makes endpoints of queries that are too long for one turn of the event loop. They block and are shared like other reads.
 *
 * 1. Index and dependencies are those of whole tables, so they are known before the query runs. It must depend on no other table.
 * 2. The query reads a snapshot of the moment of that index.
 * 3. One query runs at a time, so a turn has one slice however many callers there are.
 */
export class SlicedReads {
  readonly #store: StateStore;
  readonly #slices: SliceQueue;

  constructor(store: StateStore, clock: Clock) {
    this.#store = store;
    this.#slices = new SliceQueue(clock);
  }

  endpoint<Request, Value>(
    tables: readonly Table<never>[],
    query: (reader: StateReader, request: Request, context: ReadContext) => Steps<Value>,
  ): (reader: StateReader, request: Request, context: ReadContext) => DeferredAnswer<Value> {
    return (reader, request, { authorizer, datacenter }) => {
      for (const table of tables) reader.count(table);
      const snapshot = new TableReader(this.#store.snapshot(), false);
      return new DeferredAnswer(async () => {
        let resultsFilteredByAcls = false;
        const noteFiltered = (): void => void (resultsFilteredByAcls = true);
        const value = await this.#slices.run(query(snapshot, request, { authorizer, datacenter, noteFiltered }));
        return { value, resultsFilteredByAcls };
      });
    };
  }
}
