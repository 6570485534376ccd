import { isDeepStrictEqual } from 'node:util';
import type { Service } from '../api/resources.ts';
import type { ObjectProblem } from '../common/problems.ts';
import { checkPolicy, findTargetProblem, servicesOfPolicy } from './backend-tls.ts';
import { CONTROLLER_NAME, isOwnClass, parametersOf } from './classes.ts';
import { isProblem, joinMessages, Problem, stamp, unsupported, type DesiredCondition, conditionOf } from './conditions.ts';
import { findJwtDemand, type GatewayPolicy, JWT_UNSUPPORTED, type RouteAuthFilter } from './consul-objects.ts';
import { MESH_FEATURES } from './features.ts';
import { allListenersOf, type CheckedGateway, type CheckedListenerSet } from './gateways.ts';
import { type CheckedListener, findForeignTarget } from './listeners.ts';
import type { ServiceAttachment } from './mesh-routes.ts';
import {
  type BackendTlsPolicy,
  type Conditions,
  GATEWAY_GROUP,
  type Gateway,
  type GatewayClass,
  type GatewayStatus,
  type ListenerStatus,
  namespaceOf,
  type PolicyStatus,
  type Route,
  ROUTE_KINDS,
  type RouteStatus,
} from './objects.ts';
import type { CheckedRoute, RoutesByListener } from './routes.ts';
import type { View } from './view.ts';

/** The status of a Gateway has room for this many addresses. */
const MAX_ADDRESSES = 16;
/** The status of a policy has room for this many Gateways. */
const MAX_ANCESTORS = 16;

const RESOLVED = 'all references are resolved';

/** How far the entries and objects of a Gateway have come. */
export interface Progress {
  /** Why the entries or the pods are not yet as they should be. */
  readonly obstacle: Problem | undefined;
  readonly service: Service | undefined;
}

export function classStatusOf(view: View, gatewayClass: GatewayClass, now: string): Conditions {
  const accepted = conditionOf('Accepted', [parametersOf(view, gatewayClass)].filter(isProblem), 'Lictor runs the Gateways of this class');
  return { conditions: stamp([accepted], gatewayClass.status, gatewayClass, now) };
}

export function meshStatusOf(mesh: GatewayClass, now: string): object {
  const refusal = mesh.spec.parametersRef && new Problem('InvalidParameters', 'spec.parametersRef', 'the mesh has no parameters');
  const accepted = conditionOf('Accepted', [refusal], 'Lictor serves the routes of the Services in its mesh');
  return { conditions: stamp([accepted], mesh.status, mesh, now), supportedFeatures: MESH_FEATURES };
}

export function jwtStatusOf(kind: 'GatewayPolicy' | 'RouteAuthFilter', object: GatewayPolicy & RouteAuthFilter, now: string): Conditions {
  const field = findJwtDemand(object);
  const problems = [
    kind === 'GatewayPolicy' ? findForeignTarget(object) : undefined,
    field ? unsupported(field, JWT_UNSUPPORTED) : undefined,
  ];
  return { conditions: stamp([conditionOf('Accepted', problems, 'it demands nothing')], object.status, object, now) };
}

export function gatewayStatusOf(gateway: CheckedGateway, routes: RoutesByListener, progress: Progress, now: string): GatewayStatus {
  const { object, sets, backendCertificate, refusal } = gateway;
  const listeners = allListenersOf(gateway);
  const addresses = addressesOf(progress.service);
  const invalid = refusal ?? (listeners.every(({ closedReason }) => closedReason) ? listeners[0]?.closedReason : undefined);
  const noAddress = new Problem('AddressNotAssigned', `Service ${object.metadata.name}`, 'it has no address from a load balancer yet');
  const obstacles = [invalid?.because('Invalid') ?? progress.obstacle ?? (addresses.length === 0 ? noAddress : undefined)];
  const desired = [acceptanceOf(gateway, 'Gateway'), conditionOf('Programmed', obstacles, 'the gateway is running')];
  if (backendCertificate !== undefined) desired.push(conditionOf('ResolvedRefs', [backendCertificate].filter(isProblem), RESOLVED));
  // Definitions without ListenerSets would drop the count.
  const hasSets = object.spec.allowedListeners !== undefined || object.status?.attachedListenerSets !== undefined;
  return {
    addresses,
    conditions: stamp(desired, object.status, object, now),
    listeners: listenerStatusesOf(gateway, refusal, routes, progress, now),
    ...(hasSets && { attachedListenerSets: sets.filter((set) => (set.refusal ?? refusal) === undefined).length }),
  };
}

