import { AsyncLocalStorage } from 'node:async_hooks';
import { memoised } from '@lictor/base';
import { type ReadHandle, WriteBatch } from '@lictor/base/system';

const ofProcess = new WriteBatch();
const ofService = memoised((_service: ReadPacer) => new WriteBatch());

/** The reads that one service may have in a turn. Each costs some tens of microseconds. */
export const READS_PER_TURN = 16;
/** Encrypting and passing on this many bytes takes about as long as a small request, so they count as one more read. */
export const BYTES_PER_READ = 32 * 1024;

const pacers = new AsyncLocalStorage<ReadPacer>();

/**
 * Shares the event loop between the services of one process. The loop serves every readable socket in each turn, so a service with hundreds
 * of busy connections would make each turn long, and a request of any other service needs several turns.
 *
 * 1. When a service has used its reads of a turn, each of its sockets stops reading after its next chunk and joins a queue.
 * 2. Each turn lets one turn's worth of the queue read again, in order.
 * 3. No chunk is held back, and the loop does not sleep while sockets wait. A service that is alone still gets the whole processor.
 */
export class ReadPacer {
  readonly #atEndOfTurn: (callback: () => void) => void;
  /** The stopped sockets in the order of their arrival, each with the cost of its last reads, which predicts that of its next. */
  readonly #waiting = new Map<ReadHandle, number>();
  #spent = 0;
  #isScheduled = false;

  constructor(atEndOfTurn: (callback: () => void) => void = setImmediate) {
    this.#atEndOfTurn = atEndOfTurn;
  }

  /** The pacer of the service whose code is running, or undefined in a process with one service. */
  static current(): ReadPacer | undefined {
    return pacers.getStore();
  }

  /** Paces the sockets that the work opens, now or in any later callback. */
  run(work: () => void): void {
    pacers.run(this, work);
  }

  /** Counts a chunk that a socket has delivered. */
  charge(handle: ReadHandle, bytes: number): void {
    const cost = 1 + bytes / BYTES_PER_READ;
    this.#spent += cost;
    this.#schedule();
    if (this.#spent <= READS_PER_TURN && this.#waiting.size === 0) return;
    this.#waiting.set(handle, (this.#waiting.get(handle) ?? 0) + cost);
    handle.readStop();
  }

  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#atEndOfTurn(this.#endTurn);
  }

  readonly #endTurn = (): void => {
    this.#isScheduled = false;
    this.#spent = 0;
    let released = 0;
    for (const [handle, cost] of this.#waiting) {
      if (released >= READS_PER_TURN) return this.#schedule();
      released += cost;
      this.#waiting.delete(handle);
      if (handle.reading === true) handle.readStart();
    }
  };
}

/**
 * Returns the batch of writes of the service whose code is running. Services do not share one, because a write and all that follows from it
 * would be attributed to the service that began the batch.
 */
export function serviceWrites(): WriteBatch {
  const service = ReadPacer.current();
  return service === undefined ? ofProcess : ofService(service);
}
