import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import type { InterfaceAddress } from './sockaddr/index.ts';
import { containsNetwork, formatNetwork, parseNetwork } from './sockaddr/ip-network.ts';

/** The time limit of the program that reads the default route. */
const TIMEOUT_MS = 2000;

/** The addresses of this machine's interfaces that are up, in the order of the interfaces. */
export function listSystemInterfaces(): readonly InterfaceAddress[] {
  let defaultName: string | undefined;
  const findDefault = (): string => (defaultName ??= defaultInterface());
  const describe = (name: string, address: string, cidr: string, isLoopback: boolean): InterfaceAddress => {
    const flags = linuxFlags(name);
    return {
      name,
      address,
      isIpv4: !address.includes(':'),
      cidr,
      isLoopback,
      ...(flags !== undefined && { flags }),
      index: Number(readLinux(`/sys/class/net/${name}/ifindex`) ?? 0),
      mtu: Number(readLinux(`/sys/class/net/${name}/mtu`) ?? 0),
      // The default route is read on first use: only some templates need it, and some systems need a program for it.
      get hasDefaultRoute() {
        return name === findDefault();
      },
    };
  };
  const running = Object.entries(networkInterfaces()).flatMap(([label, addresses = []]) =>
    // Linux gives further addresses a label such as `eth0:1`.
    addresses.map(({ address, cidr, internal }) => describe(label.replace(/:.*$/, ''), address, cidr ?? address, internal)),
  );
  const known = new Set(running.map(({ name }) => name));
  const idle = linuxInterfaces()
    .filter((name) => !known.has(name))
    .flatMap((name) =>
      idleAddresses(name, procNet()).map((cidr) => ({ ...describe(name, cidr.split('/', 1)[0] ?? '', cidr, false), isIdle: true })),
    );
  return [...running, ...idle].sort((one, other) => (one.index ?? 0) - (other.index ?? 0));
}

const IS_UP = 0x1;

/** The names of the interfaces that are up. */
function linuxInterfaces(): readonly string[] {
  if (process.platform !== 'linux') return [];
  try {
    return readdirSync('/sys/class/net').filter((name) => (Number(readLinux(`/sys/class/net/${name}/flags`) ?? 0) & IS_UP) !== 0);
  } catch {
    return [];
  }
}

function procNet(): ProcNet {
  const read = (name: string): string => readLinux(`/proc/net/${name}`) ?? '';
  return { route: read('route'), fibTrie: read('fib_trie'), ifInet6: read('if_inet6') };
}

/** The bits of the file `flags`, in the order of Go's names. */
const FLAGS: readonly (readonly [string, number])[] = [
  ['broadcast', 0x2],
  ['loopback', 0x8],
  ['pointtopoint', 0x10],
  ['multicast', 0x1000],
  ['running', 0x40],
];

function linuxFlags(name: string): readonly string[] | undefined {
  const bits = Number(readLinux(`/sys/class/net/${name}/flags`) ?? NaN);
  return Number.isNaN(bits) ? undefined : FLAGS.flatMap(([flag, bit]) => ((bits & bit) === 0 ? [] : flag));
}

/** The interface of the default route; empty without one. */
function defaultInterface(): string {
  if (process.platform === 'linux') {
    return parseLinuxRoutes(readLinux('/proc/net/route') ?? '', readLinux('/proc/net/ipv6_route') ?? '');
  }
  if (process.platform === 'win32') {
    const command = "(Get-NetRoute -DestinationPrefix '0.0.0.0/0' | Sort-Object RouteMetric | Select-Object -First 1).InterfaceAlias";
    return runProgram('powershell', '-NoProfile', '-Command', command).trim();
  }
  return /^\s*interface: *(\S+)/m.exec(runProgram('route', '-n', 'get', 'default'))?.[1] ?? '';
}

/**
 * The interface of the default route with the lowest metric. IPv6 is only used when IPv4 has no default route.
 * @param ipv4 The text of `/proc/net/route`: name, destination, gateway, flags, two counters, metric, mask
 * @param ipv6 The text of `/proc/net/ipv6_route`: destination, prefix, four more, metric, two counters, flags, name
 */
export function parseLinuxRoutes(ipv4: string, ipv6: string): string {
  const four = rowsOf(ipv4).flatMap(([name = '', destination, , , , , metric, mask]) =>
    destination === '00000000' && mask === '00000000' ? [{ name, metric: Number(metric) }] : [],
  );
  const six = rowsOf(ipv6).flatMap(([destination = '', prefix, , , , metric = '', , , , name = '']) =>
    /^0{32}$/.test(destination) && prefix === '00' && name !== 'lo' ? [{ name, metric: Number.parseInt(metric, 16) }] : [],
  );
  const [first] = (four.length > 0 ? four : six).sort((one, other) => one.metric - other.metric);
  return first?.name ?? '';
}

function readLinux(path: string): string | undefined {
  try {
    return process.platform === 'linux' ? readFileSync(path, 'utf8').trim() : undefined;
  } catch {
    return undefined;
  }
}

function runProgram(program: string, ...args: readonly string[]): string {
  try {
    return execFileSync(program, args, { encoding: 'utf8', timeout: TIMEOUT_MS, stdio: ['ignore', 'pipe', 'ignore'] });
  } catch {
    return '';
  }
}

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
