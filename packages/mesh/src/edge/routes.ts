import { mapInSteps, memoised, type Steps } from '@lictor/base';
import type { ConfigEntry } from '@lictor/protocol/internal';
import type { HttpRoute } from '../config-entry/kinds/http-route.ts';
import type { ResourceReference } from '../config-entry/kinds/resource-reference.ts';
import type { RouteBackend } from '../config-entry/kinds/route-backend.ts';
import type { TcpRoute } from '../config-entry/kinds/tcp-route.ts';
import { type ConfigEntryLookup, protocolOf, readEntry } from '../discovery-chain/entries.ts';
import { isHttpLike } from '../field-rules.ts';
import { quote } from '../problems.ts';
import { composeRoute } from './compose.ts';
import { type Condition, falseCondition, trueCondition } from './conditions.ts';
import { decodeHttpRoute, decodeTcpRoute, type EdgeEntries } from './entries.ts';
import { findUnsupported, type RankedRule, rankedRulesOf } from './http-rules.ts';

/** An http-route or a tcp-route. */
export interface GatewayRoute {
  readonly entry: ConfigEntry;
  readonly protocol: 'http' | 'tcp';
  readonly parents: readonly ResourceReference[];
  /** The services that get requests, or copies of them. */
  readonly services: readonly (RouteBackend & TcpRoute['Services'][number])[];
  readonly mirrors: readonly RouteBackend[];
  /** The names of the mirrors that cannot take HTTP requests. They appear in no other field. */
  readonly skippedMirrors?: readonly string[];
  readonly hostnames: readonly string[];
  readonly rules: readonly RankedRule[];
  readonly unsupported: string | undefined;
}

const routeOf = memoised((entry: ConfigEntry): GatewayRoute => {
  if (entry.Kind === 'tcp-route') {
    const { Parents: parents, Services: services } = decodeTcpRoute(entry);
    return { entry, protocol: 'tcp', parents, services, mirrors: [], hostnames: [], rules: [], unsupported: undefined };
  }
  return httpRouteOf(entry, decodeHttpRoute(entry));
});

export function listRoutes(entries: EdgeEntries): Steps<readonly GatewayRoute[]> {
  const stored = [...entries.list('http-route'), ...entries.list('tcp-route')];
  return mapInSteps(stored, (entry) => withoutBrokenMirrors(routeOf(entry), entries.lookUp));
}

function httpRouteOf(entry: ConfigEntry, route: HttpRoute): GatewayRoute {
  return {
    entry,
    protocol: 'http',
    parents: route.Parents,
    services: route.Rules.flatMap(({ Services, Filters }) => [...Services, ...Filters.Mirrors]),
    mirrors: route.Rules.flatMap(({ Filters }) => Filters.Mirrors),
    hostnames: route.Hostnames,
    rules: rankedRulesOf(route),
    unsupported: findUnsupported(route),
  };
}

/** No client depends on a mirror, so a route is served as if it did not have the ones that cannot work. */
function withoutBrokenMirrors(route: GatewayRoute, lookUp: ConfigEntryLookup): GatewayRoute {
  const broken = route.mirrors.filter((mirror) => findBackendProblem(route, mirror, lookUp) !== undefined);
  if (broken.length === 0) return route;
  const written = decodeHttpRoute(route.entry);
  const Rules = written.Rules.map((rule) => {
    const Mirrors = rule.Filters.Mirrors.filter((mirror) => !broken.includes(mirror));
    return { ...rule, Filters: { ...rule.Filters, Mirrors } };
  });
  return { ...httpRouteOf(route.entry, { ...written, Rules }), skippedMirrors: broken.map(({ Name }) => Name) };
}

function findBackendProblem(route: GatewayRoute, { Name, Address, Protocol }: RouteBackend, lookUp: ConfigEntryLookup): string | undefined {
  if (Name === '') return 'serviceName is required';
  const fits = Address !== '' || fitsProtocol(route, Protocol || protocolOf(lookUp, Name));
  return fits ? undefined : 'route protocol does not match targeted service protocol';
}

/** Both proxies translate between the versions of HTTP, so an http-route fits all of them. */
export function fitsProtocol(route: GatewayRoute, protocol: string): boolean {
  return isHttpLike(protocol) === (route.protocol === 'http');
}

/**
 * Returns a route's `Accepted` condition. Servers refuse entries that would break a discovery chain, so of each chain only the protocol is
 * checked.
 */
export function acceptanceOf(route: GatewayRoute, lookUp: ConfigEntryLookup): Condition {
  if (route.services.length === 0 && !route.rules.some(({ rule }) => rule.Redirect))
    return falseCondition('Accepted', 'NoUpstreamServicesTargeted', 'route must target at least one upstream service');
  if (route.unsupported !== undefined) return falseCondition('Accepted', 'UnsupportedValue', route.unsupported);
  const problem = route.services.map((service) => findBackendProblem(route, service, lookUp)).find(Boolean);
  return problem === undefined
    ? trueCondition('Accepted', 'Accepted', 'route is valid')
    : falseCondition('Accepted', 'InvalidDiscoveryChain', problem);
}

/** Returns a condition when the route's requests skip a mirror, or a route of a service-router that cannot be merged with a rule. */
export function findSkippedRouting(
  { rules, skippedMirrors: [mirror] = [] }: GatewayRoute,
  lookUp: ConfigEntryLookup,
): Condition | undefined {
  if (mirror !== undefined)
    return trueCondition('PartiallyInvalid', 'UnsupportedValue', `the mirror ${quote(mirror)} is skipped: it is not an HTTP service`);
  for (const { rule } of rules) {
    for (const { Service, Filters } of rule.Backends) {
      const routes = readEntry(lookUp, 'service-router', Service)?.Routes ?? [];
      const position = routes.findIndex((route) => composeRoute(rule.Match, Filters, route) === 'inexpressible');
      if (position === -1) continue;
      const message = `Routes[${position}] of service-router ${Service} is skipped: its path cannot be combined with that of a rule`;
      return trueCondition('PartiallyInvalid', 'UnsupportedValue', message);
    }
  }
  return undefined;
}
