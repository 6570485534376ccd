import { isServerName } from '@lictor/mesh/internal';
import { allListenersOf, type CheckedGateway } from './gateways.ts';
import { covers, EVERY_HOST, intersect, narrowerThan } from './hostnames.ts';
import { type CheckedListener, hasTls, isHttp, sharesTls } from './listeners.ts';
import type { CheckedRoute, RoutesByListener } from './routes.ts';
import type { View } from './view.ts';

/** The connections of a port that have a TLS server name in common, or all of them. Each section is one listener of an api-gateway. */
export interface Section {
  readonly gateway: CheckedGateway;
  readonly port: number;
  readonly serverName: string;
  /** The hostnames of all listeners of the port. One that is closed keeps its hostname, so that its clients reach no other. */
  readonly hostnames: readonly string[];
  /** The listeners that serve the section. Without any its connections are closed. */
  readonly open: readonly CheckedListener[];
  /** The routes with the hostnames that each serves here. Without HTTP there is at most one. */
  readonly routes: ReadonlyMap<CheckedRoute, ReadonlySet<string>>;
}

/** Divides the ports of a Gateway that have an open listener. */
export function sectionsOf(view: View, gateway: CheckedGateway, attached: RoutesByListener): Section[] {
  return [...Map.groupBy(allListenersOf(gateway), ({ spec }) => spec.port)].flatMap(([port, listeners]) => {
    const first = listeners.find(isOpen);
    if (first === undefined) return [];
    const named = listeners.filter(({ spec }) => isHttp(spec) || hasTls(spec));
    const hostnames = named.map(({ hostname }) => hostname);
    const sectionOf = (serverName: string, members: readonly CheckedListener[]): Section => {
      const open = members.filter(isOpen);
      return { gateway, port, serverName, hostnames, open, routes: hostnamesByRoute(open, hostnames, attached) };
    };
    if (!hasTls(first.spec) || named.every(({ spec, isOfSet }) => !isOfSet && sharesTls(view, spec)))
      return sectionOf(EVERY_HOST, listeners);
    return [...Map.groupBy(named, ({ hostname }) => hostname)]
      .map(([hostname, members]) => sectionOf(hostname, members))
      .flatMap((section) => (servesHttp(section) ? section : splitByRoute(section)))
      .filter(hasValidName);
  });
}

export function servesHttp({ open }: Section): boolean {
  return open.some(({ spec }) => isHttp(spec));
}

/** Returns a text that tells the sections of a Gateway apart, and fits into the name of a listener or an entry. */
export function sectionIdOf({ port, serverName }: Section): string {
  if (serverName === EVERY_HOST) return String(port);
  return serverName.startsWith('*') ? `${port}.below${serverName.slice(1)}` : `${port}.at.${serverName}`;
}

/** The Gateway API admits labels that are too long for DNS. The servers would refuse the whole api-gateway for one such hostname. */
function hasValidName({ serverName }: Section): boolean {
  return serverName === EVERY_HOST || isServerName(serverName);
}

function isOpen({ closedReason }: CheckedListener): boolean {
  return closedReason === undefined;
}

/** A route serves no host through one listener that belongs to a more specific listener. */
function hostnamesByRoute(open: readonly CheckedListener[], hostnames: readonly string[], attached: RoutesByListener): Section['routes'] {
  const served = new Map<CheckedRoute, Set<string>>();
  for (const listener of open) {
    const foreign = narrowerThan(listener.hostname, hostnames);
    for (const route of attached.get(listener) ?? []) {
      const own = intersect(listener.hostname, route.object.spec.hostnames).filter((host) => !foreign.some((each) => covers(each, host)));
      served.set(route, new Set([...(served.get(route) ?? []), ...own]));
    }
  }
  return served;
}

/** Gives each hostname of a TLS listener's routes a section, with the oldest route that names it, or else the oldest that covers it. */
function splitByRoute(section: Section): Section[] {
  const uses = [...section.routes].flatMap(([route, hostnames]) => [...hostnames].map((hostname) => ({ route, hostname })));
  const byHostname = Map.groupBy(uses, ({ hostname }) => hostname);
  return [...new Set([section.serverName, ...byHostname.keys()])].map((serverName) => {
    const rivals = (byHostname.get(serverName) ?? []).map(({ route }) => route);
    const winner = rivals.find(({ object }) => object.spec.hostnames?.includes(serverName)) ?? rivals[0];
    return { ...section, serverName, routes: new Map(winner && [[winner, new Set([serverName])]]) };
  });
}
