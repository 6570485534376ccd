import {
  type ChainDestination,
  type ChainNode,
  type ChainOverrides,
  type DiscoveryChain,
  isSameName,
  type RouterNode,
  type ServiceRoute,
} from '@lictor/protocol/internal';
import { isHttpLike } from '../field-rules.ts';
import { hashInteger, hashString, hashStruct } from '../go-hash.ts';
import { quote } from '../problems.ts';
import { ChainError, readEntry, type StoredRoute } from './entries.ts';
import { type ChainInput, Resolvers } from './resolvers.ts';
import { nodeKey, qualifiedName, Splitters } from './splitters.ts';

/**
 * Compiles the router, splitters and resolvers that concern a service into its discovery chain. It looks up only the entries that the chain
 * depends on, so a caller can watch exactly those. Virtual IPs are not in config entries, and are left for the caller to fill in.
 * @throws ChainError
 */
export function compileChain(input: ChainInput): DiscoveryChain {
  const { service, datacenter, overrides, lookUp } = input;
  const resolvers = new Resolvers(input);
  const graph = new Graph(input, resolvers);
  const start = graph.start();
  if (start.Type !== 'resolver' && !isHttpLike(resolvers.protocol)) {
    const uses = `uses a protocol ${quote(resolvers.protocol)} that does not permit advanced routing or splitting behavior`;
    throw new ChainError(`discovery chain ${quote(service)} ${uses}`);
  }
  const protocol = overrides?.OverrideProtocol || resolvers.protocol;
  if (protocol !== resolvers.protocol) resolvers.usedOverrides.add('OverrideProtocol');

  const targets = sortedRecord([...resolvers.targets.values()], ({ ID }) => ID);
  const isDefault = start.Type === 'resolver' && start.Resolver.Default === true && isSameName(targets[start.Name]?.Service ?? '', service);
  const own = readEntry(lookUp, 'service-defaults', service);
  const extensions = [readEntry(lookUp, 'proxy-defaults', 'global'), own].flatMap((each) => each?.EnvoyExtensions ?? []);
  return {
    ServiceName: service,
    Namespace: 'default',
    Partition: 'default',
    Datacenter: datacenter,
    ...(overrides !== undefined &&
      resolvers.usedOverrides.size > 0 && { CustomizationHash: hashOverrides(overrides, resolvers.usedOverrides) }),
    ...(isDefault && { Default: true }),
    Protocol: protocol,
    ...(own?.Meta !== undefined && { ServiceMeta: own.Meta }),
    ...(extensions.length > 0 && { EnvoyExtensions: extensions }),
    StartNode: nodeKey(start),
    Nodes: sortedRecord([start, ...graph.splitterNodes.values(), ...resolvers.nodes.values()], nodeKey),
    Targets: targets,
    AutoVirtualIPs: null,
    ManualVirtualIPs: null,
  };
}

/** Connects the router with the splitters and resolvers behind it. */
class Graph {
  /** The splitters that a request reaches first, by service. Nested splitters are merged into these nodes. */
  readonly splitterNodes = new Map<string, ChainNode>();
  readonly #input: ChainInput;
  readonly #resolvers: Resolvers;
  readonly #splitters: Splitters;

  constructor(input: ChainInput, resolvers: Resolvers) {
    this.#input = input;
    this.#resolvers = resolvers;
    this.#splitters = new Splitters(input.lookUp, resolvers);
  }

  start(): ChainNode {
    const { service, overrides, lookUp } = this.#input;
    // An upstream that is forced to tcp has no requests to route or split.
    if (overrides?.OverrideProtocol && !isHttpLike(overrides.OverrideProtocol)) return this.#resolvers.nodeFor(service);
    const router = readEntry(lookUp, 'service-router', service);
    if (router === undefined) return this.#nodeFor({}, []);
    this.#resolvers.noteProtocol(router.Name);
    const node = { Type: 'router', Name: qualifiedName(router.Name) } as const;
    const rest: ServiceRoute = {
      Match: { HTTP: { PathPrefix: '/' } },
      Destination: { Service: router.Name, Namespace: 'default', Partition: 'default' },
    };
    return { ...node, Routes: [...(router.Routes ?? []), rest].map((route, position) => this.#routeOf(route, position, [nodeKey(node)])) };
  }

  #routeOf(route: StoredRoute, position: number, path: readonly string[]): RouterNode['Routes'][number] {
    const { PathRewrite, Splits, ...destination } = route.Destination ?? {};
    const Definition = route.Destination
      ? { ...route, Destination: { ...destination, ...(PathRewrite && { PrefixRewrite: PathRewrite }) } }
      : route;
    if (!Splits?.length) return { Definition, NextNode: nodeKey(this.#nodeFor(destination, path)) };
    const node = this.#splitters.nodeForRoute(this.#input.service, position, Splits, path);
    this.splitterNodes.set(nodeKey(node), node);
    return { Definition, NextNode: nodeKey(node) };
  }

  /** A destination with a subset is not split any further. */
  #nodeFor({ Service = this.#input.service, ServiceSubset }: ChainDestination, path: readonly string[]): ChainNode {
    const splitter = ServiceSubset === undefined ? this.#input.lookUp('service-splitter', Service) : undefined;
    if (splitter === undefined) return this.#resolvers.nodeFor(Service, ServiceSubset);
    const node = this.splitterNodes.get(splitter.Name) ?? this.#splitters.nodeFor(splitter.Name, path);
    this.splitterNodes.set(splitter.Name, node);
    return node;
  }
}

/** Computes the same hash as Consul, because it is part of the names of Envoy's clusters, and so of their metrics. */
function hashOverrides(overrides: ChainOverrides, used: ReadonlySet<keyof ChainOverrides>): string {
  const hash = hashStruct('', {
    OverrideMeshGateway: hashStruct('MeshGatewayConfig', {
      Mode: hashString(used.has('OverrideMeshGateway') ? overrides.OverrideMeshGateway.Mode : ''),
    }),
    OverrideProtocol: hashString(used.has('OverrideProtocol') ? overrides.OverrideProtocol : ''),
    OverrideConnectTimeout: hashInteger(used.has('OverrideConnectTimeout') ? Math.round(overrides.OverrideConnectTimeout * 1e6) : 0),
  });
  return hash.toString(16).slice(0, 8);
}

function sortedRecord<T>(items: readonly T[], keyOf: (item: T) => string): Record<string, T> {
  return Object.fromEntries(items.map((item) => [keyOf(item), item] as const).sort(([a], [b]) => (a < b ? -1 : 1)));
}
