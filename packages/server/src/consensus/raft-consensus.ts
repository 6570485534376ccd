import { type Clock, type Logger, type Metrics, type Parts, type Random, randomUuid, sleep } from '@lictor/base';
import { LictorError, type RaftConfiguration, type RaftStats, rejected } from '@lictor/protocol/internal';
import {
  DEFAULT_LIMITS,
  DEFAULT_NODE_LIMITS,
  EMPTY_MEMBERSHIP,
  isSoleVoter,
  type NodeOptions,
  RaftError,
  type RaftErrorCode,
  RaftNode,
  type Transport,
} from '@lictor/raft/internal';
import { encodeCommand } from '../fsm/codec.ts';
import { featureLevelOf } from '../fsm/features.ts';
import type { Fsm } from '../fsm/fsm.ts';
import type { DecodedSnapshot } from '../fsm/snapshot/decode.ts';
import type { Command } from '../fsm/command.ts';
import type { RaftConsensusConfig, SnapshotLimits } from './config.ts';
import { diskFaultOf, fromRaft, noLeader, translateErrors } from './errors.ts';
import { KnownLogHolders } from './known-log-holders.ts';
import { Leadership } from './leadership.ts';
import { FATAL, LogRecovery } from './log-recovery.ts';
import type { Peer } from './peers-file.ts';
import { IDENTITY_FILE, RaftDirectory } from './raft-directory.ts';
import { type RecoverDeps, recoverPeers } from './recover-peers.ts';
import { LastSeen } from './recovery/last-seen.ts';
import { restoreThroughLog } from './restore.ts';
import { type AppliedCommand, RaftStateMachine } from './state-machine.ts';
import { configurationOf, statsOf } from './status.ts';
import { StorageWatch } from './storage-watch.ts';
import { discardIncompleteBootstrap, type RaftStorage } from './storage.ts';
import { ignorePeersFile, type StrayPeersDeps, watchStrayPeers } from './stray-peers.ts';
import type { Applied, Consensus, ResourceGuard } from './types.ts';

export interface RaftConsensusDeps extends Pick<RecoverDeps, 'isClusterWorking'> {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly storage: RaftStorage;
  /** Creates the transport to the servers of one cluster. */
  readonly createTransport: (clusterId: string) => Transport;
  /** The node name of a server; its id when the name is not known. */
  readonly nameOf: (id: string) => string;
  /** Limits the growth of the state, and reports what is left of disk and memory. */
  readonly resources: ResourceGuard;
}

/**
 * `lastContactMs` of a server that has never heard from a leader, so that it answers no stale read with a limit. The value is Go's longest
 * duration, which Consul reports in this case.
 */
const NEVER_MS = 9_223_372_036_854;
/** How long a membership change is retried while an earlier one is in progress; with a quorum, that takes milliseconds. */
const CHANGE_WAIT_MS = 5000;
const CHANGE_RETRY_MS = 20;
/** The transient errors of a membership change: an earlier change is in progress, or the voters have not answered a new leader yet. */
const RETRYABLE: ReadonlySet<RaftErrorCode> = new Set(['membership-pending', 'quorum-silent']);

/**
 * The replicated log of a server. A server that belongs to no cluster has no log and no leader until `bootstrap` or `join` is called.
 */
export class RaftConsensus implements Consensus {
  /** The members that are known to have held the log. */
  readonly logHolders: KnownLogHolders;
  readonly disk: StorageWatch;
  readonly #config: RaftConsensusConfig;
  readonly #deps: RaftConsensusDeps;
  readonly #fsm: Fsm;
  readonly #machine: RaftStateMachine;
  readonly #directory: RaftDirectory | undefined;
  readonly #lastSeen: LastSeen | undefined;
  /** Undefined without a data directory, into which an operator could put a `peers.json`. */
  readonly #strayPeers: StrayPeersDeps | undefined;
  readonly #stopped = new AbortController();
  readonly #nodeOptions: NodeOptions;
  readonly #leadership = new Leadership(() => this.#barrier());
  readonly #recovery: LogRecovery;
  /** A failure of the log replaces the node, and keeps the transport. */
  #node: RaftNode | undefined;
  #transport: Transport | undefined;
  /** The last node that has read its log. Other servers and autopilot ask for its status at any time. */
  #started: RaftNode | undefined;
  #clusterId = '';
  #isOutdated = false;
  /** Whether this server was the leader and only voter when its log failed, so that no other state can be newer. */
  #wasAlone = false;
  /**
   * The write that marks the log as unreadable for the first release. It never rejects, and is undefined until the cluster uses a newer
   * feature.
   */
  #protected: Promise<void> | undefined;

