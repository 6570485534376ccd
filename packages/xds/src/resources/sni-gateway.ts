import type { Steps } from '@lictor/base';
import { DEFAULT_CONNECT_TIMEOUT_MS } from '@lictor/mesh/internal';
import type { GatewayTarget } from '@lictor/protocol/internal';
import { type Cluster, type FilterChain, type Listener, protoDuration, socketAddress } from '../proto/index.ts';
import { addCluster, balancerOptions, ejectionLimits, membersOf } from './clusters.ts';
import { addListener, tcpProxy } from './listeners.ts';
import type { ResourceSet } from './resource-set.ts';
import { TLS_INSPECTOR } from './tls.ts';

/**
 * Adds the listeners of a mesh or terminating gateway. Each target has a filter chain of its own. Envoy's `sni_cluster` filter would be shorter,
 * but lets a caller name any cluster, also those of the agent and of Envoy's admin interface.
 */
export function* addSniListeners(
  set: ResourceSet,
  statFamily: string,
  chainsOf: (listener: string) => Steps<readonly FilterChain[]>,
  fields: Listener = {},
): Steps {
  for (const { Name, Host, Port } of set.snapshot.Gateway?.Addresses ?? []) {
    addListener(set, Name, socketAddress(Host, Port), {
      listener_filters: [TLS_INSPECTOR],
      // A TCP proxy without a cluster counts a connection and closes it. It also lets a gateway without targets listen, and pass its health
      // check.
      filter_chains: [...(yield* chainsOf(Name)), { name: 'unknown_server_name', filters: [tcpProxy(set, `${statFamily}.${Name}`, '')] }],
      ...fields,
    });
  }
}

export function addTargetCluster(set: ResourceSet, target: GatewayTarget, fields: Cluster): string {
  const members = membersOf(target.Endpoints, target.Unhealthy);
  return addCluster(set, target.Name ?? target.ServerName.replace(/^\*\./, ''), [members], {
    connect_timeout: protoDuration(target.ConnectTimeoutMs ?? (set.config.count('connect_timeout_ms') || DEFAULT_CONNECT_TIMEOUT_MS)),
    outlier_detection: ejectionLimits(members),
    ...balancerOptions(target.LoadBalancer),
    ...fields,
  });
}
