import type { ExtensionArguments } from '@lictor/mesh/internal';
import {
  type FilterChain,
  HTTP_MANAGER,
  type HttpFilter,
  type HttpManager,
  type Listener,
  type NetworkFilter,
  type Resources,
  typed,
  typeUrlOf,
} from '../proto/index.ts';

export type Direction = 'inbound' | 'outbound';
type Filters = readonly NetworkFilter[];
type Placement = ExtensionArguments<'builtin/ext-authz'>['InsertOptions'];

/**
 * The direction of a listener, or undefined for an exposed path. A public listener from an escape hatch may have any name and state no
 * direction, so it is recognised by its TLS context.
 */
export function directionOf({ filter_chains = [], default_filter_chain, traffic_direction }: Listener): Direction | undefined {
  const sockets = [...filter_chains, default_filter_chain].map((chain) => chain?.transport_socket?.typed_config);
  if (sockets.some((tls) => tls?.require_client_certificate === true)) return 'inbound';
  return traffic_direction === 'INBOUND' ? undefined : 'outbound';
}

/** Changes the filters of each chain in one direction. A chain without filters closes its connections, and stays as it is. */
export function editChains(
  { listeners }: Resources,
  direction: Direction,
  edit: (filters: Filters) => Filters,
): Pick<Resources, 'listeners'> {
  const editChain = (chain: FilterChain): FilterChain => (chain.filters?.length ? { ...chain, filters: edit(chain.filters) } : chain);
  const editListener = ({ filter_chains, default_filter_chain: fallback, ...rest }: Listener): Listener => ({
    ...rest,
    filter_chains: filter_chains?.map(editChain),
    default_filter_chain: fallback && editChain(fallback),
  });
  return { listeners: listeners.map((listener) => (directionOf(listener) === direction ? editListener(listener) : listener)) };
}

export function readsHttp(filters: Filters): boolean {
  return filters.at(-1)?.typed_config?.['@type'] === typeUrlOf(HTTP_MANAGER);
}

/** Changes the HTTP connection manager of a chain that has one. */
export function editManager(filters: Filters, edit: (manager: HttpManager) => HttpManager): Filters {
  if (!readsHttp(filters)) return filters;
  const last = filters.at(-1)!;
  return filters.with(-1, { ...last, typed_config: typed(HTTP_MANAGER, edit(last.typed_config as HttpManager)) });
}

export function insertHttpFilter(filters: Filters, filter: HttpFilter, placement?: Placement): Filters {
  return editManager(filters, (manager) => ({ ...manager, http_filters: insertFilter(manager.http_filters ?? [], filter, placement) }));
}

/** Inserts a filter, by default after the intentions. It always comes before the last filter, which forwards the traffic. */
export function insertFilter<T extends HttpFilter | NetworkFilter>(filters: readonly T[], filter: T, placement?: Placement): readonly T[] {
  const names = filters.map(({ name }) => name);
  return filters.toSpliced(Math.min(placement ? positionOf(names, placement) : names.length, names.length - 1), 0, filter);
}

function positionOf(names: readonly (string | undefined)[], { Location, FilterName }: Placement): number {
  if (!Location.endsWith('Match')) return Location === 'First' ? 0 : names.length;
  const match = Location.endsWith('FirstMatch') ? names.indexOf(FilterName) : names.lastIndexOf(FilterName);
  if (match < 0) throw new Error(`InsertOptions.FilterName ${JSON.stringify(FilterName)} is not among ${names.join(', ')}`);
  return Location.startsWith('After') ? match + 1 : match;
}