  constructor(config: RaftConsensusConfig, fsm: Fsm, deps: RaftConsensusDeps) {
    this.#config = config;
    const { nodeId: id, raftTiming } = config;
    this.#nodeOptions = { id, ...raftTiming, ...DEFAULT_LIMITS, ...DEFAULT_NODE_LIMITS, ...toNodeLimits(config) };
    this.#fsm = fsm;
    this.#deps = deps;
    this.#machine = new RaftStateMachine(fsm, deps.clock, deps.metrics);
    this.#directory = deps.storage.files === null ? undefined : new RaftDirectory(deps.storage.files, config.nodeId);
    fsm.store.onCommit(() => this.#protectLog());
    this.#lastSeen = deps.storage.dataDir && new LastSeen(config.rejoinAgeMaxMs, { ...deps, files: deps.storage.dataDir });
    this.#strayPeers = deps.storage.dataDir && this.#directory && { directory: this.#directory, logger: deps.logger };
    this.logHolders = new KnownLogHolders(deps.storage.files, deps.logger);
    this.disk = new StorageWatch(deps.storage, deps.clock, (error) => this.#recovery.fail(error));
    this.#recovery = new LogRecovery({
      ...deps,
      files: deps.storage.files,
      close: () => this.#close(),
      open: () => this.#reopen(),
      changed: () => this.#faultChanged(),
    });
  }

  /** The cluster that this server belongs to; empty while it belongs to none. */
  get clusterId(): string {
    return this.#clusterId;
  }

  /**
   * Opens the log. The only server of a cluster leads when it resolves; other servers find their leader later. A member of a cluster also
   * starts on a full or failing disk, and opens its log later.
   */
  async start(): Promise<void> {
    await this.#lastSeen?.check();
    await this.#open().catch((thrown: unknown) => {
      if (this.#clusterId === '' || diskFaultOf(thrown) === undefined) throw thrown;
      this.#recovery.fail(LictorError.from(thrown));
    });
    this.#lastSeen?.start();
    const { clock, isClusterWorking } = this.#deps;
    const hasQuorum = (): Promise<boolean> => isClusterWorking(this.#clusterId, this.#started?.status().membership ?? EMPTY_MEMBERSHIP);
    if (this.#strayPeers !== undefined) void watchStrayPeers({ ...this.#strayPeers, clock, hasQuorum }, this.#stopped.signal);
  }

  async #open(): Promise<void> {
    const { storage, random, logger, isClusterWorking } = this.#deps;
    try {
      const identity = await this.#directory?.identity();
      if (identity !== undefined) {
        const recover = { ...storage, directory: this.#directory as RaftDirectory, machine: this.#machine, logger, isClusterWorking };
        await this.#run((await recoverPeers(identity, recover)) ?? identity.clusterId);
        return;
      }
      await discardIncompleteBootstrap(storage.log);
      if (this.#strayPeers !== undefined) await ignorePeersFile('this server has no log to recover', this.#strayPeers);
      if (this.#config.isBootstrap) {
        await this.#bootstrap(randomUuid(random), [{ id: this.#config.nodeId, address: this.#config.rpcAddress }]);
      }
    } catch (thrown) {
      await storage.log.close();
      throw fromRaft(thrown);
    }
  }

  async #reopen(): Promise<void> {
    if (this.#clusterId === '') return await this.#open();
    // Somebody may have made room by emptying the data directory. Without its votes and entries this server must not go on as the same member.
    if (this.#directory !== undefined && (await this.#directory.identity())?.clusterId !== this.#clusterId) {
      throw new LictorError('internal', `raft/${IDENTITY_FILE} was removed or replaced while the server ran`);
    }
    await this.#run(this.#clusterId);
    await this.#protected;
    this.#protected = undefined;
    this.#protectLog();
  }

  async #close(): Promise<void> {
    // The node may not have started, and then it does not close the log.
    await this.#node?.stop();
    await this.#deps.storage.log.close();
  }

  #faultChanged(): void {
    const { fault } = this.#recovery;
    if (fault === undefined) return;
    const membership = this.#started?.status().membership ?? EMPTY_MEMBERSHIP;
    this.#wasAlone = fault !== FATAL && (this.isLeader || this.#wasAlone) && isSoleVoter(membership, this.#config.nodeId);
    this.#isOutdated = !this.#wasAlone;
    this.#leadership.lost();
  }

