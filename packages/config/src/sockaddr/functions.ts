import { executeTemplate, isList, printValue, type TemplateFunction, type TemplateFunctions, type Value } from '@lictor/mesh/go-template';
import { filterInterfaces } from './filters.ts';
import { InterfaceValue, toInterfaceValues } from './interface-value.ts';
import type { ListInterfaces } from './interfaces.ts';
import { firstAddress, hostMask, type IpNetwork, lastAddress, networkMask } from './ip-network.ts';
import { sortInterfaces } from './sort.ts';

type Interfaces = readonly InterfaceValue[];

/** The error of a template that needs the default route on a machine without one. */
export class NoDefaultRouteError extends Error {
  override readonly name = 'NoDefaultRouteError';
}

/** The functions of go-sockaddr's templates for these interfaces. */
export function sockaddrFunctions(all: Interfaces): TemplateFunctions {
  const define = (name: string, args: number, call: TemplateFunction['call']): readonly [string, TemplateFunction] => [
    name,
    { minArgs: args, maxArgs: args, call },
  ];
  return new Map([
    define('GetAllInterfaces', 0, () => all),
    define('GetDefaultInterfaces', 0, () => defaultInterfaces(all)),
    define('GetPrivateInterfaces', 0, () => include('rfc', '6890', reachable(all))),
    define('GetPublicInterfaces', 0, () => exclude('rfc', '6890', reachable(all))),
    define('GetPrivateIP', 0, () => firstAddressText(include('rfc', '6890', reachable(all)))),
    define('GetPrivateIPs', 0, () => joined(include('flag', 'forwardable', include('rfc', '6890', sortInterfaces('type,size', all))))),
    define('GetPublicIP', 0, () => firstAddressText(exclude('rfc', '6890', reachable(all)))),
    define('GetPublicIPs', 0, () => joined(exclude('rfc', '6890', sortInterfaces('type,size', all)))),
    define('GetInterfaceIP', 1, (name) =>
      firstAddressText(sortInterfaces('type,size', include('flag', 'forwardable', include('name', toText(name), all)))),
    ),
    define('GetInterfaceIPs', 1, (name) => joined(sortInterfaces('type,size', include('name', toText(name), all)))),
    define('include', 3, (selector, argument, list) => include(toText(selector), toText(argument), toInterfaces(list))),
    define('exclude', 3, (selector, argument, list) => exclude(toText(selector), toText(argument), toInterfaces(list))),
    define('sort', 2, (fields, list) => sortInterfaces(toText(fields), toInterfaces(list))),
    define('unique', 2, (name, list) => uniqueBy(toText(name), toInterfaces(list))),
    define('limit', 2, (count, list) => toInterfaces(list).slice(0, toInteger(count, 0))),
    define('offset', 2, (count, list) => skip(toInteger(count, -Infinity), toInterfaces(list))),
    define('math', 3, (operation, value, list) => toInterfaces(list).map((entry) => calculate(toText(operation), toText(value), entry))),
    define('attr', 2, (name, of) => (of instanceof InterfaceValue ? of : toInterfaces(of)[0])?.attribute(toText(name)) ?? ''),
    define('join', 3, (name, separator, list) =>
      toInterfaces(list)
        .map((entry) => entry.attribute(toText(name)))
        .join(toText(separator)),
    ),
  ]);
}

function defaultInterfaces(all: Interfaces): Interfaces {
  const found = all.filter(({ source }) => source.hasDefaultRoute);
  if (found.length === 0) throw new NoDefaultRouteError('no default interface found');
  return found;
}

/** The forwardable addresses, with those of the interface of the default route first. */
function reachable(all: Interfaces): Interfaces {
  return sortInterfaces('default,type,size', include('flag', 'forwardable', all));
}

function include(selector: string, argument: string, list: Interfaces): Interfaces {
  return filterInterfaces(selector, argument, list).included;
}

function exclude(selector: string, argument: string, list: Interfaces): Interfaces {
  return filterInterfaces(selector, argument, list).excluded;
}

/** Removes repeated neighbours, so the list has to be sorted. */
function uniqueBy(name: string, list: Interfaces): Interfaces {
  const attribute = name.toLowerCase();
  if (attribute !== 'address' && attribute !== 'name') throw new Error(`unsupported unique constraint ${JSON.stringify(name)}`);
  const key = (entry: InterfaceValue | undefined): string | undefined => entry?.attribute(attribute === 'name' ? 'name' : 'string');
  return list.filter((entry, index) => index === 0 || key(entry) !== key(list[index - 1]));
}

function skip(count: number, list: Interfaces): Interfaces {
  if (Math.abs(count) <= list.length) return list.slice(count);
  throw new Error(
    `unable to seek past the end of the interface array: offset (${Math.abs(count)}) exceeds the number of interfaces (${list.length})`,
  );
}

function firstAddressText(list: Interfaces): string {
  return list[0]?.attribute('address') ?? '';
}

function joined(list: Interfaces): string {
  return list.map((entry) => entry.attribute('address')).join(' ');
}

function toText(value: Value): string {
  if (typeof value === 'string') return value;
  throw new Error(`expected string; found ${printValue(value)}`);
}

/** Reads an integer, which go-sockaddr's documentation also writes as text. */
function toInteger(value: Value, min: number): number {
  const number = typeof value === 'string' && /^[+-]?\d+$/.test(value) ? Number(value) : value;
  if (typeof number === 'number' && Number.isInteger(number) && number >= min) return number;
  throw new Error(`expected ${min === 0 ? 'unsigned ' : ''}integer; found ${printValue(value)}`);
}

function toInterfaces(value: Value): Interfaces {
  if (isList(value) && value.every((entry) => entry instanceof InterfaceValue)) return value;
  throw new Error(`expected a list of interfaces; found ${printValue(value)}`);
}

/** Returns the interface with a calculated address. @throws Error for an unknown operation or value */
function calculate(operation: string, value: string, entry: InterfaceValue): InterfaceValue {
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

/**
 * Expands a template of https://pkg.go.dev/github.com/hashicorp/go-sockaddr/template; a text without `{{` is returned unchanged.
 * @throws Error naming the problem
 */
export function expandTemplate(text: string, listInterfaces: ListInterfaces): string {
  if (!text.includes('{{')) return text;
  const interfaces = toInterfaceValues(listInterfaces());
  return executeTemplate(text, sockaddrFunctions(interfaces), interfaces);
}
