import { parseHostPort, runToEnd } from '@lictor/base';
import { isHttpLike, meshGatewayUri } from '@lictor/mesh/internal';
import {
  type ExportedService,
  exportedServiceSni,
  type GatewayExport,
  type IssuedCert,
  parseDuration,
  type PeeringRoutes,
  upstreamId,
  type UpstreamSnapshot,
} from '@lictor/protocol/internal';
import { NO_ENDPOINTS } from './endpoints.ts';
import { type NamedTarget, namedTarget } from './gateway-targets.ts';
import { allReady, PENDING, type ReadResult, ready, readyOrFallback, readyOrThrow, type SnapshotReads, valueOr } from './reads.ts';
import { readUpstreams, type WantedUpstream } from './upstreams.ts';

/** The targets and exported services with which a mesh gateway serves peers. */
export interface PeeringPart {
  readonly passthroughs: readonly NamedTarget[];
  readonly exports: readonly GatewayExport[];
  /** The chains of `exports`. */
  readonly upstreams: readonly WantedUpstream[];
  /** The leaf with the identity that all mesh gateways share. Undefined without `exports`. */
  readonly leaf: IssuedCert | undefined;
}

type PeeringReads = SnapshotReads & { readonly trustDomain: string };

const NO_ROUTES: PeeringRoutes = { TrustBundles: [], Exports: [], Passthroughs: [] };

export function readPeeringPart(gateway: string, snapshotReads: SnapshotReads): ReadResult<PeeringPart> {
  const { read, token, config, last } = snapshotReads;
  const options = { token, datacenter: config.datacenter };
  const answer = read('Peering.Routes', {}, options);
  const answers = allReady({ roots: readyOrThrow(read('ConnectCA.Roots', {}, options)), routes: readyOrFallback(answer, NO_ROUTES) });
  if (answers.state === 'pending') return PENDING;
  const { roots, routes } = answers.value;
  const reads = { ...snapshotReads, trustDomain: roots.TrustDomain };
  const offered = routes.Exports.map((service) => readExport(service, routes, reads));
  const passthroughs = [
    ...routes.Passthroughs.map((route) => toPassthrough(route, reads)),
    ...offered.flatMap((each) => each.passthroughs),
  ];
  const exports = offered.flatMap((each) => each.terminated ?? []);
  const withoutExports = (denial?: Error): ReadResult<PeeringPart> => {
    if (denial !== undefined) reads.omissions?.addText(`the gateway needs mesh:write to serve peers: ${denial.message}`);
    return ready({ passthroughs, exports: [], upstreams: [], leaf: undefined });
  };
  if (exports.length === 0) return withoutExports(answer.error?.code === 'permission-denied' ? answer.error : undefined);

  const { value, error } = read('ConnectCA.Leaf', { service: gateway, isMeshGateway: true }, options);
  if (error?.code === 'permission-denied') return withoutExports(error);
  // Only the first snapshot waits for the leaf, so that a new export does not delay the other targets.
  if (value === undefined) return last === undefined ? readyOrThrow<never>({ value, error }) : withoutExports();
  const leaf = { ...value, ServiceURI: meshGatewayUri(roots.TrustDomain, config.datacenter) };
  return ready({ passthroughs, exports, upstreams: exports.map(({ Service }) => upstreamOf(Service)), leaf });
}

/** The gateway terminates TLS for an HTTP service, so that the service's routes apply. It passes TCP through. */
function readExport(
  { Service, Consumers }: ExportedService,
  { TrustBundles }: PeeringRoutes,
  reads: PeeringReads,
): { readonly passthroughs: readonly NamedTarget[]; readonly terminated?: GatewayExport } {
  const wanted = upstreamOf(Service);
  const Upstream = upstreamId(wanted);
  const upstream = valueOr(runToEnd(readUpstreams([wanted], reads)).get(Upstream) ?? PENDING, reads.last?.Upstreams[Upstream]);
  const ServerNames = Consumers.Peers.map((peer) => exportedServiceSni(Service, peer, reads.trustDomain));
  if (upstream === undefined || !isHttpLike(upstream.Chain.Protocol)) {
    return {
      passthroughs: ServerNames.map((name) => (upstream === undefined ? [name, PENDING] : resolvedTarget(name, upstream, reads))),
    };
  }
  const Peers = TrustBundles.filter(({ PeerName }) => Consumers.Peers.includes(PeerName));
  return { passthroughs: [], terminated: { Service, Upstream, ServerNames, Peers } };
}

function upstreamOf(Name: string): WantedUpstream {
  return { Name, Datacenter: '', IsQuery: false, Config: {}, gatewayMode: '', isExported: true };
}

/** The first of the resolver's targets that has instances. A chain of TCP is a single resolver. */
function resolvedTarget(serverName: string, { Chain, Endpoints, Unhealthy }: UpstreamSnapshot, reads: SnapshotReads): NamedTarget {
  const start = Chain.Nodes[Chain.StartNode];
  if (start?.Type !== 'resolver') return namedTarget(serverName, { value: NO_ENDPOINTS }, reads);
  const { Target, Failover, ConnectTimeout } = start.Resolver;
  const chosen = [Target, ...(Failover?.Targets ?? [])].find((id) => Endpoints[id]?.length) ?? Target;
  const value = { healthy: Endpoints[chosen] ?? [], unhealthy: Unhealthy?.[chosen] ?? [] };
  const Name = `exported~${Chain.Targets[Target]?.Name ?? Target}`;
  return namedTarget(serverName, { value }, reads, {
    Name,
    LoadBalancer: start.LoadBalancer,
    ConnectTimeoutMs: parseDuration(ConnectTimeout) || undefined,
  });
}

function toPassthrough({ SNI, Addresses }: PeeringRoutes['Passthroughs'][number], reads: SnapshotReads): NamedTarget {
  const healthy = [...new Set(Addresses)].flatMap((ID) => {
    const place = parseHostPort(ID);
    return place === undefined ? [] : { ID, Host: place.host, Port: place.port, Service: '', Datacenter: '', Weight: 1 };
  });
  return namedTarget(SNI, { value: { healthy, unhealthy: [] } }, reads, { IsRemote: true });
}
