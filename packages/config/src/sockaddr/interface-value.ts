import type { GoObject, Value } from '@lictor/mesh/go-template';
import type { InterfaceAddress } from './interfaces.ts';
import {
  firstAddress,
  formatAddress,
  formatNetwork,
  hostMask,
  type IpNetwork,
  lastAddress,
  networkMask,
  parseNetwork,
  toHex,
} from './ip-network.ts';

/** An address of an interface in templates, like go-sockaddr's IfAddr. */
export class InterfaceValue implements GoObject {
  readonly network: IpNetwork;
  readonly source: InterfaceAddress;

  constructor(source: InterfaceAddress, network: IpNetwork) {
    this.source = source;
    this.network = network;
  }

  get name(): string {
    return this.source.name;
  }

  get flags(): readonly string[] {
    const { flags, isLoopback } = this.source;
    return ['up', ...(flags ?? [isLoopback ? 'loopback' : 'broadcast', 'multicast'])];
  }

  get text(): string {
    const { index = 0, mtu = 0, name } = this.source;
    return `${formatNetwork(this.network)} {${index} ${mtu} ${name}  ${this.flags.join('|')}}`;
  }

  field(name: string): Value {
    const { index = 0, mtu = 0 } = this.source;
    const fields: Readonly<Record<string, Value>> = { Name: this.name, Index: index, MTU: mtu, Flags: this.flags.join('|') };
    if (name === 'SockAddr') return { text: formatNetwork(this.network), field: (inner) => this.#address(inner) };
    return Object.hasOwn(fields, name) ? fields[name] : this.#address(name);
  }

  /** Calls a method of the address; undefined for an unknown one. */
  #address(name: string): Value {
    const attribute = METHODS[name];
    return attribute === undefined ? undefined : this.attribute(attribute);
  }

  /** Reads an attribute for `attr` and `join`. @throws Error for an unknown name */
  attribute(written: string): string {
    const { network } = this;
    const { bits, prefix, address } = network;
    const host = (value: bigint): string => formatAddress({ bits, address: value, prefix: bits });
    // IPv4 networks with one or two addresses have no broadcast address.
    const margin = bits === 32 && prefix < 31 ? 1n : 0n;
    const name = written.toLowerCase();
    switch (name) {
      case 'name':
        return this.name;
      case 'flags':
        return this.flags.join('|');
      case 'address':
      case 'host':
        return host(address);
      case 'string':
        return formatNetwork(network);
      case 'type':
        return bits === 32 ? 'IPv4' : 'IPv6';
      case 'port':
        return '0';
      case 'netmask':
        return host(networkMask(network));
      case 'network':
        return host(firstAddress(network));
      case 'mask_bits':
        return String(prefix);
      case 'binary':
        return address.toString(2).padStart(bits, '0');
      case 'hex':
        return toHex(bits, address);
      case 'first_usable':
        return host(firstAddress(network) + margin);
      case 'last_usable':
        return host(lastAddress(network) - margin);
      case 'octets':
        return Buffer.from(toHex(bits, address), 'hex').join(' ');
      case 'size':
        return String(hostMask(network) + 1n);
      default:
        if (name === 'broadcast' && bits === 32) return host(lastAddress(network));
        if (name === (bits === 32 ? 'uint32' : 'uint128')) return String(address);
        throw new Error(`unsupported attribute name ${JSON.stringify(written)}`);
    }
  }
}

/** The methods that templates may call, with their attributes. */
const METHODS: Readonly<Record<string, string>> = {
  AddressBinString: 'binary',
  AddressHexString: 'hex',
  Broadcast: 'broadcast',
  FirstUsable: 'first_usable',
  Host: 'host',
  IPPort: 'port',
  LastUsable: 'last_usable',
  Maskbits: 'mask_bits',
  NetIP: 'address',
  String: 'string',
  Type: 'type',
};

export function toInterfaceValues(interfaces: readonly InterfaceAddress[]): readonly InterfaceValue[] {
  return interfaces.flatMap((entry) => {
    const network = parseNetwork(entry.cidr) ?? parseNetwork(entry.address);
    return network === undefined ? [] : [new InterfaceValue(entry, network)];
  });
}
