import { isIPv6 } from 'node:net';
import type { Steps } from '@lictor/base';
import {
  DEFAULT_OUTBOUND_PORT,
  findDeniedServices,
  findInterceptedAddresses,
  type InterceptedAddress,
  type Interceptor,
} from '@lictor/mesh/internal';
import type { StrictService } from '@lictor/protocol/internal';
import { HTTP_OPTIONS, type NetworkFilter, socketAddress, typed } from '../../proto/index.ts';
import { addListener, forAllHosts, httpManager, inboundHosts, tcpProxy } from '../listeners.ts';
import { upstreamFilter } from '../outbound.ts';
import type { ResourceSet } from '../resource-set.ts';
import { outboundTls } from '../tls.ts';
import { EnvoyUpstream } from '../upstream.ts';
import { type ChainCase, type ChainChoice, chooseBy, NamedChains } from './chain-matcher.ts';
import { chooseDestination, destinationInspectors, envoyDestinations } from './destinations.ts';
import { addPassthroughCluster, ORIGINAL_DESTINATION } from './original-destination.ts';

/** Adds the listener to which the firewall redirects all connections of a transparent proxy's application. */
export function* addOutboundListener(set: ResourceSet): Steps {
  const { Proxy } = set.registration;
  if (Proxy.Mode !== 'transparent') return;
  const chains = new NamedChains();
  const destinations = envoyDestinations(set);
  const passthrough = set.mesh.TransparentProxy.MeshDestinationsOnly ? undefined : addOutsideCluster(set);
  // Connections to the listener's own address are closed, because passing them through would loop without end.
  const loops = ['127.0.0.1', '::1'].map((address): ChainCase => [address, chains.add('~loopback')]);
  const addresses = findInterceptedAddresses(set.snapshot.Sidecar);
  const mesh = yield* meshChoices(set, chains, addresses);
  const destination = chooseDestination(set, chains, destinations, passthrough);
  const denied = findDeniedServices(set.snapshot.Denied);
  const refuse = refusals(set, chains);
  const choiceOf = (interceptor: Interceptor) => mesh.get(chainNameOf(interceptor)) ?? refuse(denied.byId.get(interceptor.upstreamId));
  const cases = [...addresses].map(([address, { byPort, otherwise }]): ChainCase => {
    const ports = [...byPort].map(([port, interceptor]): ChainCase => [String(port), choiceOf(interceptor)]);
    const rest = denied.byAddress.has(address) ? refuse(denied.byAddress.get(address)) : destination;
    return [address, chooseBy('DestinationPort', ports, otherwise === undefined ? rest : choiceOf(otherwise))];
  });
  const closed = [...denied.byAddress]
    .filter(([address]) => !destinations.some(({ host }) => host === address))
    .map(([address, service]): ChainCase => [address, refuse(service)]);
  const choice = chooseBy('DestinationIP', [...loops, ...cases, ...closed], destination);
  const port = Proxy.TransparentProxy.OutboundListenerPort || DEFAULT_OUTBOUND_PORT;
  addListener(set, 'outbound_listener', socketAddress('127.0.0.1', port), {
    traffic_direction: 'OUTBOUND',
    // On a host without IPv6 this address would fail the whole listener.
    additional_addresses: inboundHosts(set).some((host) => isIPv6(host)) ? [{ address: socketAddress('::1', port) }] : undefined,
    listener_filters: [ORIGINAL_DESTINATION, ...destinationInspectors(destinations)],
    listener_filters_timeout: '2s',
    continue_on_listener_filters_timeout: true,
    filter_chain_matcher: choice?.matcher,
    filter_chains: chains.all,
    default_filter_chain:
      passthrough === undefined ? undefined : { name: '~outside', filters: [tcpProxy(set, `upstream.${passthrough}`, passthrough)] },
  });
}

/** Returns the function that chooses the chain for a denied service. All share two chains, so a large mesh adds little to each listener. */
function refusals(set: ResourceSet, chains: NamedChains): (service: StrictService | undefined) => ChainChoice {
  let http: ChainChoice | undefined;
  const addHttp = (): ChainChoice => {
    const direct_response = { status: 403, body: { inline_string: 'RBAC: access denied' } };
    const route_config = forAllHosts('denied', [{ match: { prefix: '/' }, direct_response }]);
    // The application's next request needs a new connection, which an intention may allow by then.
    const common_http_protocol_options = { max_requests_per_connection: 1 };
    return chains.add(
      '~denied-http',
      httpManager(set, 'http', { stat_prefix: 'upstream.denied', route_config, common_http_protocol_options }),
    );
  };
  return (service) => (service?.IsHttp === true ? (http ??= addHttp()) : chains.add('~denied'));
}

function addOutsideCluster(set: ResourceSet): string {
  const options = typed(HTTP_OPTIONS, { use_downstream_protocol_config: { http_protocol_options: {}, http2_protocol_options: {} } });
  return addPassthroughCluster(set, 'original-destination', { typed_extension_protocol_options: { [HTTP_OPTIONS]: options } });
}

/** Adds the filter chain of each upstream that has an address. Returns them by name. */
function* meshChoices(
  set: ResourceSet,
  chains: NamedChains,
  addresses: ReadonlyMap<string, InterceptedAddress>,
): Steps<ReadonlyMap<string, ChainChoice>> {
  const choices = new Map<string, ChainChoice>();
  for (const { byPort, otherwise } of addresses.values()) {
    for (const interceptor of [...(otherwise ? [otherwise] : []), ...byPort.values()]) {
      const name = chainNameOf(interceptor);
      const upstream = choices.has(name) ? undefined : EnvoyUpstream.find(set, interceptor.upstreamId);
      if (upstream === undefined) continue;
      choices.set(
        name,
        chains.add(name, interceptor.isDirect ? directFilter(set, upstream, interceptor.sidecarPort) : upstreamFilter(set, upstream)),
      );
      yield;
    }
  }
  return choices;
}

function chainNameOf({ upstreamId, isDirect, sidecarPort }: Interceptor): string {
  return isDirect ? directName(upstreamId, sidecarPort) : upstreamId;
}

function directName(name: string, sidecarPort: number | undefined): string {
  return sidecarPort === undefined ? `passthrough~${name}` : `passthrough~${sidecarPort}~${name}`;
}

/** Mutual TLS to the very instance that was dialled, without routes or balancing. */
function directFilter(
  set: ResourceSet,
  { chain: { ServiceName, Datacenter }, statPrefix }: EnvoyUpstream,
  sidecarPort: number | undefined,
): NetworkFilter {
  const { TrustDomain } = set.snapshot.Roots;
  const sni = `${ServiceName}.default.${Datacenter}.internal.${TrustDomain}`;
  const transport_socket = outboundTls(set, sni, [`spiffe://${TrustDomain}/ns/default/dc/${Datacenter}/svc/${ServiceName}`]);
  const original_dst_lb_config = sidecarPort === undefined ? undefined : { upstream_port_override: sidecarPort };
  return tcpProxy(set, statPrefix, addPassthroughCluster(set, directName(sni, sidecarPort), { transport_socket, original_dst_lb_config }));
}
