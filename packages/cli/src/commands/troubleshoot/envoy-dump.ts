import { isObject } from '@lictor/base';

/** The parts of Envoy's `/config_dump` that are read here. Envoy leaves out every field that has its default. */
export interface ConfigDump {
  readonly configs: readonly {
    readonly bootstrap?: { readonly node?: { readonly id?: string } };
    readonly dynamic_listeners?: readonly { readonly active_state?: { readonly listener?: Listener } }[];
    readonly dynamic_route_configs?: readonly { readonly route_config?: RouteConfig }[];
    readonly dynamic_active_clusters?: readonly { readonly cluster?: EnvoyCluster }[];
  }[];
}

interface Listener {
  readonly name: string;
  readonly address?: {
    readonly socket_address?: { readonly address?: string; readonly port_value?: number };
    readonly pipe?: { readonly path?: string };
  };
  readonly traffic_direction?: string;
  readonly filter_chains?: readonly FilterChain[];
  readonly filter_chain_matcher?: Matcher;
}

interface FilterChain {
  readonly name?: string;
  readonly filter_chain_match?: { readonly prefix_ranges?: readonly { readonly address_prefix: string }[] };
  readonly filters?: readonly {
    readonly typed_config?: ClusterChoice & { readonly rds?: { readonly route_config_name: string }; readonly route_config?: RouteConfig };
  }[];
}

interface Matcher {
  readonly matcher_tree?: {
    readonly input?: { readonly name?: string };
    readonly exact_match_map?: { readonly map?: Readonly<Record<string, OnMatch>> };
  };
  readonly on_no_match?: OnMatch;
}

interface OnMatch {
  readonly action?: { readonly name: string };
  readonly matcher?: Matcher;
}

interface RouteConfig {
  readonly name?: string;
  readonly virtual_hosts?: readonly { readonly routes?: readonly { readonly route?: ClusterChoice }[] }[];
}

interface ClusterChoice {
  readonly cluster?: string;
  readonly weighted_clusters?: { readonly clusters?: readonly { readonly name: string }[] };
}

export interface EnvoyCluster {
  readonly name: string;
  readonly type?: string;
  /** An aggregate cluster lists the clusters to which it fails over. */
  readonly cluster_type?: { readonly typed_config?: { readonly clusters?: readonly string[] } };
  readonly transport_socket?: unknown;
}

/** Where the connections of one upstream go. */
export interface EnvoyUpstream {
  /** The ID of an explicit upstream, or empty. */
  readonly id: string;
  /** The addresses at which a transparent proxy intercepts it. */
  readonly ips: readonly string[];
  /** Whether its route configuration has arrived. Undefined for an upstream that needs none. */
  readonly hasRoutes: boolean | undefined;
  readonly clusters: readonly string[];
}

const OUTBOUND_LISTENER = 'outbound_listener';
const INBOUND_LISTENER = /^(?:public_listener|inbound_listener|exposed_path_)/;

export function isConfigDump(value: unknown): value is ConfigDump {
  return isObject(value) && Array.isArray(value.configs) && value.configs.every(isObject);
}

export function activeClusters({ configs }: ConfigDump): ReadonlyMap<string, EnvoyCluster> {
  const clusters = configs.flatMap((config) => config.dynamic_active_clusters ?? []).flatMap(({ cluster }) => cluster ?? []);
  return new Map(clusters.map((cluster) => [cluster.name, cluster]));
}

/** The upstreams of the listeners that Envoy has accepted. */
export function findUpstreams({ configs }: ConfigDump): readonly EnvoyUpstream[] {
  const routeConfigs = configs.flatMap((config) => config.dynamic_route_configs ?? []).flatMap((each) => each.route_config ?? []);
  const routes = new Map(routeConfigs.map((config) => [config.name ?? '', config]));
  const listeners = configs.flatMap((config) => config.dynamic_listeners ?? []).flatMap((each) => each.active_state?.listener ?? []);
  return listeners.flatMap((listener) => {
    const id = idOf(listener);
    const chains = listener.filter_chains ?? [];
    if (listener.traffic_direction === 'INBOUND' || INBOUND_LISTENER.test(id)) return [];
    if (id !== OUTBOUND_LISTENER) return [{ id, ips: [], ...followChains(chains, routes) }];
    const matched = Map.groupBy(addressCases(listener.filter_chain_matcher, undefined), ({ chain }) => chain);
    return chains.flatMap((chain) => {
      const ranges = chain.filter_chain_match?.prefix_ranges ?? [];
      const ips = [...ranges.map((range) => range.address_prefix), ...(matched.get(chain.name ?? '') ?? []).map(({ ip }) => ip)];
      return ips.length === 0 || chain.filters === undefined
        ? []
        : [{ id: '', ips: [...new Set(ips)].sort(), ...followChains([chain], routes) }];
    });
  });
}

/** A listener is named `ID:ADDRESS`, and both parts may contain colons. */
function idOf({ name, address }: Listener): string {
  const { socket_address: socket, pipe } = address ?? {};
  const places = [`:${pipe?.path}`, `:${socket?.address}:${socket?.port_value}`, `:[${socket?.address}]:${socket?.port_value}`];
  const place = places.find((each) => name.endsWith(each));
  return place === undefined ? name : name.slice(0, -place.length);
}

/** Yields the filter chains that Lictor's decision tree chooses for an address. Consul uses `prefix_ranges` instead. */
function* addressCases(matcher: Matcher | undefined, ip: string | undefined): Generator<{ readonly chain: string; readonly ip: string }> {
  if (matcher === undefined) return;
  const { input, exact_match_map: cases } = matcher.matcher_tree ?? {};
  const branches = Object.entries(cases?.map ?? {}).map(([value, next]) => [input?.name === 'DestinationIP' ? value : ip, next] as const);
  for (const [address, next] of [...branches, [ip, matcher.on_no_match] as const]) {
    if (address !== undefined && next?.action !== undefined) yield { chain: next.action.name, ip: address };
    yield* addressCases(next?.matcher, address);
  }
}

function followChains(
  chains: readonly FilterChain[],
  routes: ReadonlyMap<string, RouteConfig>,
): Pick<EnvoyUpstream, 'hasRoutes' | 'clusters'> {
  const filters = chains.flatMap((chain) => chain.filters ?? []).flatMap((filter) => filter.typed_config ?? []);
  const named = filters.flatMap(({ rds }) => (rds === undefined ? [] : [routes.get(rds.route_config_name)]));
  const hosts = [...named, ...filters.map((filter) => filter.route_config)].flatMap((config) => config?.virtual_hosts ?? []);
  const choices: readonly ClusterChoice[] = [...filters, ...hosts.flatMap((host) => host.routes ?? []).flatMap(({ route }) => route ?? [])];
  const clusters = choices.flatMap((choice) => choice.cluster ?? choice.weighted_clusters?.clusters?.map(({ name }) => name) ?? []);
  return { hasRoutes: named.length === 0 ? undefined : !named.includes(undefined), clusters: [...new Set(clusters)] };
}
