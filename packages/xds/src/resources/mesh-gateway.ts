import { mapInSteps, type Steps } from '@lictor/base';
import { DEFAULT_UPSTREAM_LIMIT } from '@lictor/mesh/internal';
import type { GatewayTarget, ProxySnapshot } from '@lictor/protocol/internal';
import type { Cluster, FilterChain } from '../proto/index.ts';
import { tcpProxy } from './listeners.ts';
import { exportChain } from './peering.ts';
import type { ResourceSet } from './resource-set.ts';
import { addSniListeners, addTargetCluster } from './sni-gateway.ts';

/** A mesh gateway passes connections on by their server name. It decrypts only the HTTP of peers. */
export function* addMeshGateway(set: ResourceSet): Steps {
  const targets = set.snapshot.Gateway?.Passthroughs ?? [];
  const exported = yield* mapInSteps(set.snapshot.Gateway?.Exports ?? [], (service) => exportChain(set, service) ?? []);
  yield* addSniListeners(set, 'mesh_gateway_local', function* (listener) {
    const passed = yield* mapInSteps(targets, (target) => passthroughChain(set, listener, target));
    return [...passed, ...exported.flat()];
  });
}

function passthroughChain(set: ResourceSet, listener: string, target: GatewayTarget): FilterChain {
  const cluster = addTargetCluster(set, target, {
    circuit_breakers: { thresholds: [{ max_connections: set.config.block('limits').count('max_connections') || DEFAULT_UPSTREAM_LIMIT }] },
    upstream_connection_options: target.IsRemote === true ? keepAlive(set) : undefined,
  });
  const statPrefix = statPrefixOf(set.snapshot, listener, target);
  return { filter_chain_match: { server_names: [target.ServerName] }, filters: [tcpProxy(set, statPrefix, cluster)] };
}

/** Consul's name for the statistics of a target's connections. The form of the server name tells what kind of target it is. */
function statPrefixOf({ Datacenter, Roots }: ProxySnapshot, listener: string, { ServerName, IsRemote }: GatewayTarget): string {
  const [first, second, third] = ServerName.split('.');
  const isInOwnDomain = ServerName.endsWith(`.${Roots.TrustDomain}`);
  if (first === '*') return `mesh_gateway_remote.${listener}.${second}`;
  if (IsRemote === true && first === 'server' && third === 'peering') {
    return isInOwnDomain
      ? `mesh_gateway_local_peering_server.${listener}.${Datacenter}`
      : `mesh_gateway_remote_peering_servers.${ServerName}`;
  }
  if (ServerName.endsWith(`.external.${Roots.TrustDomain}`)) {
    return `mesh_gateway_local_peered.${ServerName.split('.default.default.')[0]}.default.default.${Datacenter}`;
  }
  // Only the names of this datacenter's servers are outside the trust domain, and local.
  return isInOwnDomain || IsRemote === true ? `mesh_gateway_local.${listener}` : `mesh_gateway_local_server.${listener}.${Datacenter}`;
}

function keepAlive({ config }: ResourceSet): Cluster['upstream_connection_options'] {
  if (!config.flag('envoy_gateway_remote_tcp_enable_keepalive')) return undefined;
  const setting = (name: string) => config.count(`envoy_gateway_remote_tcp_keepalive_${name}`) || undefined;
  return {
    tcp_keepalive: { keepalive_time: setting('time'), keepalive_interval: setting('interval'), keepalive_probes: setting('probes') },
  };
}
