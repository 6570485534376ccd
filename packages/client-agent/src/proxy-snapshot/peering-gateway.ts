import { parseHostPort, runToEnd } from '@lictor/base';
import { isHttpLike, meshGatewayUri } from '@lictor/mesh/internal';
import { type ExportedService, type IssuedCert, parseDuration, type PeeringRoutes } from '@lictor/protocol';
import { exportedServiceSni, type GatewayExport, upstreamId, type UpstreamSnapshot } from '@lictor/protocol/internal';
import { NO_ENDPOINTS } from './endpoints.ts';
import { type PendingTarget, pendingTarget } from './gateway-targets.ts';
import { needed, neededOr, type SnapshotReads } from './reads.ts';
import { readUpstreams, type WantedUpstream } from './upstreams.ts';

/** What a mesh gateway does for peers. */
export interface PeeringPart {
  readonly passthroughs: readonly PendingTarget[];
  readonly exports: readonly GatewayExport[];
  /** The chains of `exports`. */
  readonly upstreams: readonly WantedUpstream[];
  /** With the identity of mesh gateways, while there are `exports`. */
  readonly leaf: IssuedCert | undefined;
}

type PeeringReads = SnapshotReads & { readonly trustDomain: string };

const NO_ROUTES: PeeringRoutes = { TrustBundles: [], Exports: [], Passthroughs: [] };

export function readPeeringPart(gateway: string, snapshotReads: SnapshotReads): PeeringPart | undefined {
  const { read, token, config, last } = snapshotReads;
  const options = { token, datacenter: config.datacenter };
  const roots = needed(read('ConnectCA.Roots', {}, options));
  const answer = read('Peering.Routes', {}, options);
  const routes = neededOr(answer, NO_ROUTES);
  if (roots === undefined || routes === undefined) return undefined;
  const reads = { ...snapshotReads, trustDomain: roots.TrustDomain };
  const offered = routes.Exports.map((service) => readExport(service, routes, reads));
  const passthroughs = [
    ...routes.Passthroughs.map((route) => toPassthrough(route, reads)),
    ...offered.flatMap((each) => each.passthroughs),
  ];
  const exports = offered.flatMap((each) => each.terminated ?? []);
  const unopened = (refusal: Error | undefined): PeeringPart => {
    if (refusal !== undefined) reads.omissions?.addText(`the gateway needs mesh:write to serve peers: ${refusal.message}`);
    return { passthroughs, exports: [], upstreams: [], leaf: undefined };
  };
  if (exports.length === 0) return unopened(answer.error?.code === 'permission-denied' ? answer.error : undefined);

  const { value, error } = read('ConnectCA.Leaf', { service: gateway, isMeshGateway: true }, options);
  if (error?.code === 'permission-denied') return unopened(error);
  if (value === undefined) return last === undefined ? needed<never>({ value, error }) : unopened(undefined);
  const leaf = { ...value, ServiceURI: meshGatewayUri(roots.TrustDomain, config.datacenter) };
  return { passthroughs, exports, upstreams: exports.map(({ Service }) => upstreamOf(Service)), leaf };
}

/** HTTP ends at the gateway, so that the service's routes apply. TCP passes through. */
function readExport(
  { Service, Consumers }: ExportedService,
  { TrustBundles }: PeeringRoutes,
  reads: PeeringReads,
): { readonly passthroughs: readonly PendingTarget[]; readonly terminated?: GatewayExport } {
  const wanted = upstreamOf(Service);
  const Upstream = upstreamId(wanted);
  const upstream = runToEnd(readUpstreams([wanted], reads)).get(Upstream) ?? reads.last?.Upstreams[Upstream];
  const ServerNames = Consumers.Peers.map((peer) => exportedServiceSni(Service, peer, reads.trustDomain));
  if (upstream === undefined || !isHttpLike(upstream.Chain.Protocol)) {
    return {
      passthroughs: ServerNames.map((name) => (upstream === undefined ? [name, undefined] : resolvedTarget(name, upstream, reads))),
    };
  }
  const Peers = TrustBundles.filter(({ PeerName }) => Consumers.Peers.includes(PeerName));
  return { passthroughs: [], terminated: { Service, Upstream, ServerNames, Peers } };
}

function upstreamOf(Name: string): WantedUpstream {
  return { Name, Datacenter: '', IsQuery: false, Config: {}, gatewayMode: '', isExported: true };
}

/** The first of the resolver's targets that has instances. A chain of TCP is a single resolver. */
function resolvedTarget(serverName: string, { Chain, Endpoints, Unhealthy }: UpstreamSnapshot, reads: SnapshotReads): PendingTarget {
  const start = Chain.Nodes[Chain.StartNode];
  if (start?.Type !== 'resolver') return pendingTarget(serverName, { value: NO_ENDPOINTS }, reads);
  const { Target, Failover, ConnectTimeout } = start.Resolver;
  const chosen = [Target, ...(Failover?.Targets ?? [])].find((id) => Endpoints[id]?.length) ?? Target;
  const value = { healthy: Endpoints[chosen] ?? [], unhealthy: Unhealthy?.[chosen] ?? [] };
  const Name = `exported~${Chain.Targets[Target]?.Name ?? Target}`;
  return pendingTarget(serverName, { value }, reads, {
    Name,
    LoadBalancer: start.LoadBalancer,
    ConnectTimeoutMs: parseDuration(ConnectTimeout) || undefined,
  });
}

function toPassthrough({ SNI, Addresses }: PeeringRoutes['Passthroughs'][number], reads: SnapshotReads): PendingTarget {
  const healthy = [...new Set(Addresses)].flatMap((ID) => {
    const place = parseHostPort(ID);
    return place === undefined ? [] : { ID, Host: place.host, Port: place.port, Service: '', Datacenter: '', Weight: 1 };
  });
  return pendingTarget(SNI, { value: { healthy, unhealthy: [] } }, reads, { IsRemote: true });
}
