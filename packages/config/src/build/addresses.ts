import { isIPv4, isIPv6 } from 'node:net';
import { InputError } from '@lictor/protocol/internal';
import type { ListenAddress } from '../built-config.ts';
import type { KeyOf } from '../options/index.ts';
import type { RuntimeConfig } from '../runtime-config.ts';
import { type InterfaceAddress, ipv6OnlyAddressesOf, privateIpv4Of, publicIpv6Of } from '../sockaddr/index.ts';
import type { RawReader } from '../source/index.ts';
import type { AddressExpander } from './expand.ts';
import { invalidOption } from './rules.ts';

const MAX_PORT = 65_535;
const ANY = new Set(['0.0.0.0', '::', '[::]']);

/** Reads addresses and ports. @throws InputError with Consul's text */
export function buildAddresses(raw: RawReader, expander: AddressExpander, isDevMode: boolean, onTemplate?: (key: string) => void) {
  const ports = readPorts(raw, isDevMode);
  const expand = (key: KeyOf<'string'>): readonly string[] => expander.addresses(key, raw.string(key));
  const bindAddress = readBindAddress(raw, expander);
  const advertised = readAdvertised(raw, expander, bindAddress);
  const clientAddresses = expand('client_addr');
  if (clientAddresses.some((address) => address.startsWith('unix://')))
    throw invalidOption('client_addr', 'cannot be a unix socket: addresses.http can');
  const listen = (key: KeyOf<'string'>, port: number): ListenAddress[] => {
    if (port > 0 && (raw.string(key) || raw.string('client_addr')).includes('{{')) onTemplate?.(key);
    const own = expand(key);
    const addresses = own.length > 0 ? own : clientAddresses;
    // 0.0.0.0 takes IPv6 too while the port is free there, so it is bound after the IPv6 addresses that are listed with it.
    const ordered = addresses.some(isIPv6) ? addresses.toSorted((a, b) => Number(a === '0.0.0.0') - Number(b === '0.0.0.0')) : addresses;
    return ordered.flatMap((address) => listenAddress(raw, address, port));
  };
  const dns = listen('addresses.dns', ports.dns);
  return {
    ...advertised,
    bindAddress,
    clientAddresses,
    httpListen: listen('addresses.http', ports.http),
    httpsListen: listen('addresses.https', ports.https),
    grpcListen: listen('addresses.grpc', ports.grpc),
    grpcTlsListen: listen('addresses.grpc_tls', ports.grpcTls),
    dnsListen: dns.map((address) => {
      if ('socketPath' in address) throw new InputError('DNS address cannot be a unix socket', { key: 'addresses.dns' });
      return address;
    }),
    ports,
    sidecarPorts: readRange(raw, 'sidecar'),
    exposePorts: readRange(raw, 'expose'),
  };
}

function readPorts(raw: RawReader, isDevMode: boolean): RuntimeConfig['ports'] {
  const port = (key: KeyOf<'int'>): number => {
    const value = raw.integer(key);
    if (value <= 0) return -1;
    if (value > MAX_PORT) throw new InputError(`${key}: invalid port: ${value}`, { key });
    return value;
  };
  const ports = {
    dns: port('ports.dns'),
    http: port('ports.http'),
    https: port('ports.https'),
    grpc: port('ports.grpc'),
    grpcTls: raw.isSet('ports.grpc_tls') ? port('ports.grpc_tls') : raw.boolean('server') ? 8503 : -1,
    serfLan: port('ports.serf_lan'),
    serfWan: port('ports.serf_wan'),
    server: port('ports.server'),
  };
  if (ports.server <= 0) throw new InputError('server-port must be greater than zero', { key: 'ports.server' });
  // Only a development server may run without gossip.
  if (ports.serfLan <= 0 && !(isDevMode && raw.boolean('server')))
    throw new InputError('serf-lan-port must be greater than zero', { key: 'ports.serf_lan' });
  return ports;
}

function readRange(raw: RawReader, name: 'sidecar' | 'expose'): { readonly min: number; readonly max: number } {
  const min = raw.integer(`ports.${name}_min_port`);
  const max = raw.integer(`ports.${name}_max_port`);
  if (max < min) throw new InputError(`${name}_min_port must be less than ${name}_max_port. To disable, set both to zero.`);
  if (max > MAX_PORT) throw new InputError(`ports.${name}_max_port: invalid port: ${max}`);
  return min <= 0 ? { min: -1, max: -1 } : { min, max };
}

