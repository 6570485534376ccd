import type { Clock, Metrics, Random } from '@lictor/base';
import {
  type CallOptions,
  LictorError,
  mayRepeat,
  pauseBeforeRetry,
  type ReadReply,
  RetryBudget,
  type RetryBudgetOptions,
} from '@lictor/protocol/internal';
import type { Consensus } from '../consensus/types.ts';

export interface CatchUpReadsDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly metrics: Metrics;
  readonly consensus: Consensus;
}

/** The two places where one stale read can be answered. */
export interface StaleRead {
  atLeader(address: string, options: CallOptions): Promise<unknown>;
  here(options: CallOptions): Promise<unknown>;
}

/** The longest time for which a query blocks at the leader. The follower takes the query back once it is current. */
const ROUND_MS = 1000;
/** How long the leader may take for an answer, after any time that the query blocks. */
const ANSWER_MS = 1000;
/** How long the leader is not asked after it has failed to answer, so that not every read waits for it. */
const PAUSE_MS = 5000;
/** How long reads wait for a leader that a server which has just started does not know yet. It is spent once in the life of a process. */
const FIND_LEADER_MS = 1000;

/**
 * Forwards the stale reads of a follower that is catching up, because its own state is much older than its last contact suggests. Stale
 * reads must work without a leader, so the follower answers them itself when the leader is not found, unreachable or slow.
 */
export class CatchUpReads {
  readonly #config: RetryBudgetOptions;
  readonly #deps: CatchUpReadsDeps;
  #pausedUntilMs = -Infinity;
  /** When reads stop waiting for a leader; undefined until the first one has waited. */
  #findLeaderUntilMs: number | undefined;

  constructor(config: RetryBudgetOptions, deps: CatchUpReadsDeps) {
    this.#config = config;
    this.#deps = deps;
  }

  get shouldForward(): boolean {
    const { consensus, clock } = this.#deps;
    if (!consensus.isCatchingUp) return false;
    const nowMs = clock.monotonic();
    return consensus.leaderAddress === '' ? nowMs < (this.#findLeaderUntilMs ?? Infinity) : nowMs >= this.#pausedUntilMs;
  }

  async answer(read: StaleRead, options: CallOptions): Promise<unknown> {
    const { clock, consensus } = this.#deps;
    const budget = new RetryBudget(clock, this.#config, options.query);
    const minIndex = options.query?.minIndex ?? 0;
    while (this.shouldForward) {
      if (consensus.leaderAddress === '') {
        await this.#waitForLeader(options.signal);
        continue;
      }
      const restMs = minIndex > 0 ? (budget.attempt(options).query?.maxWaitMs ?? 0) : 0;
      const startMs = clock.monotonic();
      const reply = await this.#askLeader(read, options, Math.min(restMs, ROUND_MS));
      if (reply === undefined) break;
      // The leader also ends a wait early, without a higher index, when the caller's permissions change.
      const hasRoundRunOut = reply.meta.index <= minIndex && clock.monotonic() - startMs >= ROUND_MS / 2;
      if (!hasRoundRunOut || restMs <= ROUND_MS) return reply;
    }
    return read.here(budget.attempt(options));
  }

  #waitForLeader(signal: AbortSignal | undefined): Promise<void> {
    const { clock, random, consensus } = this.#deps;
    this.#findLeaderUntilMs ??= clock.monotonic() + FIND_LEADER_MS;
    const atMostMs = this.#findLeaderUntilMs - clock.monotonic();
    return pauseBeforeRetry(clock, random, {
      atMostMs,
      meanMs: FIND_LEADER_MS,
      onChange: consensus.onLeaderChange.bind(consensus),
      signal,
    });
  }

  /** Returns undefined when the leader has not answered. A refusal, such as `permission-denied`, is an answer. */
  async #askLeader(read: StaleRead, options: CallOptions, waitMs: number): Promise<ReadReply<unknown> | undefined> {
    const { clock, metrics, consensus } = this.#deps;
    const timeout = new AbortController();
    const timer = clock.setTimer(waitMs + ANSWER_MS, () => timeout.abort());
    const signal = options.signal === undefined ? timeout.signal : AbortSignal.any([options.signal, timeout.signal]);
    const query = { ...options.query, ...(waitMs > 0 && { maxWaitMs: waitMs }) };
    metrics.incrCounter('rpc.forward');
    try {
      return (await read.atLeader(consensus.leaderAddress, { ...options, query, signal })) as ReadReply<unknown>;
    } catch (thrown) {
      if (!timeout.signal.aborted && !mayRepeat(LictorError.from(thrown), true)) throw thrown;
      this.#pausedUntilMs = clock.monotonic() + PAUSE_MS;
      return undefined;
    } finally {
      timer.cancel();
    }
  }
}
