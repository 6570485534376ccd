import { MessageChannel, type MessagePort } from 'node:worker_threads';
import { type Clock, doneWithin, type Logger, type Metrics } from '@lictor/base';
import { ThreadPool, type Threads, type ThreadWork } from '@lictor/base/system';
import { type MainCache, serveRevalidation } from './main-cache.ts';

/** Below this rate, cached answers are too small a part of a busy agent's work to be worth a thread. */
const MIN_CACHE_HITS_PER_MS = 0.5;
/** The server counts its reads in this metric. It cannot know how often a thread has sent an answer that was revalidated once. */
const SERVER_READS = 'rpc.query';
/** How long the threads of a stopping agent may take to send their last answers. */
const STOP_MS = 1_000;

/** Tells a thread what to serve for one listener, and over which port it talks to that listener. */
export interface ListenerAssignment<Setup> {
  readonly setup: Setup;
  readonly port: MessagePort;
}

export interface ListenerThreadsDeps {
  readonly threads: Threads;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

/** The worker threads of an agent, which all of its DNS listeners share. They serve cached answers, and nothing else. */
export class ListenerThreads {
  readonly #listeners: { readonly setup: object; open(port: MessagePort): ThreadWork }[] = [];
  readonly #pool: ThreadPool<ThreadWork>;
  readonly #deps: ListenerThreadsDeps;
  #cacheHits = 0;
  /** The cached answers in a millisecond that the main thread has reached before it had threads. */
  #rateAlone = 0;

  constructor(deps: ListenerThreadsDeps) {
    this.#deps = deps;
    this.#pool = new ThreadPool({
      ...deps,
      // The main thread gives all readers away, because the threads wait for its confirmations.
      mainServes: false,
      open: (port) => this.#open(port),
      hasWorkForThreads: (elapsedMs) => this.#hasWork(elapsedMs),
      onChange: () => deps.metrics.setGauge('runtime.worker_threads', this.#pool.workers.length),
    });
  }

  /**
   * Adds a listener, before `start`.
   * @param setup is sent to each thread
   * @param open connects the listener to its part in a new thread
   */
  share<Answer extends object, Copy>(setup: object, mainCache: MainCache<Answer, Copy>, open: (port: MessagePort) => ThreadWork): void {
    const onServed: typeof mainCache.onServed = (series, count, meanMs) => {
      this.#cacheHits += count;
      this.#deps.metrics.incrCounter('runtime.worker_answers', count);
      this.#deps.metrics.incrCounter(SERVER_READS, count);
      mainCache.onServed(series, count, meanMs);
    };
    this.#listeners.push({
      setup,
      open: (port) => {
        serveRevalidation(port, { ...mainCache, onServed });
        return open(port);
      },
    });
  }

  /** Counts answers of the main thread that a worker thread could have sent. */
  countCacheHits(count: number): void {
    this.#cacheHits += count;
  }

  start(): void {
    this.#pool.start();
  }

  /** Ends the threads. The listeners close afterwards, as if they had never had any. */
  async stop(): Promise<void> {
    await doneWithin(this.#deps.clock, STOP_MS, Promise.all(this.#pool.workers.map((worker) => worker.drain())));
    await this.#pool.stop();
  }

  /** Threads have no work unless they answer more than the main thread has alone. They also go when they are busy without a gain. */
  #hasWork(elapsedMs: number): boolean {
    const rate = this.#cacheHits / elapsedMs;
    this.#cacheHits = 0;
    if (this.#pool.workers.length === 0) this.#rateAlone = rate;
    return rate >= Math.max(MIN_CACHE_HITS_PER_MS, this.#rateAlone);
  }

  #open(threadPort: MessagePort): ThreadWork {
    const parts = this.#listeners.map((listener) => {
      const { port1, port2 } = new MessageChannel();
      threadPort.postMessage({ setup: listener.setup, port: port2 } satisfies ListenerAssignment<object>, [port2]);
      return { port: port1, work: listener.open(port1) };
    });
    return {
      drain: async () => void (await Promise.all(parts.map(({ work }) => work.drain()))),
      onEnd: () => {
        for (const { port, work } of parts) {
          port.close();
          work.onEnd();
        }
      },
    };
  }
}
