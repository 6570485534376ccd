import { type Backoff, backoffMs, type Clock, messageOf, type Random, type Timer } from '@lictor/base';
import { type ErrorCode, LictorError } from '@lictor/protocol/internal';
import { type SyncEffects, SyncSchedule } from './schedule.ts';
import { isDenied, syncChanges, type SyncDeps, syncFull } from './sync.ts';

/**
 * The pauses after denied writes, whose cause is often a token or policy that is about to be created. After the last of these retries, only
 * the regular full syncs repeat the writes.
 */
const DENIAL_RETRY: Backoff = { firstMs: 1_000, maxMs: 32_000 };
const MAX_DENIAL_RETRIES = 6;

export interface SyncerDeps extends SyncDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly clusterSize: () => number;
}

/** How a sync has ended. */
export interface SyncOutcome {
  /** Undefined when it has not failed. */
  readonly error?: ErrorCode;
  /** The number of rows whose write ACLs have denied since the last full sync began. */
  readonly deniedWrites: number;
}

/** Runs anti-entropy: writes each local change at once, and compares everything in intervals. */
export class Syncer {
  readonly #deps: SyncerDeps;
  readonly #schedule: SyncSchedule;
  readonly #stopped = new AbortController();
  #timer: Timer | undefined;
  #isSyncScheduled = false;
  #unsubscribe: (() => void) | undefined;
  /** The callers that wait for the running sync, and those that wait for the next one. */
  #waitingForCurrent: (() => void)[] = [];
  #waitingForNext: (() => void)[] = [];
  /** One function for each write that was denied since the last full sync, which marks its row as out of sync again. */
  readonly #denied: (() => void)[] = [];
  #denialRetries = 0;
  #denialTimer: Timer | undefined;
  #lastOutcome: SyncOutcome | undefined;

  constructor(deps: SyncerDeps) {
    this.#deps = { ...deps, onDenied: (markAgain) => this.#denied.push(markAgain) };
    this.#schedule = new SyncSchedule(deps.random, deps.clusterSize);
  }

  /** Undefined until the first sync has ended. */
  get lastOutcome(): SyncOutcome | undefined {
    return this.#lastOutcome;
  }

  start(): void {
    this.#unsubscribe = this.#deps.state.onDirty(() => this.#dirty());
    this.#apply(this.#schedule.start());
  }

  stop(): void {
    this.#unsubscribe?.();
    this.#schedule.stop();
    this.#timer?.cancel();
    this.#denialTimer?.cancel();
    this.#stopped.abort(new Error('agent is shutting down'));
    this.#release();
  }

  /** Starts a full sync, because the new token may have permissions that the previous one lacked. */
  tokensChanged(): void {
    this.#denialRetries = 0;
    this.#apply(this.#schedule.compareNow());
  }

  /**
   * Resolves when all changes so far were synced, or when that has failed for now: a client can read its registration from the catalog
   * afterwards, as with Consul. Later changes do not delay it.
   */
  settled(): Promise<void> {
    const { state } = this.#schedule;
    const isRunning = state.kind === 'syncing';
    if (this.#isSyncScheduled || (isRunning && state.isDirty)) return new Promise((resolve) => this.#waitingForNext.push(resolve));
    return isRunning ? new Promise((resolve) => this.#waitingForCurrent.push(resolve)) : Promise.resolve();
  }

  /** Resolves the callers whose changes the finished sync included, or all callers when no other sync follows. */
  #release(): void {
    const released =
      this.#schedule.state.kind === 'syncing' ? this.#waitingForCurrent : [...this.#waitingForCurrent, ...this.#waitingForNext];
    this.#waitingForCurrent = [];
    if (this.#schedule.state.kind !== 'syncing') this.#waitingForNext = [];
    for (const resolve of released) resolve();
  }

  /** Starts one sync for all changes in one turn of the event loop. */
  #dirty(): void {
    if (this.#isSyncScheduled) return;
    this.#isSyncScheduled = true;
    queueMicrotask(() => {
      this.#isSyncScheduled = false;
      this.#apply(this.#schedule.dirty());
      if (this.#schedule.state.kind !== 'syncing') this.#release();
    });
  }

  #apply(effects: SyncEffects): void {
    const { clock } = this.#deps;
    if (effects.wakeAtMs !== undefined) {
      this.#timer?.cancel();
      this.#timer = clock.setTimer(effects.wakeAtMs - clock.monotonic(), () => this.#apply(this.#schedule.due(clock.monotonic())));
    }
    if (effects.run !== undefined) void this.#run(effects.run);
  }

  #retryDenied(): void {
    if (this.#denialRetries >= MAX_DENIAL_RETRIES || this.#stopped.signal.aborted) return;
    const { clock, random } = this.#deps;
    this.#denialTimer ??= clock.setTimer(backoffMs(DENIAL_RETRY, this.#denialRetries + 1, random), () => {
      this.#denialTimer = undefined;
      this.#denialRetries++;
      this.#apply(this.#schedule.compareNow());
    });
  }

  async #run(kind: 'full' | 'partial'): Promise<void> {
    this.#waitingForCurrent = this.#waitingForNext;
    this.#waitingForNext = [];
    const { clock, logger } = this.#deps;
    const { signal } = this.#stopped;
    if (kind === 'full') for (const markAgain of this.#denied.splice(0)) markAgain();
    try {
      await (kind === 'full' ? syncFull(this.#deps, signal) : syncChanges(this.#deps, signal));
      this.#lastOutcome = { deniedWrites: this.#denied.length };
      if (this.#denied.length > 0) this.#retryDenied();
      else this.#denialRetries = 0;
      const effects = this.#schedule.done(clock.monotonic());
      this.#release();
      this.#apply(effects);
    } catch (error) {
      if (signal.aborted) return;
      this.#lastOutcome = { error: LictorError.from(error).code, deniedWrites: this.#denied.length };
      if (isDenied(error)) this.#retryDenied();
      logger.error('failed to sync remote state', { error: messageOf(error) });
      this.#apply(this.#schedule.failed(clock.monotonic(), error));
      this.#release();
    }
  }
}
