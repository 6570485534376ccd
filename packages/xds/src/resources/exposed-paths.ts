import { isIPv6 } from 'node:net';
import { DEFAULT_CONNECT_TIMEOUT_MS, type ExposedPath, exposedPathsOf, usesHttp2 } from '@lictor/mesh/internal';
import { type FilterChain, protoDuration, socketAddress } from '../proto/index.ts';
import { addFixedCluster, protocolOptions } from './clusters.ts';
import { addInboundListeners, forAllHosts, httpManager } from './listeners.ts';
import type { ResourceSet } from './resource-set.ts';

export const EXPOSED_CLUSTER = 'exposed_cluster_';

/** Adds a listener without TLS and intentions for each exposed path, and for each check that the agent sends through the sidecar. */
export function addExposedPaths(set: ResourceSet): void {
  const agent = fromAgent(set.snapshot.Sidecar?.AgentAddress);
  for (const path of exposedPathsOf(set.snapshot, set.warn)) addExposedPath(set, path, path.ParsedFromCheck ? agent : undefined);
}

function addExposedPath(
  set: ResourceSet,
  { Path, ListenerPort, LocalPathPort, Protocol: protocol, statPrefix: stat_prefix }: ExposedPath,
  filter_chain_match: FilterChain['filter_chain_match'],
): void {
  const { config, registration } = set;
  const application = socketAddress(registration.Proxy.LocalServiceAddress || '127.0.0.1', LocalPathPort);
  const cluster = addFixedCluster(set, `${EXPOSED_CLUSTER}${LocalPathPort}${usesHttp2(protocol) ? '_http2' : ''}`, application, {
    connect_timeout: protoDuration(config.count('local_connect_timeout_ms') || DEFAULT_CONNECT_TIMEOUT_MS),
    ...protocolOptions(protocol),
  });
  const label = Path.replaceAll(/[^a-z0-9]/gi, '');
  const route_config = forAllHosts(stat_prefix, [{ match: { path: Path }, route: { cluster } }]);
  addInboundListeners(set, `exposed_path_${label}`, ListenerPort, {
    // An upgraded connection could carry requests for other paths.
    filter_chains: [{ filter_chain_match, filters: [httpManager(set, protocol, { stat_prefix, route_config, upgrade_configs: [] })] }],
  });
}

function fromAgent(address = '127.0.0.1'): FilterChain['filter_chain_match'] {
  const hosts = [...new Set(['::1', address])].map((host) => ({ address_prefix: host, prefix_len: isIPv6(host) ? 128 : 32 }));
  return { source_prefix_ranges: [{ address_prefix: '127.0.0.0', prefix_len: 8 }, ...hosts] };
}
