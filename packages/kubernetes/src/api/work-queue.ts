import { type Backoff, backoffMs, messageOf, type Timer } from '@lictor/base';
import type { KubeDeps } from './informer.ts';
import { isConflict, requestedPauseMs } from './kube-api.ts';

/** Resources that depend on each other may arrive in any order, so the first retries come soon. */
const RETRY_BACKOFF: Backoff = { firstMs: 100, maxMs: 5000 };
const DEFAULT_WORKERS = 4;

export type WorkQueueDeps = Omit<KubeDeps, 'kube'>;

/**
 * Runs a reconciler for each key that may be out of date, until the signal aborts.
 *
 * 1. A key that is added several times before its turn runs once. One that is added while it runs, runs again afterwards.
 * 2. A key never runs twice at the same time.
 * 3. A key whose reconciler has thrown runs again after a growing pause, or at once when it is added.
 */
export class WorkQueue {
  readonly #reconcile: (key: string) => Promise<void>;
  readonly #deps: WorkQueueDeps;
  readonly #workers: number;
  readonly #waiting = new Set<string>();
  /** The keys that run, and whether each has been added again meanwhile. */
  readonly #running = new Map<string, boolean>();
  readonly #failed = new Map<string, { readonly count: number; readonly message: string; readonly retry: Timer }>();

  constructor(reconcile: (key: string) => Promise<void>, deps: WorkQueueDeps, workers = DEFAULT_WORKERS) {
    this.#reconcile = reconcile;
    this.#deps = deps;
    this.#workers = workers;
    if (!deps.signal.aborted) deps.metrics?.queues.add(this);
    deps.signal.addEventListener('abort', () => this.#stop(), { once: true });
  }

  /** The number of keys that wait, run or have failed. It is 0 when everything is current. */
  get backlog(): number {
    return this.#waiting.size + this.#running.size + this.#failed.size;
  }

  get failing(): number {
    return this.#failed.size;
  }

  add(key: string): void {
    if (this.#deps.signal.aborted) return;
    if (this.#running.has(key)) this.#running.set(key, true);
    else this.#waiting.add(key);
    // Starting later lets the caller finish what it is changing, and merges the keys that it adds meanwhile.
    if (this.#running.size < this.#workers) queueMicrotask(() => this.#startWaiting());
  }

  #startWaiting(): void {
    for (const key of this.#waiting) {
      if (this.#running.size >= this.#workers) return;
      this.#waiting.delete(key);
      this.#running.set(key, false);
      void this.#run(key);
    }
  }

  async #run(key: string): Promise<void> {
    this.#failed.get(key)?.retry.cancel();
    try {
      await this.#reconcile(key);
      this.#failed.delete(key);
    } catch (error) {
      this.#retryLater(key, error);
    }
    if (this.#running.get(key) === true && !this.#deps.signal.aborted) this.#waiting.add(key);
    this.#running.delete(key);
    this.#startWaiting();
  }

  #retryLater(key: string, error: unknown): void {
    const { clock, random, logger, signal, metrics } = this.#deps;
    if (signal.aborted) return;
    const before = this.#failed.get(key);
    const message = messageOf(error);
    // A conflict only means that the informer has not yet delivered a change.
    logger[isConflict(error) || message === before?.message ? 'debug' : 'warn']('cannot reconcile', { key, error: message });
    if (metrics !== undefined && !isConflict(error)) metrics.reconcileFailures++;
    const count = (before?.count ?? 0) + 1;
    const pauseMs = Math.max(backoffMs(RETRY_BACKOFF, count, random), requestedPauseMs(error));
    this.#failed.set(key, { count, message, retry: clock.setTimer(pauseMs, () => this.add(key)) });
  }

  #stop(): void {
    this.#deps.metrics?.queues.delete(this);
    this.#waiting.clear();
    for (const { retry } of this.#failed.values()) retry.cancel();
    this.#failed.clear();
  }
}
