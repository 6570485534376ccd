import { DEFAULT_CONNECT_TIMEOUT_MS, localityTiers, type UpstreamSettings, usesHttp2, wantsGateway } from '@lictor/mesh/internal';
import {
  type ChainTarget,
  foldName,
  type MeshEndpoint,
  parseDuration,
  type ProxySnapshot,
  type ResolverNode,
  type UpstreamSnapshot,
} from '@lictor/protocol/internal';
import { type Instance, type InstanceLoad, instanceOf } from '../balancer/instance.ts';
import { SilenceDetector } from '../balancer/silence.ts';
import type { Counter } from '../counters/counter.ts';
import { Cluster, type ClusterConfig, type ClusterDeps, type Tier } from './cluster.ts';
import { Host } from './host.ts';

/** The datacenter and locality in which the caller runs. */
export type Origin = Pick<ProxySnapshot, 'Datacenter' | 'Locality'>;

export interface TargetStatus {
  readonly id: string;
  readonly endpoints: number;
  readonly ejected: number;
  readonly activeRequests: number;
}

/** Returns the load that a program's own balancer has put on an instance. */
export type OtherLoad = (instance: Instance) => readonly InstanceLoad[];

/** The clusters and hosts of one upstream. An update keeps those that remain, and drains the hosts that do not. */
export class Clusters {
  /** The clusters, by the key of their resolver node in the discovery chain. */
  readonly byNode = new Map<string, Cluster>();
  /** The hosts of all targets, by their `key`. */
  readonly hosts = new Map<string, Host>();
  readonly #deps: ClusterDeps;
  #avoidances: Counter | undefined;
  #tiersByTarget = new Map<string, readonly Tier[]>();

  constructor(deps: ClusterDeps) {
    this.#deps = deps;
  }

  update(snapshot: UpstreamSnapshot, settings: UpstreamSettings, origin: Origin): void {
    const { Nodes, Targets } = snapshot.Chain;
    this.#avoidances ??= this.#deps.counters.open('avoidances', [0]);
    this.#tiersByTarget = new Map(Object.values(Targets).map((target) => [target.ID, this.#tiersOf(target, snapshot, origin)]));
    this.#drainUnusedHosts();
    for (const key of this.byNode.keys()) if (!Object.hasOwn(Nodes, key)) this.byNode.delete(key);
    for (const [key, node] of Object.entries(Nodes)) {
      const config = node.Type === 'resolver' ? this.#configOf(node, snapshot, settings) : undefined;
      if (config === undefined) continue;
      const known = this.byNode.get(key);
      if (known === undefined) this.byNode.set(key, new Cluster(key, config, this.#deps, this.#avoidances));
      else known.update(config);
    }
  }

  status(otherLoad: OtherLoad = () => []): readonly TargetStatus[] {
    const nowMs = this.#deps.clock.monotonic();
    return [...this.#tiersByTarget].map(([id, tiers]) => {
      const hosts = tiers.flatMap((tier) => tier.hosts);
      const loads = hosts.map(({ active, outlier, instance }) => [
        { active, ejectedUntilMs: outlier.ejectedUntilMs },
        ...otherLoad(instance),
      ]);
      const ejected = loads.filter((ofHost) => ofHost.some(({ ejectedUntilMs }) => ejectedUntilMs > nowMs)).length;
      return { id, endpoints: hosts.length, ejected, activeRequests: loads.flat().reduce((sum, { active }) => sum + active, 0) };
    });
  }

  #tiersOf(target: ChainTarget, snapshot: UpstreamSnapshot, origin: Origin): readonly Tier[] {
    const timeoutMs = parseDuration(target.ConnectTimeout) || DEFAULT_CONNECT_TIMEOUT_MS;
    const hostOf = (endpoint: MeshEndpoint): Host => this.#hostOf(endpoint, snapshot.Chain.Protocol, timeoutMs);
    return endpointTiers(target, snapshot, origin)
      .filter((endpoints) => endpoints.length > 0)
      .map((endpoints) => ({ target, hosts: endpoints.map(hostOf).sort((a, b) => (a.address < b.address ? -1 : 1)) }));
  }

