import { formatIp, parseIp } from '@lictor/pki/internal';

/** An address with its network's prefix length. */
export interface IpNetwork {
  /** The length of an address in this family. */
  readonly bits: 32 | 128;
  readonly address: bigint;
  /** The prefix length. */
  readonly prefix: number;
}

/** Parses `address/prefix`, or an address alone as a network of one address. Undefined for other texts. */
export function parseNetwork(text: string): IpNetwork | undefined {
  const [written = '', length, ...more] = text.split('/');
  const bytes = parseIp(written.replace(/%.*$/, '').replace(/^\[(.*)\]$/, '$1'));
  if (bytes === undefined || more.length > 0) return undefined;
  const bits = bytes.length === 4 ? 32 : 128;
  const prefix = length === undefined ? bits : Number(length);
  if (length === '' || !Number.isInteger(prefix) || prefix < 0 || prefix > bits) return undefined;
  return { bits, address: BigInt(`0x${bytes.toString('hex')}`), prefix };
}

export function formatAddress({ bits, address }: IpNetwork): string {
  const text = formatIp(Buffer.from(toHex(bits, address), 'hex')) ?? '';
  // Go prints a mapped address as an IPv4 address.
  return bits === 128 && address >> 32n === 0xffffn ? formatAddress({ bits: 32, address: address & 0xffffffffn, prefix: 32 }) : text;
}

/** Formats a network; one with a single address has no prefix length. */
export function formatNetwork(network: IpNetwork): string {
  const { bits, prefix } = network;
  return prefix === bits ? formatAddress(network) : `${formatAddress(network)}/${prefix}`;
}

export function toHex(bits: number, address: bigint): string {
  return address.toString(16).padStart(bits / 4, '0');
}

export function networkMask({ bits, prefix }: Pick<IpNetwork, 'bits' | 'prefix'>): bigint {
  return ((1n << BigInt(prefix)) - 1n) << BigInt(bits - prefix);
}

/** The mask of the host part. */
export function hostMask({ bits, prefix }: Pick<IpNetwork, 'bits' | 'prefix'>): bigint {
  return (1n << BigInt(bits - prefix)) - 1n;
}

export function firstAddress(network: IpNetwork): bigint {
  return network.address & networkMask(network);
}

export function lastAddress(network: IpNetwork): bigint {
  return network.address | hostMask(network);
}

/** True when `outer` contains the whole network of `inner`. */
export function containsNetwork(outer: IpNetwork, inner: IpNetwork): boolean {
  return outer.bits === inner.bits && firstAddress(outer) <= firstAddress(inner) && lastAddress(outer) >= lastAddress(inner);
}

export function networksOf(list: string): readonly IpNetwork[] {
  return list.split(' ').flatMap((text) => parseNetwork(text) ?? []);
}
