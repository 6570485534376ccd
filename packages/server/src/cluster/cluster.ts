import type { Random } from '@lictor/base';
import type { CallOptions, ServerRpc } from '@lictor/protocol/internal';
import type { Membership, Transport } from '@lictor/raft/internal';
import { noLeader } from '../consensus/errors.ts';
import type { RaftConsensus } from '../consensus/index.ts';
import { announceLocalGateways } from '../federation/local-gateways.ts';
import type { RemoteCalls } from '../forward/forwarder.ts';
import type { StateStore } from '../state/store.ts';
import type { RpcTlsMaterial } from '../tls/index.ts';
import { createEnrollment, followMeshRoots } from './auto-encrypt.ts';
import type { ClusterConfig } from './config.ts';
import type { ServerDirectory } from './directory.ts';
import type { ServerCandidates } from './discovery.ts';
import { ClusterFormation } from './formation.ts';
import { GrpcNetwork, type NetworkDeps } from './grpc-network.ts';
import { leaveCluster, transferLeadershipBeforeStop } from './leave.ts';
import type { ClusterLog } from './member-table.ts';
import type { AgentAdmission, ClusterNetwork, ServedCall } from './network.ts';
import { selfRecord, singleServerDirectory } from './self.ts';
import { noTransport } from './transport.ts';
import { isClusterWorking } from './working-cluster.ts';

interface ClusterHandlers {
  readonly servers: ServerRpc;
  readonly agents: ServerRpc;
  /** Answers the methods that agents cannot call, and returns undefined for all others. */
  readonly serversOnly: (method: string, request: unknown) => Promise<unknown> | undefined;
}

export interface ClusterDeps extends Omit<NetworkDeps, 'candidates'> {
  readonly random: Random;
  readonly store: StateStore;
  /** The connections to the other servers. Default: gRPC on the configured port, or no network when no port is configured. */
  readonly network?: ClusterNetwork | undefined;
  /** Addresses where other servers may be. */
  readonly candidates?: ServerCandidates | undefined;
}

const NO_CANDIDATES: ServerCandidates = { addresses: () => [], onChange: () => () => undefined };
const NO_REMOTE_CALLS: RemoteCalls = { call: () => Promise.reject(noLeader()) };

/**
 * Connects this server to the other servers of its datacenter: it keeps the member directory, carries calls and Raft messages, and joins or
 * leaves the cluster. A server without a network is the only member.
 */
export class Cluster {
  readonly directory: ServerDirectory;
  /** Calls to servers of this datacenter. */
  readonly remote: RemoteCalls;
  /** The TLS settings for agents with certificates from `auto_encrypt`; undefined without TLS. */
  readonly admission: AgentAdmission | undefined;
  readonly #config: ClusterConfig;
  readonly #deps: ClusterDeps;
  readonly #network: ClusterNetwork | null;
  #formation: ClusterFormation | undefined;
  #stopAnnouncingGateways = (): void => undefined;
  #stopFollowingRoots = (): void => undefined;

  constructor(config: ClusterConfig, deps: ClusterDeps) {
    const { candidates = NO_CANDIDATES, network } = deps;
    this.#config = config;
    this.#deps = deps;
    this.#network = network ?? (config.network === null ? null : new GrpcNetwork(config, config.network, { ...deps, candidates }));
    this.directory = this.#network?.discovery ?? singleServerDirectory(selfRecord(config, deps.clock));
    this.remote = this.#network?.remote ?? NO_REMOTE_CALLS;
    this.admission = this.#network?.admission;
  }

  /** Calls to servers of another datacenter. */
  toDatacenter(datacenter: string): RemoteCalls {
    return this.#network?.toDatacenter(datacenter) ?? NO_REMOTE_CALLS;
  }

  /** The Raft transport to the other servers. */
  createTransport(clusterId: string): Transport {
    return this.#network?.createTransport(clusterId) ?? noTransport;
  }

