import { isDeepStrictEqual } from 'node:util';
import type { Service } from '../api/resources.ts';
import type { Attachment } from './attachment.ts';
import { CONTROLLER_NAME, parametersOf } from './classes.ts';
import { isProblem, joinMessages, Problem, stamp, unsupported, type Verdict, verdictOf } from './conditions.ts';
import { findJwtDemand, type GatewayPolicy, JWT_UNSUPPORTED, type RouteAuthFilter } from './consul-objects.ts';
import type { CheckedGateway } from './gateways.ts';
import { type CheckedListener, findForeignTarget } from './listeners.ts';
import { type Conditions, GATEWAY_GROUP, type GatewayClass, type GatewayStatus, type Route, type RouteStatus } from './objects.ts';
import type { CheckedRoute, RoutesByListener } from './routes.ts';
import type { View } from './view.ts';

/** The status of a Gateway has room for this many addresses. */
const MAX_ADDRESSES = 16;

/** How far the entries and objects of a Gateway have come. */
export interface Progress {
  /** Why the entries or the pods are not yet as they should be. */
  readonly obstacle: Problem | undefined;
  readonly service: Service | undefined;
}

export function classStatusOf(view: View, gatewayClass: GatewayClass, now: string): Conditions {
  const accepted = verdictOf('Accepted', [parametersOf(view, gatewayClass)].filter(isProblem), 'Lictor runs the Gateways of this class');
  return { conditions: stamp([accepted], gatewayClass.status, gatewayClass, now) };
}

export function jwtStatusOf(kind: 'GatewayPolicy' | 'RouteAuthFilter', object: GatewayPolicy & RouteAuthFilter, now: string): Conditions {
  const field = findJwtDemand(object);
  const problems = [
    kind === 'GatewayPolicy' ? findForeignTarget(object) : undefined,
    field ? unsupported(field, JWT_UNSUPPORTED) : undefined,
  ];
  return { conditions: stamp([verdictOf('Accepted', problems, 'it demands nothing')], object.status, object, now) };
}

export function gatewayStatusOf(gateway: CheckedGateway, routes: RoutesByListener, progress: Progress, now: string): GatewayStatus {
  const { object, listeners, refusal } = gateway;
  const addresses = addressesOf(progress.service);
  const invalid = refusal ?? (listeners.every(({ closure }) => closure) ? listeners[0]?.closure : undefined);
  const noAddress = new Problem('AddressNotAssigned', `Service ${object.metadata.name}`, 'it has no address from a load balancer yet');
  const obstacles = [invalid?.because('Invalid') ?? progress.obstacle ?? (addresses.length === 0 ? noAddress : undefined)];
  const verdicts = [acceptanceOf(gateway), verdictOf('Programmed', obstacles, 'the gateway is running')];
  return {
    addresses,
    conditions: stamp(verdicts, object.status, object, now),
    listeners: listeners.map((listener) => {
      const { name } = listener.spec;
      const former = object.status?.listeners?.find((each) => each.name === name);
      return {
        name,
        supportedKinds: listener.routeKind === undefined ? [] : [{ group: GATEWAY_GROUP, kind: listener.routeKind }],
        attachedRoutes: [...(routes.get(listener) ?? [])].filter(({ hasUsableRule }) => hasUsableRule).length,
        conditions: stamp(listenerVerdictsOf(listener, refusal, progress), former, object, now),
      };
    }),
  };
}

/** Returns the status of a route, in which the parents of other controllers stay as they are. `checked` is undefined without own parents. */
export function routeStatusOf(route: Route, checked: CheckedRoute | undefined, now: string): RouteStatus {
  const before = route.status?.parents ?? [];
  const isOwn = ({ controllerName }: (typeof before)[number]): boolean => controllerName === CONTROLLER_NAME;
  const own = checked?.attachments.map((attachment) => {
    const former = before.find((each) => isOwn(each) && isDeepStrictEqual(each.parentRef, attachment.reference));
    const conditions = stamp(routeVerdictsOf(checked, attachment), former, route, now);
    return { parentRef: attachment.reference, controllerName: CONTROLLER_NAME, conditions };
  });
  // Two controllers that each moved their own parents to the end would write without an end.
  const left = [...(own ?? [])];
  return { parents: [...before.flatMap((each) => (isOwn(each) ? (left.shift() ?? []) : each)), ...left] };
}

function acceptanceOf({ refusal, listeners }: CheckedGateway): Verdict {
  const invalid = listeners.map((listener) => listener.refusal).filter(isProblem);
  if (refusal !== undefined || invalid.length === 0) return verdictOf('Accepted', [refusal], 'the Gateway is valid');
  const status = invalid.length < listeners.length ? 'True' : 'False';
  return { type: 'Accepted', status, reason: 'ListenersNotValid', message: joinMessages(invalid) };
}

function listenerVerdictsOf(listener: CheckedListener, ofGateway: Problem | undefined, { obstacle }: Progress): Verdict[] {
  const { refusal, conflict, unresolved, closure } = listener;
  return [
    verdictOf('Accepted', [refusal], 'the listener is valid'),
    conflict === undefined
      ? { type: 'Conflicted', status: 'False', reason: 'NoConflicts', message: 'the listener differs from all others' }
      : { type: 'Conflicted', status: 'True', reason: conflict.reason, message: conflict.message },
    verdictOf('ResolvedRefs', unresolved, 'all references are resolved'),
    verdictOf('Programmed', [(closure ?? ofGateway)?.because('Invalid') ?? obstacle?.because('Pending')], 'the gateway has the listener'),
  ];
}

function routeVerdictsOf(route: CheckedRoute, { refusal }: Attachment): Verdict[] {
  const refusals = [refusal, ...(route.hasUsableRule ? [] : route.unsupported)];
  const accepted = verdictOf('Accepted', refusals, 'the route is attached');
  const verdicts = [accepted, verdictOf('ResolvedRefs', route.unresolved, 'all references are resolved')];
  if (accepted.status === 'False' || route.unsupported.length === 0) return verdicts;
  // The specification prescribes the first words.
  const message = `Dropped Rule: ${joinMessages(route.unsupported)}`;
  return [...verdicts, { type: 'PartiallyInvalid', status: 'True', reason: 'UnsupportedValue', message }];
}

function addressesOf(service: Service | undefined): NonNullable<GatewayStatus['addresses']> {
  const { type, clusterIPs = [] } = service?.spec ?? {};
  const found = type === 'LoadBalancer' ? (service?.status?.loadBalancer?.ingress ?? []) : clusterIPs.map((ip) => ({ ip, hostname: '' }));
  return found
    .flatMap(({ ip, hostname }) => (ip ? { type: 'IPAddress', value: ip } : hostname ? { type: 'Hostname', value: hostname } : []))
    .slice(0, MAX_ADDRESSES);
}
