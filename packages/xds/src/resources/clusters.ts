import { isIP } from 'node:net';
import { joinHostPort, SharedResults } from '@lictor/base';
import { localityTiers, usesHttp2 } from '@lictor/mesh/internal';
import type { ChainLoadBalancer, ChainTarget, MeshLocality, UpstreamSnapshot } from '@lictor/protocol/internal';
import { type Cluster, type EnvoyAddress, HTTP_OPTIONS, type Resource, socketAddress, typed } from '../proto/index.ts';
import type { Instance, Member, ResourceSet, TargetMembers, Tiers } from './resource-set.ts';

const sharedMembers = new SharedResults<TargetMembers>();

/** Envoy otherwise sends traffic to all instances, the unhealthy ones included, when fewer than half are healthy. */
export const NO_PANIC = { healthy_panic_threshold: { value: 0 } };
/**
 * Envoy's overprovisioning factor in percent. With it, one healthy instance of 10,000 keeps all traffic in its priority group. By default
 * Envoy spills traffic over when fewer than 72% are healthy.
 */
const OVERPROVISIONING = 1_000_000;
const DEFAULT_EJECTION_PERCENT = 10;
const DEFAULT_MINIMUM_RING_SIZE = 1024;

/** Envoy keeps one host for each address, so a stale registration must not stand beside a healthy one that has its address. */
export function membersOf<T extends Instance>(healthy: readonly T[], unhealthy: readonly T[] = []): readonly (T & Member)[] {
  if (unhealthy.length === 0) return healthy;
  const taken = new Set(healthy.map(addressOf));
  return [
    ...healthy,
    ...unhealthy.filter((instance) => !taken.has(addressOf(instance))).map((instance) => ({ ...instance, isUnhealthy: true })),
  ];
}

/** Adds a cluster with its instances. Endpoint discovery carries only IP addresses, so a cluster with host names lists them itself. */
export function addCluster(set: ResourceSet, name: string, tiers: Tiers, fields: Cluster): string {
  const members = tiers.flat();
  if (members.every(({ Host }) => isIP(Host) !== 0)) {
    return addDiscoveredCluster(set, name, loadAssignment(tiers), fields);
  }
  const isSingle = members.length === 1 && members[0]?.isUnhealthy !== true;
  const isStrict = !isSingle || set.config.text('envoy_dns_discovery_type')?.toLowerCase() === 'strict_dns';
  return set.add('clusters', name, {
    type: isStrict ? 'STRICT_DNS' : 'LOGICAL_DNS',
    // A name server that does not answer would otherwise hold up all other clusters.
    wait_for_warm_on_init: false,
    dns_lookup_family: 'V4_PREFERRED',
    load_assignment: { cluster_name: name, ...loadAssignment(tiers) },
    ...fields,
    common_lb_config: NO_PANIC,
  });
}

export function addDiscoveredCluster(set: ResourceSet, name: string, endpoints: Resource<'endpoints'>, fields: Cluster): string {
  set.add('endpoints', name, endpoints);
  return set.add('clusters', name, { type: 'EDS', eds_cluster_config: { eds_config: set.ads }, ...fields, common_lb_config: NO_PANIC });
}

/** Adds a cluster with one address that does not come from the catalog. */
export function addFixedCluster(set: ResourceSet, name: string, address: EnvoyAddress, fields: Cluster): string {
  const host = address.socket_address?.address;
  return set.add('clusters', name, {
    ...(host === undefined || isIP(host) !== 0 ? { type: 'STATIC' } : { type: 'STRICT_DNS', dns_lookup_family: 'V4_PREFERRED' }),
    load_assignment: { cluster_name: name, endpoints: [{ lb_endpoints: [{ endpoint: { address } }] }] },
    ...fields,
  });
}

export function loadAssignment(tiers: Tiers): Resource<'endpoints'> {
  const groups = tiers.filter((instances) => instances.length > 0);
  return {
    endpoints: groups.map((instances, priority) => ({
      priority,
      lb_endpoints: instances.map(({ Host, Port, Weight, isUnhealthy }) => ({
        endpoint: { address: socketAddress(Host, Port) },
        health_status: isUnhealthy === true ? 'UNHEALTHY' : 'HEALTHY',
        load_balancing_weight: Weight,
      })),
    })),
    policy: { overprovisioning_factor: OVERPROVISIONING },
  };
}

