import { BlockList, isIP, isIPv4, isIPv6 } from 'node:net';
import { type HostPort, plainIp } from '@lictor/base';
import { GossipError } from '../errors.ts';
import type { Address } from '../swim/index.ts';

/**
 * Accepts `host`, `host:port`, `[v6]`, `[v6]:port`, or a bare IPv6 address.
 * @throws GossipError `invalid`
 */
export function parseAddress(text: string, defaultPort: number): HostPort {
  // An IPv6 address has at least two colons. Testing for them first spares most starts the compilation of Node's long pattern.
  if (isIPv4(text) || (/:.*:/.test(text) && isIPv6(text))) return { host: text, port: defaultPort };
  const match = /^(?:\[([^\]]+)\]|([^:]+))(?::(\d{1,5}))?$/.exec(text);
  const host = match?.[1] ?? match?.[2];
  const port = match?.[3] === undefined ? defaultPort : Number(match[3]);
  if (host === undefined || port > 65_535 || port < 1) throw new GossipError('invalid', `invalid address: ${text}`);
  return { host, port };
}

/** The networks from which messages are accepted; undefined accepts all. */
export class AllowList {
  readonly #networks: BlockList | undefined;

  /** @throws GossipError `invalid` */
  constructor(cidrs: readonly string[] | undefined) {
    if (cidrs === undefined) return;
    this.#networks = new BlockList();
    for (const cidr of cidrs) addTo(this.#networks, cidr);
  }

  allows(ip: string): boolean {
    if (this.#networks === undefined) return true;
    const plain = plainIp(ip);
    const family = isIP(plain);
    return family !== 0 && this.#networks.check(plain, family === 6 ? 'ipv6' : 'ipv4');
  }

  allowsAddress(address: Address): boolean {
    return this.#networks === undefined || this.allows(parseAddress(address, 1).host);
  }
}

function addTo(networks: BlockList, cidr: string): void {
  const [ip = '', bits = ''] = cidr.split('/');
  const family = isIP(ip);
  const max = family === 6 ? 128 : 32;
  if (family === 0 || !/^\d{1,3}$/.test(bits) || Number(bits) > max) throw new GossipError('invalid', `invalid CIDR: ${cidr}`);
  networks.addSubnet(ip, Number(bits), family === 6 ? 'ipv6' : 'ipv4');
}