export function listenerSetStatusOf(
  set: CheckedListenerSet,
  gateway: CheckedGateway,
  routes: RoutesByListener,
  progress: Progress,
  now: string,
): GatewayStatus {
  const refusal = set.refusal ?? gateway.refusal?.because('ParentNotAccepted');
  const programmed = conditionOf('Programmed', [refusal ?? progress.obstacle?.because('Pending')], 'the gateway has the listeners');
  return {
    conditions: stamp([acceptanceOf({ ...set, refusal }, 'ListenerSet'), programmed], set.object.status, set.object, now),
    listeners: listenerStatusesOf(set, gateway.refusal, routes, progress, now),
  };
}

function listenerStatusesOf(
  { object, listeners }: CheckedGateway | CheckedListenerSet,
  ofGateway: Problem | undefined,
  routes: RoutesByListener,
  progress: Progress,
  now: string,
): ListenerStatus[] {
  return listeners.map((listener) => {
    const { name } = listener.spec;
    const former = object.status?.listeners?.find((each) => each.name === name);
    return {
      name,
      supportedKinds: listener.routeKinds.map((kind) => ({ group: GATEWAY_GROUP, kind })),
      attachedRoutes: [...(routes.get(listener) ?? [])].filter(({ hasUsableRule }) => hasUsableRule).length,
      conditions: stamp(listenerConditionsOf(listener, ofGateway, progress), former, object, now),
    };
  });
}

/** @param gateways those whose routes lead to a Service of the policy */
export function policyStatusOf(view: View, policy: BackendTlsPolicy, gateways: readonly Gateway[], now: string): PolicyStatus {
  const before = policy.status?.ancestors ?? [];
  const { tls, unresolved } = checkPolicy(view, policy);
  const refusals = [...servicesOfPolicy(policy).map((target) => findTargetProblem(view, policy, target)), ...[tls].filter(isProblem)];
  const desired = [conditionOf('Accepted', refusals, 'the gateway connects by TLS'), conditionOf('ResolvedRefs', unresolved, RESOLVED)];
  const own = gateways.map((gateway) => {
    const ancestorRef = { group: GATEWAY_GROUP, kind: 'Gateway', namespace: namespaceOf(gateway), name: gateway.metadata.name };
    const former = before.find((each) => isOwn(each) && isDeepStrictEqual(each.ancestorRef, ancestorRef));
    return { ancestorRef, controllerName: CONTROLLER_NAME, conditions: stamp(desired, former, policy, now) };
  });
  return { ancestors: replaceOwn(before, own).slice(0, MAX_ANCESTORS) };
}

/** Returns the status of a route, in which the parents of other controllers stay as they are. `checked` is undefined without own parents. */
export function routeStatusOf(route: Route, checked: CheckedRoute | undefined, now: string): RouteStatus {
  const before = route.status?.parents ?? [];
  const own =
    checked &&
    [...checked.attachments, ...checked.services].map((attachment) => {
      const former = before.find((each) => isOwn(each) && isDeepStrictEqual(each.parentRef, attachment.reference));
      const conditions = stamp(routeConditionsOf(checked, attachment), former, route, now);
      return { parentRef: attachment.reference, controllerName: CONTROLLER_NAME, conditions };
    });
  return { parents: replaceOwn(before, own ?? []) };
}

