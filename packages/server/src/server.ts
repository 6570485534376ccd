import type { Clock, Logger, Metrics, Random } from '@lictor/base';
import { allowAll } from '@lictor/mesh/internal';
import type { CaProviderFactory } from '@lictor/pki/internal';
import {
  type DiskUsage,
  LictorError,
  NO_TOKEN,
  type RequestLimits,
  type Secret,
  type ServerRpc,
  type ServerVitals,
} from '@lictor/protocol/internal';
import { AclResolver } from './acl/resolver.ts';
import { Cluster } from './cluster/cluster.ts';
import { type MemberPool, poolOfServers, type ServerDirectory } from './cluster/directory.ts';
import type { ServerCandidates } from './cluster/discovery.ts';
import { followForcedLeaves } from './cluster/forced-leaves.ts';
import type { ClusterNetwork, RouteTo } from './cluster/network.ts';
import { UsageReporter } from './cluster/usage-reporter.ts';
import type { ServerConfig } from './config.ts';
import { type Consensus, diskStorage, memoryStorage, RaftConsensus, type RaftStorage, type SnapshotLimits } from './consensus/index.ts';
import type { GatewayFederation } from './federation/types.ts';
import { type DatacenterDirectory, singleDatacenterDirectory } from './forward/datacenters.ts';
import { COMMAND_HANDLERS } from './fsm/commands/index.ts';
import { hasFeature } from './fsm/features.ts';
import { Fsm } from './fsm/fsm.ts';
import { createLeader } from './leader/leader.ts';
import { TrafficObserver } from './observed-traffic/observer.ts';
import { TapRegistry } from './observed-traffic/taps.ts';
import type { DialPeer } from './peering/context.ts';
import { createGrpcDial } from './peering/grpc.ts';
import type { PeeringPort } from './peering/manager.ts';
import type { MemoryGauge } from './resources/memory-watch.ts';
import { ResourceMonitor } from './resources/monitor.ts';
import { createCalls } from './rpc/calls.ts';
import type { ClientSettings } from './rpc/endpoints/auto-config/index.ts';
import type { FireEvent } from './rpc/endpoints/event.ts';
import { type GossipKeyrings, singleServerKeyrings } from './rpc/endpoints/operator-keyring.ts';
import type { TokenResolver } from './rpc/tokens.ts';
import type { SnapshotPlan } from './snapshot-schedule/types.ts';
import { StateStore } from './state/store.ts';
import type { RpcTlsMaterial } from './tls/index.ts';

/** The ports of a server, and optional replacements for its connections to the outside. */
export interface ServerDeps {
  /** The source of time and timers; `systemClock` in production. */
  readonly clock: Clock;
  /** The source of IDs, secrets and jitter; `systemRandom` in production. */
  readonly random: Random;
  /** Receives the log, under the names `server` and `connect.ca`. */
  readonly logger: Logger;
  /** Receives counters, gauges and timings under Consul's names. */
  readonly metrics: Metrics;
  /**
   * Factories of certificate authorities besides the built-in `consul`, by the name that a CA configuration selects. Every server of the
   * cluster needs the same ones. Default: none.
   */
  readonly caProviders?: ReadonlyMap<string, CaProviderFactory> | undefined;
  /** Stores the Raft log and snapshots. Default: the disk at `dataDir`, or memory when that is null. */
  readonly storage?: RaftStorage;
  /** Wraps the storage, for tests with failing disks. Default: the storage is used as it is. */
  readonly wrapStorage?: (storage: RaftStorage) => RaftStorage;
  /** Measures the file system of a folder, so that a leader can hand over before its disk is full. Default: it is not measured. */
  readonly measureDisk?: ((folder: string) => Promise<DiskUsage>) | undefined;
  /** The memory of the process, near whose limit writes that add data are refused. Default: it is not watched. */
  readonly memory?: MemoryGauge | undefined;
  /**
   * Is called once, when the server has stopped taking part for good, for example because its log is damaged. The program should then end.
   * Default: the failure is only logged.
   */
  readonly onFailure?: ((error: LictorError) => void) | undefined;
  /** Carries Raft's messages and the calls between servers. Default: gRPC on the configured port. */
  readonly network?: ClusterNetwork;
  /** Maps the address of another server to the one to connect to. Default: the address itself. */
  readonly routeTo?: RouteTo;
  /** Connects to the leaders of peered clusters. Default: gRPC over TLS. */
  readonly dialPeer?: DialPeer;
  /** The addresses at which this server looks for other servers. Default: none. */
  readonly candidates?: ServerCandidates;
  /** The gossip pool of this datacenter. Default: a pool of the servers alone. */
  readonly pool?: MemberPool;
  /** The servers of all datacenters. Default: only this one. */
  readonly datacenters?: DatacenterDirectory;
  /** The WAN pool, when other datacenters are reached through their mesh gateways. Default: they are dialled directly. */
  readonly federation?: GatewayFederation | undefined;
  /** The encryption keys of the gossip pools. Default: those of an agent without gossip. */
  readonly keyrings?: GossipKeyrings;
  /** Returns the options that client agents get by `auto_config`. Default: none. */
  readonly clientSettings?: () => ClientSettings;
  /** Sends a user event to the agents of this datacenter. Default: none, as for a server without gossip. */
  readonly fireEvent?: FireEvent;
  /**
   * Returns the token with which a secondary datacenter reads the primary's ACLs. It may change while the server runs. Default: no token.
   */
  readonly replicationToken?: () => Secret;
  /** The schedule by which this server takes snapshots while it leads. Default: none. */
  readonly snapshotPlan?: SnapshotPlan | undefined;
  /** Resolves tokens to their permissions. Default: the ACL system; while that is disabled, every token has all permissions. */
  readonly tokens?: TokenResolver;
}

