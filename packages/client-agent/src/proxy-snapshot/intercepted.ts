import { isIP } from 'node:net';
import { joinHostPort } from '@lictor/base';
import { canonicalHost, INTERCEPT_TAGS, PARTLY_MESHED_META } from '@lictor/mesh/internal';
import {
  type CheckServiceNode,
  type DiscoveryChain,
  type InterceptedPort,
  isSameName,
  type ServiceAddress,
  type SidecarSnapshot,
  upstreamId,
} from '@lictor/protocol/internal';

/** An upstream of a transparent proxy, with its instances in any state of health. */
export interface InterceptedUpstream {
  readonly id: string;
  readonly chain: DiscoveryChain;
  readonly instances: readonly CheckServiceNode[];
  /** Whether the service is permissive, and the caller may make calls out of the mesh. */
  readonly allowsPlaintext?: boolean;
}

/** An upstream's claim to one port of an IP address, or with the port 0 to all of them. The highest rank wins. */
interface Claim extends InterceptedPort {
  readonly IsDirect: boolean;
  readonly rank: number;
}

/** The meta of a service that stands for a further port of a Kubernetes Service, whose address it shares with the service of the first port. */
const EXTRA_PORT_META = 'k8s-extra-port';
/** The rank of an address that the servers have assigned. A registration has its index, so the newest wins, because schedulers reuse addresses. */
const ASSIGNED = Number.POSITIVE_INFINITY;
/** The rank of a port that is claimed for another service. That service wins it when it is an upstream. */
const ON_BEHALF = -1;
const MAX_PORT = 65_535;

/** Decides which upstream gets each address. A port is listed only where it leads elsewhere than the rest of its address. */
export function assignInterceptedAddresses(
  upstreams: readonly InterceptedUpstream[],
): Required<Pick<SidecarSnapshot, 'Intercepted' | 'InterceptedPorts'>> {
  const direct = new Set(upstreams.flatMap(dialedDirectly).map(addressOf));
  const manual = new Set(upstreams.flatMap(({ chain }) => chain.ManualVirtualIPs ?? []).map(canonicalHost));
  const winners = new Map<string, Claim>();
  const claimsOf = (each: InterceptedUpstream) => [...virtualClaims(each, manual), ...directClaims(each, direct), ...portClaims(each)];
  for (const claim of withoutPartlyMeshed(upstreams.flatMap(claimsOf), upstreams)) {
    if (isIP(claim.Address) === 0) continue;
    const key = joinHostPort(claim.Address, claim.Port);
    if (claim.rank > (winners.get(key)?.rank ?? Number.NEGATIVE_INFINITY)) winners.set(key, claim);
  }
  const automatic = new Set(upstreams.flatMap(({ chain }) => chain.AutoVirtualIPs ?? []));
  // A further port of a Service can take a port of a manual virtual IP, but none of an automatic one.
  const isException = ({ Upstream, Address, IsDirect }: Claim): boolean => {
    const whole = winners.get(joinHostPort(Address, 0));
    return !automatic.has(Address) && (whole?.Upstream !== Upstream || whole.IsDirect || IsDirect);
  };
  const { addresses = [], ports = [] } = Object.groupBy(winners.values(), ({ Port }) => (Port === 0 ? 'addresses' : 'ports'));
  const groups = Map.groupBy(addresses, ({ Upstream, IsDirect }) => `${IsDirect}/${Upstream}`);
  return {
    Intercepted: [...groups.values()].map((group) => ({
      Upstream: group[0]!.Upstream,
      IsDirect: group[0]!.IsDirect,
      Addresses: group.map(({ Address }) => Address),
    })),
    InterceptedPorts: ports.filter(isException).map(({ IsDirect: _isDirect, rank: _rank, ...port }) => port),
  };
}

/**
 * Leaves an address to the platform's own balancing while some of its instances have no sidecar, so that those keep their share. That needs
 * all services of the address to accept plain text, and to have no routing that their callers would skip.
 */
function withoutPartlyMeshed(claims: readonly Claim[], upstreams: readonly InterceptedUpstream[]): readonly Claim[] {
  const permissive = upstreams.filter(({ allowsPlaintext, chain }) => allowsPlaintext === true && chain.Default === true);
  const tagged = taggedAddresses(
    permissive.flatMap(({ instances }) => instances).filter(({ Service }) => Service.Meta?.[PARTLY_MESHED_META]),
  );
  const open = new Set(tagged.flatMap(({ tag, address }) => (INTERCEPT_TAGS.isVirtual(tag) ? canonicalHost(address.Address) : [])));
  if (open.size === 0) return claims;
  const ids = new Set(permissive.map(({ id }) => id));
  for (const { Address, Upstream } of claims) if (!ids.has(Upstream)) open.delete(Address);
  return claims.filter(({ Address }) => !open.has(Address));
}

