import { MessageChannel, type MessagePort } from 'node:worker_threads';
import type { Clock } from '../ports/clock.ts';
import type { Thread, ThreadCount, Threads } from '../system/threads/threads.ts';

/** A thread whose program runs in the test's own thread. */
export interface FakeThread extends Thread {
  /** The share of its time for which it reports to be busy. */
  load: number;
  crash(error: Error): void;
}

/** Runs the programs of threads behind real message ports, and reports the load that a test sets. */
export class FakeThreads implements Threads {
  readonly count: ThreadCount;
  /** The threads that have not ended. */
  readonly running: FakeThread[] = [];
  /** The share of its time for which the main thread reports to be busy. */
  load = 0;
  idleCores = 1;
  readonly busyMs: () => number;
  readonly idleMs: () => number;
  readonly #clock: Clock;
  readonly #run: (port: MessagePort) => void;

  /** @param run is the program. Its port closes when its thread ends. */
  constructor(clock: Clock, count: ThreadCount, run: (port: MessagePort) => void = () => undefined) {
    this.count = count;
    this.#clock = clock;
    this.#run = run;
    this.busyMs = integral(clock, () => this.load);
    this.idleMs = integral(clock, () => this.idleCores);
  }

  start(): Thread {
    const { port1, port2 } = new MessageChannel();
    const { promise: ended, resolve } = Promise.withResolvers<Error | undefined>();
    const end = (error?: Error): void => {
      if (this.running.includes(thread)) this.running.splice(this.running.indexOf(thread), 1);
      port1.close();
      resolve(error);
    };
    const busyMs = integral(this.#clock, () => thread.load);
    const thread: FakeThread = { port: port1, ended, load: 0, busyMs, terminate: () => end(), crash: end };
    this.running.push(thread);
    this.#run(port2);
    return thread;
  }
}

/** Adds up the time since the last call, weighted by the rate at this call. */
function integral(clock: Clock, rate: () => number): () => number {
  let [sum, lastMs] = [0, clock.monotonic()];
  return () => {
    sum += (clock.monotonic() - lastMs) * rate();
    lastMs = clock.monotonic();
    return sum;
  };
}
