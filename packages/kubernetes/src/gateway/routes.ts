import { flatMapInSteps, type Steps } from '@lictor/base';
import { keyOf } from '../api/resources.ts';
import { byAge } from '../pods/objects.ts';
import { type Attachment, attach, parentsAmong } from './attachment.ts';
import { unsupported } from './conditions.ts';
import type { CheckedGateway } from './gateways.ts';
import { asHttpRoute } from './grpc-routes.ts';
import { type TranslatedHttpRoute, translateHttpRoute } from './http-routes.ts';
import type { CheckedListener } from './listeners.ts';
import { attachToService, type ServiceAttachment, serviceParentsOf } from './mesh-routes.ts';
import type { Route, RouteKind } from './objects.ts';
import { type TranslatedTcpRoute, translateTcpRoute } from './tcp-routes.ts';
import type { Kinds, View } from './view.ts';

type Translated = TranslatedHttpRoute | TranslatedTcpRoute;

export type CheckedRoute = Translated & {
  readonly kind: RouteKind;
  readonly object: Route;
  readonly attachments: readonly Attachment[];
  readonly services: readonly ServiceAttachment[];
};

/** The routes of each listener, the oldest first. */
export type RoutesByListener = ReadonlyMap<CheckedListener, ReadonlySet<CheckedRoute>>;

/** Checks the routes that have one of `gateways` or a Service of the mesh as a parent, the oldest of each kind first. */
export function* checkRoutes(view: View, gateways: readonly CheckedGateway[]): Steps<CheckedRoute[]> {
  const parents = parentsAmong(gateways);
  const owners = new Map<CheckedListener, Route>();
  const check = <Kind extends RouteKind>(kind: Kind, translate: (route: Kinds[Kind]) => Translated): Steps<CheckedRoute[]> =>
    flatMapInSteps(view.objects[kind].list().toSorted(byAge), (object) => {
      const attachments = attach(view, parents, object, kind).map((each) => (kind === 'TCPRoute' ? claim(each, object, owners) : each));
      const named = serviceParentsOf(view, object);
      if (attachments.length + named.length === 0) return [];
      const translated = translate(object);
      const services = named.map((parent) => attachToService(view, object, parent, 'rules' in translated ? translated.rules : undefined));
      return [{ kind, object, attachments, services, ...translated }];
    });
  return [
    ...(yield* check('HTTPRoute', (route) => translateHttpRoute(view, route, 'HTTPRoute'))),
    ...(yield* check('GRPCRoute', (route) => translateHttpRoute(view, asHttpRoute(route), 'GRPCRoute'))),
    ...(yield* check('TCPRoute', (route) => translateTcpRoute(view, route, 'TCPRoute'))),
    ...(yield* check('TLSRoute', (route) => translateTcpRoute(view, route, 'TLSRoute'))),
  ];
}

export function groupByListener(routes: readonly CheckedRoute[]): RoutesByListener {
  const groups = new Map<CheckedListener, Set<CheckedRoute>>();
  for (const route of routes) {
    for (const listener of route.attachments.flatMap(({ listeners }) => listeners))
      groups.set(listener, (groups.get(listener) ?? new Set<CheckedRoute>()).add(route));
  }
  return groups;
}

/** A connection shows nothing by which to choose among routes, so a listener belongs to the first TCPRoute that attaches to it. */
function claim(attachment: Attachment, route: Route, owners: Map<CheckedListener, Route>): Attachment {
  for (const listener of attachment.listeners) if (!owners.has(listener)) owners.set(listener, route);
  const listeners = attachment.listeners.filter((listener) => owners.get(listener) === route);
  const rival = listeners.length === 0 && attachment.listeners[0] && owners.get(attachment.listeners[0]);
  if (!rival) return { ...attachment, listeners };
  return {
    ...attachment,
    listeners,
    refusal: unsupported(attachment.field, `the older TCPRoute ${keyOf(rival.metadata)} has the listener`),
  };
}