/** One server of a cluster: its replicated state, its RPC endpoints and its leader tasks. */
export interface Server {
  /** The RPC entry for the agent of this node. It answers a call itself, or forwards it to the leader or another datacenter. */
  readonly port: ServerRpc;
  /** The RPC entry for other servers. It answers a call itself or refuses it, and never forwards. */
  readonly direct: ServerRpc;
  /** The replicated log, which also tells who leads. */
  readonly consensus: Consensus;
  /** The replicated state, as far as this server has applied the log. */
  readonly store: StateStore;
  /** The servers of this datacenter that this server knows. */
  readonly directory: ServerDirectory;
  /** Accepts streams from the leaders of peered clusters. It is absent when peering is disabled. */
  readonly peering?: PeeringPort;
  /** Resolves when this server answers calls. The only server of a cluster leads by then. @throws LictorError */
  start(): Promise<void>;
  /**
   * Uses other certificates for new connections between servers; without `material` the files are read again.
   * @throws LictorError and keeps the old ones
   */
  reloadTls(material?: RpcTlsMaterial): void;
  /** Changes when Raft takes snapshots and how many log entries it keeps. */
  setSnapshotLimits(limits: SnapshotLimits): void;
  /** Changes the rates at which this server takes reads and writes. */
  setRequestLimits(limits: RequestLimits): void;
  /** Returns what `lictor doctor` needs to know of this server's disk and memory. */
  vitals(): ServerVitals;
  /** Leaves the cluster: transfers leadership, and waits until the other servers have removed this one. */
  leave(): Promise<void>;
  /** Ends running calls and leader tasks, and closes ports and files. The server stays a member of its cluster unless it has left. */
  stop(): Promise<void>;
}

/**
 * Creates a server, which does nothing before `start`.
 * @throws LictorError `invalid-argument` for invalid dependencies, such as a CA provider named `consul`
 */
