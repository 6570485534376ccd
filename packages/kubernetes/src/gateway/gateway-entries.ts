import { flatMapInSteps, type Steps } from '@lictor/base';
import { type HttpRouteRule, READABLE_BY_GATEWAY } from '@lictor/mesh/internal';
import { UNRESOLVED } from './backends.ts';
import { isProblem } from './conditions.ts';
import { type GatewayEntry, entryHead, entryNameOf, NO_BACKEND, type WantedEntry } from './entries.ts';
import type { CheckedGateway } from './gateways.ts';
import { authorityRegexOf, EVERY_HOST, isWildcard, narrowerThan } from './hostnames.ts';
import { noFilters } from './http-filters.ts';
import { type EntryMatch, NEVER, rankAmong } from './http-matches.ts';
import { actionOf } from './http-routes.ts';
import { tlsParametersOf } from './listener-tls.ts';
import { sharesTls } from './listeners.ts';
import { namespaceOf } from './objects.ts';
import type { CheckedRoute, RoutesByListener } from './routes.ts';
import { type Section, sectionIdOf, sectionsOf, servesHttp } from './sections.ts';
import type { View } from './view.ts';

/** The gateway ignores a route without services, so one that only answers with errors gets this rule. */
const IDLE_RULE: HttpRouteRule = { Matches: [NEVER], ...actionOf([{ ...UNRESOLVED, Weight: 1, ...noFilters() }]) };

/** Returns the entries that make an api-gateway serve a Gateway. The first one is the api-gateway, and there are none without an open port. */
export function* gatewayEntriesOf(view: View, gateway: CheckedGateway, routes: RoutesByListener): Steps<WantedEntry[]> {
  const sections = gateway.refusal === undefined ? sectionsOf(view, gateway, routes) : [];
  if (sections.length === 0) return [];
  const forBackends = isProblem(gateway.backendCertificate) ? undefined : gateway.backendCertificate;
  const certificates = [...new Set(sections.flatMap(certificatesOf).concat(forBackends ?? []))];
  const meta = isReadableByOwnPods(view, gateway, certificates.length > 0) ? { [READABLE_BY_GATEWAY]: 'true' } : {};
  const own = {
    ...entryHead('api-gateway', gateway.meshName, gateway.object, meta),
    Listeners: sections.map((section) => entryListenerOf(view, section)),
    ...(forBackends && { BackendCertificate: forBackends.Name }),
  };
  const entries: WantedEntry[] = [{ entry: own, needs: certificates }, ...certificates.map((entry) => ({ entry, needs: [] }))];
  for (const section of sections) entries.push(...(servesHttp(section) ? yield* httpEntriesOf(section) : tcpEntriesOf(section)));
  return entries.some(({ needs }) => needs.includes(NO_BACKEND)) ? [...entries, { entry: NO_BACKEND, needs: [] }] : entries;
}

/** Keys wait until the Gateway's namespace holds its name. A pod of another namespace could otherwise take the name first, and read them. */
function isReadableByOwnPods({ mesh, settings }: View, { meshName, object }: CheckedGateway, hasKeys: boolean): boolean {
  const { compatibilityVersion, sameName } = settings.connectInject;
  return compatibilityVersion !== '0.2' && (!hasKeys || sameName === 'share' || mesh.holderOf(meshName) === namespaceOf(object));
}

function certificatesOf({ open }: Section): GatewayEntry[] {
  return [...new Set(open.flatMap(({ certificates }) => certificates))];
}

function entryListenerOf(view: View, section: Section): object {
  const { port: Port, serverName: ServerName, open, routes } = section;
  const own = { Name: listenerNameOf(section), Port, ...(ServerName !== EVERY_HOST && { ServerName }) };
  const Certificates = certificatesOf(section).map(({ Kind, Name }) => ({ Kind, Name }));
  if (open[0] === undefined || Certificates.length === 0) return { ...own, Protocol: servesHttp(section) ? 'http' : 'tcp' };
  const { spec, clientCa: ClientCA } = open[0];
  // The protocol http2 offers both versions in the handshake.
  const version = sharesTls(view, spec) && !routes.keys().some(({ kind }) => kind === 'GRPCRoute') ? 'http' : 'http2';
  return {
    ...own,
    Protocol: servesHttp(section) ? version : 'tcp',
    TLS: { ...tlsParametersOf(spec), Certificates, ...(ClientCA && { ClientCA }) },
  };
}

