import { compileChain } from '@lictor/mesh';
import {
  type ChainOverrides,
  type ChainTarget,
  type DiscoveryChain,
  type MeshEndpoint,
  type UpstreamName,
  type UpstreamSnapshot,
  upstreamId,
} from '@lictor/protocol';
import { translateCheckedInstances } from '../addresses/translate-results.ts';
import { endpointsOf } from './endpoints.ts';
import { readMeshGateways } from './mesh-gateway.ts';
import type { Outcome, SnapshotReads } from './reads.ts';

/** An upstream with its settings, merged with central configuration. */
export interface WantedUpstream extends UpstreamName {
  readonly Config: UpstreamSnapshot['Config'];
  readonly gatewayMode: string;
}

interface UpstreamReads extends SnapshotReads {
  readonly trustDomain: string;
}

/** Reads the upstreams, and the services that mirror them, by `upstreamId`. One whose answers are still on their way is undefined. */
export function readUpstreams(wanted: readonly WantedUpstream[], reads: UpstreamReads): Map<string, UpstreamSnapshot | undefined> {
  const upstreams = new Map<string, UpstreamSnapshot | undefined>();
  const mirrors: WantedUpstream[] = [];
  for (const upstream of wanted) {
    const snapshot = readUpstream(upstream, reads);
    const Name = upstream.Config['mirror_service'] ?? snapshot?.Chain.ServiceMeta?.['lictor-mirror-service'];
    const mirror = typeof Name === 'string' && Name !== '' ? { ...upstream, Name, IsQuery: false, Config: {} } : undefined;
    if (mirror !== undefined) mirrors.push(mirror);
    upstreams.set(upstreamId(upstream), snapshot && mirror ? { ...snapshot, Mirror: upstreamId(mirror) } : snapshot);
  }
  for (const mirror of mirrors) if (!upstreams.has(upstreamId(mirror))) upstreams.set(upstreamId(mirror), readUpstream(mirror, reads));
  return upstreams;
}

function readUpstream(upstream: WantedUpstream, reads: UpstreamReads): UpstreamSnapshot | undefined {
  const { value: Chain, error } = readChain(upstream, reads);
  const own = { Config: upstream.Config, Mirror: '' };
  if (Chain === undefined) return error && { ...own, Chain: plainChain(upstream, reads), Endpoints: {}, Error: error.message };
  const targets = Object.values(Chain.Targets).map((target) => ({
    id: target.ID,
    ...(upstream.IsQuery ? readQuery : readTarget)(target, reads),
  }));
  const missing = targets.filter(({ value }) => value === undefined);
  if (missing.some((target) => target.error === undefined)) return undefined;
  const Endpoints = Object.fromEntries(targets.map(({ id, value = [] }) => [id, value]));
  return { ...own, Chain, Endpoints, Error: missing.map((target) => `${target.id}: ${target.error?.message}`).join('; ') };
}

function readChain(upstream: WantedUpstream, reads: UpstreamReads): Outcome<DiscoveryChain> {
  if (upstream.IsQuery) return { value: plainChain(upstream, reads) };
  const request = { service: upstream.Name, compileDatacenter: upstream.Datacenter, overrides: overridesOf(upstream) };
  const outcome = reads.read('DiscoveryChain.Get', request, { token: reads.token });
  // Servers of the first release do not know the method, and their proxies called the service itself.
  return outcome.value === undefined && outcome.error?.code === 'invalid-argument' ? { value: plainChain(upstream, reads) } : outcome;
}

/** The chain of a name without config entries. */
function plainChain(upstream: WantedUpstream, { config, trustDomain }: UpstreamReads): DiscoveryChain {
  const place = { service: upstream.Name, datacenter: upstream.Datacenter || config.datacenter, trustDomain };
  return compileChain({ ...place, overrides: overridesOf(upstream), lookUp: () => undefined });
}

function overridesOf({ Config: { protocol, connect_timeout_ms: timeout }, gatewayMode }: WantedUpstream): ChainOverrides {
  return {
    OverrideMeshGateway: { Mode: gatewayMode },
    OverrideProtocol: typeof protocol === 'string' ? protocol.toLowerCase() : '',
    OverrideConnectTimeout: typeof timeout !== 'object' && Number.isSafeInteger(Number(timeout)) ? Number(timeout) : 0,
  };
}

function readTarget(target: ChainTarget, reads: UpstreamReads): Outcome<readonly MeshEndpoint[]> {
  const { read, token, config } = reads;
  const { Service, Subset, Datacenter = config.datacenter, Peer, MeshGateway, SNI: ServerName = '' } = target;
  if (Peer !== undefined) return { value: [] };
  const query = { service: Service, connect: true, filter: Subset.Filter ?? '', passingOnly: Subset.OnlyPassing ?? false };
  const { value, error } = read('Health.ServiceNodes', query, { token, datacenter: Datacenter });
  const wantsGateway = Datacenter !== config.datacenter && (MeshGateway.Mode === 'local' || MeshGateway.Mode === 'remote');
  const gateways = wantsGateway ? readMeshGateways(MeshGateway.Mode === 'local' ? config.datacenter : Datacenter, reads) : undefined;
  if (value === undefined) return { value, error };
  const instances = endpointsOf(translateCheckedInstances(config, Datacenter, value), Service);
  const named = (endpoint: MeshEndpoint): MeshEndpoint => ({ ...endpoint, Service, Datacenter, ServerName });
  // Gateways stand in only for a target that has instances, so that failover still works. Where none is registered the call goes directly, as
  // in the first release.
  if (gateways?.isRegistered === true && instances.length > 0) return { value: gateways.value?.map(named), error: gateways.error };
  const needsName = target.External === true || value.some((instance) => instance.Service.Kind === 'terminating-gateway');
  return { value: needsName ? instances.map(named) : instances };
}

function readQuery({ Service, Datacenter }: ChainTarget, { read, token, config }: UpstreamReads): Outcome<readonly MeshEndpoint[]> {
  const { nodeName, datacenter } = config;
  const query = { idOrName: Service, limit: 0, connect: true, near: '', ip: '', agent: { node: nodeName, datacenter, segment: '' } };
  const { value, error } = read('PreparedQuery.Execute', query, { token, datacenter: Datacenter ?? datacenter });
  return error?.code === 'not-found'
    ? { value: [] }
    : { value: value && endpointsOf(translateCheckedInstances(config, value.Datacenter, value.Nodes)), error };
}
