import { foldName } from '@lictor/protocol/internal';

/** The meaning of a name in the agent's domain. */
export type Lookup =
  | { readonly kind: 'apex' }
  | { readonly kind: 'nameserver' }
  | {
      readonly kind: 'service' | 'connect' | 'ingress' | 'virtual';
      readonly service: string;
      readonly tag: string;
      readonly datacenter: string;
      readonly peer?: string;
    }
  | { readonly kind: 'query'; readonly query: string; readonly datacenter: string }
  | { readonly kind: 'node'; readonly node: string; readonly datacenter: string; readonly peer?: string }
  | { readonly kind: 'address'; readonly address: string; readonly datacenter: string }
  /** `service`, `node.<dc>`, `<dc>`, `_tcp`: a name without records, but with names below it. */
  | { readonly kind: 'parent'; readonly datacenter: string }
  | { readonly kind: 'unknown' };

const UNKNOWN: Lookup = { kind: 'unknown' };
const KINDS = new Set(['service', 'connect', 'ingress', 'virtual', 'node', 'addr', 'query']);

/**
 * Parses the labels before the domain: `[tag.]<svc>.service[.<dc>[.dc]]`, `_<svc>._<tag>[.service]`, `<node>.node[.<dc>]`,
 * `<hex>.addr[.<dc>]`, `<query>.query[.<dc>]` and others. An empty datacenter is the agent's own.
 */
export function parseLookup(labels: readonly string[]): Lookup {
  if (labels.length === 0) return { kind: 'apex' };
  if (labels.length === 1 && labels[0] === 'ns') return { kind: 'nameserver' };
  if (labels.at(-1) === 'peer' && !KINDS.has(labels.at(-2) ?? '')) return parsePeerLookup(labels.slice(0, -1));
  const position = labels.findLastIndex((label) => KINDS.has(label));
  if (position === -1) return parseShortRfc2782(labels);
  const datacenter = parseDatacenter(labels.slice(position + 1));
  if (datacenter === undefined) return UNKNOWN;
  const parts = labels.slice(0, position);
  const last = parts.at(-1);
  if (last === undefined) return { kind: 'parent', datacenter };
  switch (labels[position]) {
    case 'service':
      if (parts.length === 2 && parts.every((part) => part.startsWith('_'))) return parseRfc2782(parts, datacenter);
      return { kind: 'service', service: last, tag: parts.slice(0, -1).join('.'), datacenter };
    case 'connect':
    case 'ingress':
    case 'virtual':
      return { kind: labels[position], service: last, tag: '', datacenter };
    case 'node':
      return { kind: 'node', node: parts.join('.'), datacenter };
    case 'addr':
      return parseAddress(parts, datacenter);
    case 'query':
      return { kind: 'query', query: queryName(parts), datacenter };
    default:
      return UNKNOWN;
  }
}

/** Parses the labels before `.peer`: the name of a service or node without a datacenter, and then the name of the peer. */
function parsePeerLookup(labels: readonly string[]): Lookup {
  const peer = labels.at(-1);
  if (peer === undefined || labels.length === 1) return { kind: 'parent', datacenter: '' };
  const lookup = parseLookup(labels.slice(0, -1));
  if (!('datacenter' in lookup) || lookup.datacenter !== '' || 'peer' in lookup) return UNKNOWN;
  if ('service' in lookup || 'node' in lookup) return { ...lookup, peer };
  return lookup.kind === 'query' ? UNKNOWN : lookup;
}

/** Parses `_db._m[.<dc>]`, the form without the label `service`. */
function parseShortRfc2782(labels: readonly string[]): Lookup {
  // The names `<dc>.dc` are below this one.
  if (labels.length === 1 && labels[0] === 'dc') return { kind: 'parent', datacenter: '' };
  const end = labels.findLastIndex((label) => label.startsWith('_')) + 1;
  const datacenter = parseDatacenter(labels.slice(end));
  if (datacenter === undefined) return UNKNOWN;
  return end < 2 ? { kind: 'parent', datacenter } : parseRfc2782(labels.slice(0, end), datacenter);
}

