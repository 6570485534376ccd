import { type Clock, doneWithin, type Timer } from './ports/clock.ts';

/** The receiver's answer to a batch. A `refused` batch would be refused again. `unsupported` means that the receiver takes no batches at all. */
export type BatchDelivery = 'taken' | 'refused' | 'unsupported';

/** The owner of the items that a `BatchSender` sends. Times are monotonic. */
export interface BatchSource<Item> {
  /** Hands out the items that are due. The sender stops iterating when a delivery fails, so the source should give up each item lazily. */
  takeDue(nowMs: number): Iterable<Item>;
  /** Whether another round is needed after the one that began at `roundMs`, even if `request` is not called. */
  needsRound(roundMs: number): boolean;
  /** Sends one batch. It rejects when the same batch may succeed later. */
  send(batch: Item[], signal: AbortSignal): Promise<BatchDelivery>;
  /** Is called when a batch has been dropped without being taken. */
  onLoss(): void;
}

export interface BatchSenderOptions {
  /** The largest number of items in one batch. */
  readonly maxItems: number;
  /** The shortest time in ms from a request to its round, in which further items gather. With 0, it begins in a microtask. */
  readonly gatherMs: number;
  /** The shortest time in ms between the starts of two rounds, after an urgent request. The pause before a retry grows by it with each failure. */
  readonly urgentIntervalMs: number;
  /** The same after any other request. It is also the longest pause before a retry. */
  readonly steadyIntervalMs: number;
  /** The time in ms after which the signal of `send` aborts. */
  readonly sendTimeoutMs: number;
  /** A constant pause in ms before a retry. Default: a pause that grows from `urgentIntervalMs` to `steadyIntervalMs`. */
  readonly retryMs?: number;
  /** How often a batch is sent before it is dropped. */
  readonly maxAttempts: number;
  /** The pause in ms after the answer `unsupported`. */
  readonly unsupportedPauseMs: number;
  /** The longest time in ms that `stop` waits for the last round. */
  readonly stopTimeoutMs: number;
}

/**
 * Sends the items of a source in the background. Each round takes all items that are due, and sends them in batches.
 *
 * 1. `request` never throws and never waits.
 * 2. There is no timer while no round is needed.
 * 3. One batch is in flight at a time. It is repeated after a failure, so it arrives twice if only its answer was lost.
 */
export class BatchSender<Item> {
  readonly #source: BatchSource<Item>;
  readonly #options: BatchSenderOptions;
  readonly #clock: Clock;
  #batch: Item[] = [];
  #timer: Timer | undefined;
  #round: Promise<void> | undefined;
  #inFlight: AbortController | undefined;
  /** How long after the start of the last round the next one is wanted. It is infinite while none is requested. */
  #intervalMs = Number.POSITIVE_INFINITY;
  #lastRoundMs = Number.NEGATIVE_INFINITY;
  /** The pause that the last delivery has imposed, which even an urgent request does not shorten. */
  #pauseMs = 0;
  #failures = 0;
  #isStopped = false;

  constructor(source: BatchSource<Item>, options: BatchSenderOptions, clock: Clock) {
    this.#source = source;
    this.#options = options;
    this.#clock = clock;
  }

  /** Whether no round is scheduled or running. */
  get isIdle(): boolean {
    return this.#timer === undefined && this.#round === undefined;
  }

  /** Schedules a round, unless one is scheduled at least as early. */
  request(isUrgent: boolean): void {
    const intervalMs = isUrgent ? this.#options.urgentIntervalMs : this.#options.steadyIntervalMs;
    if (intervalMs >= this.#intervalMs) return;
    this.#intervalMs = intervalMs;
    this.#schedule();
  }

  /** Runs a last round for at most `stopTimeoutMs`, unless the last delivery has imposed a pause. */
  async stop(): Promise<void> {
    if (this.#isStopped) return;
    this.#isStopped = true;
    if (this.isIdle) return;
    this.#timer?.cancel();
    const last = Promise.resolve(this.#round).then(() => (this.#pauseMs === 0 ? this.#runRound() : undefined));
    await doneWithin(this.#clock, this.#options.stopTimeoutMs, last);
    this.#inFlight?.abort();
  }

  #schedule(): void {
    if (this.#isStopped || this.#round !== undefined || !Number.isFinite(this.#intervalMs)) return;
    const dueMs = this.#lastRoundMs + Math.max(this.#intervalMs, this.#pauseMs);
    this.#timer?.cancel();
    this.#timer = callAfter(this.#clock, Math.max(this.#options.gatherMs, dueMs - this.#clock.monotonic()), () => {
      this.#timer = undefined;
      this.#intervalMs = Number.POSITIVE_INFINITY;
      this.#round = this.#runRound().finally(() => {
        if (this.#batch.length > 0) this.request(true);
        else if (this.#source.needsRound(this.#lastRoundMs)) this.request(false);
        this.#round = undefined;
        this.#schedule();
      });
    });
  }

  async #runRound(): Promise<void> {
    const nowMs = (this.#lastRoundMs = this.#clock.monotonic());
    if (this.#batch.length > 0 && !(await this.#deliver())) return;
    for (const item of this.#source.takeDue(nowMs)) {
      if (this.#batch.push(item) === this.#options.maxItems && !(await this.#deliver())) return;
    }
    if (this.#batch.length > 0) await this.#deliver();
  }

  /** Sends the current batch once. @returns whether the next batch may follow at once */
  async #deliver(): Promise<boolean> {
    const { sendTimeoutMs, maxAttempts, urgentIntervalMs, steadyIntervalMs, unsupportedPauseMs } = this.#options;
    const inFlight = (this.#inFlight = new AbortController());
    const timeout = this.#clock.setTimer(sendTimeoutMs, () => inFlight.abort());
    const delivery = await this.#source.send(this.#batch, inFlight.signal).catch(() => undefined);
    timeout.cancel();
    if (delivery === undefined && ++this.#failures < maxAttempts) {
      this.#pauseMs = this.#options.retryMs ?? Math.min(steadyIntervalMs, this.#failures * urgentIntervalMs);
      return false;
    }
    if (delivery !== 'taken') this.#source.onLoss();
    this.#batch = [];
    this.#failures = 0;
    this.#pauseMs = delivery === 'unsupported' ? unsupportedPauseMs : 0;
    return this.#pauseMs === 0;
  }
}

/** Uses no timer when there is no delay, so the callback also runs while the clock of a test stands still. */
function callAfter(clock: Clock, delayMs: number, callback: () => void): Timer {
  if (delayMs > 0) return clock.setTimer(delayMs, callback);
  let isCancelled = false;
  queueMicrotask(() => isCancelled || callback());
  return { cancel: () => (isCancelled = true) };
}
