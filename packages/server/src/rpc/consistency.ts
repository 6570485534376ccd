import type { Clock, Metrics, Random } from '@lictor/base';
import { LictorError, type QueryOptions, type WaitLimits, waitTimeMs } from '@lictor/protocol/internal';
import { logFailed, noLeader } from '../consensus/errors.ts';
import { type Consensus, hasNewestState, isRecentEnough } from '../consensus/types.ts';
import type { StateStore } from '../state/store.ts';
import { AppliedIndexWaits } from './applied-index.ts';
import type { ReadIndex } from './read-index.ts';

export interface ConsistencyGateDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly metrics: Metrics;
  readonly store: StateStore;
  readonly consensus: Consensus;
  /** Default: only the leader passes with the default consistency. */
  readonly readIndex?: ReadIndex | undefined;
}

/**
 * Each wait is extended by a random part of up to this fraction, so that queries that began together do not end together. Consul documents
 * the same jitter for blocking queries.
 */
const JITTER_FRACTION = 1 / 16;

/** Makes calls wait until this server's state satisfies the consistency that they request. */
export class ConsistencyGate {
  readonly #limits: WaitLimits;
  readonly #deps: ConsistencyGateDeps;
  readonly #applied: AppliedIndexWaits;

  constructor(limits: WaitLimits, deps: ConsistencyGateDeps) {
    this.#limits = limits;
    this.#deps = deps;
    this.#applied = new AppliedIndexWaits(deps.store, deps.clock);
  }

  /** Whether a read can be answered without `wait`. */
  isOpen({ consistency, maxStaleMs, appliedIndex }: QueryOptions): boolean {
    if (appliedIndex !== undefined) return false;
    if (consistency === 'stale') return isRecentEnough(this.#deps.consensus, maxStaleMs);
    return consistency !== 'consistent' && hasNewestState(this.#deps.consensus);
  }

  /** Waits until this server's state may answer the read. @throws LictorError when it may not, `no-leader` for example */
  async wait(query: QueryOptions, signal: AbortSignal | undefined): Promise<void> {
    await this.confirm(query);
    const { appliedIndex } = query;
    if (appliedIndex === undefined || this.#deps.store.appliedIndex >= appliedIndex) return;
    await this.#applied.wait(appliedIndex, this.waitMs(query.maxWaitMs), signal);
    // Leadership may have been lost during the wait.
    await this.confirm(query);
  }

  /** Confirms the requested consistency, without waiting for an applied index. @throws LictorError */
  async confirm(query: QueryOptions): Promise<void> {
    const { consensus, metrics, readIndex } = this.#deps;
    if (query.consistency === 'consistent') {
      metrics.incrCounter('rpc.consistentRead');
      await consensus.barrier();
    } else if (query.consistency === 'stale') {
      this.#checkAge(query);
    } else if (!hasNewestState(consensus)) {
      await (readIndex?.isUsable === true ? readIndex.wait() : consensus.leaseBarrier());
    }
  }

  /**
   * Confirms that this server leads. A write reads the state before it proposes, and may find that there is nothing to change. That
   * requires the leader's current state, so a leader without a valid lease first confirms that it still leads.
   * @throws LictorError `no-leader`
   */
  async confirmLeadership(): Promise<void> {
    const { consensus } = this.#deps;
    if (!consensus.isLeader) throw noLeader();
    if (!consensus.mayAnswerReads) await consensus.leaseBarrier();
  }

  /** The wait time of a blocking call in ms, with jitter. */
  waitMs(askedMs: number | undefined): number {
    const waitMs = waitTimeMs(askedMs, this.#limits);
    return waitMs + this.#deps.random.float() * waitMs * JITTER_FRACTION;
  }

  /** Fails all calls that wait for an applied index. */
  close(error: LictorError): void {
    this.#applied.close(error);
  }

  #checkAge({ maxStaleMs }: QueryOptions): void {
    const { consensus } = this.#deps;
    if (isRecentEnough(consensus, maxStaleMs)) return;
    if (consensus.isOutdated) throw logFailed(consensus.logFault);
    throw new LictorError('unavailable', `state is ${consensus.lastContactMs} ms old, more than the ${maxStaleMs} ms asked for`);
  }
}
