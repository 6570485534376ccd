import { type Backoff, backoffMs, doneWithin, type Random, type Timer, TokenBucket } from '@lictor/base';
import { LictorError, type Secret, type ServerRpc } from '@lictor/protocol/internal';
import type { LeaderTask, LeaderTaskDeps } from '../consensus/leader-task.ts';

export interface ReplicatorDeps extends LeaderTaskDeps {
  readonly random: Random;
  /** Carries calls to the primary datacenter. */
  readonly server: ServerRpc;
  readonly replicationToken: () => Secret;
}

/** The data that one loop copies. */
export interface Replication {
  /** Names the data in log lines. */
  readonly name: string;
  /** Waits until the primary has passed `knownIndex`, and copies what differs. */
  round(knownIndex: number, token: Secret, signal: AbortSignal): Promise<RoundResult>;
  /** Is called after each round with the index that has been copied completely. */
  measure(isHealthy: boolean, index: number): void;
}

export interface RoundResult {
  /** The index of the primary that the round has seen. */
  readonly index: number;
  /** Why some rows were left out. The round counts as failed, but the next one follows without a pause, so that other changes arrive. */
  readonly omission?: LictorError;
}

/** The state of a loop, with the field names of the API. */
export interface ReplicationProgress {
  readonly Running: boolean;
  readonly ReplicatedIndex: number;
  readonly LastSuccess: string;
  readonly LastError: string;
  readonly LastErrorMessage: string;
}

/** The longest wait of a round's blocking query, so that the datacenters are compared at least this often. */
export const MAX_ROUND_WAIT_MS = 60_000;
// Consul's rate: one round per second with bursts of five.
const ROUND_RATE = { perSecond: 1, burst: 5 };
const BACKOFF: Backoff = { firstMs: 1000, maxMs: 120_000 };
const TOKEN_CHECK_INTERVAL_MS = 1000;
const MAX_CATCH_UP_MS = 2000;
const NEVER = '0001-01-01T00:00:00Z';

export const NO_PROGRESS: ReplicationProgress = {
  Running: false,
  ReplicatedIndex: 0,
  LastSuccess: NEVER,
  LastError: NEVER,
  LastErrorMessage: '',
};

/** Repeats the rounds by which a secondary datacenter copies data of the primary, at a limited rate and with pauses after failures. */
export class ReplicationLoop implements LeaderTask {
  readonly #replication: Replication;
  readonly #deps: ReplicatorDeps;
  #progress = NO_PROGRESS;
  /** Aborts the rounds, which are restarted when the replication token changes. */
  #rounds: AbortController | undefined;
  #tokenCheck: Timer | undefined;
  /** The number of rounds that have failed in a row. */
  #failures = 0;
  /** The primary's index that each caller of `catchUp` waits for, by the function that resumes the caller. */
  readonly #waiting = new Map<() => void, number>();
  #endPause = (): void => undefined;

  constructor(replication: Replication, deps: ReplicatorDeps) {
    this.#replication = replication;
    this.#deps = deps;
  }

  get progress(): ReplicationProgress {
    return { ...this.#progress, Running: this.#rounds !== undefined };
  }

  start(): void {
    if (this.#rounds !== undefined) return;
    const token = this.#deps.replicationToken();
    this.#rounds = new AbortController();
    this.#failures = 0;
    this.#restartWhenReplaced(token);
    void this.#run(token, this.#rounds.signal);
  }

  stop(): void {
    this.#rounds?.abort();
    this.#rounds = undefined;
    this.#tokenCheck?.cancel();
    this.#endPause();
    this.#release(Infinity);
  }

  /**
   * Waits briefly until the primary's write with this index has been replicated. It never rejects, because the write itself has succeeded.
   */
  async catchUp(primaryIndex: number): Promise<void> {
    if (this.#rounds === undefined || (this.#failures === 0 && this.#progress.ReplicatedIndex >= primaryIndex)) return;
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#waiting.set(resolve, primaryIndex);
    this.#endPause();
    await doneWithin(this.#deps.clock, MAX_CATCH_UP_MS, promise);
    this.#waiting.delete(resolve);
  }

  #restartWhenReplaced(token: Secret): void {
    this.#tokenCheck = this.#deps.clock.setTimer(TOKEN_CHECK_INTERVAL_MS, () => {
      if (this.#deps.replicationToken().reveal() === token.reveal()) return this.#restartWhenReplaced(token);
      this.stop();
      this.start();
    });
  }

  async #run(token: Secret, signal: AbortSignal): Promise<void> {
    const { clock, random } = this.#deps;
    const rounds = new TokenBucket(ROUND_RATE);
    let knownIndex = 0;
    while (!signal.aborted) {
      const outcome = await this.#replication.round(knownIndex, token, signal).catch((thrown: unknown) => LictorError.from(thrown));
      if (signal.aborted) return;
      if (outcome instanceof LictorError) {
        knownIndex = 0;
        this.#failures++;
        this.#noteFailure(outcome);
        await this.#pause(backoffMs(BACKOFF, this.#failures, random));
        continue;
      }
      knownIndex = outcome.index;
      this.#failures = 0;
      if (outcome.omission === undefined) this.#noteSuccess(outcome.index);
      else this.#noteFailure(outcome.omission);
      const nowMs = clock.monotonic();
      // A round that `catchUp` has brought forward finds the bucket empty, and takes no token so as not to delay later rounds.
      rounds.take(nowMs);
      await this.#pause(rounds.waitMs(nowMs));
    }
  }

  /** Pauses between two rounds. A call of `catchUp` ends the pause early. */
  async #pause(delayMs: number): Promise<void> {
    if (delayMs <= 0 || this.#waiting.size > 0) return;
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#endPause = resolve;
    await doneWithin(this.#deps.clock, delayMs, promise);
  }

  #noteSuccess(index: number): void {
    this.#progress = { ...this.#progress, ReplicatedIndex: index, LastSuccess: new Date(this.#deps.clock.now()).toISOString() };
    this.#replication.measure(true, index);
    this.#release(index);
  }

  #noteFailure(error: LictorError): void {
    this.#deps.logger.warn(`${this.#replication.name} replication failed; retrying`, { error });
    this.#progress = { ...this.#progress, LastError: new Date(this.#deps.clock.now()).toISOString(), LastErrorMessage: error.message };
    this.#replication.measure(false, this.#progress.ReplicatedIndex);
    this.#release(Infinity);
  }

  #release(throughIndex: number): void {
    for (const [resume, index] of this.#waiting) {
      if (index > throughIndex) continue;
      this.#waiting.delete(resume);
      resume();
    }
  }
}