/** Returns what the stored statuses of Lictor's Gateways and routes say is wrong. */
export function storedProblemsOf(objects: View['objects']): ObjectProblem[] {
  const problemsOf = (kind: string, { metadata }: Gateway | Route, statuses: readonly Conditions[]): ObjectProblem[] => {
    const conditions = statuses.flatMap((status) => status.conditions ?? []);
    const bad = conditions.filter(
      ({ type, status }) => status === (type === 'Conflicted' || type === 'PartiallyInvalid' ? 'True' : 'False'),
    );
    return [...new Set(bad.map(({ message }) => message))].map((message) => ({ kind, metadata, message }));
  };
  const classes = objects.GatewayClass.list().filter(isOwnClass);
  const gateways = objects.Gateway.list().filter(({ spec }) => classes.some(({ metadata }) => metadata.name === spec.gatewayClassName));
  return [
    ...gateways.flatMap((gateway) => problemsOf('Gateway', gateway, [gateway.status ?? {}, ...(gateway.status?.listeners ?? [])])),
    ...ROUTE_KINDS.flatMap((kind) =>
      objects[kind].list().flatMap((route) => problemsOf(kind, route, route.status?.parents?.filter(isOwn) ?? [])),
    ),
  ];
}

/** The items of other controllers keep their places. Two controllers that each moved their own to the end would write without an end. */
function replaceOwn<T extends { readonly controllerName: string }>(before: readonly T[], own: readonly T[]): T[] {
  const left = [...own];
  return [...before.flatMap((each) => (isOwn(each) ? left.splice(0, 1) : [each])), ...left];
}

function isOwn({ controllerName }: { readonly controllerName: string }): boolean {
  return controllerName === CONTROLLER_NAME;
}

function acceptanceOf({ refusal, listeners }: CheckedGateway | CheckedListenerSet, kind: string): DesiredCondition {
  const invalid = listeners.map((listener) => listener.refusal).filter(isProblem);
  if (refusal !== undefined || invalid.length === 0) return conditionOf('Accepted', [refusal], `the ${kind} is valid`);
  const status = invalid.length < listeners.length ? 'True' : 'False';
  return { type: 'Accepted', status, reason: 'ListenersNotValid', message: joinMessages(invalid) };
}

function listenerConditionsOf(listener: CheckedListener, ofGateway: Problem | undefined, { obstacle }: Progress): DesiredCondition[] {
  const { refusal, conflict, unresolved, closedReason, isOfSet } = listener;
  const invalid = (isOfSet ? conflict : undefined) ?? (closedReason ?? ofGateway)?.because('Invalid');
  return [
    conditionOf('Accepted', [refusal], 'the listener is valid'),
    conflict === undefined
      ? { type: 'Conflicted', status: 'False', reason: 'NoConflicts', message: 'the listener differs from all others' }
      : { type: 'Conflicted', status: 'True', reason: conflict.reason, message: conflict.message },
    conditionOf('ResolvedRefs', unresolved, RESOLVED),
    conditionOf('Programmed', [invalid ?? obstacle?.because('Pending')], 'the gateway has the listener'),
  ];
}

function routeConditionsOf(
  route: CheckedRoute,
  { refusal, unresolved = [] }: Pick<ServiceAttachment, 'refusal' | 'unresolved'>,
): DesiredCondition[] {
  const refusals = [refusal, ...(route.hasUsableRule ? [] : route.unsupported)];
  const accepted = conditionOf('Accepted', refusals, 'the route is attached');
  const desired = [accepted, conditionOf('ResolvedRefs', [...route.unresolved, ...unresolved], RESOLVED)];
  if (accepted.status === 'False' || route.unsupported.length === 0) return desired;
  // The specification prescribes the first words.
  const message = `Dropped Rule: ${joinMessages(route.unsupported)}`;
  return [...desired, { type: 'PartiallyInvalid', status: 'True', reason: 'UnsupportedValue', message }];
}

function addressesOf(service: Service | undefined): NonNullable<GatewayStatus['addresses']> {
  const { type, clusterIPs = [] } = service?.spec ?? {};
  const found = type === 'LoadBalancer' ? (service?.status?.loadBalancer?.ingress ?? []) : clusterIPs.map((ip) => ({ ip, hostname: '' }));
  return found
    .flatMap(({ ip, hostname }) => (ip ? { type: 'IPAddress', value: ip } : hostname ? { type: 'Hostname', value: hostname } : []))
    .slice(0, MAX_ADDRESSES);
}
