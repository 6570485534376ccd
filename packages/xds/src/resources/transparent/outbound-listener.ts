import { isIPv6 } from 'node:net';
import { mapInSteps, type Steps } from '@lictor/base';
import { DEFAULT_OUTBOUND_PORT } from '@lictor/mesh/internal';
import { type NetworkFilter, socketAddress, typed } from '../../proto/index.ts';
import { addListener, tcpProxy } from '../listeners.ts';
import { upstreamFilter } from '../outbound.ts';
import type { ResourceSet } from '../resource-set.ts';
import { outboundTls } from '../tls.ts';
import { EnvoyUpstream } from '../upstream.ts';
import { type ChainCase, chooseBy, NamedChains } from './chain-matcher.ts';
import { chooseDestination, destinationInspectors, findDestinations } from './destinations.ts';
import { addPassthroughCluster, ORIGINAL_DESTINATION } from './original-destination.ts';

const HTTP_OPTIONS = 'envoy.extensions.upstreams.http.v3.HttpProtocolOptions';

/** Adds the listener to which the firewall redirects all connections of a transparent proxy's application. */
export function* addOutboundListener(set: ResourceSet): Steps {
  const { Proxy, Address } = set.registration;
  if (Proxy.Mode !== 'transparent') return;
  const chains = new NamedChains();
  const destinations = findDestinations(set);
  const passthrough = set.mesh.TransparentProxy.MeshDestinationsOnly ? undefined : addOutsideCluster(set);
  // Connections to the listener's own address are closed, because passing them through would loop without end.
  const loops = ['127.0.0.1', '::1'].map((address): ChainCase => [address, chains.add('~loopback')]);
  const choice = chooseBy(
    'DestinationIP',
    [...loops, ...(yield* meshCases(set, chains)).flat()],
    chooseDestination(set, chains, destinations, passthrough),
  );
  const port = Proxy.TransparentProxy.OutboundListenerPort || DEFAULT_OUTBOUND_PORT;
  addListener(set, 'outbound_listener', socketAddress('127.0.0.1', port), {
    traffic_direction: 'OUTBOUND',
    // On a host without IPv6 this address would fail the whole listener.
    additional_addresses: isIPv6(set.config.text('bind_address') ?? Address) ? [{ address: socketAddress('::1', port) }] : undefined,
    listener_filters: [ORIGINAL_DESTINATION, ...destinationInspectors(destinations)],
    listener_filters_timeout: '2s',
    continue_on_listener_filters_timeout: true,
    filter_chain_matcher: choice?.matcher,
    filter_chains: chains.all,
    default_filter_chain:
      passthrough === undefined ? undefined : { name: '~outside', filters: [tcpProxy(set, `upstream.${passthrough}`, passthrough)] },
  });
}

function addOutsideCluster(set: ResourceSet): string {
  const options = typed(HTTP_OPTIONS, { use_downstream_protocol_config: { http_protocol_options: {}, http2_protocol_options: {} } });
  return addPassthroughCluster(set, 'original-destination', { typed_extension_protocol_options: { [HTTP_OPTIONS]: options } });
}

function meshCases(set: ResourceSet, chains: NamedChains): Steps<ChainCase[][]> {
  return mapInSteps(set.snapshot.Sidecar?.Intercepted ?? [], ({ Upstream, IsDirect, Addresses }) => {
    const upstream = EnvoyUpstream.find(set, Upstream);
    if (upstream === undefined) return [];
    const choice = IsDirect
      ? chains.add(`passthrough~${Upstream}`, directFilter(set, upstream))
      : chains.add(Upstream, upstreamFilter(set, upstream));
    return Addresses.map((address): ChainCase => [address, choice]);
  });
}

/** Mutual TLS to the very instance that was dialled, without routes or balancing. */
function directFilter(set: ResourceSet, { chain: { ServiceName, Datacenter }, statPrefix }: EnvoyUpstream): NetworkFilter {
  const { TrustDomain } = set.snapshot.Roots;
  const sni = `${ServiceName}.default.${Datacenter}.internal.${TrustDomain}`;
  const transport_socket = outboundTls(set, sni, [`spiffe://${TrustDomain}/ns/default/dc/${Datacenter}/svc/${ServiceName}`]);
  return tcpProxy(set, statPrefix, addPassthroughCluster(set, `passthrough~${sni}`, { transport_socket }));
}
