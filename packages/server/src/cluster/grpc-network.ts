import * as grpc from '@grpc/grpc-js';
import { type Clock, doneWithin, type Logger, type Metrics } from '@lictor/base';
import { GrpcTransport, type Transport } from '@lictor/raft/internal';
import { createGatewayLinks, type GatewayLinks } from '../federation/links.ts';
import type { GatewayFederation } from '../federation/types.ts';
import type { RemoteCalls } from '../forward/forwarder.ts';
import {
  AGENT_CALLS,
  createServerRpcService,
  ENROLL_CALLS,
  ENROLL_LIMITS,
  RpcListener,
  type RpcListenerOptions,
  ServerRpcClient,
  type ServerRpcService,
} from '../server-rpc/index.ts';
import { loadRpcTlsFiles, RpcTls, type RpcTlsMaterial } from '../tls/index.ts';
import type { ClusterConfig, NetworkConfig } from './config.ts';
import { type HeartbeatTransport, type ServerCandidates, ServerDiscovery } from './discovery.ts';
import { addHeartbeatService, GrpcHeartbeatTransport } from './heartbeat-transport.ts';
import type { AgentAdmission, CallHandlers, ClusterNetwork, RouteTo } from './network.ts';
import { selfRecord } from './self.ts';
import { withLiveAddresses, withRoutes } from './transport.ts';

export interface NetworkDeps {
  readonly candidates: ServerCandidates;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Metrics;
  /** Maps the address of another server to the one to connect to. Default: the address itself. */
  readonly routeTo?: RouteTo | undefined;
  /** Present when other datacenters are reached through their mesh gateways. */
  readonly federation?: GatewayFederation | undefined;
}

/** When the server stops, calls in progress have this long to finish; then their connections have `CLOSE_MS` to close. */
const DRAIN_MS = 2000;
const CLOSE_MS = 1000;

/** Serves Raft, heartbeats and the calls of servers and agents on one port. */
export class GrpcNetwork implements ClusterNetwork {
  readonly discovery: ServerDiscovery;
  readonly remote: RemoteCalls;
  readonly admission?: AgentAdmission;
  readonly #nodeId: string;
  readonly #deps: NetworkDeps;
  readonly #routeTo: RouteTo;
  readonly #rpc: RpcListener;
  readonly #heartbeats: GrpcHeartbeatTransport;
  readonly #client: ServerRpcClient;
  /** Clients for servers of other datacenters, by datacenter. */
  readonly #datacenterClients = new Map<string, ServerRpcClient>();
  readonly #network: NetworkConfig;
  readonly #tls: RpcTls | undefined;
  readonly #gateways: GatewayLinks | undefined;
  #services: readonly ServerRpcService[] = [];

  constructor(config: ClusterConfig, network: NetworkConfig, deps: NetworkDeps) {
    this.#nodeId = config.nodeId;
    this.#deps = deps;
    this.#routeTo = deps.routeTo ?? ((address) => address);
    this.#network = network;
    this.#tls =
      network.tls === null
        ? undefined
        : new RpcTls(network.tls.options, network.tls.material ?? loadRpcTlsFiles(network.tls.files, deps, network.tls.options));
    if (this.#tls !== undefined) this.admission = this.#tls;
    this.#gateways = deps.federation && createGatewayLinks(deps.federation, this.#tls, deps);
    const outgoing = (): grpc.ChannelCredentials => this.#tls?.channelCredentials ?? grpc.credentials.createInsecure();
    this.#rpc = new RpcListener({ host: network.rpcHost, port: network.rpcPort, ...incomingOf(this.#tls), ...network.limits }, deps);
    // Only a server that bootstraps by itself may stay alone. Any other would load grpc-js in the middle of its first election.
    if (!config.isBootstrap) this.#rpc.server.open();
    this.#heartbeats = new GrpcHeartbeatTransport(deps.clock, outgoing);
    this.#client = new ServerRpcClient({ credentials: outgoing }, deps);
    this.remote = this.#routed(this.#client);
    const transport: HeartbeatTransport = {
      exchange: (address, heartbeat) => this.#heartbeats.exchange(this.#routeTo(address), heartbeat),
    };
    this.discovery = new ServerDiscovery(selfRecord(config, deps.clock), { ...deps, transport }, config.serverHeartbeatIntervalMs);
    addHeartbeatService(this.#rpc.server, (heartbeat) => this.discovery.answer(heartbeat), this.#tls?.refusalOfServer);
  }

  readonly toDatacenter = (datacenter: string): RemoteCalls => {
    if (this.#gateways !== undefined) return this.#gateways.toDatacenter(datacenter);
    const known = this.#datacenterClients.get(datacenter);
    if (known !== undefined) return this.#routed(known);
    const credentials = this.#tls?.channelTo(datacenter) ?? grpc.credentials.createInsecure();
    const client = new ServerRpcClient({ calls: AGENT_CALLS, credentials: () => credentials }, this.#deps);
    this.#datacenterClients.set(datacenter, client);
    return this.#routed(client);
  };

  createTransport(clusterId: string): Transport {
    const tls = this.#tls;
    const secured = tls === undefined ? {} : { authorize: tls.refusalOfServer, clientCredentials: () => tls.channelCredentials };
    const transport = new GrpcTransport({ id: this.#nodeId, clusterId, server: this.#rpc.server, ...secured }, this.#deps);
    return withLiveAddresses(withRoutes(transport, this.#routeTo), this.discovery, clusterId);
  }

  serve({ ofServers, ofAgents, ofUnauthenticated }: CallHandlers): void {
    const tls = this.#tls;
    const authorize = tls === undefined ? {} : { authorize: tls.refusalOfServer };
    // Any certificate of the agents' CA may call the agents' service: the token decides what the caller may do.
    const services = [
      createServerRpcService(authorize, ofServers, this.#deps),
      createServerRpcService({ calls: AGENT_CALLS, ...(tls !== undefined && { authorize: tls.refusalOfAgent }) }, ofAgents, this.#deps),
    ];
    if (this.#gateways !== undefined) services.push(this.#gateways.service);
    for (const { definition, implementation } of services) this.#rpc.server.addService(definition, implementation);
    const enroll = createServerRpcService({ calls: ENROLL_CALLS, limits: ENROLL_LIMITS }, ofUnauthenticated, this.#deps);
    this.#rpc.enrollServer.addService(enroll.definition, enroll.implementation);
    this.#services = [...services, enroll];
  }

  async listen(): Promise<void> {
    await this.#rpc.start();
  }

  reloadTls(material?: RpcTlsMaterial): void {
    const { tls } = this.#network;
    if (tls !== null) this.#tls?.replace(material ?? loadRpcTlsFiles(tls.files, this.#deps, tls.options));
  }

  async drain(): Promise<void> {
    await doneWithin(this.#deps.clock, DRAIN_MS, Promise.all(this.#services.map((service) => service.drain())));
  }

  async stop(): Promise<void> {
    this.discovery.stop();
    for (const service of this.#services) service.close();
    for (const client of [this.#client, ...this.#datacenterClients.values()]) client.close();
    this.#gateways?.close();
    this.#heartbeats.close();
    await this.#rpc.stop(CLOSE_MS);
  }

  #routed(calls: RemoteCalls): RemoteCalls {
    return { call: (address, ...call) => calls.call(this.#routeTo(address), ...call) };
  }
}

function incomingOf(tls: RpcTls | undefined): Partial<RpcListenerOptions> {
  if (tls === undefined) return {};
  return { credentials: tls.serverCredentials, enrollCredentials: tls.enrollCredentials, acceptsPlain: tls.acceptsPlain };
}
