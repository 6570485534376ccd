import type { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { readUpstreamSettings } from '@lictor/mesh/internal';
import { type DiscoveryChain, LictorError, type UpstreamSnapshot } from '@lictor/protocol/internal';
import type { Instance } from '../balancer/instance.ts';
import { weightedChoice } from '../balancer/policies.ts';
import type { Counter } from '../counters/counter.ts';
import type { HttpHandler } from '../http/exchange.ts';
import type { VariableContext } from '../http/variables.ts';
import { REFUSAL, type Refusal } from '../relay/end.ts';
import type { Cluster, ClusterDeps } from './cluster.ts';
import { Clusters, lacksGateway, type Origin, type OtherLoad, type TargetStatus } from './clusters.ts';
import { type CancelDial, dialCluster, type Dialed, type Dialer } from './dial-cluster.ts';
import { chainHandler, noChain, upstreamHandler } from './layers.ts';
import type { Transport } from './transport.ts';

export interface ConnectOptions {
  /** The application protocols to offer, such as `h2`. Default: none. */
  readonly alpn?: readonly string[] | undefined;
  /** Aborts the attempt to connect. It has no effect on a socket that has been returned. Default: none. */
  readonly signal?: AbortSignal | undefined;
}

/** A service or prepared query that can be called. The object stays valid across updates, and always uses the newest snapshot. */
export interface Upstream {
  /** `tcp`, `http`, `http2` or `grpc`. */
  readonly protocol: string;
  /** Sends a request through the discovery chain, and turns a failure into a local reply. With the protocol `tcp` it speaks HTTP/1.1. */
  readonly handle: HttpHandler;
  /** The instances that a TCP connection may use now: those of the default route, after failover and locality. */
  instances(): readonly Instance[];
  /** All instances of the default route, in the order of failover and locality, including the ejected ones. */
  tiers(): readonly (readonly Instance[])[];
  /**
   * Opens a verified connection by the default route, and tries up to three instances. The socket allows half-closes.
   * @throws LictorError `permission-denied` with the rule that denies the caller, `unavailable`, or the signal's reason
   */
  connect(options?: ConnectOptions): Promise<TLSSocket>;
  status(otherLoad?: OtherLoad): UpstreamStatus;
}

type OnAttempt = Dialer<Socket>['onAttempt'];

export type ChainEdit = (chain: DiscoveryChain) => DiscoveryChain;

export interface UpstreamStatus {
  readonly targets: readonly TargetStatus[];
}

export interface UpstreamDeps extends ClusterDeps, VariableContext {
  readonly transport: Transport;
  /** Replaces `transport` for the requests and relayed connections of an API gateway's backend. */
  readonly backend?: Transport<Socket> | undefined;
  /** Finds the `routed` handler of another upstream. */
  readonly mirrorTarget: (upstreamId: string) => HttpHandler | undefined;
}

const NO_GATEWAYS = 'no mesh gateway is registered, so the other datacenter is called directly';

export class ChainUpstream implements Upstream {
  protocol = 'tcp';
  /**
   * The chain's handler without faults and mirroring. Mirrored requests enter here, so two services that mirror each other cause no loop.
   */
  routed = noChain;
  /**
   * Creates a handler for an edited chain that shares this upstream's clusters. Each update replaces this function, which shows that the
   * handlers made by the former function are outdated.
   */
  reroute: (edit: ChainEdit) => HttpHandler = () => noChain;
  readonly handle: HttpHandler = (request, response) => this.#handler(request, response);
  /** Counts the copies of this upstream's requests that are in progress. */
  readonly copies: Counter;
  readonly #deps: UpstreamDeps;
  readonly #clusters: Clusters;
  #handler = noChain;
  #defaultRoute: readonly { readonly cluster: Cluster | undefined; readonly weight: number }[] = [];
  #chooseSplit = weightedChoice([]);
  #problems = new Set<string>();

  constructor(deps: UpstreamDeps) {
    this.#deps = deps;
    this.#clusters = new Clusters({ ...deps, transport: deps.backend ?? deps.transport });
    this.copies = deps.counters.open('mirrored');
  }

  update(snapshot: UpstreamSnapshot, origin: Origin): void {
    const { clock, random, logger, mirrorTarget, environment } = this.#deps;
    const { Chain: chain, Mirror: mirrorId } = snapshot;
    const [known, problems] = [this.#problems, new Set<string>()];
    const warn = (problem: string): void => {
      if (!known.has(problem) && !problems.has(problem)) logger.warn('ignoring a setting', { problem });
      problems.add(problem);
    };
    const settings = readUpstreamSettings(snapshot, warn);
    const { disablesDefaultTimeouts } = settings;
    const context = { clock, random, environment, chain, clusters: this.#clusters.byNode, disablesDefaultTimeouts, warn };
    const mirror = { percent: settings.mirrorPercent, target: () => mirrorTarget(mirrorId), copies: this.copies };
    this.#clusters.update(snapshot, settings, origin);
    this.protocol = chain.Protocol;
    this.routed = chainHandler(context);
    const complete = (routed: HttpHandler) => upstreamHandler(routed, settings.faults, mirrorId === '' ? undefined : mirror, context);
    this.#handler = complete(this.routed);
    this.reroute = (edit) => complete(chainHandler({ ...context, chain: edit(chain) }));
    this.#defaultRoute = defaultResolvers(chain, chain.StartNode).map(([key, weight]) => ({ cluster: context.clusters.get(key), weight }));
    this.#chooseSplit = weightedChoice(this.#defaultRoute.map(({ weight }) => weight));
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

  /** Whether the default route has no instance at all. */
  get isEmpty(): boolean {
    return this.#defaultRoute.every(({ cluster }) => cluster?.isEmpty !== false);
  }

  /** Connects by the default route, with the caller's own kind of connection, such as a sidecar's tunnel. */
  dial<T>(dialer: Dialer<T>, done: (outcome: Dialed<T> | Refusal) => void): CancelDial {
    return dialCluster(this.#defaultRoute[this.#chooseSplit(this.#deps.random.float())]?.cluster, dialer, done);
  }

  connect(options: ConnectOptions = {}, onAttempt?: OnAttempt): Promise<TLSSocket> {
    return this.#connect(this.#deps.transport, options, onAttempt);
  }

  /** Like `connect`, for a gateway, whose backend may be outside the mesh. */
  connectBackend(options: ConnectOptions, onAttempt: OnAttempt): Promise<Socket> {
    return this.#connect<Socket>(this.#deps.backend ?? this.#deps.transport, options, onAttempt);
  }

  #connect<T extends Socket>(transport: Transport<T>, { alpn = [], signal }: ConnectOptions, onAttempt: OnAttempt): Promise<T> {
    const dialer: Dialer<T> = {
      dialHost: (host, _timeoutMs, done) =>
        transport.dial(host, alpn, (outcome) => {
          if ('kind' in outcome) done({ code: outcome.kind === 'denied' ? REFUSAL.denied : REFUSAL.unavailable, reason: outcome.reason });
          else done({ connection: outcome });
        }),
      ...(onAttempt && { onAttempt }),
      discard: (socket) => void socket.destroy(),
    };
    return new Promise((resolve, reject) => {
      signal?.throwIfAborted();
      const onAbort = (): void => {
        cancel();
        reject(signal?.reason as Error);
      };
      const cancel = this.dial(dialer, (outcome) => {
        signal?.removeEventListener('abort', onAbort);
        if ('connection' in outcome) resolve(outcome.connection.once('close', outcome.release));
        else reject(new LictorError(outcome.code === REFUSAL.denied ? 'permission-denied' : 'unavailable', outcome.reason));
      });
      signal?.addEventListener('abort', onAbort);
    });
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
