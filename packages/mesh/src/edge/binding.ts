import { mapInSteps, type Steps } from '@lictor/base';
import { type ConfigEntry, foldName } from '@lictor/protocol/internal';
import { type ApiGateway, listenerKey } from '../config-entry/kinds/api-gateway.ts';
import type { ResourceReference } from '../config-entry/kinds/resource-reference.ts';
import type { ConfigEntryLookup } from '../discovery-chain/entries.ts';
import { quote } from '../problems.ts';
import { type Condition, falseCondition, isFailure, trueCondition } from './conditions.ts';
import { decodeApiGateway } from './entries.ts';
import { admittedHostnames } from './hosts.ts';
import { acceptanceOf, findSkippedRouting, fitsProtocol, type GatewayRoute } from './routes.ts';

export interface BoundListener {
  readonly config: ApiGateway['Listeners'][number];
  /** The entries of the referenced certificates, without those that do not exist. */
  readonly certificates: readonly ConfigEntry[];
  readonly resolvedRefs: Condition;
  readonly routes: Set<GatewayRoute>;
}

export interface BoundGateway {
  readonly entry: ConfigEntry;
  readonly listeners: readonly BoundListener[];
  /** The same listeners by their `listenerKey`. */
  readonly groups: ReadonlyMap<string, readonly BoundListener[]>;
  readonly acceptance: Condition;
}

export interface Binding {
  readonly gateways: readonly BoundGateway[];
  /** The status of every gateway and route. */
  readonly conditions: ReadonlyMap<ConfigEntry, readonly Condition[]>;
}

/** Decides which routes each listener carries. Statuses and proxies both follow from this, so they cannot disagree. */
export function* bindRoutes(entries: readonly ConfigEntry[], routes: readonly GatewayRoute[], lookUp: ConfigEntryLookup): Steps<Binding> {
  const gateways = yield* mapInSteps(entries, (entry) => resolveGateway(entry, lookUp));
  const byName = new Map(gateways.map((gateway) => [foldName(gateway.entry.Name), gateway]));
  const conditions = new Map<ConfigEntry, readonly Condition[]>();
  for (const route of routes) {
    const acceptance = acceptanceOf(route, lookUp);
    const bound = route.parents.map((parent) => bind(route, acceptance, parent, byName.get(foldName(parent.Name))));
    conditions.set(route.entry, [acceptance, ...bound].concat(findSkippedRouting(route, lookUp) ?? []));
    yield;
  }
  for (const gateway of gateways) {
    const conflicts = gateway.listeners.map((listener) => conflictOf(listener, gateway));
    conditions.set(gateway.entry, [gateway.acceptance, ...conflicts, ...gateway.listeners.map(({ resolvedRefs }) => resolvedRefs)]);
  }
  return { gateways, conditions };
}

/** Returns the routes of a listener, and of those that act as one with it. */
export function routesAt(config: BoundListener['config'], { groups }: BoundGateway): readonly GatewayRoute[] {
  return [...new Set(groups.get(listenerKey(config))?.flatMap(({ routes }) => [...routes]))];
}

export function isConflicted({ config }: BoundListener, gateway: BoundGateway): boolean {
  return config.Protocol === 'tcp' && routesAt(config, gateway).length > 1;
}

function resolveGateway(entry: ConfigEntry, lookUp: ConfigEntryLookup): BoundGateway {
  const { Listeners, ExtAuthz } = decodeApiGateway(entry);
  const listeners = Listeners.map((config) => resolveListener(config, entry, lookUp));
  const groups = Map.groupBy(listeners, ({ config }) => listenerKey(config));
  if (ExtAuthz?.Enabled)
    return { entry, listeners, groups, acceptance: falseCondition('Accepted', 'UnsupportedValue', 'ExtAuthz is not supported') };
  const acceptance = listeners.some(({ resolvedRefs }) => isFailure(resolvedRefs))
    ? falseCondition('Accepted', 'InvalidCertificates', 'gateway references invalid certificates')
    : trueCondition('Accepted', 'Accepted', 'gateway is valid');
  return { entry, listeners, groups, acceptance };
}

function resolveListener(config: BoundListener['config'], gateway: ConfigEntry, lookUp: ConfigEntryLookup): BoundListener {
  const found = config.TLS.Certificates.map(({ Kind, Name }) =>
    lookUp(Kind === 'inline-certificate' ? Kind : 'file-system-certificate', Name),
  );
  const missing = config.TLS.Certificates[found.indexOf(undefined)];
  const reference = { Kind: gateway.Kind, Name: gateway.Name, SectionName: config.Name };
  const resolvedRefs =
    missing === undefined
      ? trueCondition('ResolvedRefs', 'ResolvedRefs', 'resolved refs', reference)
      : falseCondition('ResolvedRefs', 'InvalidCertificateRef', `certificate ${quote(missing.Name)} not found`, reference);
  return { config, certificates: found.filter((entry) => entry !== undefined), resolvedRefs, routes: new Set() };
}

/** Adds the route to the listeners that `parent` names and that fit it. */
function bind(route: GatewayRoute, acceptance: Condition, parent: ResourceReference, gateway: BoundGateway | undefined): Condition {
  if (gateway === undefined) return falseCondition('Bound', 'GatewayNotFound', 'gateway was not found', parent);
  const { Name: name, SectionName: section } = parent;
  const refuse = (why: string): Condition => falseCondition('Bound', 'FailedToBind', `failed to bind route ${why}`, parent);
  if (isFailure(gateway.acceptance)) return refuse(`to gateway ${name}: gateway has not been accepted`);
  if (isFailure(acceptance)) return refuse(`to gateway ${name}: route has not been accepted`);
  const named = gateway.listeners.filter(({ config }) => section === '' || section === config.Name);
  const fitting = named.filter(({ config }) => fitsProtocol(route, config.Protocol));
  if (fitting[0] === undefined) {
    const why =
      section === '' || named.length === 0 ? ` with listener '${section}'` : `: listener ${section} is not a ${route.protocol} listener`;
    return refuse(`${route.entry.Name} to gateway ${name}${why}`);
  }
  const admitting = fitting.filter(({ config }) => admittedHostnames(config.Hostname || config.ServerName, route.hostnames).length > 0);
  for (const listener of admitting) listener.routes.add(route);
  return admitting.length === 0
    ? refuse(`to gateway ${name}: listener ${fitting[0].config.Name} does not have any hostnames that match the route`)
    : trueCondition('Bound', 'Bound', 'successfully bound route', parent);
}

function conflictOf(listener: BoundListener, gateway: BoundGateway): Condition {
  const { Resource } = listener.resolvedRefs;
  return isConflicted(listener, gateway)
    ? trueCondition('Conflicted', 'RouteConflict', 'TCP-based listeners currently only support binding a single route', Resource)
    : falseCondition('Conflicted', 'NoConflict', 'listener has no route conflicts', Resource);
}
