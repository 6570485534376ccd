import { DEFAULT_CONNECT_TIMEOUT_MS, OpaqueConfig, readUpstreamSettings, type UpstreamSettings, type Warn } from '@lictor/mesh/internal';
import {
  type ChainTarget,
  type DiscoveryChain,
  type MeshEndpoint,
  parseDuration,
  type ResolverNode,
  type UpstreamSnapshot,
} from '@lictor/protocol/internal';
import {
  type Cluster,
  type MessageName,
  namedConfig,
  protoDuration,
  type ProtoMessage,
  RESOURCE_TYPES,
  type TransportSocket,
} from '../proto/index.ts';
import type { ClusterName } from './cluster-names.ts';
import {
  addCluster,
  addDiscoveredCluster,
  balancerOptions,
  loadAssignment,
  membersOf,
  NO_PANIC,
  protocolOptions,
  targetMembers,
} from './clusters.ts';
import { readEscapeHatch } from './escape-hatches.ts';
import type { ResourceSet } from './resource-set.ts';
import { backendTls, importTls, outboundTls } from './tls.ts';

/** One upstream of a snapshot, with the names and the clusters that it has in Envoy. */
export class EnvoyUpstream {
  /** Consul's name for the upstream, with which the names of its listener and routes begin. */
  readonly name: string;
  readonly statPrefix: string;
  /** True when the upstream is a service of a peer. */
  readonly isImported: boolean;
  readonly chain: DiscoveryChain;
  readonly config: OpaqueConfig;
  readonly settings: UpstreamSettings;
  readonly #set: ResourceSet;
  readonly #id: string;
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
    this.#id = id;
    this.#snapshot = snapshot;
    this.isImported = type === 'peer';
    this.#isQuery = type === 'query';
    this.name = `${this.#isQuery ? 'prepared_query:' : ''}${ServiceName}${place ? `?${this.isImported ? 'peer' : 'dc'}=${place}` : ''}`;
    this.statPrefix = this.#isQuery ? `upstream.prepared_query_${ServiceName}` : `upstream.${ServiceName}.default.default.${Datacenter}`;
    if (this.isImported) this.statPrefix = `upstream_peered.${ServiceName}.default.${place}`;
    this.chain = snapshot.Chain;
    this.config = new OpaqueConfig(snapshot.Config, this.warn);
    this.settings = readUpstreamSettings(snapshot, this.warn);
    if (this.#isQuery || snapshot !== set.snapshot.Upstreams[id]) set.membersUses = undefined;
    if (snapshot.Error !== '') this.warn(snapshot.Error);
  }

  readonly warn: Warn = (problem) => this.#set.warn(`upstream ${this.name}: ${problem}`);

