import { CLIENT_CERT_HEADER, meshGatewayUri } from '@lictor/mesh/internal';
import type { GatewayExport, InboundSnapshot } from '@lictor/protocol/internal';
import { type FilterChain, type HttpManager, namedConfig } from '../proto/index.ts';
import { addRoutes, forAllHosts, httpManager } from './listeners.ts';
import type { ResourceSet } from './resource-set.ts';
import { chainRoutes } from './routes.ts';
import { exportTls } from './tls.ts';
import { EnvoyUpstream } from './upstream.ts';

/**
 * The chain in which a mesh gateway terminates a peer's TLS for an HTTP service, applies the service's routes, and names the caller in the
 * XFCC header.
 */
export function exportChain(set: ResourceSet, { Service, Upstream, ServerNames, Peers }: GatewayExport): FilterChain | undefined {
  const upstream = EnvoyUpstream.find(set, Upstream);
  if (upstream === undefined) return undefined;
  const { Protocol } = upstream.chain;
  const manager = httpManager(set, Protocol, {
    stat_prefix: `mesh_gateway_local_peered.${Service}.default.default.${set.snapshot.Datacenter}`,
    rds: addRoutes(set, Service, forAllHosts(Service, chainRoutes(upstream))),
    forward_client_cert_details: 'SANITIZE_SET',
    // The subject and the DNS names are left out: the peer's CA chooses them, and Envoy does not escape them.
    set_current_client_cert_details: { cert: true, chain: true, uri: true },
  });
  return { filter_chain_match: { server_names: ServerNames }, transport_socket: exportTls(set, Peers, Protocol), filters: [manager] };
}

/**
 * Lets an exported service learn the caller from its mesh gateway's XFCC header. Envoy appends the direct caller to the header. The script
 * then keeps only the gateway's element, or for any other caller only Envoy's, so the intentions and the application see one trusted
 * element.
 */
export function acceptRelayedCallers(set: ResourceSet, { Peers = [] }: InboundSnapshot, manager: HttpManager): HttpManager {
  if (Peers.length === 0) return manager;
  const inline_string = `function envoy_on_request(request)
  local sent, appended = request:headers():get("${CLIENT_CERT_HEADER}"):match("^(.*),(By=.*)$")
  if sent == nil then return end
  local caller = request:streamInfo():downstreamSslConnection():uriSanPeerCertificate()[1]
  local gateway = ${JSON.stringify(meshGatewayUri(set.snapshot.Roots.TrustDomain, set.snapshot.Datacenter))}
  request:headers():replace("${CLIENT_CERT_HEADER}", caller == gateway and sent or appended)
end
`;
  const script = namedConfig('lictor.relayed_caller', 'envoy.extensions.filters.http.lua.v3.Lua', {
    default_source_code: { inline_string },
  });
  const isHidden = set.mesh.HTTP?.SanitizeXForwardedClientCert === true;
  return {
    ...manager,
    forward_client_cert_details: 'APPEND_FORWARD',
    http_filters: [script, ...(manager.http_filters ?? [])],
    ...(isHidden && { route_config: { ...manager.route_config, request_headers_to_remove: [CLIENT_CERT_HEADER] } }),
  };
}