function listenerNameOf(section: Section): string {
  return `port-${sectionIdOf(section)}`;
}

function parentsOf(section: Section): object[] {
  return [{ Kind: 'api-gateway', Name: section.gateway.meshName, SectionName: listenerNameOf(section) }];
}

function tcpEntriesOf(section: Section): WantedEntry[] {
  const [route] = section.routes.keys();
  if (route === undefined || 'rules' in route || route.service === undefined) return [];
  const { Name, Address, BackendTLS } = route.service;
  // A connection that the gateway does not decrypt has the client's own TLS.
  const Services = [{ Name, ...(Address && { Address }), ...(BackendTLS && certificatesOf(section).length > 0 && { BackendTLS }) }];
  const head = entryHead('tcp-route', entryNameOf(section.gateway.meshName, sectionIdOf(section)), route.object);
  return [{ entry: { ...head, Parents: parentsOf(section), Services }, needs: [] }];
}

/**
 * An http-route cannot list a wildcard. So a route has one entry for its plain hostnames, and one for all other hosts, whose rules test the
 * host as a header. Either way a request meets only the rules of its most specific hostname.
 */
function* httpEntriesOf(section: Section): Steps<WantedEntry[]> {
  const served = new Map([...section.routes].flatMap(([route, hostnames]) => ('rules' in route ? [[route, hostnames] as const] : [])));
  const contested = new Set([...section.hostnames, ...[...served.values()].flatMap((hostnames) => [...hostnames].filter(isWildcard))]);
  const rank = rankAmong([...served.keys()].flatMap(({ rules }) => rules));
  return yield* flatMapInSteps(served, ([route, hostnames]) => {
    const rulesWith = (conditions: EntryMatch['Headers']): HttpRouteRule[] =>
      route.rules.map((rule) => {
        const match = rank(rule);
        return { Matches: [{ ...match, Headers: [...conditions, ...match.Headers] }], ...rule.action };
      });
    const plain = [...hostnames].filter((hostname) => !isWildcard(hostname));
    const wildcardRules = [...hostnames].filter(isWildcard).flatMap((wildcard) => rulesWith(hostConditionsOf(wildcard, contested)));
    return [
      ...httpEntryOf(section, route, plain, plain.length > 0 ? rulesWith([]) : []),
      ...httpEntryOf(section, route, [], wildcardRules),
    ];
  });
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

function httpEntryOf(
  section: Section,
  { kind, object }: CheckedRoute,
  Hostnames: readonly string[],
  rules: readonly HttpRouteRule[],
): WantedEntry[] {
  if (rules.length === 0) return [];
  const Rules = rules.some(({ Services, Filters }) => Services.length > 0 || Filters.Redirect) ? rules : [...rules, IDLE_RULE];
  // Among equal matches the gateway takes the entry whose name is first, and the specification the oldest route.
  const created = (object.metadata.creationTimestamp ?? '').replaceAll(/\D/g, '');
  const hosts = Hostnames.length > 0 ? 'hosts' : 'any';
  const name = entryNameOf(
    section.gateway.meshName,
    sectionIdOf(section),
    hosts,
    created,
    namespaceOf(object),
    object.metadata.name,
    ...(kind === 'GRPCRoute' ? ['grpc'] : []),
  );
  const isIncomplete = Rules.some(({ Services }) => Services.some(({ Name }) => Name === NO_BACKEND.Name));
  return [
    {
      entry: { ...entryHead('http-route', name, object), Parents: parentsOf(section), Hostnames, Rules: Rules.map(withoutEmptyFields) },
      needs: isIncomplete ? [NO_BACKEND] : [],
    },
  ];
}

/** During an upgrade, the servers of 0.2 would refuse these fields even when they are empty. */
function withoutEmptyFields({ Filters: { Mirrors, ...filters }, Services, ...rule }: HttpRouteRule): object {
  return {
    ...rule,
    Filters: { ...filters, ...(Mirrors.length > 0 && { Mirrors }) },
    Services: Services.map(({ Address, Protocol, ...service }) => ({
      ...service,
      ...(Address && { Address }),
      ...(Protocol && { Protocol }),
    })),
  };
}