/**
 * How many instances the passive health check may eject. The built-in proxy can always eject one, and calls ejected ones when it has no others.
 * Envoy would call the unhealthy ones too, so it must not eject the last healthy instance, unless the user allows 100%.
 * @param hasFailover whether another target takes the traffic when all instances are ejected
 */
export function ejectionLimits(
  members: readonly Member[],
  maxPercent = DEFAULT_EJECTION_PERCENT,
  hasFailover = false,
): Cluster['outlier_detection'] {
  const count = (some: readonly Member[]): number => new Set(some.map(addressOf)).size;
  const healthy = count(members.filter(({ isUnhealthy }) => isUnhealthy !== true));
  const mayEjectAll = hasFailover || maxPercent === 100 || healthy === 0;
  // Envoy's percentage refers to all instances, the unhealthy ones included.
  const ceiling = mayEjectAll ? 100 : Math.ceil((100 * healthy) / count(members)) - 1;
  return {
    max_ejection_percent: Math.min(Math.round(maxPercent), ceiling),
    always_eject_one_host: maxPercent > 0 && (hasFailover || healthy > 1),
  };
}

export function protocolOptions(protocol: string): Cluster {
  if (!usesHttp2(protocol)) return {};
  const options = typed(HTTP_OPTIONS, { explicit_http_config: { http2_protocol_options: {} } });
  return { typed_extension_protocol_options: { [HTTP_OPTIONS]: options } };
}

export function balancerOptions({ Policy, RingHashConfig: ring, LeastRequestConfig: least }: ChainLoadBalancer = {}): Cluster {
  return {
    lb_policy: Policy?.toUpperCase() as Cluster['lb_policy'],
    ring_hash_lb_config: ring && ringSizes(ring.MinimumRingSize, ring.MaximumRingSize),
    least_request_lb_config: least && { choice_count: least.ChoiceCount && Math.max(2, least.ChoiceCount) },
  };
}

/**
 * Lowers the minimum to the maximum, as the built-in proxy does. Envoy notices a larger minimum only after it has stored the cluster. That
 * cluster then never finishes warming, which stops the updates of all other clusters.
 */
function ringSizes(minimum: number | undefined, maximum: number | undefined): Cluster['ring_hash_lb_config'] {
  const exceedsMaximum = maximum !== undefined && (minimum ?? DEFAULT_MINIMUM_RING_SIZE) > maximum;
  return { minimum_ring_size: exceedsMaximum ? maximum : minimum, maximum_ring_size: maximum };
}

/** Returns the function that finds the instances of a cluster in any snapshot of its upstream. All proxies with that cluster share them. */
export function targetMembers(
  cluster: string,
  target: ChainTarget,
  locality: MeshLocality | null,
  maxEjectionPercent: number | undefined,
): (upstream: UpstreamSnapshot) => TargetMembers {
  return ({ Endpoints: { [target.ID]: healthy = [] }, Unhealthy }) => {
    const unhealthy = Unhealthy?.[target.ID];
    const place = target.PrioritizeByLocality && JSON.stringify([target.PrioritizeByLocality, locality]);
    return sharedMembers.get([cluster, healthy, unhealthy, place, maxEjectionPercent], () => {
      const members = membersOf(healthy, unhealthy);
      const tiers = localityTiers(target, members, locality);
      return {
        endpoints: { cluster_name: cluster, ...loadAssignment(tiers) },
        forCluster: {
          withHostNames: members.every(({ Host }) => isIP(Host) !== 0) ? undefined : tiers,
          hasHealthy: healthy.length > 0,
          ejection: ejectionLimits(members, maxEjectionPercent),
          ejectionWithFailover: ejectionLimits(members, maxEjectionPercent, true),
        },
      };
    });
  };
}

function addressOf({ Host, Port }: Instance): string {
  return joinHostPort(Host, Port);
}