function readBindAddress(raw: RawReader, expander: AddressExpander): string {
  const written = raw.string('bind_addr');
  const [address, ...more] = expander.addresses('bind_addr', written);
  const fail = (message: string): InputError => new InputError(message, { key: 'bind_addr' });
  if (written === '') throw fail('bind_addr cannot be empty');
  if (address === undefined)
    return expander.reportMachineProblem(fail(`bind_addr cannot be empty: ${written} finds no address on this machine`));
  if (more.length > 0) {
    const problem = fail("bind_addr cannot contain multiple addresses. Use 'addresses.{dns,http,https}' instead.");
    if (!written.includes('{{')) throw problem;
    return expander.reportMachineProblem(problem);
  }
  if (address.startsWith('unix://')) throw fail('bind_addr cannot be a unix socket');
  return address;
}

function refuseAnyAddress(name: string, key: string): InputError {
  return new InputError(`${name} address cannot be 0.0.0.0, :: or [::]`, { key });
}

function readAdvertised(raw: RawReader, expander: AddressExpander, bindAddress: string) {
  if (ANY.has(raw.string('advertise_addr'))) throw refuseAnyAddress('Advertise', 'advertise_addr');
  if (ANY.has(raw.string('advertise_addr_wan'))) throw refuseAnyAddress('Advertise WAN', 'advertise_addr_wan');
  const first = (key: KeyOf<'string'>): string | undefined => expander.address(key, raw.string(key));
  const candidate = first('advertise_addr') ?? bindAddress;
  const lan = ANY.has(candidate) ? detectAddress(candidate, expander) : candidate;
  const wan = first('advertise_addr_wan') ?? lan;
  const tagged: Record<string, string> = { ...raw.stringMap('tagged_addresses'), lan, wan };
  addFamilies(tagged, 'lan', lan, first('advertise_addr_ipv4'), first('advertise_addr_ipv6'));
  addFamilies(tagged, 'wan', wan, first('advertise_addr_wan_ipv4'), first('advertise_addr_wan_ipv6'));
  return { advertiseAddress: lan, advertiseAddressWan: wan, taggedAddresses: tagged };
}

function addFamilies(tagged: Record<string, string>, tag: 'lan' | 'wan', address: string, ipv4?: string, ipv6?: string): void {
  const key = tag === 'lan' ? 'advertise_addr' : 'advertise_addr_wan';
  if (ipv4 !== undefined && !isIPv4(ipv4)) throw invalidOption(`${key}_ipv4`, 'must be an ipv4 address');
  if (ipv6 !== undefined && isIPv4(ipv6)) throw invalidOption(`${key}_ipv6`, 'must be an ipv6 address');
  const four = ipv4 ?? (isIPv4(address) ? address : undefined);
  const six = ipv6 ?? (isIPv4(address) ? undefined : address);
  if (four !== undefined) tagged[`${tag}_ipv4`] = four;
  if (six !== undefined) tagged[`${tag}_ipv6`] = six;
}

/**
 * The address that an agent advertises when it is bound to every address: its only private address, or with `::` its only public IPv6
 * address. It refuses to choose one of several.
 */
function detectAddress(bound: string, expander: AddressExpander): string {
  const [kind, found] = candidatesOf(bound, expander.interfaces());
  const [only, ...others] = found;
  if (only !== undefined && others.length === 0) return only;
  return expander.reportMachineProblem(
    new InputError(
      only === undefined
        ? `No ${kind} address found`
        : `Multiple ${kind} addresses found. Please configure one with 'bind' and/or 'advertise'.`,
    ),
  );
}

function candidatesOf(bound: string, interfaces: readonly InterfaceAddress[]): readonly [kind: string, addresses: readonly string[]] {
  if (bound !== '0.0.0.0') return ['public IPv6', publicIpv6Of(interfaces)];
  const ipv6 = ipv6OnlyAddressesOf(interfaces);
  return ipv6.length > 0 ? ['private IPv6', ipv6] : ['private IPv4', privateIpv4Of(interfaces)];
}

function listenAddress(raw: RawReader, address: string, port: number): ListenAddress[] {
  if (address.startsWith('unix://')) {
    const mode = raw.string('unix_sockets.mode');
    if (mode !== '' && !/^[0-7]{1,4}$/.test(mode)) throw new InputError(`unix_sockets.mode: invalid mode: ${mode}`);
    const socketPath = address.slice('unix://'.length);
    const [user, group] = [raw.string('unix_sockets.user'), raw.string('unix_sockets.group')];
    return [
      { socketPath, ...(mode !== '' && { mode: Number.parseInt(mode, 8) }), ...(user !== '' && { user }), ...(group !== '' && { group }) },
    ];
  }
  return port <= 0 ? [] : [{ host: address, port }];
}
