import {
  type DiscoveryChain,
  type EdgeFilters,
  formatDuration,
  type RouteMatch,
  type RouterNode,
  type ServiceRoute,
} from '@lictor/protocol/internal';
import { NS_PER_MS } from '../proxy-settings/opaque-config.ts';
import { composePaths } from './compose-paths.ts';
import { mergeFilters } from './filters.ts';

const GATEWAY_NODE = 'router:gateway';

/**
 * Returns a service's chain as it works behind a gateway's rule. Envoy routes a request only once, so the rule and the service's own router
 * are merged into one router, which matches exactly the requests that the rule matches.
 */
export function chainBehind(match: RouteMatch, filters: EdgeFilters, chain: DiscoveryChain): DiscoveryChain {
  const Routes = routesOf(chain).flatMap(({ Definition, NextNode }) => {
    const composed = composeRoute(match, filters, Definition);
    return typeof composed === 'string' ? [] : { Definition: composed, NextNode };
  });
  const router: RouterNode = { Type: 'router', Name: chain.ServiceName, Routes };
  return { ...chain, Default: false, StartNode: GATEWAY_NODE, Nodes: { ...chain.Nodes, [GATEWAY_NODE]: router } };
}

/** The route for requests that match a rule and then, with their rewritten path, a route of a router. */
export function composeRoute(match: RouteMatch, filters: EdgeFilters, route: ServiceRoute): ServiceRoute | 'disjoint' | 'inexpressible' {
  const inner = route.Match?.HTTP ?? {};
  const Methods = match.Methods?.filter((method) => inner.Methods?.includes(method) ?? true) ?? inner.Methods;
  if (Methods?.length === 0) return 'disjoint';
  const path = composePaths({ match, rewrite: filters.PrefixRewrite }, { match: inner, rewrite: route.Destination?.PrefixRewrite });
  if (typeof path === 'string') return path;
  const Header = [match, inner, path.match].flatMap((each) => each.Header ?? []);
  const QueryParam = [match, inner].flatMap((each) => each.QueryParam ?? []);
  const conditions = { ...(Header.length > 0 && { Header }), ...(QueryParam.length > 0 && { QueryParam }), ...(Methods && { Methods }) };
  return {
    Match: { HTTP: { ...path.match, ...conditions } },
    Destination: { ...mergeFilters(route.Destination ?? {}, filters), ...(path.rewrite !== undefined && { PrefixRewrite: path.rewrite }) },
  };
}

function routesOf({ Nodes, StartNode }: DiscoveryChain): RouterNode['Routes'] {
  const start = Nodes[StartNode];
  if (start?.Type === 'router') return start.Routes;
  // The resolver's timeout is copied to the route, because it is ignored once the chain starts with a router.
  const timeoutNs = start?.Type === 'resolver' ? start.Resolver.RequestTimeout : undefined;
  return [{ Definition: timeoutNs ? { Destination: { RequestTimeout: formatDuration(timeoutNs / NS_PER_MS) } } : {}, NextNode: StartNode }];
}