  #hostOf(endpoint: MeshEndpoint, protocol: string, connectTimeoutMs: number): Host {
    const instance = instanceOf(endpoint);
    const key = JSON.stringify([
      protocol,
      foldName(instance.service),
      instance.datacenter,
      instance.host,
      instance.port,
      instance.serverName,
      instance.imported,
    ]);
    const { clock, transport, counters, logger } = this.#deps;
    const onSilence = (hasBegun: boolean): void => {
      if (hasBegun) logger.warn('an instance does not answer', { service: host.instance.service, address: host.address });
      for (const cluster of this.byNode.values()) cluster.reselect();
    };
    const host: Host = this.hosts.get(key) ?? new Host(key, instance, protocol, transport, counters, new SilenceDetector(clock, onSilence));
    host.instance = instance;
    host.connectTimeoutMs = connectTimeoutMs;
    this.hosts.set(key, host);
    return host;
  }

  #drainUnusedHosts(): void {
    const used = new Set([...this.#tiersByTarget.values()].flat().flatMap(({ hosts }) => hosts));
    for (const [key, host] of this.hosts) {
      if (used.has(host)) continue;
      this.hosts.delete(key);
      host.remove();
    }
  }

  #configOf(node: ResolverNode, snapshot: UpstreamSnapshot, settings: UpstreamSettings): ClusterConfig | undefined {
    const { Targets, Protocol, CustomizationHash } = snapshot.Chain;
    const { limits, outliers } = settings;
    const targets = [node.Resolver.Target, ...(node.Resolver.Failover?.Targets ?? [])].flatMap((id) => Targets[id] ?? []);
    const [primary] = targets;
    if (primary === undefined) return undefined;
    return {
      primary,
      namePrefix: CustomizationHash === undefined ? '' : `${CustomizationHash}~`,
      tiers: targets.flatMap(({ ID }) => this.#tiersByTarget.get(ID) ?? []),
      emptyReason: emptyReasonOf(targets, snapshot),
      balancer: node.LoadBalancer ?? {},
      outliers,
      maxActive: limits.maxConcurrentRequests,
      maxConnections: usesHttp2(Protocol) ? Infinity : limits.maxConnections,
      maxPending: limits.maxPendingRequests,
    };
  }
}

/** Returns a target's endpoints, grouped into tiers in the order of preference. */
function endpointTiers(
  target: ChainTarget,
  { Endpoints, Imports }: UpstreamSnapshot,
  origin: Origin,
): readonly (readonly MeshEndpoint[])[] {
  if (target.Peer !== undefined && Imports?.[target.ID] === undefined) return [];
  return localityTiers(target, Endpoints[target.ID] ?? [], origin.Locality);
}

/**
 * Returns the reason that a caller gets when none of the targets has an endpoint. It begins with Envoy's text, because clients match on it.
 */
function emptyReasonOf(targets: readonly ChainTarget[], snapshot: UpstreamSnapshot): string {
  const causes = targets.map(
    ({ ID, Peer }) =>
      snapshot.Error ||
      `${ID} ${Peer !== undefined && snapshot.Imports?.[ID] === undefined ? 'is not exported by that peer' : 'has no healthy instances'}`,
  );
  return `no healthy upstream: ${[...new Set(causes)].join('; ')}`;
}

/** Whether the target is called directly although its mode asks for a mesh gateway. */
export function lacksGateway(target: ChainTarget, { Endpoints }: UpstreamSnapshot, origin: Origin): boolean {
  return wantsGateway(target, origin.Datacenter) && (Endpoints[target.ID] ?? []).some(({ ServerName }) => ServerName === undefined);
}
