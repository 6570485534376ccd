import { chainBehind, createHostTable, edgeUpstreamId, withoutPort } from '@lictor/mesh/internal';
import type { EdgeBackend, EdgeListener, EdgeRule, RouteMatch } from '@lictor/protocol/internal';
import { weightedChoice } from '../balancer/policies.ts';
import type { HttpHandler, HttpLayer } from '../http/exchange.ts';
import { type LocalReply, replyLocally, stack, stackOf } from '../http/local-reply.ts';
import { grpcBridge } from '../outbound/grpc-bridge.ts';
import { mirrorLayer } from '../outbound/mirror.ts';
import { type HeaderContext, headerLayer } from '../outbound/modify-headers.ts';
import { redirectHandler } from '../outbound/redirect.ts';
import { createRouter } from '../outbound/router.ts';
import type { Upstreams } from '../outbound/upstreams.ts';
import { grantOrigin } from './grant-origin.ts';
import { hideReasons } from './hide-reasons.ts';
import { edgeFilters, type EdgeSettings } from './request-filters.ts';

export interface EdgeHandlerDeps extends EdgeSettings, HeaderContext {
  readonly upstreams: Upstreams;
  /** Returns the outermost layer, which observes the requests to an upstream. Without an id, it observes the gateway's local replies. */
  observe(upstreamId?: string): HttpLayer;
}

const NO_ROUTE: LocalReply = { status: 404, reason: 'no route matches', flags: 'NR' };
/** The status tells a client that has reused the connection of another host to open a new one (RFC 9110 section 15.5.20). */
export const MISDIRECTED: LocalReply = { status: 421, reason: 'misdirected request' };
const PREFLIGHT: LocalReply = { status: 200, reason: 'preflight answered' };
const NO_SERVICE: LocalReply = { status: 500, reason: 'the rule has no service', flags: 'NC' };

/** Serves one listener of an ingress or API gateway: filters, virtual host, rule, backend, and then the backend's own chain. */
export function createEdgeHandler(listener: EdgeListener, deps: EdgeHandlerDeps): HttpHandler {
  const filters = edgeFilters(listener, deps);
  const notFound = localReplyHandler(NO_ROUTE, deps);
  const findHost = createHostTable(
    listener.VirtualHosts.flatMap(({ Domains, Rules, IsMisdirected }) => {
      const router = lazily(() => {
        if (IsMisdirected === true) return localReplyHandler(MISDIRECTED, deps);
        const routes = Rules.map((rule) => ({
          definition: { Match: { HTTP: rule.Match } },
          handler: lazily(() => stack(rule.GrantsOrigin ? [grantOrigin] : [], ruleHandler(rule, deps))),
        }));
        return createRouter([...routes, { definition: {}, handler: notFound }], deps.warn);
      });
      return Domains.map((domain) => [domain, router] as const);
    }),
  );
  const handle: HttpHandler = (request, response) => {
    for (const filter of filters) {
      const refusal = filter(request);
      if (refusal !== undefined) return localReplyHandler(refusal, deps)(request, response);
    }
    const host = listener.IgnoresHostPort === true ? withoutPort(request.authority) : request.authority;
    return (findHost(host) ?? notFound)(request, response);
  };
  return listener.Protocol === 'grpc' ? grpcBridge(handle) : handle;
}

function ruleHandler({ Match, Backends, Redirect, Preflight }: EdgeRule, deps: EdgeHandlerDeps): HttpHandler {
  if (Preflight !== undefined) return stackOf([headerLayer([Preflight], deps)], localReplyHandler(PREFLIGHT, deps));
  if (Redirect !== undefined) return deps.observe()(redirectHandler(Match, Redirect, deps));
  const handlers = Backends.map((backend) => backendHandler(Match, backend, deps));
  const choose = weightedChoice(Backends.map(({ Weight }) => Weight));
  return (request, response) => (handlers[choose(deps.random.float())] ?? localReplyHandler(NO_SERVICE, deps))(request, response);
}

function backendHandler(match: RouteMatch, { Service, Filters, Mirrors = [] }: EdgeBackend, deps: EdgeHandlerDeps): HttpHandler {
  const { upstreams, clock, random } = deps;
  const id = edgeUpstreamId(Service);
  // The rule's headers have matched already, and a copy, which has another host, might not match them again.
  const { Header: _matched, ...rest } = match;
  const handlerOf = (service: string): HttpHandler =>
    upstreams.rerouted(edgeUpstreamId(service), (chain) => chainBehind(rest, Filters, chain));
  const copies = upstreams.get(id)?.copies;
  const mirrors = Mirrors.flatMap((mirror) => {
    const handler = handlerOf(mirror.Service);
    return copies === undefined ? [] : mirrorLayer({ percent: mirror.Percent, target: () => handler, copies }, clock, random);
  });
  return deps.observe(id)(stack([hideReasons, ...mirrors], handlerOf(Service)));
}

function localReplyHandler(reply: LocalReply, deps: EdgeHandlerDeps): HttpHandler {
  return deps.observe()((request, response) => replyLocally(request, response, reply));
}

/**
 * Creates a handler at its first request. Otherwise a change of one route would compile the routes of all hosts in one turn of the event
 * loop.
 */
function lazily(create: () => HttpHandler): HttpHandler {
  let handler: HttpHandler | undefined;
  return (request, response) => (handler ??= create())(request, response);
}
