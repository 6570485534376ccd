import type { Clock, Steps } from '@lictor/base';
import { SliceQueue } from '@lictor/base/system';
import { cancelled, LictorError } from '@lictor/protocol/internal';
import type { ReadContext } from '../queries/acl.ts';
import { TableReader } from '../state/reader.ts';
import type { StateStore } from '../state/store.ts';
import type { StateReader, Table } from '../state/types.ts';

/** The number of queries that may wait. Each of them keeps a snapshot of the state in memory. */
const MAX_WAITING_QUERIES = 256;

interface Computed<Value> {
  readonly value: Value;
  readonly resultsFilteredByAcls: boolean;
}

interface Job<Value> {
  readonly result: Promise<Computed<Value>>;
  readonly abort: AbortController;
  callers: number;
}

/**
 * The answer of a sliced read. It is computed when the first caller needs it, and once for all callers that share it.
 *
 * 1. The computation is aborted when its last caller has cancelled.
 * 2. An aborted or refused computation is not remembered, because this object may be cached. The next caller starts it again.
 */
export class DeferredAnswer<Value> {
  /** The function that starts the computation, and later its outcome. Replacing the function frees the snapshot that it refers to. */
  #answer: Promise<Computed<Value>> | ((signal: AbortSignal) => Promise<Computed<Value>>);
  #job: Job<Value> | undefined;

  /** @param start begins the computation, or throws when too many are waiting */
  constructor(start: (signal: AbortSignal) => Promise<Computed<Value>>) {
    this.#answer = start;
  }

  /** @throws LictorError `rate-limited`, `cancelled`, or the error of the query */
  async get(signal: AbortSignal | undefined): Promise<Computed<Value>> {
    if (typeof this.#answer !== 'function') return this.#answer;
    if (signal?.aborted) throw cancelled();
    const job = (this.#job ??= this.#begin(this.#answer));
    job.callers++;
    return new Promise((resolve, reject) => {
      const leave = (): void => {
        reject(cancelled());
        if (--job.callers > 0) return;
        this.#job = undefined;
        job.abort.abort();
      };
      signal?.addEventListener('abort', leave, { once: true });
      void job.result.finally(() => signal?.removeEventListener('abort', leave)).then(resolve, reject);
    });
  }

  #begin(start: (signal: AbortSignal) => Promise<Computed<Value>>): Job<Value> {
    const abort = new AbortController();
    const result: Promise<Computed<Value>> = start(abort.signal).finally(() => {
      if (!abort.signal.aborted) this.#answer = result;
    });
    return { result, abort, callers: 0 };
  }
}

/**
 * Creates endpoints for queries that are too long for one turn of the event loop. They block and are shared like other reads.
 *
 * 1. The index and the dependencies are those of the listed tables as a whole, so they are known before the query runs. The query must read
 *    no other table.
 * 2. The query reads a snapshot that was taken at that index.
 * 3. One query runs at a time, however many callers there are, and at most `MAX_WAITING_QUERIES` wait.
 */
export class SlicedReads {
  readonly #store: StateStore;
  readonly #slices: SliceQueue;
  #waitingQueries = 0;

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
      return new DeferredAnswer((signal) => {
        let resultsFilteredByAcls = false;
        const noteFiltered = (): void => void (resultsFilteredByAcls = true);
        const running = this.#enqueue(query(snapshot, request, { authorizer, datacenter, noteFiltered }), signal);
        return running.then((value) => ({ value, resultsFilteredByAcls }));
      });
    };
  }

  #enqueue<Value>(steps: Steps<Value>, signal: AbortSignal): Promise<Value> {
    if (this.#waitingQueries >= MAX_WAITING_QUERIES) throw new LictorError('rate-limited', 'too many queries of the catalog are waiting');
    this.#waitingQueries++;
    return this.#slices.run(steps, signal).finally(() => this.#waitingQueries--);
  }
}