  /** Asks the other servers whether the cluster works without a recovery. It can be called before `join`. */
  async isWorking(clusterId: string, membership: Membership): Promise<boolean> {
    if (this.#network === null) return false;
    return isClusterWorking(clusterId, membership, { selfId: this.#config.nodeId, clock: this.#deps.clock, network: this.#network });
  }

  /** The addresses of the other living servers. */
  otherAddresses(): readonly string[] {
    const others = this.directory.members().filter(({ id, status }) => status === 'alive' && id !== this.#config.nodeId);
    return others.map(({ rpcAddress }) => rpcAddress);
  }

  /** The node name of a server; its id when the name is not known. */
  nameOf(id: string): string {
    const { nodeId, nodeName } = this.#config;
    return this.directory.members().find((member) => member.id === id)?.name ?? (id === nodeId ? nodeName : id);
  }

  /**
   * Sets the handlers for the calls of other servers and of agents. Call it before `join`. An agent without a certificate can only request
   * one.
   */
  serve({ servers, agents, serversOnly }: ClusterHandlers): void {
    const ofServers = servedBy(servers);
    const { datacenter, autoEncryptAllowTls: isAllowed, autoConfigAuthorization } = this.#config;
    const enrollment = { datacenter, isAllowed, hasAutoConfig: Boolean(autoConfigAuthorization) };
    this.#network?.serve({
      ofServers: (call) => serversOnly(call.method, call.request) ?? ofServers(call),
      ofAgents: servedBy(agents),
      ofUnauthenticated: createEnrollment(enrollment, { ...this.#deps, server: agents }),
    });
  }

  /**
   * Starts to listen and to exchange heartbeats. A server whose log belongs to no cluster then joins or bootstraps one. Servers below the
   * required feature level are refused.
   * @throws LictorError when a port is taken
   */
  async join(log: RaftConsensus, requiredFeatureLevel: () => number): Promise<void> {
    const { datacenter, nodeId, autoEncryptAllowTls, autoConfigAuthorization, serverHeartbeatIntervalMs } = this.#config;
    if (this.#network === null) return;
    const { discovery, admission } = this.#network;
    // The cluster id is set before the first heartbeat, so that other servers never see this one without its cluster.
    discovery.setCluster(log.clusterId);
    discovery.useLog({ ...clusterLog(log), requiredFeatureLevel });
    if ((autoEncryptAllowTls || autoConfigAuthorization) && admission !== undefined) {
      this.#stopFollowingRoots = followMeshRoots(datacenter, { ...this.#deps, admission });
    }
    await this.#network.listen();
    discovery.start();
    const { store, federation } = this.#deps;
    if (federation !== undefined) this.#stopAnnouncingGateways = announceLocalGateways(store, federation);
    this.#formation = new ClusterFormation(nodeId, { ...this.#deps, discovery, log }, serverHeartbeatIntervalMs / 2);
    this.#formation.start();
  }

  /**
   * Uses other certificates for new connections. Without `material` the files are read again.
   * @throws LictorError when the new certificates cannot be used; the old ones then stay in use
   */
  reloadTls(material?: RpcTlsMaterial): void {
    this.#network?.reloadTls(material);
  }

  /** Transfers leadership, and waits until the other servers have removed this one. */
  async leave(log: RaftConsensus): Promise<void> {
    if (this.#network === null) return;
    await leaveCluster(this.#config, { ...this.#deps, consensus: log, discovery: this.#network.discovery });
  }

  /**
   * Prepares a stop: refuses new calls, waits for those in progress, and transfers leadership. Raft's transport stays open until `stop`.
   */
  async drain(log: RaftConsensus): Promise<void> {
    await this.#network?.drain();
    await transferLeadershipBeforeStop({ ...this.#deps, consensus: log });
    this.#stopFollowingRoots();
    this.#stopAnnouncingGateways();
    this.#formation?.stop();
  }

  async stop(): Promise<void> {
    await this.#network?.stop();
  }
}

/** Passes calls from the network to `server`. The requests are not validated yet: the dispatcher does that. */
function servedBy(server: ServerRpc): ServedCall {
  return ({ method, request, options }: { method: string; request: unknown; options: CallOptions }) =>
    server.call(method as never, request as never, options);
}

function clusterLog(log: RaftConsensus): Omit<ClusterLog, 'requiredFeatureLevel'> {
  const { logHolders } = log;
  return {
    isPeer: (id) => log.configuration().Servers.some((server) => server.ID === id),
    hasHeldLog: (id) => logHolders.has(id),
    noteLogHolder: (id, holdsLog) => {
      // A server that could not open its log does not know the members.
      if (log.logFault === undefined) logHolders.set(id, holdsLog);
    },
  };
}
