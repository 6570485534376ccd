import { isIP } from 'node:net';

/** The texts that configure the C library's resolver. A file that does not exist is empty. */
export interface ResolverFiles {
  readonly nsswitch: string;
  readonly hosts: string;
  readonly resolvConf: string;
  /** The machine's name, whose domain is the default search list. */
  readonly hostname: string;
}

export type LookupPlan =
  /** The hosts file has the name. */
  | { readonly kind: 'hosts'; readonly addresses: readonly string[] }
  /** The name servers are asked for these names, in this order. */
  | { readonly kind: 'dns'; readonly names: readonly string[] }
  /** Only the C library can ask the next source, such as LDAP, mDNS or systemd-resolved. */
  | { readonly kind: 'system' };

const DEFAULT_SOURCES = ['files', 'dns'];
/** Matches the short forms of an IPv4 address, such as `127.1`, which the C library converts itself. */
const NUMERIC = /(?:^|\.)(?:\d+|0x[\da-f]+)$/;

/** Decides where the C library would look for a lower-case name first. See nsswitch.conf(5), hosts(5) and resolv.conf(5). */
export function planLookup(name: string, files: ResolverFiles): LookupPlan {
  if (name === '' || NUMERIC.test(name)) return { kind: 'system' };
  const bare = name.replace(/\.$/, '');
  for (const source of sourcesOf(files.nsswitch, bare)) {
    if (source === 'dns') return { kind: 'dns', names: searchNames(name, files) };
    if (source !== 'files') break;
    const addresses = rowsWith(bare, files.hosts).flatMap(([address = '', ...names]) =>
      names.includes(bare) && isIP(address) !== 0 ? [address] : [],
    );
    if (addresses.length > 0) return { kind: 'hosts', addresses: [...new Set(addresses)] };
  }
  return { kind: 'system' };
}

/** Lists the sources and their actions. The minimal mDNS modules are left out for names that they never answer. */
function sourcesOf(nsswitch: string, name: string): readonly string[] {
  const line = /^\s*hosts\s*:([^#\n]*)/m.exec(nsswitch)?.[1];
  const relevant = name.endsWith('.local') ? line : line?.replace(/mdns[46]?_minimal\s*(?:\[NOTFOUND=return\])?/g, '');
  return relevant?.trim().split(/\s+/) ?? DEFAULT_SOURCES;
}

function searchNames(name: string, { resolvConf, hostname }: ResolverFiles): readonly string[] {
  if (name.endsWith('.')) return [name];
  const rows = rowsWith('', resolvConf);
  const [, ...domains] = rows.findLast(([key]) => key === 'search' || key === 'domain') ?? /\.(.+)/.exec(hostname) ?? [];
  const options = rows.filter(([key]) => key === 'options').flat();
  const ndots = Number(options.findLast((option) => option.startsWith('ndots:'))?.split(':')[1] ?? 1);
  const searched = domains.map((domain) => `${name}.${domain}`.replace(/\.+$/, ''));
  return [...new Set(name.split('.').length > ndots ? [name, ...searched] : [...searched, name])];
}

/** Splits the lines that contain `word` into lower-case fields, without their comments. */
function rowsWith(word: string, text: string): readonly (readonly string[])[] {
  const lines = text.toLowerCase().split('\n');
  return lines.filter((line) => line.includes(word)).map((line) => line.replace(/[#;].*/, '').match(/\S+/g) ?? []);
}
