import { isIP } from 'node:net';
import type { CheckServiceNode, DiscoveryChain, ExposePath } from '@lictor/protocol';
import { type InterceptedAddresses, isSameName, type ProxySnapshot, type SidecarSnapshot, upstreamId } from '@lictor/protocol/internal';
import { type CompletedProxy, hasVirtualIp } from './implied-upstreams.ts';
import type { SnapshotReads } from './reads.ts';

/** An upstream's claim to an IP address. The highest rank wins. */
interface Claim extends Omit<InterceptedAddresses, 'Addresses'> {
  readonly address: string;
  readonly rank: number;
}

/** The built-in proxy has neither transparent mode nor extensions, so it needs only the exposed checks. */
export function builtInSidecar(ExposedChecks: readonly ExposePath[], { config }: SnapshotReads): SidecarSnapshot {
  return { ExposedChecks, AgentAddress: config.advertiseAddress, Intercepted: [], Destinations: [], TerminatedUpstreams: [] };
}

export function readSidecar(
  { Proxy, allowed }: CompletedProxy,
  upstreams: ProxySnapshot['Upstreams'],
  ExposedChecks: readonly ExposePath[],
  reads: SnapshotReads,
): SidecarSnapshot {
  const intercepted = Proxy.Mode === 'transparent' ? Proxy.Upstreams.filter(hasVirtualIp) : [];
  const claims = intercepted.flatMap(({ DestinationName: Name, DestinationPeer: Peer }) => {
    const id = upstreamId({ Name, Datacenter: '', IsQuery: false, Peer });
    const chain = upstreams[id]?.Chain;
    return chain === undefined ? [] : claimsOf(id, chain, Peer === '' ? readInstances(chain, reads) : []);
  });
  const terminated = Object.entries(upstreams).filter(
    ([, { Chain }]) => Chain.EnvoyExtensions && readInstances(Chain, reads).some(({ Service }) => Service.Kind === 'terminating-gateway'),
  );
  return {
    ExposedChecks,
    AgentAddress: reads.config.advertiseAddress,
    Intercepted: settleClaims(claims),
    Destinations: allowed.filter(({ Destination }) => Destination !== undefined),
    TerminatedUpstreams: terminated.map(([id]) => id),
  };
}

/** The instances in any state of health. For a service without subsets, this is the cache entry that its endpoints already use. */
function readInstances(
  { ServiceName: service, Datacenter: datacenter }: DiscoveryChain,
  { read, token }: SnapshotReads,
): readonly CheckServiceNode[] {
  return read('Health.ServiceNodes', { service, connect: true, filter: '' }, { token, datacenter }).value ?? [];
}

/** No registration can take an address that the servers have assigned. Among registrations the newest wins, because schedulers reuse addresses. */
function claimsOf(Upstream: string, chain: DiscoveryChain, instances: readonly CheckServiceNode[]): readonly Claim[] {
  const assigned = [...(chain.AutoVirtualIPs ?? []), ...(chain.ManualVirtualIPs ?? [])];
  const claims = assigned.map((address) => ({ Upstream, IsDirect: false, address, rank: Number.POSITIVE_INFINITY }));
  const areAllDirect = Object.values(chain.Targets).some(
    ({ Service, TransparentProxy }) => isSameName(Service, chain.ServiceName) && TransparentProxy.DialedDirectly,
  );
  for (const { Node, Service } of instances) {
    if (Service.Kind === 'terminating-gateway') continue;
    const { TaggedAddresses, Proxy, Address, ModifyIndex: rank } = Service;
    if (TaggedAddresses?.virtual) claims.push({ Upstream, IsDirect: false, address: TaggedAddresses.virtual.Address, rank });
    if (areAllDirect || Proxy.TransparentProxy.DialedDirectly)
      claims.push({ Upstream, IsDirect: true, address: Address || Node.Address, rank });
  }
  return claims.filter(({ address }) => isIP(address) !== 0);
}

function settleClaims(claims: readonly Claim[]): readonly InterceptedAddresses[] {
  const winners = new Map<string, Claim>();
  for (const claim of claims) if (claim.rank > (winners.get(claim.address)?.rank ?? -1)) winners.set(claim.address, claim);
  const groups = Map.groupBy(winners.values(), ({ Upstream, IsDirect }) => `${IsDirect}/${Upstream}`);
  return [...groups.values()].map((group) => ({
    Upstream: group[0]!.Upstream,
    IsDirect: group[0]!.IsDirect,
    Addresses: group.map(({ address }) => address),
  }));
}
