import type { Steps } from '@lictor/base';
import { type Faults, isHttpLike } from '@lictor/mesh/internal';
import { type Upstream, upstreamId } from '@lictor/protocol/internal';
import {
  type EnvoyAddress,
  type HttpFilter,
  namedConfig,
  type NetworkFilter,
  protoDuration,
  RESOURCE_TYPES,
  socketAddress,
} from '../proto/index.ts';
import { addListener, addRoutes, connectionBalance, forAllHosts, httpManager, tcpProxy } from './listeners.ts';
import type { ResourceSet } from './resource-set.ts';
import { chainRoutes, fractionOf } from './routes.ts';
import { EnvoyUpstream } from './upstream.ts';

/** Adds a listener for each upstream of a sidecar that has a local address. */
export function* addUpstreamListeners(set: ResourceSet): Steps {
  for (const registered of set.registration.Proxy.Upstreams) {
    yield;
    const { DestinationName: Name, Datacenter, DestinationType, DestinationPeer: Peer } = registered;
    const upstream = EnvoyUpstream.find(set, upstreamId({ Name, Datacenter, Peer, IsQuery: DestinationType === 'prepared_query' }));
    if (upstream === undefined) continue;
    const address = localAddressOf(registered);
    const custom = upstream.escapeHatch('envoy_listener_json', RESOURCE_TYPES.listeners);
    if (custom !== undefined) {
      upstream.addCluster();
      set.add('listeners', custom.name ?? upstream.name, custom);
    } else if (address !== undefined) {
      addListener(set, upstream.name, address, {
        traffic_direction: 'OUTBOUND',
        connection_balance_config: connectionBalance(upstream.config.text('balance_outbound_connections')),
        filter_chains: [{ filters: [upstreamFilter(set, upstream)] }],
      });
    }
  }
}

/** The filter that carries a connection to an upstream. It adds the routes and clusters. */
export function upstreamFilter(set: ResourceSet, upstream: EnvoyUpstream): NetworkFilter {
  const { name, statPrefix, chain, settings } = upstream;
  if (!isHttpLike(chain.Protocol)) return tcpProxy(set, statPrefix, upstream.addCluster());
  const rds = addRoutes(set, name, forAllHosts(name, chainRoutes(upstream)));
  return httpManager(set, chain.Protocol, { stat_prefix: statPrefix, rds, http_filters: faultFilters(settings.faults) });
}

function localAddressOf({
  LocalBindAddress,
  LocalBindPort,
  LocalBindSocketPath: path,
  LocalBindSocketMode,
}: Upstream): EnvoyAddress | undefined {
  if (LocalBindPort > 0) return socketAddress(LocalBindAddress || '127.0.0.1', LocalBindPort);
  return path === '' ? undefined : { pipe: { path, mode: Number.parseInt(LocalBindSocketMode, 8) || undefined } };
}

export function faultFilters({ abortPercent, abortStatus, delayMs, delayPercent }: Faults): readonly HttpFilter[] {
  const abort = abortPercent > 0 ? { http_status: abortStatus, percentage: fractionOf(abortPercent) } : undefined;
  const delay = delayMs > 0 ? { fixed_delay: protoDuration(delayMs), percentage: fractionOf(delayPercent) } : undefined;
  return abort || delay
    ? [namedConfig('envoy.filters.http.fault', 'envoy.extensions.filters.http.fault.v3.HTTPFault', { abort, delay })]
    : [];
}
