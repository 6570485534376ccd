import { type Faults, NS_PER_MS, routeRedirectOf } from '@lictor/mesh/internal';
import {
  type ChainDestination,
  type ChainLoadBalancer,
  type DiscoveryChain,
  parseDuration,
  type ServiceRoute,
} from '@lictor/protocol/internal';
import { weightedChoice } from '../balancer/policies.ts';
import type { HttpHandler, HttpLayer } from '../http/exchange.ts';
import { completeHeaders, RequestIds, trustForwardedFor } from '../http/forwarded.ts';
import { replyLocally, stackOf } from '../http/local-reply.ts';
import { stripInternalHeaders } from '../inbound/internal-headers.ts';
import type { Cluster } from './cluster.ts';
import { abortLayer, delayLayer } from './faults.ts';
import { forwardTo, noteTargetLayer } from './forward.ts';
import { grpcBridge } from './grpc-bridge.ts';
import { hashLayer } from './hash-request.ts';
import { type Mirror, mirrorLayer } from './mirror.ts';
import { type HeaderContext, headerLayer } from './modify-headers.ts';
import { redirectHandler } from './redirect.ts';
import { compileRetryPolicy } from './retry-policy.ts';
import { createRouter, hostRewriteLayer, rewriteLayer } from './router.ts';
import { timeoutLayer, type Timeouts } from './timeouts.ts';

export interface LayerContext extends HeaderContext {
  readonly chain: DiscoveryChain;
  /** The clusters, by the key of their resolver node in the discovery chain. */
  readonly clusters: ReadonlyMap<string, Cluster>;
  /** A route without a timeout of its own has none. */
  readonly disablesDefaultTimeouts?: boolean | undefined;
}

type Destination = NonNullable<ServiceRoute['Destination']>;

interface Split {
  readonly Definition: ChainDestination;
  readonly NextNode: string;
}

export const NO_CHAIN = 'the discovery chain is incomplete';
export const noChain: HttpHandler = (request, response) => replyLocally(request, response, { status: 503, reason: NO_CHAIN, flags: 'NC' });

/** Wraps the handler of a discovery chain in the layers that come before it: the entry layer, injected delays and aborts, and mirroring. */
export function upstreamHandler(routed: HttpHandler, faults: Faults, mirror: Mirror | undefined, context: LayerContext): HttpHandler {
  const { clock, random } = context;
  const layers = [delayLayer(faults, clock, random), abortLayer(faults, random), mirror && mirrorLayer(mirror, clock, random)];
  return entryLayer(context)(stackOf(layers, routed));
}

/**
 * Prepares the headers of the local application's requests. Requests from a gateway's clients skip this layer, because the gateway's
 * listener has prepared them by its own settings.
 */
function entryLayer({ chain, random }: LayerContext): HttpLayer {
  const ids = new RequestIds(random);
  const stripInternal = stripInternalHeaders([]);
  return (next) => {
    const bridged = chain.Protocol === 'grpc' ? grpcBridge(next) : next;
    return (request, response) => {
      if (request.caller.isExternal === true) return next(request, response);
      stripInternal(request);
      completeHeaders(request, 'http', ids);
      trustForwardedFor(request);
      return bridged(request, response);
    };
  };
}

/** Compiles a discovery chain into a handler. A request passes the router, the splitter, and then the layers of `resolverHandler`. */
export function chainHandler(context: LayerContext): HttpHandler {
  const { Nodes, StartNode } = context.chain;
  const start = Nodes[StartNode];
  if (start?.Type !== 'router') return routeHandler(StartNode, {}, context);
  const routes = start.Routes.map(({ Definition, NextNode }) => ({
    definition: Definition,
    handler: answerHandler(Definition, context) ?? routeHandler(NextNode, Definition, context),
  }));
  return createRouter(routes, context.warn);
}

/** Returns the handler of a route that the proxy answers itself. */
function answerHandler({ Match, Destination = {} }: ServiceRoute, context: LayerContext): HttpHandler | undefined {
  const redirect = routeRedirectOf(Destination);
  if (redirect !== undefined) return redirectHandler(Match?.HTTP ?? {}, redirect, context);
  if (Destination.DirectResponse === undefined) return undefined;
  const reply = { status: Destination.DirectResponse.StatusCode, reason: 'the route has a direct response' };
  return stackOf([headerLayer([Destination], context)], (request, response) => replyLocally(request, response, reply));
}

/** The weights alone choose a split. A hash chooses only among that split's instances. */
function routeHandler(key: string, route: ServiceRoute, context: LayerContext): HttpHandler {
  const { chain, random } = context;
  const node = chain.Nodes[key];
  if (node === undefined || node.Type === 'router') return noChain;
  if (node.Type === 'resolver') return resolverHandler({ Definition: {}, NextNode: key }, route, node.LoadBalancer, context);
  const handlers = node.Splits.map((split) => resolverHandler(split, route, node.LoadBalancer, context));
  const choose = weightedChoice(node.Splits.map(({ Weight = 0 }) => Weight));
  return (request, response) => (handlers[choose(random.float())] ?? noChain)(request, response);
}

/**
 * Stacks a resolver's layers in Envoy's order: variables see the path before its rewrite, and the hash sees the request as the instance
 * will.
 */
function resolverHandler(split: Split, route: ServiceRoute, balancer: ChainLoadBalancer | undefined, context: LayerContext): HttpHandler {
  const { clock, random, warn } = context;
  const { Destination: destination = {} } = route;
  const cluster = context.clusters.get(split.NextNode);
  if (cluster === undefined) return noChain;
  const headers = headerLayer([split.Definition, destination], context);
  const layers = [
    headers && noteTargetLayer(cluster),
    headers,
    rewriteLayer(route, warn),
    hostRewriteLayer(route),
    hashLayer(balancer, random, warn),
    timeoutLayer(timeoutsOf(destination, context), clock),
  ];
  return stackOf(layers, forwardTo(cluster, compileRetryPolicy(destination)));
}

/** As with Envoy, a resolver's timeout counts only when no router or splitter stands before it. A negative timeout means none. */
function timeoutsOf({ RequestTimeout = '0s', IdleTimeout = '0s' }: Destination, context: LayerContext): Timeouts {
  const { Nodes, StartNode } = context.chain;
  const unset = context.disablesDefaultTimeouts === true ? Infinity : undefined;
  const start = Nodes[StartNode];
  const requestMs = start?.Type === 'resolver' ? (start.Resolver.RequestTimeout ?? 0) / NS_PER_MS : parseDuration(RequestTimeout);
  const limit = (ms = 0): number | undefined => (ms < 0 ? Infinity : ms || unset);
  return { requestMs: limit(requestMs), idleMs: limit(parseDuration(IdleTimeout)) };
}
