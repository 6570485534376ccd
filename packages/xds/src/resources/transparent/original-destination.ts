import { DEFAULT_CONNECT_TIMEOUT_MS } from '@lictor/mesh/internal';
import { type Cluster, namedConfig, protoDuration } from '../../proto/index.ts';
import type { ResourceSet } from '../resource-set.ts';

/** Gives a connection back the address that it had before the firewall redirected it. */
export const ORIGINAL_DESTINATION = namedConfig(
  'envoy.filters.listener.original_dst',
  'envoy.extensions.filters.listener.original_dst.v3.OriginalDst',
  {},
);

/** Adds a cluster that connects to the address that the application has dialled. */
export function addPassthroughCluster(set: ResourceSet, name: string, fields: Cluster): string {
  const connect_timeout = protoDuration(DEFAULT_CONNECT_TIMEOUT_MS);
  return set.add('clusters', name, { type: 'ORIGINAL_DST', lb_policy: 'CLUSTER_PROVIDED', connect_timeout, ...fields });
}
