import { type Clock, type Logger, type Metrics, sameValue, type Timer } from '@lictor/base';
import type { AutopilotFields, AutopilotState, RaftStats } from '@lictor/protocol/internal';
import type { ServerDirectory } from '../cluster/directory.ts';
import { type LeaderTask, RetriedTask } from '../consensus/leader-task.ts';
import type { Consensus } from '../consensus/types.ts';
import { AUTOPILOT_SET_CONFIG, type SetAutopilotBody } from '../fsm/commands/system.ts';
import { nodeKey, nodesTable } from '../state/tables/catalog.ts';
import { AUTOPILOT_KEY, autopilotTable } from '../state/tables/system.ts';
import type { StateReader } from '../state/types.ts';
import { decideChanges, REMOVED_HOLD_MS } from './changes.ts';
import { Probes, type ProbeTarget } from './probes.ts';
import { toState, trackServers } from './track.ts';
import type { Assessment, Change, LogEnd, Observation, TrackedServer } from './types.ts';

/** The time between two checks of the membership, as in Consul. */
const RECONCILE_INTERVAL_MS = 10_000;
/** Raft's heartbeat interval of 100 ms, times Consul's default `raft_multiplier` of 5. */
const DEFAULT_HEARTBEAT_MS = 500;

export interface AutopilotConfig {
  readonly nodeId: string;
  /** The configuration of this agent, which is used until the cluster has stored one. */
  readonly initial: AutopilotFields;
  /** Time between the leader's heartbeats. Default: that of the default `raft_multiplier`. */
  readonly heartbeatMs?: number;
}

export interface AutopilotDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly consensus: Consensus;
  readonly directory: ServerDirectory;
  readonly reader: () => StateReader;
  readonly propose: (type: string, body: unknown) => Promise<unknown>;
  /** Asks another server for its `Status.RaftStats`. A rejection counts as no answer; `signal` aborts when the answer is late. */
  readonly fetchStats: (server: ProbeTarget, signal: AbortSignal) => Promise<RaftStats>;
}

/**
 * Keeps Raft's membership healthy. Every server watches the health of the others; only the leader, between `start` and `stop`, also changes the
 * membership.
 */
export class Autopilot implements LeaderTask {
  readonly #config: AutopilotConfig;
  readonly #deps: AutopilotDeps;
  readonly #probes: Probes;
  readonly #firstConfig: RetriedTask;
  readonly #removedAtMs = new Map<string, number>();
  readonly #faultListeners = new Set<() => void>();
  /** The faults of the servers' logs after the last round, as a text to compare. */
  #faults = '';
  #tracked: readonly TrackedServer[] = [];
  #watchingSinceMs: number | undefined;
  #isWatching = false;
  #isLeading = false;
  /** Counts starts and stops, so that a round from an earlier leadership makes no further change. */
  #generation = 0;
  #isReconciling = false;
  #mustReconcileAgain = false;
  #timer: Timer | undefined;
  #unsubscribe = (): void => undefined;

