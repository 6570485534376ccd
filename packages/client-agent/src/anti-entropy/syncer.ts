import { type Backoff, backoffMs, type Clock, type Random, type Timer } from '@lictor/base';
import { type ErrorCode, LictorError, type RefusedWrite } from '@lictor/protocol/internal';
import { isDenied, logSyncFailure, refusedWrites, resetRetries } from './refusals.ts';
import { type SyncEffects, SyncSchedule } from './schedule.ts';
import { syncChanges, type SyncDeps, syncFull } from './sync.ts';

/** The pauses after refused calls, whose cause is often temporary, such as a token or policy that is about to be created. */
const REFUSAL_RETRY: Backoff = { firstMs: 1_000, maxMs: 32_000 };
/** After this many retries, only the regular full syncs repeat a call that ACLs deny. */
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
  /** The number of rows whose last write ACLs have denied. */
  readonly deniedWrites: number;
  /** The rows whose last write was refused, by ACLs or for another reason. */
  readonly refusals?: readonly RefusedWrite[];
}

/** Runs anti-entropy: writes each local change at once, and compares everything in intervals. */
export class Syncer {
  readonly #deps: SyncerDeps;
  readonly #schedule: SyncSchedule;
  readonly #stopped = new AbortController();
  #timer: Timer | undefined;
  #isSyncScheduled = false;
  /** True when a timer has started the running sync. No caller waits for such a sync, because an outage would then delay every TTL report. */
  #isPeriodic = false;
  #unsubscribe: (() => void) | undefined;
  /** The callers that wait for the running sync, and those that wait for the next one. */
  #waitingForCurrent: (() => void)[] = [];
  #waitingForNext: (() => void)[] = [];
  /** The next retry of refused calls, with the number of refusals that has determined its pause. */
  #retry: { readonly timer: Timer; readonly count: number } | undefined;
  #lastOutcome: SyncOutcome | undefined;

  constructor(deps: SyncerDeps) {
    this.#deps = deps;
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
    this.#retry?.timer.cancel();
    this.#stopped.abort(new Error('agent is shutting down'));
    this.#release();
  }

  serversFound(): void {
    this.#apply(this.#schedule.serversFound(this.#deps.clock.monotonic()));
  }

  /** Starts a full sync, because the new token may have permissions that the previous one lacked. */
  tokensChanged(): void {
    resetRetries(this.#deps.state);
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
    return isRunning && !this.#isPeriodic ? new Promise((resolve) => this.#waitingForCurrent.push(resolve)) : Promise.resolve();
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

  #apply(effects: SyncEffects, { isPeriodic = false } = {}): void {
    const { clock } = this.#deps;
    if (effects.wakeAtMs !== undefined) {
      this.#timer?.cancel();
      this.#timer = clock.setTimer(effects.wakeAtMs - clock.monotonic(), () =>
        this.#apply(this.#schedule.due(clock.monotonic()), { isPeriodic: true }),
      );
    }
    if (effects.run === undefined) return;
    this.#isPeriodic = isPeriodic;
    void this.#run(effects.run);
  }

  /** The call with the fewest refusals sets the pause, so that one which always fails does not slow the retries of the others. */
  #retryRefused(): void {
    const { state, clock, random } = this.#deps;
    const count = [state.readRefusal ?? [], ...refusedWrites(state)]
      .flat()
      .filter((refusal) => refusal.count <= MAX_DENIAL_RETRIES || !isDenied(refusal.error))
      .reduce((fewest, refusal) => Math.min(fewest, refusal.count), Infinity);
    if (count >= (this.#retry?.count ?? Infinity) || this.#stopped.signal.aborted) return;
    this.#retry?.timer.cancel();
    const timer = clock.setTimer(backoffMs(REFUSAL_RETRY, count, random), () => {
      this.#retry = undefined;
      this.#apply(this.#schedule.compareNow());
    });
    this.#retry = { timer, count };
  }

  #recordOutcome(failure: LictorError | undefined): void {
    const refusals = Array.from(refusedWrites(this.#deps.state), ({ item, error: { code, message } }) => ({ item, code, message }));
    const deniedWrites = refusals.filter(({ code }) => code === 'permission-denied').length;
    this.#lastOutcome = { ...(failure !== undefined && { error: failure.code }), deniedWrites, refusals };
  }

  async #run(kind: 'full' | 'partial'): Promise<void> {
    this.#waitingForCurrent = this.#waitingForNext;
    this.#waitingForNext = [];
    const { clock, logger } = this.#deps;
    const { signal } = this.#stopped;
    try {
      await (kind === 'full' ? syncFull(this.#deps, signal) : syncChanges(this.#deps, signal));
      this.#recordOutcome(this.#deps.state.readRefusal?.error);
      this.#retryRefused();
      const effects = this.#schedule.done(clock.monotonic());
      this.#release();
      this.#apply(effects);
    } catch (error) {
      if (signal.aborted) return;
      this.#recordOutcome(LictorError.from(error));
      logSyncFailure(logger, LictorError.from(error));
      this.#apply(this.#schedule.failed(clock.monotonic(), error));
      this.#release();
    }
  }
}
