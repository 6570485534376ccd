import type { Clock, Metrics } from '@lictor/base';
import { SliceQueue } from '@lictor/base/system';
import { type CallOptions, LictorError } from '@lictor/protocol/internal';
import { noLeader } from '../consensus/errors.ts';
import { type Consensus, hasNewestState } from '../consensus/types.ts';
import type { RemoteCalls } from '../forward/forwarder.ts';
import type { StateStore } from '../state/store.ts';
import { AppliedIndexWaits } from './applied-index.ts';

export interface ReadIndexConfig {
  readonly nodeId: string;
  /** The settings on which answers depend. While a rollout has left them different from the leader's, the leader answers. */
  readonly settings: string;
}

export interface ReadIndexDeps {
  readonly clock: Clock;
  readonly metrics: Metrics;
  readonly store: StateStore;
  readonly consensus: Consensus;
  readonly remote: RemoteCalls;
}

const METHOD = 'Raft.ReadIndex';
/** How long reads wait for this server to apply what the leader has applied. */
const APPLY_MS = 500;
/** Thousands of reads share a request when proxies reconnect, so they go on in groups, between which the event loop can turn. */
const READS_PER_GROUP = 32;

/**
 * Lets a follower answer default reads from its own state (Ongaro's thesis, section 6.4). It asks the leader for its applied index, and waits
 * until it has applied that too. All reads that arrive during one request share the next, so the leader's work does not grow with them.
 */
export class ReadIndex {
  readonly #config: ReadIndexConfig;
  readonly #deps: ReadIndexDeps;
  readonly #applied: AppliedIndexWaits;
  readonly #groups: SliceQueue;
  #leaderChanged = new AbortController();
  #running: Promise<unknown> = Promise.resolve();
  #next: Promise<void> | undefined;
  /** The number of reads that wait for the next request. */
  #waiting = 0;
  /** The term of a leader that does not tell its index, because it runs an earlier release or has other settings. */
  #refusedTerm = -1;
  /** The last index that this server has not applied in time. */
  #missedIndex = 0;

  constructor(config: ReadIndexConfig, deps: ReadIndexDeps) {
    this.#config = config;
    this.#deps = deps;
    this.#applied = new AppliedIndexWaits(deps.store, deps.clock);
    this.#groups = new SliceQueue(deps.clock);
    deps.consensus.onLeaderChange(() => {
      this.#leaderChanged.abort();
      this.#leaderChanged = new AbortController();
    });
  }

  /** Whether this server follows a leader closely enough for `wait` to be worth trying. */
  get isUsable(): boolean {
    const { consensus, store } = this.#deps;
    if (consensus.leaderAddress === '' || consensus.leaderId === this.#config.nodeId || consensus.term === this.#refusedTerm) return false;
    return !consensus.isOutdated && !consensus.isCatchingUp && store.appliedIndex >= this.#missedIndex;
  }

  /** Resolves when this server has applied all writes that were acknowledged before the call. @throws LictorError `no-leader` */
  wait(): Promise<void> {
    if (this.#waiting++ % READS_PER_GROUP === 0) this.#next = this.#next?.then(() => this.#groups.turn());
    // A request that is under way may have reached the leader before such a write.
    return (this.#next ??= this.#running.then(async () => {
      this.#waiting = 0;
      this.#next = undefined;
      const asked = this.#ask({ signal: this.#leaderChanged.signal });
      this.#running = asked.catch(() => undefined);
      await this.#reach(await asked);
    }));
  }

  /** Answers the request of a follower. Returns undefined for any other method. */
  answer(method: string, settings: unknown): Promise<number> | undefined {
    if (method !== METHOD) return undefined;
    const { consensus, store } = this.#deps;
    if (settings !== this.#config.settings) return Promise.reject(new LictorError('invalid-argument', 'the leader has other settings'));
    return hasNewestState(consensus) ? Promise.resolve(store.appliedIndex) : consensus.leaseBarrier().then(() => store.appliedIndex);
  }

  async #ask(options: CallOptions): Promise<number> {
    const { consensus, remote, metrics } = this.#deps;
    const { term, leaderAddress } = consensus;
    if (!this.isUsable) throw noLeader();
    metrics.incrCounter('rpc.read_index');
    try {
      return (await remote.call(leaderAddress, METHOD, this.#config.settings, options)) as number;
    } catch (thrown) {
      if (LictorError.from(thrown).code === 'invalid-argument') this.#refusedTerm = term;
      throw noLeader();
    }
  }

  #reach(index: number): Promise<void> {
    return this.#applied.wait(index, APPLY_MS).catch(() => {
      this.#missedIndex = index;
      throw noLeader();
    });
  }
}