  /**
   * Makes a cluster of these servers. The others have to `join` it.
   * @throws LictorError `rejected` when this server belongs to a cluster; after any other error the log has failed
   */
  async bootstrap(clusterId: string, servers: readonly Peer[]): Promise<void> {
    this.#requireNoCluster();
    await this.#markFailure(this.#bootstrap(clusterId, servers));
  }

  /** Joins a cluster, whose leader then sends its log. @throws LictorError as `bootstrap` */
  async join(clusterId: string): Promise<void> {
    this.#requireNoCluster();
    await this.#markFailure(this.#adopt(clusterId));
  }

  get logFault(): string | undefined {
    return this.#recovery.fault;
  }

  get isOutdated(): boolean {
    if (!this.#isOutdated || this.logFault !== undefined) return this.#isOutdated;
    const isFollowing = this.#leadership.status?.role === 'follower' && this.leaderId !== '' && !this.isCatchingUp;
    return (this.#isOutdated = !this.isLeader && !isFollowing);
  }

  /** Resolves with the reason when this server has stopped taking part for good, so that its process has to end. */
  get failed(): Promise<LictorError> {
    return this.#recovery.failed;
  }

  async stop(): Promise<void> {
    this.#stopped.abort();
    this.#leadership.close();
    await this.#recovery.stop();
    await this.logHolders.flushed();
    await this.#protected;
    await this.#close();
    await this.#lastSeen?.stop();
  }

  async propose<Result>(command: Command): Promise<Applied<Result>> {
    this.#deps.resources.admit(command);
    const proposed = this.#running().propose(encodeCommand(command));
    let applied: AppliedCommand;
    try {
      applied = (await proposed).result as AppliedCommand;
    } catch (thrown) {
      throw fromRaft(thrown);
    }
    const { index, outcome } = applied;
    if (!outcome.ok) throw outcome.error;
    return { index, result: outcome.result as Result };
  }

  barrier(): Promise<void> {
    return this.#node === undefined ? Promise.reject(noLeader()) : translateErrors(this.#node.read('quorum'));
  }

  get mayAnswerReads(): boolean {
    return this.#leadership.isLeader && this.#node?.canAnswerReads() === true;
  }

  get isApplying(): boolean {
    return this.#node?.isApplying === true;
  }

  async leaseBarrier(): Promise<void> {
    await translateErrors(this.#running().read('lease'));
  }

  get isLeader(): boolean {
    return this.#leadership.isLeader;
  }

  get leaderId(): string {
    return this.#leadership.status?.leader ?? '';
  }

  get leaderAddress(): string {
    return this.#leadership.status?.leaderAddress ?? '';
  }

  get lastContactMs(): number {
    if (this.#leadership.isLeader) return 0;
    return this.#started?.lastContactMs ?? NEVER_MS;
  }

  get isCatchingUp(): boolean {
    return this.#node?.isCatchingUp === true;
  }

  get appliedIndex(): number {
    return this.#fsm.store.appliedIndex;
  }

  get term(): number {
    return this.#leadership.status?.term ?? 0;
  }

  configuration(): RaftConfiguration {
    return configurationOf(this.#started?.status(), this.#deps.nameOf);
  }

  stats(): RaftStats {
    const { logFault } = this;
    const { isReadReplica } = this.#config;
    const stats = statsOf(this.#config.nodeId, this.#started?.status());
    return {
      ...stats,
      ...this.#deps.resources.stats(),
      ...(logFault !== undefined && { logFault }),
      ...(isReadReplica && { isReadReplica }),
    };
  }

  onLeadershipChange(listener: (isLeader: boolean) => void): () => void {
    return this.#leadership.onLeadershipChange(listener);
  }

  onLeaderChange(listener: () => void): () => void {
    return this.#leadership.onLeaderChange(listener);
  }

  restore(state: Uint8Array | Parts, decoded?: DecodedSnapshot): Promise<number> {
    return restoreThroughLog(state, { ...this.#deps, machine: this.#machine, propose: (command) => this.propose(command) }, decoded);
  }

  setServer(id: string, address: string, votes: boolean): Promise<void> {
    return this.#change({ id, to: votes ? 'voter' : 'learner', address });
  }

  removeServer(id: string): Promise<void> {
    return this.#change({ id, to: 'none' });
  }

  async transferLeadership(id?: string): Promise<void> {
    await translateErrors(this.#running().transferLeadership(id));
  }

  /** Raft makes one membership change at a time, so this one waits for an earlier one to end. */
  async #change(change: Parameters<RaftNode['changeMembership']>[0][number]): Promise<void> {
    const { clock } = this.#deps;
    const deadlineMs = clock.monotonic() + CHANGE_WAIT_MS;
    for (;;) {
      try {
        await this.#running().changeMembership([change]);
        return;
      } catch (thrown) {
        if (!(thrown instanceof RaftError && RETRYABLE.has(thrown.code)) || clock.monotonic() >= deadlineMs) throw fromRaft(thrown);
      }
      await sleep(clock, CHANGE_RETRY_MS);
    }
  }

  async #bootstrap(clusterId: string, servers: readonly Peer[]): Promise<void> {
    const voters = servers.map(({ id }) => id).sort();
    const addresses = Object.fromEntries(servers.map(({ id, address }) => [id, address]));
    // The log is written before the cluster's id: after a crash in between, the next start finds a log without a cluster and discards it.
    await RaftNode.bootstrap(this.#deps.storage.log, { ...EMPTY_MEMBERSHIP, voters, addresses });
    await this.#adopt(clusterId);
  }

  async #adopt(clusterId: string): Promise<void> {
    await this.#directory?.adopt(clusterId);
    await this.#run(clusterId);
  }

  async #markFailure(change: Promise<void>): Promise<void> {
    try {
      await change;
    } catch (thrown) {
      const error = fromRaft(thrown);
      // How much was written is unknown until the files are read again.
      this.#recovery.fail(error);
      throw error;
    }
  }

  /** Keeps the first release from opening the log once the cluster uses features that it does not know. */
  #protectLog(): void {
    if (this.#protected !== undefined || featureLevelOf(this.#fsm.store.reader()) === 0) return;
    this.#protected = (this.#directory?.refuseFirstRelease() ?? Promise.resolve()).catch((error: unknown) =>
      this.#deps.logger.warn('could not mark the log as one of a newer version', { error: LictorError.from(error) }),
    );
  }

  /** Changes the limits of a running server. They apply from the next snapshot on. */
  setSnapshotLimits(limits: SnapshotLimits): void {
    Object.assign(this.#nodeOptions, toNodeLimits(limits));
  }

  /** Fits the log to the room on its disk, and to the memory of the process, into which a start reads it. The defaults hold from 2 GiB on. */
  fitLogTo(memoryBytes: number, freeDiskBytes = 0): void {
    const snapshotBytes = Math.min(DEFAULT_NODE_LIMITS.snapshotBytes, memoryBytes / 8);
    const maxLogBytes = Math.min(4 * snapshotBytes, memoryBytes / 16, freeDiskBytes / 16);
    Object.assign(this.#nodeOptions, { snapshotBytes, maxLogBytes, trailingBytes: snapshotBytes / 4 });
  }

  /** Takes a snapshot, so that Raft releases the entries before it. @throws when that cannot be written */
  async compact(): Promise<void> {
    await this.#running().snapshot();
  }

  async #run(clusterId: string): Promise<void> {
    this.#clusterId = clusterId;
    await this.logHolders.load(clusterId);
    const node = new RaftNode(this.#nodeOptions, {
      ...this.#deps,
      log: this.disk.log,
      snapshots: this.disk.snapshots,
      transport: (this.#transport ??= this.#deps.createTransport(clusterId)),
      machine: this.#machine,
      onFailure: (error) => this.#recovery.fail(error),
    });
    this.#node = node;
    node.onStatus((status) => this.#leadership.follow(status));
    await node.start(this.#started?.status().applied);
    this.#started = node;
    const status = node.status();
    this.#leadership.follow(status);
    // A sole voter leads as soon as its vote is on disk, so `start` can wait for that.
    if (isSoleVoter(status.membership, this.#config.nodeId)) await this.#leadership.untilLeading(() => this.logFault !== undefined);
  }

  #running(): RaftNode {
    if (this.#node === undefined) throw noLeader();
    return this.#node;
  }

  #requireNoCluster(): void {
    if (this.#clusterId !== '') throw rejected(`this server already belongs to cluster ${this.#clusterId}`);
  }

  /** Resolves when a new leader has applied all entries that earlier leaders committed. */
  async #barrier(): Promise<void> {
    const { clock, metrics } = this.#deps;
    const startMs = clock.monotonic();
    metrics.incrCounter('raft.barrier');
    await this.#node?.read('quorum');
    metrics.addSample('leader.barrier', clock.monotonic() - startMs);
  }
}

function toNodeLimits({ snapshotThreshold, snapshotIntervalMs, trailingLogs }: SnapshotLimits): Partial<NodeOptions> {
  return { snapshotEntries: snapshotThreshold, snapshotIntervalMs, trailingEntries: trailingLogs };
}
