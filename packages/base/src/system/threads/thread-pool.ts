import type { MessagePort } from 'node:worker_threads';
import type { Clock, Timer } from '../../ports/clock.ts';
import type { Logger } from '../../ports/logger.ts';
import type { Thread, Threads } from './threads.ts';

/** The time between two samples of the load. */
export const THREAD_SAMPLE_MS = 250;
/** An idle process samples less often. */
const IDLE_SAMPLE_MS = 1_000;
/** A thread is added when the serving threads are busy for this share of their time, and the machine has this share of a core to spare. */
const BUSY_SHARE = 0.8;
const SPARE_SHARE = 0.7;
/** A thread is retired when the others could have done its work for a minute, and would have been busy for less than this share. */
const LOW_LOAD_SHARE = 0.3;
export const THREAD_CALM_MS = 60_000;
/** A program that crashes at its start is not started again more often than this. */
export const THREAD_RESTART_MS = 10_000;

/** The main thread's end of the work that one worker thread does. */
export interface ThreadWork {
  /** Finishes the work, or gives it back. The pool gives the thread no more work, and ends it afterwards. */
  drain(): Promise<void>;
  /** Is called once when the thread has ended, for whatever reason. */
  onEnd(): void;
}

export interface ThreadPoolOptions<Work extends ThreadWork> {
  readonly threads: Threads;
  readonly clock: Clock;
  readonly logger: Logger;
  /** True when the main thread goes on serving beside the workers, so that it counts as one of `Threads.count`. */
  readonly mainServes: boolean;
  /** Connects to the program of a new thread. */
  open(port: MessagePort): Work;
  /** Is asked at each sample of the load: could threads have taken much of the work since the last one? */
  hasWorkForThreads(elapsedMs: number): boolean;
  /** Is called after `workers` has changed. */
  onChange?(): void;
}

interface Member<Work> {
  readonly thread: Thread;
  readonly work: Work;
  busyMs: number;
  load: number;
}

/** Starts worker threads while the load asks for them, and retires them when it has gone. An idle process has none. */
export class ThreadPool<Work extends ThreadWork> {
  readonly #options: ThreadPoolOptions<Work>;
  /** The threads that have not ended, with the one that drains. */
  readonly #members = new Map<Work, Member<Work>>();
  #workers: readonly Work[] = [];
  #timer: Timer | undefined;
  #sampledAtMs: number;
  #mainBusyMs: number;
  #mainLoad = 0;
  /** The machine's idle time at the last sample, if the threads were busy then. */
  #idleMs: number | undefined;
  #lowLoadMs = 0;
  #mayStartAtMs = 0;

  constructor(options: ThreadPoolOptions<Work>) {
    this.#options = options;
    this.#sampledAtMs = options.clock.monotonic();
    this.#mainBusyMs = options.threads.busyMs();
  }

  /** The threads that take new work. */
  get workers(): readonly Work[] {
    return this.#workers;
  }

  /** The share of its time for which a worker was busy at the last sample. Without one, it is that of the main thread. */
  loadOf(work?: Work): number {
    return work === undefined ? this.#mainLoad : (this.#members.get(work)?.load ?? 0);
  }

  /** Starts the threads that are always to run, and begins to watch the load. */
  start(): void {
    const { threads } = this.#options;
    if (threads.count.max === 1) return;
    this.#growTo(threads.count.min);
    this.#schedule(THREAD_SAMPLE_MS);
  }

  /** Starts no more threads, and ends those that run without draining them. */
  async stop(): Promise<void> {
    this.#timer?.cancel();
    this.#setWorkers([]);
    const threads = [...this.#members.values()].map(({ thread }) => thread);
    for (const thread of threads) thread.terminate();
    await Promise.all(threads.map(({ ended }) => ended));
  }

  #schedule(delayMs: number): void {
    this.#timer = this.#options.clock.setTimer(delayMs, () => this.#sample());
  }

