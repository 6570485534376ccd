import { parseHostPortOr, type Steps } from '@lictor/base';
import { CLIENT_CERT_HEADER, compileChain, translateCheckedInstances, wantsGateway } from '@lictor/mesh/internal';
import {
  type BackendSettings,
  type ChainOverrides,
  type ChainTarget,
  type DiscoveryChain,
  type ImportedService,
  type MeshEndpoint,
  type PreparedQueryResult,
  upstreamId,
  type UpstreamName,
  type UpstreamSnapshot,
} from '@lictor/protocol/internal';
import { type EndpointsByHealth, endpointsOf, mapEndpoints, NO_ENDPOINTS, pinEndpoint } from './endpoints.ts';
import { readImportedChain, readImportedTarget } from './imported-targets.ts';
import { readMeshInstances } from './instances.ts';
import { gatewaysFor, readMeshGateways } from './mesh-gateway.ts';
import { isUnanswered, mapReady, type Outcome, PENDING, type ReadResult, ready, type SnapshotReads, valueOr } from './reads.ts';

/** An upstream with its settings, merged with central configuration. */
export interface WantedUpstream extends UpstreamName {
  readonly Config: UpstreamSnapshot['Config'];
  readonly gatewayMode: string;
  /** The service is exported to peers. Peering is not transitive, so its targets in other peers get no endpoints. */
  readonly isExported?: boolean;
  readonly Backend?: BackendSettings;
}

interface UpstreamReads extends SnapshotReads {
  readonly trustDomain: string;
  /** Tells this caller from the others. Without it session affinity is ignored, as for a gateway, which has many clients. */
  readonly affinityKey?: string;
}

/** Reads the upstreams, and the services that mirror them, by `upstreamId`. */
export function* readUpstreams(wanted: readonly WantedUpstream[], reads: UpstreamReads): Steps<Map<string, ReadResult<UpstreamSnapshot>>> {
  const upstreams = new Map<string, ReadResult<UpstreamSnapshot>>();
  const mirrors: WantedUpstream[] = [];
  for (const upstream of wanted) {
    yield;
    const id = upstreamId(upstream);
    // Each build of a gateway has its own omissions, so nothing is reused that would have to report one.
    const result = reads.reuse(id, [upstream, reads.trustDomain, reads.config, reads.omissions], () =>
      upstream.Backend === undefined ? readUpstream(upstream, reads) : readBackend(upstream, upstream.Backend, reads),
    );
    const Name = upstream.Config['mirror_service'] ?? valueOr(result, undefined)?.Chain.ServiceMeta?.['lictor-mirror-service'];
    const mirror = typeof Name === 'string' && Name !== '' ? { ...upstream, Name, IsQuery: false, Config: {} } : undefined;
    if (mirror !== undefined) mirrors.push(mirror);
    upstreams.set(id, mirror === undefined ? result : mapReady(result, (snapshot) => ({ ...snapshot, Mirror: upstreamId(mirror) })));
  }
  for (const mirror of mirrors) if (!upstreams.has(upstreamId(mirror))) upstreams.set(upstreamId(mirror), readUpstream(mirror, reads));
  return upstreams;
}

function readBackend(wanted: WantedUpstream, Backend: BackendSettings, reads: UpstreamReads): ReadResult<UpstreamSnapshot> {
  const { Service, Address } = Backend;
  const upstream = { ...wanted, Name: Service };
  if (Address === '') return mapReady(readUpstream(upstream, reads), (snapshot) => ({ ...snapshot, Backend }));
  const Chain = plainChain({ ...upstream, gatewayMode: '' }, reads);
  const { host: Host, port: Port } = parseHostPortOr(Address, 0);
  const endpoint = { ID: Address, Host, Port, Service, Datacenter: Chain.Datacenter, Weight: 1 };
  const Endpoints = Object.fromEntries(Object.keys(Chain.Targets).map((id) => [id, [endpoint]]));
  return ready({ Config: upstream.Config, Mirror: '', Error: '', Chain, Endpoints, Backend });
}

function readUpstream(upstream: WantedUpstream, reads: UpstreamReads): ReadResult<UpstreamSnapshot> {
  const { value: Chain, error } = readChain(upstream, reads);
  const own = { Config: upstream.Config, Mirror: '' };
  if (error?.code === 'permission-denied') reads.omissions?.add(`the service ${upstream.Name}`, 'service:read for it');
  if (Chain === undefined)
    return error === undefined ? PENDING : ready({ ...own, Chain: plainChain(upstream, reads), Endpoints: {}, Error: error.message });
  const targets = Object.values(Chain.Targets).map((target) => ({
    id: target.ID,
    ...readEndpoints(upstream, target, reads),
  }));
  if (targets.some(isUnanswered)) return PENDING;
  const failed = targets.filter(({ value }) => value === undefined);
  const Endpoints = Object.fromEntries(targets.map(({ id, value = NO_ENDPOINTS }) => [id, value.healthy]));
  const unhealthy = targets.flatMap(({ id, value }) => (value?.unhealthy.length ? [[id, value.unhealthy] as const] : []));
  const imports = targets.flatMap(({ id, imported }) => (imported === undefined ? [] : [[id, imported] as const]));
  return ready({
    ...own,
    Chain: upstream.isExported === true ? withoutClientCertEdits(Chain) : Chain,
    Endpoints,
    ...(reads.isEnvoy === true && unhealthy.length > 0 && { Unhealthy: Object.fromEntries(unhealthy) }),
    ...(imports.length > 0 && { Imports: Object.fromEntries(imports) }),
    Error: failed.map((target) => `${target.id}: ${target.error?.message}`).join('; '),
  });
}