/** @param manual the manual virtual IPs of all upstreams */
function virtualClaims({ id: Upstream, chain, instances }: InterceptedUpstream, manual: ReadonlySet<string>): readonly Claim[] {
  const assigned = new Set([...(chain.AutoVirtualIPs ?? []), ...(chain.ManualVirtualIPs ?? [])].map(canonicalHost));
  const virtuals = taggedAddresses(instances).filter(({ tag }) => INTERCEPT_TAGS.isVirtual(tag));
  const tagged = virtuals.flatMap(({ Service, address: virtual }) => {
    const Address = canonicalHost(virtual.Address);
    // The holder of a manual address may be a splitter without instances, which its callers must not bypass.
    if (manual.has(Address) && !assigned.has(Address) && !isExtraPort(Service)) return [];
    const rank = assigned.has(Address) ? ASSIGNED : Service.ModifyIndex;
    // A further port never gets the whole address, or a caller that may not call the first port's service would reach this one in its place.
    const ports = isExtraPort(Service) ? [virtual.Port].filter(Boolean) : [0, virtual.Port];
    return ports.map((Port) => ({ Address, Port, rank }));
  });
  const all = [...assigned.values().map((Address) => ({ Address, Port: 0, rank: ASSIGNED })), ...tagged];
  return all.map((claim) => ({ ...claim, Upstream, IsDirect: false }));
}

/**
 * The firewall of a pod leads all its ports to the first sidecar, so the sidecar of a further port has to be dialled at its own port.
 * @param direct the addresses at which any upstream is dialled directly
 */
function directClaims(upstream: InterceptedUpstream, direct: ReadonlySet<string>): readonly Claim[] {
  const claimOf = (instance: CheckServiceNode): Claim => {
    return { Upstream: upstream.id, IsDirect: true, Address: addressOf(instance), Port: 0, rank: instance.Service.ModifyIndex };
  };
  const first = dialedDirectly(upstream).filter(({ Service }) => !isExtraPort(Service));
  const further = upstream.instances
    .filter((instance) => isExtraPort(instance.Service) && direct.has(addressOf(instance)))
    .map((instance) => ({ ...claimOf(instance), Port: instance.Service.Proxy.LocalServicePort, SidecarPort: instance.Service.Port }));
  return [...first.map(claimOf), ...further.filter(({ Port, SidecarPort }) => isPort(Port) && isPort(SidecarPort))];
}

/** Returns the claims of tagged addresses to single ports: those of the instances themselves, and those of their siblings. */
function portClaims({ id, instances }: InterceptedUpstream): readonly Claim[] {
  return taggedAddresses(instances).flatMap(({ Service, tag, address }): Claim | [] => {
    const place = { Address: canonicalHost(address.Address), Port: address.Port };
    const Name = INTERCEPT_TAGS.siblingOf(tag);
    if (!isPort(place.Port)) return [];
    if (Name !== undefined)
      return { ...place, Upstream: upstreamId({ Name, Datacenter: '', IsQuery: false }), IsDirect: false, rank: ON_BEHALF };
    // An instance may attract only the connections to its own address, because the caller dials its sidecar there.
    const isOwn = tag === INTERCEPT_TAGS.direct && place.Address === canonicalHost(Service.Address) && isPort(Service.Port);
    return isOwn ? { ...place, Upstream: id, IsDirect: true, SidecarPort: Service.Port, rank: Service.ModifyIndex } : [];
  });
}

function taggedAddresses(instances: readonly CheckServiceNode[]) {
  return instances
    .filter(isInMesh)
    .flatMap(({ Service }) =>
      Object.entries<ServiceAddress>(Service.TaggedAddresses ?? {}).map(([tag, address]) => ({ Service, tag, address })),
    );
}

function dialedDirectly({ chain, instances }: InterceptedUpstream): readonly CheckServiceNode[] {
  const areAllDirect = Object.values(chain.Targets).some(
    ({ Service, TransparentProxy }) => isSameName(Service, chain.ServiceName) && TransparentProxy.DialedDirectly,
  );
  return instances.filter(isInMesh).filter(({ Service }) => areAllDirect || Service.Proxy.TransparentProxy.DialedDirectly);
}

function addressOf({ Node, Service }: CheckServiceNode): string {
  return canonicalHost(Service.Address || Node.Address);
}

function isInMesh({ Service }: CheckServiceNode): boolean {
  return Service.Kind !== 'terminating-gateway';
}

function isExtraPort({ Meta }: CheckServiceNode['Service']): boolean {
  return Meta?.[EXTRA_PORT_META] === 'true';
}

/** The catalog accepts any number as a port, and Envoy would reject all clusters of an update for one that is none. */
function isPort(port: number): boolean {
  return port >= 1 && port <= MAX_PORT;
}
