import {
  DEFAULT_CONNECT_TIMEOUT_MS,
  localityTiers,
  OpaqueConfig,
  readUpstreamSettings,
  type UpstreamSettings,
  type Warn,
} from '@lictor/mesh';
import {
  type ChainTarget,
  type DiscoveryChain,
  type MeshEndpoint,
  parseDuration,
  type ResolverNode,
  type UpstreamSnapshot,
} from '@lictor/protocol';
import {
  type Cluster,
  type MessageName,
  namedConfig,
  type ProtoMessage,
  protoDuration,
  RESOURCE_TYPES,
  type TransportSocket,
} from '../proto/index.ts';
import { addCluster, balancerOptions, loadAssignment, protocolOptions } from './clusters.ts';
import { readHatch } from './escape-hatches.ts';
import type { ResourceSet } from './resource-set.ts';
import { importTls, outboundTls } from './tls.ts';

/** One upstream of a snapshot, with the names and the clusters that it has in Envoy. */
export class EnvoyUpstream {
  /** Consul's name for it, with which the names of its listener and routes begin. */
  readonly name: string;
  readonly statPrefix: string;
  /** It names a service of a peer. */
  readonly isImported: boolean;
  readonly chain: DiscoveryChain;
  readonly config: OpaqueConfig;
  readonly settings: UpstreamSettings;
  readonly #set: ResourceSet;
  readonly #snapshot: UpstreamSnapshot;
  readonly #isQuery: boolean;

  /** Undefined while the snapshot lacks the upstream with this `upstreamId`. */
  static find(set: ResourceSet, id: string): EnvoyUpstream | undefined {
    const snapshot = set.snapshot.Upstreams[id];
    return snapshot && new EnvoyUpstream(set, id, snapshot);
  }

  constructor(set: ResourceSet, id: string, snapshot: UpstreamSnapshot) {
    const { ServiceName, Datacenter } = snapshot.Chain;
    const [type, place] = id.split('/');
    this.#set = set;
    this.#snapshot = snapshot;
    this.isImported = type === 'peer';
    this.#isQuery = type === 'query';
    this.name = `${this.#isQuery ? 'prepared_query:' : ''}${ServiceName}${place ? `?${this.isImported ? 'peer' : 'dc'}=${place}` : ''}`;
    this.statPrefix = this.#isQuery ? `upstream.prepared_query_${ServiceName}` : `upstream.${ServiceName}.default.default.${Datacenter}`;
    if (this.isImported) this.statPrefix = `upstream_peered.${ServiceName}.default.${place}`;
    this.chain = snapshot.Chain;
    this.config = new OpaqueConfig(snapshot.Config, this.warn);
    this.settings = readUpstreamSettings(snapshot, this.warn);
    if (snapshot.Error !== '') this.warn(snapshot.Error);
  }

  readonly warn: Warn = (problem) => this.#set.warn(`upstream ${this.name}: ${problem}`);