/** Parses `_db._m`. The second label is a tag, except for `_tcp`, which names the transport in RFC 2782 and matches every tag. */
function parseRfc2782(labels: readonly string[], datacenter: string): Lookup {
  const [service = '', tag = '', extra] = labels;
  if (extra !== undefined || service.length < 2 || tag.length < 2 || !service.startsWith('_') || !tag.startsWith('_')) return UNKNOWN;
  return { kind: 'service', service: service.slice(1), tag: tag === '_tcp' ? '' : tag.slice(1), datacenter };
}

/** The name of a prepared query, which may contain dots. In RFC 2782's form `_<name>._<protocol>` the protocol is ignored. */
function queryName(parts: readonly string[]): string {
  const isRfc2782 = parts.length >= 2 && parts[0]?.startsWith('_') === true && parts.at(-1)?.startsWith('_') === true;
  return isRfc2782 ? parts.slice(0, -1).join('.').slice(1) : parts.join('.');
}

/** Parses an optional datacenter: `<dc>` or `<dc>.dc`. */
function parseDatacenter(labels: readonly string[]): string | undefined {
  const [datacenter = '', word, extra] = labels;
  if (extra !== undefined || (word !== undefined && word !== 'dc')) return undefined;
  return datacenter;
}

function parseAddress(parts: readonly string[], datacenter: string): Lookup {
  const [hex = ''] = parts;
  if (parts.length !== 1 || !/^([0-9a-f]{8}|[0-9a-f]{32})$/.test(hex)) return UNKNOWN;
  if (hex.length === 8) {
    const octets = hex.match(/../g) ?? [];
    return { kind: 'address', address: octets.map((octet) => Number.parseInt(octet, 16)).join('.'), datacenter };
  }
  const groups = hex.match(/..../g) ?? [];
  return { kind: 'address', address: groups.map((group) => Number.parseInt(group, 16).toString(16)).join(':'), datacenter };
}

/**
 * The labels before the domain, folded as the catalog folds names. With several matching domains the longest one counts. Undefined for
 * other names.
 */
export function cutDomain(
  name: string,
  domains: readonly string[],
): { readonly labels: readonly string[]; readonly domain: string } | undefined {
  const lower = trimDot(foldName(name));
  // One domain may be part of the other.
  const [domain] = domains.filter((each) => lower === each || lower.endsWith(`.${each}`)).toSorted((a, b) => b.length - a.length);
  if (domain === undefined) return undefined;
  return { labels: lower === domain ? [] : lower.slice(0, -domain.length - 1).split('.'), domain };
}

export function trimDot(name: string): string {
  return name.endsWith('.') ? name.slice(0, -1) : name;
}

export function isReverse(name: string): boolean {
  return /(^|\.)(in-addr|ip6)\.arpa\.?$/i.test(name);
}

/** True for the reverse name of a network, such as `0.10.in-addr.arpa`. It exists as long as names below it may exist. */
export function isReverseNetwork(name: string): boolean {
  return /^((\d{1,3}\.){0,3}in-addr|([\da-f]\.){0,31}ip6)\.arpa\.?$/i.test(name);
}

/** The address of a reverse name; undefined for other names. */
export function parseReverse(name: string): string | undefined {
  const lower = trimDot(name.toLowerCase());
  if (lower.endsWith('.in-addr.arpa')) {
    const octets = lower.slice(0, -'.in-addr.arpa'.length).split('.');
    const isAddress = octets.length === 4 && octets.every((octet) => /^\d{1,3}$/.test(octet) && Number(octet) < 256);
    return isAddress ? octets.toReversed().map(Number).join('.') : undefined;
  }
  if (!lower.endsWith('.ip6.arpa')) return undefined;
  const nibbles = lower.slice(0, -'.ip6.arpa'.length).split('.');
  if (nibbles.length !== 32 || !nibbles.every((nibble) => /^[0-9a-f]$/.test(nibble))) return undefined;
  const groups = nibbles.toReversed().join('').match(/..../g) ?? [];
  return groups.map((group) => Number.parseInt(group, 16).toString(16)).join(':');
}