function readChain(upstream: WantedUpstream, reads: UpstreamReads): Outcome<DiscoveryChain> {
  if (upstream.Peer) return readImportedChain(upstream.Name, upstream.Peer, overridesOf(upstream), reads);
  if (upstream.IsQuery) return { value: plainChain(upstream, reads) };
  const request = { service: upstream.Name, compileDatacenter: upstream.Datacenter, overrides: overridesOf(upstream) };
  const outcome = reads.read('DiscoveryChain.Get', request, { token: reads.token });
  // Servers of the first release do not know the method, and their proxies called the service itself.
  return outcome.value === undefined && outcome.error?.code === 'invalid-argument' ? { value: plainChain(upstream, reads) } : outcome;
}

/** The chain that a service has when no config entry applies to it. */
function plainChain(upstream: WantedUpstream, { config, trustDomain }: UpstreamReads): DiscoveryChain {
  const place = { service: upstream.Name, datacenter: upstream.Datacenter || config.datacenter, trustDomain };
  return compileChain({ ...place, overrides: overridesOf(upstream), lookUp: () => undefined });
}

/** Sidecars trust the caller's identity in a mesh gateway's XFCC header, so a router or splitter must not be able to set that header. */
function withoutClientCertEdits(chain: DiscoveryChain): DiscoveryChain {
  const text = JSON.stringify(chain.Nodes, (key, value: unknown) => (key.toLowerCase() === CLIENT_CERT_HEADER ? undefined : value));
  return { ...chain, Nodes: JSON.parse(text) as DiscoveryChain['Nodes'] };
}

function overridesOf({ Config: { protocol, connect_timeout_ms: timeout }, gatewayMode }: WantedUpstream): ChainOverrides {
  return {
    OverrideMeshGateway: { Mode: gatewayMode },
    OverrideProtocol: typeof protocol === 'string' ? protocol.toLowerCase() : '',
    OverrideConnectTimeout: typeof timeout !== 'object' && Number.isSafeInteger(Number(timeout)) ? Number(timeout) : 0,
  };
}

function readEndpoints(
  upstream: WantedUpstream,
  target: ChainTarget,
  reads: UpstreamReads,
): Outcome<EndpointsByHealth> & { readonly imported?: ImportedService } {
  if (target.Peer !== undefined) return upstream.isExported === true ? { value: NO_ENDPOINTS } : readImportedTarget(target, reads);
  if (upstream.IsQuery) return readQuery(target, reads);
  const outcome = readTarget(target, reads);
  if (outcome.value?.hasAffinity !== true || reads.affinityKey === undefined) return outcome;
  return { value: pinEndpoint(outcome.value, reads.affinityKey, reads.last?.Upstreams[upstreamId(upstream)]?.Endpoints[target.ID]) };
}

function readTarget(target: ChainTarget, reads: UpstreamReads): Outcome<EndpointsByHealth> {
  const own = reads.config.datacenter;
  const { Service, Subset, Datacenter = own, MeshGateway, SNI: ServerName = '' } = target;
  const { value, error, hasGateways } = readMeshInstances({ service: Service, datacenter: Datacenter, subset: Subset }, reads);
  const gateways = wantsGateway(target, own) ? readMeshGateways(MeshGateway.Mode === 'local' ? own : Datacenter, reads) : undefined;
  if (value === undefined) return { value, error };
  const named = (endpoint: MeshEndpoint): MeshEndpoint => ({ ...endpoint, Service, Datacenter, ServerName });
  // Where no mesh gateway is registered the call goes directly, as in the first release.
  if (gateways?.isRegistered !== true) return { value: target.External === true || hasGateways ? mapEndpoints(value, named) : value };
  const through = gatewaysFor(gateways, value);
  return { value: through.value && mapEndpoints(through.value, named), error: through.error };
}

function readQuery(target: ChainTarget, reads: UpstreamReads): Outcome<EndpointsByHealth> {
  const { Service, Datacenter } = target;
  const { read, token, config } = reads;
  const { nodeName, datacenter } = config;
  const query = { idOrName: Service, limit: 0, connect: true, near: '', ip: '', agent: { node: nodeName, datacenter, segment: '' } };
  const options = { token, datacenter: Datacenter ?? datacenter };
  const found = read('PreparedQuery.Execute', query, options).value;
  const dependsOn = found === undefined ? [] : readHealthBehind(found, options.datacenter, reads);
  const { value, error } = read('PreparedQuery.Execute', query, { ...options, dependsOn });
  if (value?.PeerName && value.Nodes.length > 0)
    return readImportedTarget({ ...target, Service: value.Service, Peer: value.PeerName }, reads);
  return error?.code === 'not-found'
    ? { value: NO_ENDPOINTS }
    : { value: value && endpointsOf(translateCheckedInstances(config, value.Datacenter, value.Nodes)), error };
}

/**
 * A prepared query cannot be watched, so it is repeated when the health of its service changes. The service is watched where the query has
 * found it, and in the query's own datacenter, to which the query returns after a failover.
 */
function readHealthBehind(
  { Service, Datacenter, PeerName }: PreparedQueryResult,
  home: string,
  { read, token }: SnapshotReads,
): readonly unknown[] {
  const request = { service: Service, connect: true };
  const atHome = read('Health.ServiceNodes', request, { token, datacenter: home });
  const whereFound = PeerName
    ? read('Health.ServiceNodes', { ...request, peer: PeerName }, { token })
    : read('Health.ServiceNodes', request, { token, datacenter: Datacenter || home });
  return [atHome.value, whereFound.value];
}
