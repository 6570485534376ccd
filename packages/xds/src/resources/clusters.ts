import { isIP } from 'node:net';
import { usesHttp2 } from '@lictor/mesh';
import type { ChainLoadBalancer, MeshEndpoint } from '@lictor/protocol';
import { type Cluster, type EnvoyAddress, type Resource, socketAddress, typed } from '../proto/index.ts';
import type { ResourceSet } from './resource-set.ts';

/** Groups of instances. A group gets traffic while those before it cannot take it. */
type Tiers = readonly (readonly Pick<MeshEndpoint, 'Host' | 'Port' | 'Weight'>[])[];

const HTTP_OPTIONS = 'envoy.extensions.upstreams.http.v3.HttpProtocolOptions';

/** Adds a cluster with its instances. Endpoint discovery carries only IP addresses, so a cluster with host names lists them itself. */
export function addCluster(set: ResourceSet, name: string, tiers: Tiers, fields: Cluster): string {
  const instances = tiers.flat();
  if (instances.every(({ Host }) => isIP(Host) !== 0)) {
    set.add('endpoints', name, loadAssignment(tiers));
    return set.add('clusters', name, { type: 'EDS', eds_cluster_config: { eds_config: set.ads }, ...fields });
  }
  const isStrict = instances.length > 1 || set.config.text('envoy_dns_discovery_type')?.toLowerCase() === 'strict_dns';
  return set.add('clusters', name, {
    type: isStrict ? 'STRICT_DNS' : 'LOGICAL_DNS',
    // A name server that does not answer would otherwise hold up all other clusters.
    wait_for_warm_on_init: false,
    dns_lookup_family: 'V4_PREFERRED',
    load_assignment: { cluster_name: name, ...loadAssignment(tiers) },
    ...fields,
  });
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
      lb_endpoints: instances.map(({ Host, Port, Weight }) => ({
        endpoint: { address: socketAddress(Host, Port) },
        health_status: 'HEALTHY',
        load_balancing_weight: Weight,
      })),
    })),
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
    ring_hash_lb_config: ring && { minimum_ring_size: ring.MinimumRingSize, maximum_ring_size: ring.MaximumRingSize },
    least_request_lb_config: least && { choice_count: least.ChoiceCount && Math.max(2, least.ChoiceCount) },
  };
}