  #sample(): void {
    const { clock, threads } = this.#options;
    const nowMs = clock.monotonic();
    const elapsedMs = nowMs - this.#sampledAtMs;
    this.#sampledAtMs = nowMs;
    const load = this.#measure(elapsedMs);
    const serving = this.#servingWith(this.#workers.length);
    const isWanted = this.#options.hasWorkForThreads(elapsedMs);
    const isBusy = isWanted && load >= BUSY_SHARE * serving && this.#workers.length < this.#workersFor(threads.count.max);
    const idleMs = isBusy ? threads.idleMs() : undefined;
    const hasSpareCore = idleMs !== undefined && this.#idleMs !== undefined && idleMs - this.#idleMs >= SPARE_SHARE * elapsedMs;
    this.#idleMs = idleMs;
    this.#lowLoadMs = !isWanted || load < LOW_LOAD_SHARE * this.#servingWith(this.#workers.length - 1) ? this.#lowLoadMs + elapsedMs : 0;
    this.#schedule(load < LOW_LOAD_SHARE && this.#members.size === 0 ? IDLE_SAMPLE_MS : THREAD_SAMPLE_MS);
    if (nowMs < this.#mayStartAtMs) return;
    if (hasSpareCore) this.#growTo(serving + 1);
    else if (this.#lowLoadMs >= THREAD_CALM_MS) this.#retire();
    this.#growTo(threads.count.min);
  }

  /** Returns the load of all threads together, where 1 is one thread that was always busy. */
  #measure(elapsedMs: number): number {
    const mainBusyMs = this.#options.threads.busyMs();
    this.#mainLoad = (mainBusyMs - this.#mainBusyMs) / elapsedMs;
    this.#mainBusyMs = mainBusyMs;
    let load = this.#mainLoad;
    for (const member of this.#members.values()) {
      const busyMs = member.thread.busyMs();
      member.load = (busyMs - member.busyMs) / elapsedMs;
      member.busyMs = busyMs;
      load += member.load;
    }
    return load;
  }

  #servingWith(workers: number): number {
    return Math.max(1, this.#options.mainServes ? workers + 1 : workers);
  }

  #workersFor(serving: number): number {
    return this.#options.mainServes || serving === 1 ? serving - 1 : serving;
  }

  #growTo(serving: number): void {
    for (let missing = this.#workersFor(serving) - this.#workers.length; missing > 0; missing--) this.#add();
  }

  #add(): void {
    let thread: Thread;
    try {
      thread = this.#options.threads.start();
    } catch (error) {
      return this.#onFailure(error);
    }
    const work = this.#options.open(thread.port);
    this.#members.set(work, { thread, work, busyMs: 0, load: 0 });
    // The new thread's start is load too, and must not start the next one.
    this.#idleMs = undefined;
    this.#lowLoadMs = 0;
    this.#setWorkers([...this.#workers, work]);
    this.#options.logger.debug('Started a worker thread', { workers: this.#workers.length });
    void thread.ended.then((error) => {
      this.#members.delete(work);
      if (this.#workers.includes(work)) this.#setWorkers(this.#workers.filter((other) => other !== work));
      work.onEnd();
      if (error !== undefined) this.#onFailure(error);
    });
  }

  /** Only one thread drains at a time, so that connections which never end cannot keep many threads alive. */
  #retire(): void {
    const last = this.#workers.at(-1);
    const member = last && this.#members.get(last);
    const isDraining = this.#members.size > this.#workers.length;
    if (member === undefined || isDraining || this.#workers.length <= this.#workersFor(this.#options.threads.count.min)) return;
    this.#setWorkers(this.#workers.slice(0, -1));
    this.#options.logger.debug('Retiring a worker thread', { workers: this.#workers.length });
    const end = (): void => member.thread.terminate();
    member.work.drain().then(end, end);
  }

  #setWorkers(workers: readonly Work[]): void {
    this.#workers = workers;
    this.#options.onChange?.();
  }

  #onFailure(error: unknown): void {
    this.#mayStartAtMs = this.#options.clock.monotonic() + THREAD_RESTART_MS;
    this.#options.logger.error('A worker thread has failed, and its connections are closed', { error });
  }
}