  constructor(config: AutopilotConfig, deps: AutopilotDeps) {
    this.#config = config;
    this.#deps = deps;
    const { clock, logger, fetchStats } = deps;
    this.#probes = new Probes({ clock, logger, fetchStats, targets: () => this.#targets(), leaderEnd: () => this.#leaderEnd() }, () =>
      this.#afterProbes(),
    );
    this.#firstConfig = new RetriedTask('writing the first autopilot configuration', () => this.#writeFirstConfig(), deps);
  }

  /** Starts to watch the other servers on a leader or follower, so that a new leader already knows their health. */
  watch(): void {
    this.#isWatching = true;
    this.#startProbes();
  }

  async start(): Promise<void> {
    if (this.#isLeading) return;
    this.#isLeading = true;
    this.#generation++;
    this.#startProbes();
    this.#unsubscribe = this.#deps.directory.onChange(() => void this.#reconcile());
    await this.#firstConfig.start();
    if (!this.#isLeading) return;
    this.#arm();
    void this.#reconcile();
  }

  stop(): void {
    this.#isLeading = false;
    this.#generation++;
    this.#unsubscribe();
    this.#timer?.cancel();
    this.#firstConfig.stop();
    // The next leader may add a server that an operator removed before `REMOVED_HOLD_MS` has passed. That is safe, because the server comes
    // back without a vote.
    this.#removedAtMs.clear();
    if (!this.#isWatching) this.#probes.stop();
  }

  /** Stops watching and leading. */
  close(): void {
    this.#isWatching = false;
    this.stop();
  }

  /** The current health of all servers. */
  state(): AutopilotState {
    return toState(this.#assess().tracked);
  }

  /** All servers as of the last round of probes. */
  servers(): readonly TrackedServer[] {
    return this.#tracked;
  }

  /** Calls the listener when the log of a server has failed, or works again. Returns a function that unsubscribes. */
  onLogFault(listener: () => void): () => void {
    this.#faultListeners.add(listener);
    return () => void this.#faultListeners.delete(listener);
  }

  /** Records that an operator has removed a server, so that it is not added again at once. */
  noteRemoved(id: string): void {
    this.#removedAtMs.set(id, this.#deps.clock.monotonic());
  }

  #startProbes(): void {
    this.#watchingSinceMs ??= this.#deps.clock.monotonic();
    this.#probes.start();
  }

  #arm(): void {
    this.#timer?.cancel();
    this.#timer = this.#deps.clock.setTimer(RECONCILE_INTERVAL_MS, () => {
      this.#arm();
      void this.#reconcile();
    });
  }

  #afterProbes(): void {
    const assessment = this.#assess();
    const state = toState(assessment.tracked);
    this.#deps.metrics.setGauge('autopilot.healthy', state.Healthy ? 1 : 0);
    this.#deps.metrics.setGauge('autopilot.failure_tolerance', state.FailureTolerance);
    // A stable server gets its vote at once, because until then the cluster tolerates one failure less.
    if (this.#isLeading && decideChanges(assessment).some(({ kind }) => kind === 'promote')) void this.#reconcile();
    const faults = assessment.tracked.flatMap(({ id, stats }) => (stats?.logFault === undefined ? [] : [id, stats.logFault])).join();
    if (faults === this.#faults) return;
    this.#faults = faults;
    for (const listener of this.#faultListeners) listener();
  }

  async #reconcile(): Promise<void> {
    if (this.#isReconciling) {
      this.#mustReconcileAgain = true;
      return;
    }
    this.#isReconciling = true;
    try {
      do {
        this.#mustReconcileAgain = false;
        await this.#makeChanges();
      } while (this.#mustReconcileAgain && this.#isLeading);
    } finally {
      this.#isReconciling = false;
    }
  }

  /** Makes the changes in order. One that fails is retried in the next round, and holds up only a new server that needs its address. */
  async #makeChanges(): Promise<void> {
    const own = this.#generation;
    const isCurrent = (): boolean => this.#isLeading && this.#generation === own && this.#deps.consensus.isLeader;
    if (!isCurrent()) return;
    for (const change of decideChanges(this.#assess())) {
      if (!isCurrent()) return;
      // An earlier change can take seconds, in which a server may have returned, failed or been removed by an operator.
      if (!decideChanges(this.#assess()).some((wanted) => sameValue(wanted, change))) continue;
      const { Servers } = this.#deps.consensus.configuration();
      if (change.kind === 'add' && Servers.some(({ Address }) => Address === change.address)) continue;
      try {
        await makeChange(change, this.#deps);
      } catch (error) {
        this.#deps.logger.error('changing the Raft membership failed', { ...change, error });
      }
    }
  }

  #assess(): Assessment {
    const observation = this.#observe();
    this.#tracked = trackServers(this.#tracked, observation);
    for (const [id, atMs] of this.#removedAtMs) if (observation.nowMs - atMs >= REMOVED_HOLD_MS) this.#removedAtMs.delete(id);
    return {
      ...observation,
      tracked: this.#tracked,
      watchingSinceMs: this.#watchingSinceMs ?? observation.nowMs,
      removedAtMs: this.#removedAtMs,
    };
  }

  #observe(): Observation {
    const { clock, consensus, directory, reader } = this.#deps;
    const { nodeId, initial, heartbeatMs = DEFAULT_HEARTBEAT_MS } = this.#config;
    const state = reader();
    const nowMs = clock.monotonic();
    const own = { stats: consensus.stats(), takenMs: nowMs, leaderEnd: this.#leaderEnd() };
    return {
      nowMs,
      wallMs: clock.now(),
      selfId: nodeId,
      config: state.peek(autopilotTable, AUTOPILOT_KEY) ?? initial,
      heartbeatMs,
      raft: consensus.configuration().Servers,
      members: directory.members(),
      samples: new Map([...this.#probes.samples, [nodeId, own]]),
      metaOf: (name) => state.peek(nodesTable, nodeKey(name))?.Meta ?? null,
    };
  }

  #leaderEnd(): LogEnd | undefined {
    const { consensus } = this.#deps;
    const stats = consensus.isLeader ? consensus.stats() : this.#probes.samples.get(consensus.leaderId)?.stats;
    return stats === undefined ? undefined : { index: stats.lastLogIndex, term: stats.lastLogTerm };
  }

  #targets(): readonly ProbeTarget[] {
    const targets = new Map<string, ProbeTarget>();
    for (const { ID: id, Node: name, Address: rpcAddress } of this.#deps.consensus.configuration().Servers) {
      targets.set(id, { id, name, rpcAddress });
    }
    for (const { id, name, rpcAddress, status } of this.#deps.directory.members()) {
      if (targets.has(id) || status === 'alive') targets.set(id, { id, name, rpcAddress });
    }
    targets.delete(this.#config.nodeId);
    return [...targets.values()];
  }

  async #writeFirstConfig(): Promise<void> {
    if (this.#deps.reader().peek(autopilotTable, AUTOPILOT_KEY) !== undefined) return;
    const body: SetAutopilotBody = { config: this.#config.initial, ifAbsent: true };
    await this.#deps.propose(AUTOPILOT_SET_CONFIG, body);
  }
}

/** @throws LictorError when Raft refuses the change */
async function makeChange(
  change: Change,
  { consensus, logger }: { readonly consensus: Consensus; readonly logger: Logger },
): Promise<void> {
  const { id, name } = change;
  switch (change.kind) {
    case 'add':
      logger.info('adding a server without a vote', { id, name, address: change.address });
      return await consensus.setServer(id, change.address, false);
    case 'promote':
      logger.info('promoting a stable server to voter', { id, name });
      return await consensus.setServer(id, change.address, true);
    case 'move':
      logger.info('updating the address of a server', { id, name, address: change.address });
      return await consensus.setServer(id, change.address, change.isVoter);
    case 'remove':
      logger.info('removing a server', { id, name, reason: change.reason });
      return await consensus.removeServer(id);
  }
}
