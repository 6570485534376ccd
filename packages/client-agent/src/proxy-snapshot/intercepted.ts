import { isIP } from 'node:net';
import { joinHostPort } from '@lictor/base';
import { canonicalHost } from '@lictor/mesh/internal';
import type { CheckServiceNode, DiscoveryChain } from '@lictor/protocol';
import { type InterceptedPort, isSameName, type SidecarSnapshot } from '@lictor/protocol/internal';

/** An upstream of a transparent proxy, with its instances in any state of health. */
export interface Claimant {
  readonly id: string;
  readonly chain: DiscoveryChain;
  readonly instances: readonly CheckServiceNode[];
}

/** An upstream's claim to an IP address, or to one port of it. The highest rank wins. */
interface Claim {
  readonly Upstream: string;
  readonly IsDirect: boolean;
  readonly Address: string;
  /** 0 claims all ports. */
  readonly Port: number;
  readonly rank: number;
}

/** The meta of a service that stands for a further port of a Kubernetes Service, whose address it shares with the service of the first port. */
const EXTRA_PORT_META = 'k8s-extra-port';
/** The rank of an address that the servers have assigned. A registration has its index, so the newest wins, because schedulers reuse addresses. */
const ASSIGNED = Number.POSITIVE_INFINITY;

/** Decides which upstream gets each address. A port is listed only where it leads elsewhere than the rest of its address. */
export function settleIntercepted(claimants: readonly Claimant[]): Required<Pick<SidecarSnapshot, 'Intercepted' | 'InterceptedPorts'>> {
  const winners = new Map<string, Claim>();
  for (const claim of claimants.flatMap(claimsOf)) {
    const key = joinHostPort(claim.Address, claim.Port);
    if (claim.rank > (winners.get(key)?.rank ?? -1)) winners.set(key, claim);
  }
  const automatic = new Set(claimants.flatMap(({ chain }) => chain.AutoVirtualIPs ?? []));
  const isException = ({ Upstream, Address }: InterceptedPort): boolean => {
    const whole = winners.get(joinHostPort(Address, 0));
    return !automatic.has(Address) && (whole?.Upstream !== Upstream || whole.IsDirect);
  };
  const { addresses = [], ports = [] } = Object.groupBy(winners.values(), ({ Port }) => (Port === 0 ? 'addresses' : 'ports'));
  const groups = Map.groupBy(addresses, ({ Upstream, IsDirect }) => `${IsDirect}/${Upstream}`);
  return {
    Intercepted: [...groups.values()].map((group) => ({
      Upstream: group[0]!.Upstream,
      IsDirect: group[0]!.IsDirect,
      Addresses: group.map(({ Address }) => Address),
    })),
    InterceptedPorts: ports.filter(isException).map(({ Upstream, Address, Port }) => ({ Upstream, Address, Port })),
  };
}

function claimsOf({ id: Upstream, chain, instances }: Claimant): readonly Claim[] {
  const assigned = new Set([...(chain.AutoVirtualIPs ?? []), ...(chain.ManualVirtualIPs ?? [])].map(canonicalHost));
  const claims: Claim[] = [];
  const claim = (address: string, Port: number, rank: number, IsDirect = false): void => {
    const Address = canonicalHost(address);
    if (isIP(Address) !== 0) claims.push({ Upstream, IsDirect, Address, Port, rank: assigned.has(Address) && !IsDirect ? ASSIGNED : rank });
  };
  for (const address of assigned) claim(address, 0, ASSIGNED);
  const areAllDirect = Object.values(chain.Targets).some(
    ({ Service, TransparentProxy }) => isSameName(Service, chain.ServiceName) && TransparentProxy.DialedDirectly,
  );
  for (const { Node, Service } of instances) {
    if (Service.Kind === 'terminating-gateway') continue;
    const { TaggedAddresses, Proxy, Address, Meta, ModifyIndex: rank } = Service;
    const virtual = TaggedAddresses?.virtual;
    if (virtual !== undefined && virtual.Port > 0) claim(virtual.Address, virtual.Port, rank);
    // A caller that may not call the first port's service must not reach this one in its place.
    if (Meta?.[EXTRA_PORT_META] === 'true') continue;
    if (virtual !== undefined) claim(virtual.Address, 0, rank);
    if (areAllDirect || Proxy.TransparentProxy.DialedDirectly) claim(Address || Node.Address, 0, rank, true);
  }
  return claims;
}