  get mirror(): EnvoyUpstream | undefined {
    return EnvoyUpstream.find(this.#set, this.#snapshot.Mirror);
  }

  /** An escape hatch describes a single destination, so it has no effect once config entries shape the chain. */
  escapeHatch<Name extends MessageName>(key: string, type: Name): ProtoMessage<Name> | undefined {
    if (this.isImported || Object.values(this.chain.Nodes).every((node) => node.Type === 'resolver' && node.Resolver.Default === true)) {
      return readEscapeHatch(this.config, key, type, this.warn);
    }
    if (this.config.text(key) !== undefined) this.warn(`${key} is ignored, because the service has a router, a splitter or a resolver`);
    return undefined;
  }

  /**
   * Adds the clusters behind a node of the chain, and returns the name of the one to call. It follows a router's default route and a
   * splitter's first split.
   */
  addCluster(nodeName = this.chain.StartNode): string {
    const node = this.chain.Nodes[nodeName]!;
    if (node.Type === 'resolver') return this.#addResolver(node);
    return this.addCluster((node.Type === 'router' ? node.Routes.at(-1) : node.Splits[0])!.NextNode);
  }

  #addResolver(node: ResolverNode): string {
    const primary = this.chain.Targets[node.Resolver.Target]!;
    const targets = [primary, ...(node.Resolver.Failover?.Targets ?? []).map((id) => this.chain.Targets[id]!)];
    const { name, statName } = this.#clusterName(primary);
    if (targets.length === 1) return this.#addCustom(name, primary) ?? this.#addTarget({ name, statName }, primary, node, false);
    const clusters = targets.map((target, at) => {
      const prefix = `failover-target~${at}~`;
      const hasFailover = targets.slice(at + 1).some((later) => this.#endpointsOf(later).length > 0);
      return this.#addTarget({ name: prefix + name, statName: prefix + statName }, target, node, hasFailover);
    });
    // The aggregate cluster has its own name. Under the primary's name it would replace that cluster at once, and fail requests until its
    // members have their endpoints.
    return this.#set.add('clusters', `failover~${name}`, {
      alt_stat_name: statName,
      lb_policy: 'CLUSTER_PROVIDED',
      cluster_type: namedConfig('envoy.clusters.aggregate', 'envoy.extensions.clusters.aggregate.v3.ClusterConfig', { clusters }),
      circuit_breakers: circuitBreakers(this.settings),
    });
  }

  #addTarget({ name, statName }: ClusterName, target: ChainTarget, node: ResolverNode, hasFailover: boolean): string {
    const set = this.#set;
    const find = targetMembers(name, target, set.snapshot.Locality, this.settings.outliers.maxEjectionPercent);
    const members = find(this.#snapshot);
    const { withHostNames, ejection, ejectionWithFailover } = members.forCluster;
    set.membersUses?.push({ upstreamId: this.#id, members, find });
    const fields: Cluster = {
      alt_stat_name: statName === name ? undefined : statName,
      connect_timeout: protoDuration(parseDuration(target.ConnectTimeout) || DEFAULT_CONNECT_TIMEOUT_MS),
      circuit_breakers: circuitBreakers(this.settings),
      outlier_detection: { ...outlierDetection(this.settings), ...(hasFailover ? ejectionWithFailover : ejection) },
      transport_socket: this.#tlsOf(target),
      ...protocolOptions(this.chain.Protocol),
      ...balancerOptions(node.LoadBalancer),
    };
    return withHostNames ? addCluster(set, name, withHostNames, fields) : addDiscoveredCluster(set, name, members.endpoints, fields);
  }

  /** The user's cluster gets the mesh's TLS, and the service's instances if it asks for discovery. */
  #addCustom(defaultName: string, target: ChainTarget): string | undefined {
    const custom = this.escapeHatch('envoy_cluster_json', RESOURCE_TYPES.clusters);
    if (custom === undefined) return undefined;
    const { name = defaultName, eds_cluster_config: discovery } = custom;
    const secured = { ...custom, transport_socket: this.#tlsOf(target) };
    if (discovery === undefined) return this.#set.add('clusters', name, secured);
    const members = membersOf(this.#endpointsOf(target), this.#snapshot.Unhealthy?.[target.ID]);
    this.#set.membersUses = undefined;
    this.#set.add('endpoints', discovery.service_name ?? name, loadAssignment([members]));
    return this.#set.add('clusters', name, { ...secured, common_lb_config: { ...NO_PANIC, ...custom.common_lb_config } });
  }

  #endpointsOf(target: ChainTarget): readonly MeshEndpoint[] {
    return this.#snapshot.Endpoints[target.ID] ?? [];
  }

  #clusterName(target: ChainTarget): ClusterName {
    return this.#set.clusterNames.of(this.#id, this.#snapshot, target);
  }

  #tlsOf(target: ChainTarget): TransportSocket | undefined {
    const { Backend } = this.#snapshot;
    if (Backend?.Address) return Backend.TLS && backendTls(this.#set, Backend.TLS, this.chain.Protocol);
    const imported = this.#snapshot.Imports?.[target.ID];
    if (imported !== undefined) return importTls(this.#set, imported);
    const identityOf = ({ Service, Datacenter = '' }: ChainTarget | MeshEndpoint): string =>
      `spiffe://${this.#set.snapshot.Roots.TrustDomain}/ns/default/dc/${Datacenter}/svc/${Service}`;
    if (!this.#isQuery) return outboundTls(this.#set, target.SNI, [identityOf(target)]);
    // Only the results of a prepared query tell which service it stands for.
    const [first = identityOf(target), ...others] = new Set(this.#endpointsOf(target).map(identityOf).sort());
    return outboundTls(this.#set, this.#clusterName(target).statName, [first, ...others]);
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
    base_ejection_time: protoDuration(outliers.baseEjectionMs),
    interval: protoDuration(outliers.intervalMs),
  };
}
