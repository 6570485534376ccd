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

function readTarget(
  { Service, Subset, Datacenter, Peer }: ChainTarget,
  { read, token, config }: UpstreamReads,
): Outcome<readonly MeshEndpoint[]> {
  if (Peer !== undefined) return { value: [] };
  const query = { service: Service, connect: true, filter: Subset.Filter ?? '', passingOnly: Subset.OnlyPassing ?? false };
  const datacenter = Datacenter ?? config.datacenter;
  const { value, error } = read('Health.ServiceNodes', query, { token, datacenter });
  return { value: value && endpointsOf(translateCheckedInstances(config, datacenter, value), Service), error };
}

function readQuery({ Service, Datacenter }: ChainTarget, { read, token, config }: UpstreamReads): Outcome<readonly MeshEndpoint[]> {
  const { nodeName, datacenter } = config;
  const query = { idOrName: Service, limit: 0, connect: true, near: '', ip: '', agent: { node: nodeName, datacenter, segment: '' } };
  const { value, error } = read('PreparedQuery.Execute', query, { token, datacenter: Datacenter ?? datacenter });
  return error?.code === 'not-found'
    ? { value: [] }
    : { value: value && endpointsOf(translateCheckedInstances(config, value.Datacenter, value.Nodes)), error };
}
