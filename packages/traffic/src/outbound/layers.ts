import { type Faults, NS_PER_MS, type Warn } from '@lictor/mesh';
import { type ChainDestination, type Clock, type DiscoveryChain, parseDuration, type Random, type ServiceRoute } from '@lictor/protocol';
import { HASH_RANGE, rehash } from '../balancer/hash.ts';
import { weightedChoice } from '../balancer/policies.ts';
import type { HttpHandler, HttpLayer } from '../http/exchange.ts';
import { replyLocally, stack } from '../http/local-reply.ts';
import type { Cluster } from './cluster.ts';
import { abortLayer, delayLayer } from './faults.ts';
import { forwardTo } from './forward.ts';
import { hashLayer } from './hash-request.ts';
import { type Mirror, mirrorLayer } from './mirror.ts';
import { headerLayer } from './modify-headers.ts';
import { compileRetryPolicy } from './retry-policy.ts';
import { createRouter } from './router.ts';
import { timeoutLayer, type Timeouts } from './timeouts.ts';

export interface LayerContext {
  readonly clock: Clock;
  readonly random: Random;
  readonly warn: Warn;
  readonly chain: DiscoveryChain;
  /** By the key of their resolver in the chain. */
  readonly clusters: ReadonlyMap<string, Cluster>;
}

type Destination = NonNullable<ServiceRoute['Destination']>;

export const NO_CHAIN = 'the discovery chain is incomplete';
export const noChain: HttpHandler = (request, response) => replyLocally(request, response, { status: 503, reason: NO_CHAIN, flags: 'NC' });

/** A request passes: delay, abort, mirror, and then in `chainHandler` router, hash, timeouts, splitter, headers, forwarding. */
export function upstreamHandler(routed: HttpHandler, faults: Faults, mirror: Mirror | undefined, context: LayerContext): HttpHandler {
  const { clock, random } = context;
  return stackOf([delayLayer(faults, clock, random), abortLayer(faults, random), mirror && mirrorLayer(mirror, clock, random)], routed);
}

export function chainHandler(context: LayerContext): HttpHandler {
  const { Nodes, StartNode } = context.chain;
  const start = Nodes[StartNode];
  if (start?.Type !== 'router') return routeHandler(StartNode, {}, context);
  const routes = start.Routes.map(({ Definition, NextNode }) => ({
    definition: Definition,
    handler: routeHandler(NextNode, Definition.Destination ?? {}, context),
  }));
  return createRouter(routes, context.warn);
}

function routeHandler(key: string, destination: Destination, context: LayerContext): HttpHandler {
  const { chain, clock, random, warn } = context;
  const node = chain.Nodes[key];
  if (node === undefined || node.Type === 'router') return noChain;
  const layers = [hashLayer(node.LoadBalancer, random, warn), timeoutLayer(timeoutsOf(destination, chain), clock)];
  if (node.Type === 'resolver') return stackOf(layers, resolverHandler(key, {}, destination, context));
  const handlers = node.Splits.map(({ Definition, NextNode }) => resolverHandler(NextNode, Definition, destination, context));
  const choose = weightedChoice(node.Splits.map(({ Weight = 0 }) => Weight));
  return stackOf(layers, (request, response) => {
    const { hash } = request.notes;
    // Without a second hash, a split would get only one part of the ring of its instances.
    const fraction = hash === undefined ? random.float() : rehash(hash, 1) / HASH_RANGE;
    return (handlers[choose(fraction)] ?? noChain)(request, response);
  });
}

function resolverHandler(key: string, split: ChainDestination, destination: Destination, context: LayerContext): HttpHandler {
  const cluster = context.clusters.get(key);
  if (cluster === undefined) return noChain;
  return stackOf([headerLayer([split, destination], context.clock, context.warn)], forwardTo(cluster, compileRetryPolicy(destination)));
}

/** As with Envoy, a resolver's timeout counts only when no router or splitter stands before it. A negative timeout means none. */
function timeoutsOf({ RequestTimeout = '0s', IdleTimeout = '0s' }: Destination, { Nodes, StartNode }: DiscoveryChain): Timeouts {
  const start = Nodes[StartNode];
  const requestMs = start?.Type === 'resolver' ? (start.Resolver.RequestTimeout ?? 0) / NS_PER_MS : parseDuration(RequestTimeout);
  const limit = (ms = 0): number | undefined => (ms < 0 ? Infinity : ms || undefined);
  return { requestMs: limit(requestMs), idleMs: limit(parseDuration(IdleTimeout)) };
}

function stackOf(layers: readonly (HttpLayer | undefined)[], last: HttpHandler): HttpHandler {
  const configured = layers.filter((layer) => layer !== undefined);
  return stack(configured, last);
}
