import type { Steps } from '@lictor/base';
import { SliceQueue } from '@lictor/base/system';
import { type Clock, LictorError } from '@lictor/protocol';
import type { ReadContext } from '../queries/acl.ts';
import { TableReader } from '../state/reader.ts';
import type { StateStore } from '../state/store.ts';
import type { StateReader, Table } from '../state/types.ts';
import { cancelled } from './shared-queries.ts';

/** Each of them keeps a snapshot of the state alive. */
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
 * The answer of a sliced read. It is computed when the first caller needs it, and once for all that share it.
 *
 * 1. The computation ends when its last caller has gone.
 * 2. Neither that nor a refusal is kept, because the answer may be cached: the next caller starts again.
 */
export class DeferredAnswer<Value> {
  /** The function refers to a snapshot, so it is replaced by its outcome. */
  #answer: Promise<Computed<Value>> | ((signal: AbortSignal) => Promise<Computed<Value>>);
  #job: Job<Value> | undefined;

  /** @param start throws when it refuses to begin */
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
 * Makes endpoints of queries that are too long for one turn of the event loop. They block and are shared like other reads.
 *
 * 1. Index and dependencies are those of whole tables, so they are known before the query runs. It must depend on no other table.
 * 2. The query reads a snapshot of the moment of that index.
 * 3. One query runs at a time, so a turn has one slice however many callers there are. A limited number of them wait.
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
