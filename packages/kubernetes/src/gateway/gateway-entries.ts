import { flatMapInSteps, type Steps } from '@lictor/base';
import { type HttpRouteRule, READABLE_BY_GATEWAY } from '@lictor/mesh/internal';
import { type GatewayEntry, entryHead, entryNameOf, NO_BACKEND, type WantedEntry } from './entries.ts';
import type { CheckedGateway } from './gateways.ts';
import { authorityRegexOf, covers, EVERY_HOST, intersect, isWildcard, narrowerThan } from './hostnames.ts';
import { noFilters } from './http-filters.ts';
import { type EntryMatch, NEVER, rankAmong } from './http-matches.ts';
import { tlsParametersOf } from './listener-tls.ts';
import { type CheckedListener, isHttp } from './listeners.ts';
import { namespaceOf } from './objects.ts';
import type { CheckedRoute, RoutesByListener } from './routes.ts';
import type { View } from './view.ts';

type CheckedHttpRoute = CheckedRoute & { readonly kind: 'HTTPRoute' };

/** The listeners of a Gateway that share a port. An api-gateway has one listener for them, because it allows a port only one hostname. */
interface Port {
  readonly gateway: CheckedGateway;
  readonly number: number;
  /** A listener that is closed keeps its hostname, so that its requests reach no other. */
  readonly hostnames: readonly string[];
  readonly open: readonly [CheckedListener, ...CheckedListener[]];
}

/** The gateway ignores a route without services, so one that only answers with errors gets this rule. */
const IDLE_RULE: HttpRouteRule = { Matches: [NEVER], ...noFilters(), Services: [{ Name: NO_BACKEND.Name, Weight: 1, ...noFilters() }] };

/** Returns the entries that make an api-gateway serve a Gateway. The first one is the api-gateway, and there are none without an open port. */
export function* gatewayEntriesOf(view: View, gateway: CheckedGateway, routes: RoutesByListener): Steps<WantedEntry[]> {
  const ports = gateway.refusal === undefined ? portsOf(gateway) : [];
  if (ports.length === 0) return [];
  const certificates = ports.flatMap(certificatesOf);
  const meta = isReadableByOwnPods(view, gateway, certificates.length > 0) ? { [READABLE_BY_GATEWAY]: 'true' } : {};
  const own = { ...entryHead('api-gateway', gateway.meshName, gateway.object, meta), Listeners: ports.map(entryListenerOf) };
  const entries: WantedEntry[] = [{ entry: own, needs: certificates }, ...certificates.map((entry) => ({ entry, needs: [] }))];
  for (const port of ports) entries.push(...(isHttp(port.open[0].spec) ? yield* httpEntriesOf(port, routes) : tcpEntriesOf(port, routes)));
  return entries.some(({ needs }) => needs.includes(NO_BACKEND)) ? [...entries, { entry: NO_BACKEND, needs: [] }] : entries;
}

/** Keys wait until the Gateway's namespace holds its name. A pod of another namespace could otherwise take the name first, and read them. */
function isReadableByOwnPods({ mesh, settings }: View, { meshName, object }: CheckedGateway, hasKeys: boolean): boolean {
  const { compatibilityVersion, sameName } = settings.connectInject;
  return compatibilityVersion !== '0.2' && (!hasKeys || sameName === 'share' || mesh.holderOf(meshName) === namespaceOf(object));
}

function portsOf(gateway: CheckedGateway): Port[] {
  return [...Map.groupBy(gateway.listeners, ({ spec }) => spec.port)].flatMap(([number, listeners]): Port[] => {
    const [first, ...others] = listeners.filter(({ closure }) => closure === undefined);
    if (first === undefined) return [];
    const hostnames = listeners.filter(({ spec }) => isHttp(spec)).map(({ hostname }) => hostname);
    return [{ gateway, number, hostnames, open: [first, ...others] }];
  });
}

function certificatesOf({ open }: Port): GatewayEntry[] {
  return [...new Set(open.flatMap(({ certificates }) => certificates))];
}

function entryListenerOf(port: Port): object {
  const { spec } = port.open[0];
  const Certificates = certificatesOf(port).map(({ Kind, Name }) => ({ Kind, Name }));
  const tls = Certificates.length > 0 && { TLS: { ...tlsParametersOf(spec), Certificates } };
  return { Name: sectionOf(port), Port: port.number, Protocol: isHttp(spec) ? 'http' : 'tcp', ...tls };
}

