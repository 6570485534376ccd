import { flatMapInSteps, type Steps } from '@lictor/base';
import { keyOf } from '../api/resources.ts';
import { byAge } from '../pods/objects.ts';
import { type Attachment, attach } from './attachment.ts';
import { unsupported } from './conditions.ts';
import type { CheckedGateway } from './gateways.ts';
import { type TranslatedHttpRoute, translateHttpRoute } from './http-routes.ts';
import type { CheckedListener } from './listeners.ts';
import type { Route } from './objects.ts';
import { type TranslatedTcpRoute, translateTcpRoute } from './tcp-routes.ts';
import type { View } from './view.ts';

export type CheckedRoute = { readonly object: Route; readonly attachments: readonly Attachment[] } & (
  | ({ readonly kind: 'HTTPRoute' } & TranslatedHttpRoute)
  | ({ readonly kind: 'TCPRoute' } & TranslatedTcpRoute)
);

/** The routes of each listener, the oldest first. */
export type RoutesByListener = ReadonlyMap<CheckedListener, ReadonlySet<CheckedRoute>>;

/** Checks the routes that have one of `gateways` as a parent, the oldest of each kind first. */
export function* checkRoutes(view: View, gateways: readonly CheckedGateway[]): Steps<CheckedRoute[]> {
  const byKey = new Map(gateways.map((gateway) => [keyOf(gateway.object.metadata), gateway]));
  const http = yield* flatMapInSteps(view.objects.HTTPRoute.list().toSorted(byAge), (object): CheckedRoute[] => {
    const attachments = attach(view, byKey, object, 'HTTPRoute');
    return attachments.length === 0 ? [] : [{ kind: 'HTTPRoute', object, attachments, ...translateHttpRoute(view, object) }];
  });
  const owners = new Map<CheckedListener, Route>();
  const tcp = yield* flatMapInSteps(view.objects.TCPRoute.list().toSorted(byAge), (object): CheckedRoute[] => {
    const attachments = attach(view, byKey, object, 'TCPRoute').map((attachment) => claim(attachment, object, owners));
    return attachments.length === 0 ? [] : [{ kind: 'TCPRoute', object, attachments, ...translateTcpRoute(view, object) }];
  });
  return [...http, ...tcp];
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