export function createServer(config: ServerConfig, given: ServerDeps): Server {
  const { clock, random, metrics, network, routeTo, candidates, federation } = given;
  const logger = given.logger.named('server');
  const ports = { clock, random, metrics, logger };

  const store = new StateStore();
  const fsm = new Fsm(store, COMMAND_HANDLERS, { clock, metrics, logger: logger.named('fsm') });
  const cluster = new Cluster(config, { ...ports, store, network, routeTo, candidates, federation });
  const storage = createStorage(config, given, store, logger.named('raft'));
  const { dataDir, nodeId } = config;
  const { measureDisk, memory } = given;
  const resources: ResourceMonitor = new ResourceMonitor(config.nodeName, {
    ...ports,
    store,
    memory,
    measureDisk: measureDisk === undefined || dataDir === null ? undefined : () => measureDisk(dataDir),
    consensus: () => consensus,
    isMember: (node) => pool.members().some(({ name }) => name === node),
    others: () => leader.autopilot.servers().filter(({ id }) => id !== nodeId),
  });
  const consensus = new RaftConsensus(config, fsm, {
    ...ports,
    resources,
    logger: logger.named('raft'),
    storage,
    createTransport: (clusterId) => cluster.createTransport(clusterId),
    nameOf: (id) => cluster.nameOf(id),
    isClusterWorking: (clusterId, membership) => cluster.isWorking(clusterId, membership),
  });
  void consensus.failed.then(given.onFailure);
  // The ACL system needs the forwarder, which is created later. It makes no call before `start`.
  const server: ServerRpc = { call: (...call) => forwarder.call(...call) };
  const pool = given.pool ?? poolOfServers(cluster.directory);
  const leader = createLeader(config, {
    ...ports,
    caLogger: given.logger.named('connect.ca'),
    caProviders: given.caProviders,
    store,
    consensus,
    directory: cluster.directory,
    pool,
    remote: cluster.remote,
    server,
    replicationToken: given.replicationToken ?? (() => NO_TOKEN),
    dial: given.dialPeer ?? createGrpcDial(clock),
    snapshotPlan: given.snapshotPlan,
    clusterId: () => consensus.clusterId,
  });
  const resolver = config.acl
    ? new AclResolver(config.acl, config.datacenter, { clock, metrics, logger: logger.named('acl'), store, server })
    : undefined;
  const traffic = new TrafficObserver({ clock, logger, nodeId: config.nodeId, remote: cluster.remote, directory: cluster.directory });
  const taps = new TapRegistry({ defaultWaitMs: config.defaultQueryTimeMs, maxWaitMs: config.maxQueryTimeMs }, { clock, consensus });
  const { dispatcher, forwarder, forServers, forAgents, limiter, readIndex, validate } = createCalls(config, {
    ...ports,
    ...leader,
    server,
    store,
    consensus,
    remote: cluster.remote,
    otherAddresses: () => cluster.otherAddresses(),
    toDatacenter: (datacenter) => cluster.toDatacenter(datacenter),
    nodeName: config.nodeName,
    dataDir: storage.dataDir,
    admission: cluster.admission,
    datacenters: given.datacenters ?? singleDatacenterDirectory(config.datacenter, config.nodeName, config.rpcAddress),
    keyrings: given.keyrings ?? singleServerKeyrings(config.nodeName, config.datacenter),
    fireEvent: given.fireEvent,
    clientSettings: given.clientSettings ?? (() => ({ Settings: {}, Secrets: {} })),
    traffic,
    taps,
    tokens: given.tokens ?? resolver ?? { resolve: () => allowAll },
  });
  cluster.serve({
    servers: forServers,
    agents: forAgents,
    serversOnly: (method, request) => readIndex.answer(method, request) ?? traffic.answer(method, request),
  });
  const usage = new UsageReporter(config.datacenter, { ...ports, store, consensus, pool });

  let opened = Promise.resolve();
  let stopFollowingLeaves = (): void => undefined;
  const open = async (): Promise<void> => {
    if (config.autoConfigAuthorization) await validate();
    await consensus.start();
    await cluster.join(consensus, () => leader.featureLevel.required);
    stopFollowingLeaves = followForcedLeaves(pool, cluster.directory);
    traffic.start();
    resources.start();
  };

  return {
    port: forAgents,
    direct: forServers,
    consensus,
    store,
    directory: cluster.directory,
    ...(leader.peering && { peering: leader.peering }),
    start: async () => {
      await (opened = open());
      leader.autopilot.watch();
      leader.snapshots?.watch();
      usage.start();
      await leader.established();
    },
    reloadTls: (material) => cluster.reloadTls(material),
    setSnapshotLimits: (limits) => consensus.setSnapshotLimits(limits),
    setRequestLimits: (limits) => limiter.setLimits(limits),
    vitals: () => resources.vitals(),
    leave: () => cluster.leave(consensus),
    stop: async () => {
      // A start in progress must finish first. Otherwise it would open the port after the stop, and wait for leadership forever.
      await opened.catch(() => undefined);
      dispatcher.close(new LictorError('unavailable', 'server is shutting down'));
      stopFollowingLeaves();
      taps.stop();
      resolver?.stop();
      await cluster.drain(consensus);
      leader.autopilot.close();
      leader.snapshots?.close();
      usage.stop();
      resources.stop();
      traffic.stop();
      leader.stop();
      await consensus.stop();
      await cluster.stop();
    },
  };
}

function createStorage({ dataDir }: ServerConfig, { storage, wrapStorage }: ServerDeps, store: StateStore, logger: Logger): RaftStorage {
  const mayUseFiles = (): boolean => hasFeature(store.plainReader(), 'entry-files');
  const chosen = storage ?? (dataDir === null ? memoryStorage() : diskStorage(dataDir, logger, mayUseFiles));
  return wrapStorage?.(chosen) ?? chosen;
}
