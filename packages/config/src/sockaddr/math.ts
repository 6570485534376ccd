import { InterfaceValue } from './interface-value.ts';
import { firstAddress, hostMask, type IpNetwork, lastAddress, networkMask } from './ip-network.ts';

/** Returns the interface with a calculated address. @throws Error for an unknown operation or value */
export function calculate(operation: string, value: string, entry: InterfaceValue): InterfaceValue {
  return new InterfaceValue(entry.source, changed(operation.toLowerCase(), value, entry.network));
}

function changed(operation: string, value: string, network: IpNetwork): IpNetwork {
  switch (operation) {
    case 'address':
      return { ...network, address: BigInt.asUintN(network.bits, network.address + signedInteger(value, operation)) };
    case 'network':
      return { ...network, address: inNetwork(signedInteger(value, operation), network) };
    case 'mask':
      return masked(value, network);
    default:
      throw new Error(`unsupported math operation: ${JSON.stringify(operation)}`);
  }
}

/** The address at an offset from the network's first address, or back from its last one. Offsets beyond the network wrap around. */
function inNetwork(offset: bigint, network: IpNetwork): bigint {
  const host = hostMask(network);
  return offset >= 0n ? firstAddress(network) + (offset & host) : lastAddress(network) - ((-offset - 1n) & host);
}

function masked(value: string, network: IpNetwork): IpNetwork {
  const { bits, prefix, address } = network;
  const wanted = Number(value);
  if (!/^\d+$/.test(value) || wanted > bits) throw new Error(`the mask must be between 0 and ${bits}, not ${JSON.stringify(value)}`);
  return { bits, address: address & networkMask({ bits, prefix: wanted }), prefix: Math.min(prefix, wanted) };
}

function signedInteger(text: string, operation: string): bigint {
  if (!/^[+-]\d{1,19}$/.test(text))
    throw new Error(`a whole number with its sign is needed for ${JSON.stringify(operation)}, not ${JSON.stringify(text)}`);
  return BigInt(text.replace('+', ''));
}
