import { flatMapInSteps, type Steps } from '@lictor/base';
import { keyOf } from '../api/resources.ts';
import { byAge } from '../pods/objects.ts';
import { attach, type Attachment, parentsAmong } from './attachment.ts';
import { type Backend, resolveBackend } from './backends.ts';
import { isProblem, unsupported } from './conditions.ts';
import type { CheckedGateway } from './gateways.ts';
import { asHttpRoute, type RuleFindings, type TranslatedHttpRoute, translateHttpRoute } from './http-routes.ts';
import type { CheckedListener } from './listeners.ts';
import { attachToService, type ServiceAttachment, serviceParentsOf } from './mesh-routes.ts';
import { namespaceOf, type Route, type RouteKind } from './objects.ts';
import type { Kinds, View } from './view.ts';

interface TranslatedTcpRoute extends RuleFindings {
  /** Undefined when connections shall be refused. */
  readonly service: Backend | undefined;
}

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

function translateTcpRoute(view: View, route: Route, kind: 'TCPRoute' | 'TLSRoute'): TranslatedTcpRoute {
  const referrer = { kind, namespace: namespaceOf(route) };
  const backends = (route.spec.rules ?? []).flatMap(({ backendRefs = [] }, rule) =>
    backendRefs.map((reference, at) => {
      const field = `spec.rules[${rule}].backendRefs[${at}]`;
      return { field, isUsed: reference.weight !== 0, service: resolveBackend(view, referrer, reference, field) };
    }),
  );
  const [first, second] = backends.filter(({ isUsed }) => isUsed);
  return {
    service: second !== undefined || isProblem(first?.service) ? undefined : first?.service,
    unsupported: second === undefined ? [] : [unsupported(second.field, `a ${kind} can have only one backend with a weight`)],
    unresolved: backends.map(({ service }) => service).filter(isProblem),
    hasUsableRule: second === undefined,
  };
}
