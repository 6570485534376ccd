import type { MessagePort } from 'node:worker_threads';

/** A worker thread, as the main thread sees it. */
export interface Thread {
  /** Leads to the thread's program. Messages wait until that has started. */
  readonly port: MessagePort;
  /** Resolves when the thread has ended and its sockets are closed: with the error that has ended it, unless `terminate` has. */
  readonly ended: Promise<Error | undefined>;
  /** The time for which its event loop has been busy so far. */
  busyMs(): number;
  terminate(): void;
}

/** How many threads may serve listeners at a time. Both numbers are 1 for a process without worker threads. */
export interface ThreadCount {
  readonly min: number;
  readonly max: number;
}

/** The port for the worker threads of one program, and for the load that decides about them. */
export interface Threads {
  readonly count: ThreadCount;
  start(): Thread;
  /** The time for which the main thread's event loop has been busy so far. */
  busyMs(): number;
  /** The time for which the machine's cores have been idle so far, added up. Reading it takes up to a millisecond. */
  idleMs(): number;
}
