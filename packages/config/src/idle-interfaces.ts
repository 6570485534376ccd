import { containsNetwork, formatNetwork, parseNetwork } from './sockaddr/ip-network.ts';

/** The texts of Linux's files under /proc/net. */
export interface ProcNet {
  readonly route: string;
  readonly fibTrie: string;
  readonly ifInet6: string;
}

/**
 * The addresses (`address/len`) of an interface that is up without a carrier, such as Docker's bridge without containers: Node leaves them
 * out. /proc/net has no list of IPv4 addresses by interface, so an interface gets the machine's addresses that lie in the networks of its
 * routes.
 */
export function idleAddresses(name: string, { route, fibTrie, ifInet6 }: ProcNet): readonly string[] {
  const own = [...fibTrie.matchAll(/\|-- (\S+)\n\s*\/32 host LOCAL/g)].map(([, address = '']) => address);
  const four = rowsOf(route).flatMap(([device, destination = '', gateway, , , , , mask = '']) => {
    if (device !== name || gateway !== '00000000') return [];
    const prefix = Number.parseInt(mask, 16).toString(2).replaceAll('0', '').length;
    const network = parseNetwork(`${littleEndian(destination)}/${prefix}`);
    return own.flatMap((address) => {
      const found = parseNetwork(`${address}/${prefix}`);
      return prefix > 0 && network !== undefined && found !== undefined && containsNetwork(network, found) ? `${address}/${prefix}` : [];
    });
  });
  const six = rowsOf(ifInet6).flatMap(([address = '', , length = '', , , device]) => {
    const network = parseNetwork(`${address.replaceAll(/(.{4})(?!$)/g, '$1:')}/${Number.parseInt(length, 16)}`);
    return device === name && network !== undefined ? formatNetwork(network) : [];
  });
  return [...new Set([...four, ...six])];
}

function rowsOf(text: string): readonly (readonly string[])[] {
  return text.split('\n').map((line) => line.trim().split(/\s+/));
}

function littleEndian(hex: string): string {
  return [...Buffer.from(hex, 'hex')].toReversed().join('.');
}