function sectionOf({ number }: Port): string {
  return `port-${number}`;
}

function parentsOf(port: Port): object[] {
  return [{ Kind: 'api-gateway', Name: port.gateway.meshName, SectionName: sectionOf(port) }];
}

function tcpEntriesOf(port: Port, routes: RoutesByListener): WantedEntry[] {
  const [route] = routes.get(port.open[0]) ?? [];
  if (route?.kind !== 'TCPRoute' || route.service === undefined) return [];
  const head = entryHead('tcp-route', entryNameOf(port.gateway.meshName, port.number), route.object);
  return [{ entry: { ...head, Parents: parentsOf(port), Services: [{ Name: route.service }] }, needs: [] }];
}

/**
 * An http-route cannot list a wildcard. So a route has one entry for its plain hostnames, and one for all other hosts, whose rules test the
 * host as a header. Either way a request meets only the rules of its most specific hostname.
 */
function* httpEntriesOf(port: Port, routes: RoutesByListener): Steps<WantedEntry[]> {
  const served = hostnamesByRoute(port, routes);
  const contested = new Set([...port.hostnames, ...[...served.values()].flatMap((hostnames) => [...hostnames].filter(isWildcard))]);
  const rank = rankAmong([...served.keys()].flatMap(({ rules }) => rules));
  return yield* flatMapInSteps(served, ([route, hostnames]) => {
    const rulesWith = (conditions: EntryMatch['Headers']): HttpRouteRule[] =>
      route.rules.map((rule) => {
        const match = rank(rule);
        return { Matches: [{ ...match, Headers: [...conditions, ...match.Headers] }], ...rule.action };
      });
    const plain = [...hostnames].filter((hostname) => !isWildcard(hostname));
    const wildcardRules = [...hostnames].filter(isWildcard).flatMap((wildcard) => rulesWith(hostConditionsOf(wildcard, contested)));
    return [...httpEntryOf(port, route, plain, plain.length > 0 ? rulesWith([]) : []), ...httpEntryOf(port, route, [], wildcardRules)];
  });
}

/** A route serves no host through one listener that belongs to a more specific listener. */
function hostnamesByRoute(port: Port, routes: RoutesByListener): Map<CheckedHttpRoute, Set<string>> {
  const served = new Map<CheckedHttpRoute, Set<string>>();
  for (const listener of port.open) {
    const foreign = narrowerThan(listener.hostname, port.hostnames);
    for (const route of routes.get(listener) ?? []) {
      const own = intersect(listener.hostname, route.object.spec.hostnames).filter((host) => !foreign.some((each) => covers(each, host)));
      if (route.kind === 'HTTPRoute') served.set(route, new Set([...(served.get(route) ?? []), ...own]));
    }
  }
  return served;
}

/** Returns the conditions that a host matches a wildcard, and none of the more specific `hostnames`. */
function hostConditionsOf(wildcard: string, hostnames: ReadonlySet<string>): EntryMatch['Headers'] {
  const conditionOf = (hostname: string, Invert: boolean) => ({
    Match: 'regex',
    Name: ':authority',
    Value: authorityRegexOf(hostname),
    Invert,
  });
  const exclusions = narrowerThan(wildcard, hostnames).map((hostname) => conditionOf(hostname, true));
  return wildcard === EVERY_HOST ? exclusions : [conditionOf(wildcard, false), ...exclusions];
}

function httpEntryOf(port: Port, { object }: CheckedRoute, Hostnames: readonly string[], rules: readonly HttpRouteRule[]): WantedEntry[] {
  if (rules.length === 0) return [];
  const Rules = rules.some(({ Services, Filters }) => Services.length > 0 || Filters.Redirect) ? rules : [...rules, IDLE_RULE];
  // Among equal matches the gateway takes the entry whose name is first, and the specification the oldest route.
  const created = (object.metadata.creationTimestamp ?? '').replaceAll(/\D/g, '');
  const hosts = Hostnames.length > 0 ? 'hosts' : 'any';
  const name = entryNameOf(port.gateway.meshName, port.number, hosts, created, namespaceOf(object), object.metadata.name);
  const isIncomplete = Rules.some(({ Services }) => Services.some(({ Name }) => Name === NO_BACKEND.Name));
  return [
    {
      entry: { ...entryHead('http-route', name, object), Parents: parentsOf(port), Hostnames, Rules },
      needs: isIncomplete ? [NO_BACKEND] : [],
    },
  ];
}
