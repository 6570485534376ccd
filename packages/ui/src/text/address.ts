import { segmentsOf } from './path.ts';

/** An address below the content path of the UI. */
export interface Address {
  /** The decoded segments, of which the first is the datacenter. A folder of keys ends with an empty one. */
  readonly segments: readonly string[];
  /** Parameters to add to those that the address has. */
  readonly parameters?: Readonly<Record<string, string>>;
}

/** The partition and the namespace that Consul's UI writes before the datacenter. Lictor has no others. */
const DEFAULT_PREFIXES = ['_default', '~default'];
/** The pages that Consul's UI has outside of any datacenter, with the sections that replace them. */
const GLOBAL_PAGES = new Map([
  ['settings', 'settings'],
  ['setting', 'settings'],
  ['unavailable', 'overview'],
]);
const SERVICE_TABS = ['instances', 'topology', 'intentions', 'routing', 'tap'];
/** The tabs of a service in Consul's UI whose content is on the tab of its instances here. */
const MERGED_SERVICE_TABS = ['services', 'upstreams', 'tags'];
const UUID = /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/i;

/** Translates an address of Consul's UI into the one that shows the same object here. Lictor's own addresses stay as they are. */
export function translateAddress(given: readonly string[], localDatacenter: string): Address {
  const isPrefix = (segment: string): boolean =>
    segment !== localDatacenter && (DEFAULT_PREFIXES.includes(segment) || segment.startsWith(':'));
  const start = [...given, ''].findIndex((segment) => !isPrefix(segment));
  const [datacenter = '', ...route] = given.slice(start);
  const globalPage = datacenter === localDatacenter || route.some(Boolean) ? undefined : GLOBAL_PAGES.get(datacenter);
  if (globalPage !== undefined) return { segments: [localDatacenter, globalPage] };
  const peer = given.slice(0, start).find((prefix) => prefix.startsWith(':'));
  const translated = (peer && ofPeer(peer.slice(1), route)) || translateRoute(route);
  return { ...translated, segments: [datacenter, ...(translated?.segments ?? route)] };
}

function ofPeer(peer: string, [section, name]: readonly string[]): Address | undefined {
  if (section === 'services' && name) return to('peers', peer, name);
  return section === 'nodes' && name ? to('peers', peer) : undefined;
}

function translateRoute([section, ...rest]: readonly string[]): Address | undefined {
  const [name = '', tab = ''] = rest;
  if (name === '') return undefined;
  switch (section) {
    case 'overview':
      return to(name === 'server-status' ? 'servers' : 'overview');
    case 'services':
      return ofService(name, rest.slice(1));
    case 'nodes':
      if (tab === 'lock-sessions') return { ...to('sessions'), parameters: { filter: name } };
      return tab === 'round-trip-time' ? to('nodes', name) : undefined;
    case 'intentions':
      return tab === '' ? ofIntention(name) : undefined;
    case 'kv':
      // The address of a folder ends with a slash, so one that is named `create` stays reachable.
      return rest.at(-1) === 'create' ? { ...to('kv', ...rest.slice(0, -1), ''), parameters: { create: 'key' } } : undefined;
    case 'acls':
      return name === 'auth-methods' && tab !== ''
        ? { ...to('acls', name), parameters: { filter: tab, 'bindings.filter': tab } }
        : undefined;
    case 'routing-config':
      return to('services', name, 'routing');
    default:
      return undefined;
  }
}

function ofService(name: string, [tab = '', first = '']: readonly string[]): Address | undefined {
  if (tab === 'intentions' && first !== '') return first === 'create' ? to('intentions', 'create', name) : ofIntention(first);
  if (tab === '' || SERVICE_TABS.includes(tab)) return undefined;
  // In older versions of Consul, the node and the ID of an instance followed the name of its service.
  if (first !== '') return to('services', name, 'instances', tab, first);
  return MERGED_SERVICE_TABS.includes(tab) ? to('services', name, 'instances') : undefined;
}

/**
 * Consul's UI names an intention by its ends, with colons between the encoded parts: `PARTITION:NAMESPACE:NAME` for each end,
 * `peer:PEER:NAMESPACE:NAME` for a source in a peer, and `NAMESPACE:NAME` before it had partitions. Before that, it used the stored ID.
 */
function ofIntention(id: string): Address | undefined {
  if (UUID.test(id)) return to('intentions', 'id', id);
  const parts = segmentsOf(id, ':');
  const pick = (...positions: readonly number[]): Address => to('intentions', 'edit', ...positions.map((at) => parts[at] ?? ''));
  if (parts.length === 7 && parts[0] === 'peer') return pick(6, 3, 1);
  if (parts.length === 6) return pick(5, 2);
  return parts.length === 4 ? pick(3, 1) : undefined;
}

function to(...segments: readonly string[]): Address {
  return { segments };
}
