import { mapInSteps, type Steps } from '@lictor/base';
import { chainBehind, edgeUpstreamId, HIDDEN_DOT_SEGMENT } from '@lictor/mesh/internal';
import type { DiscoveryChain, EdgeBackend, EdgeListener, EdgeRule, RouteMatch } from '@lictor/protocol/internal';
import type { HttpManager, Route } from '../../proto/index.ts';
import { addRoutes } from '../listeners.ts';
import { faultFilters } from '../outbound.ts';
import type { ResourceSet } from '../resource-set.ts';
import { chainRoutes, directResponse, fractionOf, headerEdits, mirrorPolicies, redirectRoutes, type RouteAction } from '../routes.ts';
import { EnvoyUpstream } from '../upstream.ts';
import { grantingOrigin } from './response-filter.ts';
import { withUsableRoutes } from './usable-routes.ts';

const REFUSE_HIDDEN_DOTS = directResponse({ PathRegex: `(?i).*${HIDDEN_DOT_SEGMENT.source}.*` }, 400);
/** The status 421 makes a client that has reused another host's connection open a new one (RFC 9110 section 15.5.20). */
const MISDIRECTED = directResponse({}, 421);

/** Adds the routes for connections with this certificate, or for those whose certificate has no host of its own. */
export function* addEdgeRoutes(
  set: ResourceSet,
  name: string,
  { VirtualHosts: hosts, IgnoresHostPort }: EdgeListener,
  certificate: string | undefined,
): Steps<HttpManager['rds']> {
  const guards = set.mesh.HTTP?.Incoming?.RequestNormalization?.InsecureDisablePathNormalization ? [] : [REFUSE_HIDDEN_DOTS];
  const virtual_hosts = [];
  for (const { Name, Domains, Certificate, Rules, IsMisdirected } of hosts) {
    const own =
      Certificate === certificate && IsMisdirected !== true ? yield* mapInSteps(Rules, (rule) => ruleRoutes(set, rule)) : undefined;
    virtual_hosts.push({ name: Name, domains: Domains, routes: own ? [...guards, ...own.flat()] : [MISDIRECTED] });
  }
  return addRoutes(set, name, { virtual_hosts, ignore_port_in_host_matching: IgnoresHostPort });
}

function ruleRoutes(set: ResourceSet, rule: EdgeRule): readonly Route[] {
  const routes = actionRoutes(set, rule);
  return rule.GrantsOrigin === true ? routes.map(grantingOrigin) : routes;
}

/**
 * Weighted clusters could not give each backend its own router, rewrite and retries. Envoy compares all fractions of one request with the same
 * random number, so each backend's routes get the sum of the weights up to its own.
 */
function actionRoutes(set: ResourceSet, { Match, Backends, Redirect, Preflight }: EdgeRule): readonly Route[] {
  if (Preflight !== undefined) return [{ ...directResponse(Match, 200), ...headerEdits(Preflight, set.warn) }];
  if (Redirect !== undefined) return redirectRoutes(Match, Redirect, set.warn);
  if (Backends.length === 0) return [directResponse(Match, 500)];
  const total = Backends.reduce((sum, { Weight }) => sum + Weight, 0);
  let covered = 0;
  return Backends.flatMap((backend) => {
    covered += backend.Weight;
    const runtime_fraction = covered === total ? undefined : { default_value: fractionOf((100 * covered) / total) };
    return backendRoutes(set, Match, backend).map((route) => ({ ...route, match: { ...route.match, runtime_fraction } }));
  });
}

function backendRoutes(set: ResourceSet, match: RouteMatch, { Service, Filters, Mirrors = [] }: EdgeBackend): readonly Route[] {
  const upstream = findBackend(set, Service, (chain) => chainBehind(match, Filters, withUsableRoutes(chain, set.warn)));
  if (upstream === undefined) return [directResponse(match, 503)];
  const mirrors = Mirrors.flatMap((mirror) => mirrorPolicies(findBackend(set, mirror.Service), mirror.Percent));
  const mirrored = (action: RouteAction): RouteAction =>
    mirrors.length === 0 ? action : { ...action, request_mirror_policies: [...(action.request_mirror_policies ?? []), ...mirrors] };
  const [faults] = faultFilters(upstream.settings.faults);
  const typed_per_filter_config = faults?.typed_config && { 'envoy.filters.http.fault': faults.typed_config };
  return chainRoutes(upstream).map((route) => ({ ...route, route: route.route && mirrored(route.route), typed_per_filter_config }));
}

/** Returns the upstream of a gateway's service, or undefined when Envoy cannot call it. */
export function findBackend(set: ResourceSet, service: string, edit = (chain: DiscoveryChain) => chain): EnvoyUpstream | undefined {
  const id = edgeUpstreamId(service);
  const own = set.snapshot.Upstreams[id];
  if (own?.Backend?.TLS === undefined || own.Backend.Address !== '')
    return own && new EnvoyUpstream(set, id, { ...own, Chain: edit(own.Chain) });
  set.warn(`${own.Backend.Service} is not called: BackendTLS for a service in the mesh needs the built-in proxy`);
  return undefined;
}
