import type { TLSSocket } from 'node:tls';
import { readUpstreamSettings } from '@lictor/mesh';
import type { DiscoveryChain, UpstreamSnapshot } from '@lictor/protocol';
import type { Instance } from '../balancer/balancer.ts';
import { weightedChoice } from '../balancer/policies.ts';
import type { HttpHandler, ResponseSink } from '../http/exchange.ts';
import type { VariableContext } from '../http/variables.ts';
import type { Cluster, ClusterDeps } from './cluster.ts';
import { Clusters, type OtherLoad, type TargetStatus } from './clusters.ts';
import { type ConnectOptions, connectTo, unavailable } from './connect.ts';
import { chainHandler, NO_CHAIN, noChain, upstreamHandler } from './layers.ts';
import { lacksGateway, type Origin } from './tiers.ts';

/** A service or prepared query that can be called. It follows updates. */
export interface Upstream {
  /** `tcp`, `http`, `http2` or `grpc`. */
  readonly protocol: string;
  /** Always answers, by a local reply on failure. With the protocol `tcp` it speaks HTTP/1.1. */
  readonly handle: HttpHandler;
  /** The instances that a TCP connection may use now: those of the default route, after failover and locality. */
  instances(): readonly Instance[];
  /** All instances of a TCP upstream, in the order of failover and locality, for a caller that notices by itself which of them fail. */
  tiers(): readonly (readonly Instance[])[];
  /**
   * Opens a verified connection by the default route, which allows half-closes. It tries up to three instances.
   * @throws LictorError `unavailable`, or the signal's reason
   */
  connect(options?: ConnectOptions): Promise<TLSSocket>;
  status(otherLoad?: OtherLoad): UpstreamStatus;
}

export type ChainEdit = (chain: DiscoveryChain) => DiscoveryChain;

export interface UpstreamStatus {
  readonly targets: readonly TargetStatus[];
}

export interface UpstreamDeps extends Omit<ClusterDeps, 'onAvoided'>, VariableContext {
  /** Finds the `routed` handler of another upstream. */
  readonly mirrorTarget: (upstreamId: string) => HttpHandler | undefined;
}

const NO_GATEWAYS = 'no mesh gateway is registered, so the other datacenter is called directly';

export class ChainUpstream implements Upstream {
  protocol = 'tcp';
  /** The chain without faults and mirroring. Copies enter here, so two services that mirror each other cause no loop. */
  routed = noChain;
  /** Makes a handler for other routes to the chain's resolvers. Each update sets a new function, and outdates the handlers of the former one. */
  reroute: (edit: ChainEdit) => HttpHandler = () => noChain;
  readonly handle: HttpHandler = (request, response) => this.#handler(request, response);
  readonly #deps: UpstreamDeps;
  readonly #clusters: Clusters;
  readonly #copies = new Set<ResponseSink>();
  #handler = noChain;
  #defaultRoute: readonly { readonly cluster: Cluster | undefined; readonly weight: number }[] = [];
  #problems = new Set<string>();

  constructor(deps: UpstreamDeps) {
    this.#deps = deps;
    this.#clusters = new Clusters(deps);
  }

  update(snapshot: UpstreamSnapshot, origin: Origin): void {
    const { clock, random, logger, mirrorTarget, environment } = this.#deps;
    const { Chain: chain, Mirror: mirrorId } = snapshot;
    const [known, problems] = [this.#problems, new Set<string>()];
    const warn = (problem: string): void => {
      if (!known.has(problem) && !problems.has(problem)) logger.warn('ignoring a setting', { problem });
      problems.add(problem);
    };
    const context = { clock, random, environment, chain, clusters: this.#clusters.byNode, warn };
    const settings = readUpstreamSettings(snapshot, context.warn);
    const mirror = { percent: settings.mirrorPercent, target: () => mirrorTarget(mirrorId), copies: this.#copies };
    this.#clusters.update(snapshot, settings, origin);
    this.protocol = chain.Protocol;
    this.routed = chainHandler(context);
    const complete = (routed: HttpHandler) => upstreamHandler(routed, settings.faults, mirrorId === '' ? undefined : mirror, context);
    this.#handler = complete(this.routed);
    this.reroute = (edit) => complete(chainHandler({ ...context, chain: edit(chain) }));
    this.#defaultRoute = defaultResolvers(chain, chain.StartNode).map(([key, weight]) => ({ cluster: context.clusters.get(key), weight }));
    if (Object.values(chain.Targets).some((target) => lacksGateway(target, snapshot, origin))) context.warn(NO_GATEWAYS);
    this.#problems = problems;
  }

  instances(): readonly Instance[] {
    const hosts = new Set(this.#defaultRoute.flatMap(({ cluster }) => cluster?.hosts() ?? []));
    return [...hosts].map(({ instance }) => instance);
  }

  tiers(): readonly (readonly Instance[])[] {
    const tiers = this.#defaultRoute.flatMap(({ cluster }) => cluster?.config.tiers ?? []);
    return tiers.map(({ hosts }) => hosts.map(({ instance }) => instance));
  }

  connect(options: ConnectOptions = {}): Promise<TLSSocket> {
    const choose = weightedChoice(this.#defaultRoute.map(({ weight }) => weight));
    const cluster = this.#defaultRoute[choose(this.#deps.random.float())]?.cluster;
    return cluster === undefined ? Promise.reject(unavailable(NO_CHAIN)) : connectTo(cluster, options);
  }

  status(otherLoad?: OtherLoad): UpstreamStatus {
    return { targets: this.#clusters.status(otherLoad) };
  }

  retire(): void {
    for (const host of this.#clusters.hosts.values()) host.retire();
  }

  drain(): void {
    for (const host of this.#clusters.hosts.values()) host.drain();
  }
}

function defaultResolvers(chain: DiscoveryChain, key: string): readonly (readonly [key: string, weight: number])[] {
  const node = chain.Nodes[key];
  if (node?.Type === 'router') return defaultResolvers(chain, node.Routes.at(-1)?.NextNode ?? '');
  if (node?.Type !== 'splitter') return [[key, 100]];
  return node.Splits.map(({ NextNode, Weight = 0 }) => [NextNode, Weight] as const).filter(([, weight]) => weight > 0);
}
