import { compileRegex } from '@lictor/mesh/internal';
import type { InterfaceValue } from './interface-value.ts';
import { containsNetwork, formatNetwork, type IpNetwork, parseNetwork } from './ip-network.ts';
import { isForwardable, reservedBy } from './rfc-networks.ts';

type Interfaces = readonly InterfaceValue[];
type Test = (entry: InterfaceValue) => boolean;

/** The interfaces that `include` keeps, and those that `exclude` keeps. */
export interface Filtered {
  readonly included: Interfaces;
  readonly excluded: Interfaces;
}

/** Filters interfaces by a selector. @throws Error for an unknown selector or argument */
export function filterInterfaces(selector: string, argument: string, interfaces: Interfaces): Filtered {
  const kind = selector.toLowerCase();
  const tests = testsOf(kind, argument);
  if (tests === undefined) throw new Error(`invalid selector ${JSON.stringify(selector)}`);
  // With several types the addresses keep their order. With several networks or RFCs, those of the first one come first.
  if (kind === 'type') {
    return {
      included: interfaces.flatMap((entry) => tests.flatMap((test) => (test(entry) ? entry : []))),
      excluded: interfaces.flatMap((entry) => tests.flatMap((test) => (test(entry) ? [] : entry))),
    };
  }
  // As in go-sockaddr, each alternative adds its matches and its remainder, so `exclude` with several alternatives excludes nothing.
  return {
    included: tests.flatMap((test) => interfaces.filter(test)),
    excluded: tests.flatMap((test) => interfaces.filter((entry) => !test(entry))),
  };
}

/** One test for each alternative of the argument. */
function testsOf(selector: string, argument: string): readonly Test[] | undefined {
  switch (selector) {
    case 'address':
      return [matching(argument, ({ network }) => formatNetwork(network))];
    case 'name':
      return [matching(argument, ({ name }) => name)];
    case 'port':
      return [matching(argument, () => '0')];
    case 'flag':
    case 'flags':
      return [withFlags(argument.toLowerCase().split('|'))];
    case 'network':
      return argument.split('|').map(within);
    case 'rfc':
    case 'rfcs':
      return argument.split('|').map(reserved);
    case 'size':
      return [ofSize(argument)];
    case 'type':
      return argument.toLowerCase().split('|').map(ofType);
    default:
      return undefined;
  }
}

function matching(pattern: string, textOf: (entry: InterfaceValue) => string): Test {
  const regex = compileRegex(pattern);
  return (entry) => regex.matchesPart(textOf(entry));
}

function within(text: string): Test {
  const network = parseNetwork(text);
  if (network === undefined) throw new Error(`unable to create an IP address from ${JSON.stringify(text)}`);
  return (entry) => containsNetwork(network, entry.network);
}

function reserved(text: string): Test {
  const networks = /^\d+$/.test(text) ? reservedBy(Number(text)) : undefined;
  if (networks === undefined) throw new Error(`unsupported RFC ${JSON.stringify(text)}`);
  return (entry) => networks.some((network) => containsNetwork(network, entry.network));
}

function ofSize(text: string): Test {
  const prefix = Number(text);
  if (!/^\d+$/.test(text)) throw new Error(`invalid size ${JSON.stringify(text)}`);
  return ({ network }) => {
    if (prefix > network.bits) throw new Error(`mask size out of bounds for ${formatNetwork(network)}: ${prefix}`);
    return network.prefix === prefix;
  };
}

function ofType(type: string): Test {
  if (type === 'ip') return () => true;
  if (type === 'unix') return () => false;
  if (type === 'ipv4') return ({ network }) => network.bits === 32;
  if (type === 'ipv6') return ({ network }) => network.bits === 128;
  throw new Error(`unsupported type ${JSON.stringify(type)}`);
}

/** The flags of an interface by their names in selectors. */
const INTERFACE_FLAGS: Readonly<Record<string, string | undefined>> = {
  broadcast: 'broadcast',
  loopback: 'loopback',
  multicast: 'multicast',
  'point-to-point': 'pointtopoint',
  up: 'up',
};

const LINK_LOCAL_MULTICAST = /^(224\.0\.0\.|ff[\da-f]2:)/;
const INTERFACE_LOCAL_MULTICAST = /^ff[\da-f]1:/;
const MULTICAST = /^(22[4-9]|23\d)\.|^ff/;
const LINK_LOCAL = /^(169\.254\.|fe[89ab][\da-f]:)/;
const LOOPBACK = /^(127\.|::1$)/;
const UNSPECIFIED = /^(0\.0\.0\.0|::)$/;

export function isLoopbackAddress(address: string): boolean {
  return LOOPBACK.test(address);
}

/** The properties of an address by the same names. */
const ADDRESS_FLAGS: Readonly<Record<string, ((address: string, network: IpNetwork) => boolean) | undefined>> = {
  forwardable: (_, network) => isForwardable(network),
  'global unicast': (address) => ![UNSPECIFIED, LOOPBACK, MULTICAST, LINK_LOCAL, /^255\.255\.255\.255$/].some((kind) => kind.test(address)),
  'interface-local multicast': (address) => INTERFACE_LOCAL_MULTICAST.test(address),
  'link-local multicast': (address) => LINK_LOCAL_MULTICAST.test(address),
  'link-local unicast': (address) => LINK_LOCAL.test(address),
  loopback: isLoopbackAddress,
  multicast: (address) => MULTICAST.test(address),
  unspecified: (address) => UNSPECIFIED.test(address),
};

/**
 * Tests flags such as `forwardable|up`: the interface must have all named interface flags, or the address one of the named address flags.
 * `forwardable|up` therefore matches every address of an interface that is up.
 */
function withFlags(names: readonly string[]): Test {
  const unknown = names.find((name) => name !== 'down' && INTERFACE_FLAGS[name] === undefined && ADDRESS_FLAGS[name] === undefined);
  if (unknown !== undefined) throw new Error(`unknown interface flag: ${JSON.stringify(unknown)}`);
  const wanted = names.flatMap((name) => INTERFACE_FLAGS[name] ?? []);
  const tests = names.flatMap((name) => ADDRESS_FLAGS[name] ?? []);
  return (entry) => {
    if ((wanted.length > 0 || names.includes('down')) && wanted.every((flag) => entry.flags.includes(flag))) return true;
    return tests.some((test) => test(entry.attribute('address'), entry.network));
  };
}
