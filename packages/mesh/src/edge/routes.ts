import { mapInSteps, memoised, type Steps } from '@lictor/base';
import type { ConfigEntry } from '@lictor/protocol/internal';
import type { ResourceReference } from '../config-entry/kinds/resource-reference.ts';
import type { RouteBackend } from '../config-entry/kinds/route-backend.ts';
import type { TcpRoute } from '../config-entry/kinds/tcp-route.ts';
import { type ConfigEntryLookup, protocolOf, readEntry } from '../discovery-chain/entries.ts';
import { isHttpLike } from '../field-rules.ts';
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
  readonly hostnames: readonly string[];
  readonly rules: readonly RankedRule[];
  readonly unsupported: string | undefined;
}

const routeOf = memoised((entry: ConfigEntry): GatewayRoute => {
  if (entry.Kind === 'tcp-route') {
    const { Parents: parents, Services: services } = decodeTcpRoute(entry);
    return { entry, protocol: 'tcp', parents, services, hostnames: [], rules: [], unsupported: undefined };
  }
  const route = decodeHttpRoute(entry);
  return {
    entry,
    protocol: 'http',
    parents: route.Parents,
    services: route.Rules.flatMap(({ Services, Filters }) => [...Services, ...Filters.Mirrors]),
    hostnames: route.Hostnames,
    rules: rankedRulesOf(route),
    unsupported: findUnsupported(route),
  };
});

export function listRoutes(entries: EdgeEntries): Steps<readonly GatewayRoute[]> {
  return mapInSteps([...entries.list('http-route'), ...entries.list('tcp-route')], routeOf);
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
  if (route.services.some(({ Name }) => Name === '')) return falseCondition('Accepted', 'InvalidDiscoveryChain', 'serviceName is required');
  return route.services.every(({ Name, Address, Protocol }) => Address !== '' || fitsProtocol(route, Protocol || protocolOf(lookUp, Name)))
    ? trueCondition('Accepted', 'Accepted', 'route is valid')
    : falseCondition('Accepted', 'InvalidDiscoveryChain', 'route protocol does not match targeted service protocol');
}

/** Returns a condition when a service-router has a route that cannot be merged with this gateway route, so that its requests skip it. */
export function findSkippedRouting({ rules }: GatewayRoute, lookUp: ConfigEntryLookup): Condition | undefined {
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