  get mirror(): EnvoyUpstream | undefined {
    return EnvoyUpstream.find(this.#set, this.#snapshot.Mirror);
  }

  /** An escape hatch describes a single destination, so it has no effect once config entries shape the chain. */
  hatch<Name extends MessageName>(key: string, type: Name): ProtoMessage<Name> | undefined {
    if (this.isImported || Object.values(this.chain.Nodes).every((node) => node.Type === 'resolver' && node.Resolver.Default === true)) {
      return readHatch(this.config, key, type, this.warn);
    }
    if (this.config.text(key) !== undefined) this.warn(`${key} is ignored, because the service has a router, a splitter or a resolver`);
    return undefined;
  }

  /** Adds the clusters behind a node of the chain, and returns the name of the one to call. Of routes it follows the last, and of splits the first. */
  addCluster(nodeName = this.chain.StartNode): string {
    const node = this.chain.Nodes[nodeName]!;
    if (node.Type === 'resolver') return this.#addResolver(node);
    return this.addCluster((node.Type === 'router' ? node.Routes.at(-1) : node.Splits[0])!.NextNode);
  }

  #addResolver(node: ResolverNode): string {
    const primary = this.chain.Targets[node.Resolver.Target]!;
    const others = (node.Resolver.Failover?.Targets ?? []).map((id) => this.chain.Targets[id]!);
    const name = this.#clusterName(primary);
    if (others.length === 0) return this.#addCustom(name, primary) ?? this.#addTarget(name, primary, node);
    const clusters = [primary, ...others].map((target, at) => this.#addTarget(`failover-target~${at}~${name}`, target, node));
    // Under the primary's name it would replace that cluster at once, and fail requests until its members have their endpoints.
    return this.#set.add('clusters', `failover~${name}`, {
      alt_stat_name: name,
      lb_policy: 'CLUSTER_PROVIDED',
      cluster_type: namedConfig('envoy.clusters.aggregate', 'envoy.extensions.clusters.aggregate.v3.ClusterConfig', { clusters }),
      circuit_breakers: circuitBreakers(this.settings),
    });
  }

  #addTarget(name: string, target: ChainTarget, node: ResolverNode): string {
    return addCluster(this.#set, name, localityTiers(target, this.#endpointsOf(target), this.#set.snapshot.Locality), {
      connect_timeout: protoDuration(parseDuration(target.ConnectTimeout) || DEFAULT_CONNECT_TIMEOUT_MS),
      circuit_breakers: circuitBreakers(this.settings),
      outlier_detection: outlierDetection(this.settings),
      common_lb_config: { healthy_panic_threshold: { value: 0 } },
      transport_socket: this.#tlsOf(target),
      ...protocolOptions(this.chain.Protocol),
      ...balancerOptions(node.LoadBalancer),
    });
  }

  /** The user's cluster gets the mesh's TLS, and the service's instances if it asks for discovery. */
  #addCustom(defaultName: string, target: ChainTarget): string | undefined {
    const custom = this.hatch('envoy_cluster_json', RESOURCE_TYPES.clusters);
    if (custom === undefined) return undefined;
    const { name = defaultName, eds_cluster_config: discovery } = custom;
    if (discovery !== undefined) this.#set.add('endpoints', discovery.service_name ?? name, loadAssignment([this.#endpointsOf(target)]));
    return this.#set.add('clusters', name, { ...custom, transport_socket: this.#tlsOf(target) });
  }

  #endpointsOf(target: ChainTarget): readonly MeshEndpoint[] {
    return this.#snapshot.Endpoints[target.ID] ?? [];
  }

  #clusterName(target: ChainTarget): string {
    if (this.#isQuery) return `${target.Service}.default.${target.Datacenter}.query.${this.#set.snapshot.Roots.TrustDomain}`;
    const { CustomizationHash } = this.chain;
    const peer = this.#snapshot.Imports?.[target.ID]?.TrustBundle;
    const name =
      peer === undefined ? (target.Name ?? target.ID) : `${target.Service}.default.${peer.PeerName}.external.${peer.TrustDomain}`;
    const prefix = this.#set.registration.Kind === 'mesh-gateway' ? 'exported' : CustomizationHash;
    return prefix === undefined ? name : `${prefix}~${name}`;
  }

  #tlsOf(target: ChainTarget): TransportSocket {
    const imported = this.#snapshot.Imports?.[target.ID];
    if (imported !== undefined) return importTls(this.#set, imported);
    const identityOf = ({ Service, Datacenter = '' }: ChainTarget | MeshEndpoint): string =>
      `spiffe://${this.#set.snapshot.Roots.TrustDomain}/ns/default/dc/${Datacenter}/svc/${Service}`;
    if (!this.#isQuery) return outboundTls(this.#set, target.SNI, [identityOf(target)]);
    // Only the results of a prepared query tell which service it stands for.
    const [first = identityOf(target), ...others] = new Set(this.#endpointsOf(target).map(identityOf).sort());
    return outboundTls(this.#set, this.#clusterName(target), [first, ...others]);
  }
}

function circuitBreakers({ limits }: UpstreamSettings): Cluster['circuit_breakers'] {
  const threshold = {
    max_connections: limits.maxConnections,
    max_pending_requests: limits.maxPendingRequests,
    max_requests: limits.maxConcurrentRequests,
    retry_budget: { budget_percent: { value: 20 }, min_retry_concurrency: 32 },
  };
  return { thresholds: [threshold] };
}

function outlierDetection({ outliers }: UpstreamSettings): Cluster['outlier_detection'] {
  return {
    consecutive_5xx: outliers.maxFailures,
    enforcing_consecutive_5xx: Math.round(outliers.enforcingPercent),
    consecutive_gateway_failure: outliers.maxGatewayFailures,
    enforcing_consecutive_gateway_failure: Math.round(outliers.enforcingGatewayPercent),
    max_ejection_percent: Math.round(outliers.maxEjectionPercent),
    base_ejection_time: protoDuration(outliers.baseEjectionMs),
    interval: protoDuration(outliers.intervalMs),
  };
}
