import { containsNetwork, networksOf, parseNetwork } from './ip-network.ts';

/** An address of a network interface that is up. */
export interface InterfaceAddress {
  readonly name: string;
  readonly address: string;
  readonly isIpv4: boolean;
  /** The address with its network's prefix length, `address/len`. */
  readonly cidr: string;
  readonly isLoopback: boolean;
  /** The interface's flags: `broadcast`, `loopback`, `pointtopoint`, `multicast`. When absent, the usual ones of its kind apply. */
  readonly flags?: readonly string[];
  readonly index?: number;
  readonly mtu?: number;
  /** True when the interface has no carrier. Templates find its address, but an agent does not advertise it by default. */
  readonly isIdle?: boolean;
  /** True when the default route uses this interface. */
  readonly hasDefaultRoute?: boolean;
}

/** Lists the addresses of this machine. Tests provide their own. */
export type ListInterfaces = () => readonly InterfaceAddress[];

/** The networks of IPv4 addresses that an agent advertises by default (RFC 1918, 6598, 3927, 6890, 5737 and 1122). */
const PRIVATE_IPV4 = networksOf(
  '10.0.0.0/8 100.64.0.0/10 127.0.0.0/8 169.254.0.0/16 172.16.0.0/12 192.0.0.0/24 192.0.2.0/24 192.168.0.0/16',
);
/** The IPv6 networks that are not public (RFC 4291, 4193, 3879 and 3849). */
const PRIVATE_IPV6 = networksOf('::1/128 fe80::/10 fc00::/7 fec0::/10 2001:db8::/32');
const UNIQUE_LOCAL_IPV6 = networksOf('fc00::/7');

/**
 * The addresses that an agent bound to every address can advertise: private IPv4 addresses, and loopback addresses only when the machine
 * has no others.
 */
export function privateIpv4Of(interfaces: readonly InterfaceAddress[]): readonly string[] {
  const external = interfaces.filter(({ isLoopback, isIdle = false }) => !isLoopback && !isIdle);
  const candidates = external.length > 0 ? external : interfaces.filter(({ isLoopback }) => isLoopback);
  return candidates.filter(({ address, isIpv4 }) => isIpv4 && isIn(PRIVATE_IPV4, address)).map(({ address }) => address);
}

/** The addresses that an agent bound to `::` can advertise: public IPv6 addresses. */
export function publicIpv6Of(interfaces: readonly InterfaceAddress[]): readonly string[] {
  return interfaces
    .filter(({ address, isIpv4, isIdle = false }) => !isIpv4 && !isIdle && !isIn(PRIVATE_IPV6, address))
    .map(({ address }) => address);
}

/** The addresses that an agent can advertise on a machine without IPv4: its unique local IPv6 addresses, which are private. */
export function ipv6OnlyAddressesOf(interfaces: readonly InterfaceAddress[]): readonly string[] {
  const external = interfaces.filter(({ isLoopback, isIdle = false }) => !isLoopback && !isIdle);
  if (external.some(({ isIpv4 }) => isIpv4)) return [];
  return external.map(({ address }) => address).filter((address) => isIn(UNIQUE_LOCAL_IPV6, address));
}

function isIn(networks: ReturnType<typeof networksOf>, address: string): boolean {
  const parsed = parseNetwork(address);
  return parsed !== undefined && networks.some((network) => containsNetwork(network, parsed));
}
