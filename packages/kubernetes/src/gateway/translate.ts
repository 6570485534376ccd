import { isDeepStrictEqual } from 'node:util';
import { flatMapInSteps, type Steps } from '@lictor/base';
import { keyOf, type KubeObject, type ObjectName } from '../api/resources.ts';
import { SetIndex } from '../common/set-index.ts';
import { entryKeyOf } from '../resources/entry-plan.ts';
import { servicesOfPolicy } from './backend-tls.ts';
import { backendTargetOf } from './backends.ts';
import { classOf, DEFAULT_CLASS, defaultClass, isOwnClass } from './classes.ts';
import { isProblem, Problem } from './conditions.ts';
import type { WantedEntry } from './entries.ts';
import { SUPPORTED_FEATURES } from './features.ts';
import { gatewayEntriesOf } from './gateway-entries.ts';
import { allListenersOf, type CheckedGateway, checkGateways } from './gateways.ts';
import { routersOf, type ServiceAttachment } from './mesh-routes.ts';
import { type Gateway, namespaceOf, ROUTE_KINDS } from './objects.ts';
import { type CheckedRoute, checkRoutes, groupByListener } from './routes.ts';
import {
  classStatusOf,
  gatewayStatusOf,
  jwtStatusOf,
  listenerSetStatusOf,
  meshStatusOf,
  policyStatusOf,
  type Progress,
  routeStatusOf,
} from './statuses.ts';
import type { Kinds, View } from './view.ts';
import { isOwnObject, type Workload, WORKLOAD_KINDS, workloadOf } from './workload.ts';

/** One request to Kubernetes. A status is written only while the object has the version of `object`. */
export type Write = { readonly kind: keyof Kinds; readonly object: KubeObject } & (
  | { readonly action: 'create' | 'apply' | 'delete' }
  | { readonly action: 'status'; readonly status: object }
);

export interface Plan {
  /** All entries that shall exist, by `entryKeyOf`. */
  readonly entries: ReadonlyMap<string, WantedEntry>;
  readonly writes: readonly Write[];
}

/** Computes everything that follows from the objects of the Gateway API. `now` is the time of the conditions that change. */
export function* translate(view: View, now: string): Steps<Plan> {
  const gateways = yield* checkGateways(view);
  const routes = yield* checkRoutes(view, gateways);
  const byListener = groupByListener(routes);
  const routers = yield* routersOf(
    view,
    routes.flatMap(({ services }) => services),
  );
  const forServices = [...routers.values()].flatMap((wanted) => [wanted, ...wanted.needs.map((entry) => ({ entry, needs: [] }))]);
  const entries = new Map(forServices.map((wanted) => [entryKeyOf(wanted.entry), wanted]));
  const writes = [
    ...classWrites(view, now),
    ...meshWrites(view, now),
    ...jwtWrites(view, now),
    ...(yield* routeWrites(view, routes, routers, now)),
    ...(yield* policyWrites(view, routes, now)),
    ...(yield* removals(view)),
  ];
  for (const gateway of gateways) {
    const own = yield* gatewayEntriesOf(view, gateway, byListener);
    for (const wanted of own) entries.set(entryKeyOf(wanted.entry), wanted);
    const workload = planWorkload(view, gateway);
    if (workload !== undefined && !isProblem(workload))
      writes.push(...WORKLOAD_KINDS.map((kind) => ({ action: 'apply', kind, object: workload[kind] }) as const));
    const progress = progressOf(view, gateway.object.metadata, own, isProblem(workload) ? workload : undefined);
    writes.push(...statusWrites('Gateway', gateway.object, gatewayStatusOf(gateway, byListener, progress, now)));
    yield;
    for (const set of gateway.sets) {
      writes.push(...statusWrites('ListenerSet', set.object, listenerSetStatusOf(set, gateway, byListener, progress, now)));
      yield;
    }
  }
  return { entries, writes };
}

function classWrites(view: View, now: string): Write[] {
  const { GatewayClass } = view.objects;
  const own = GatewayClass.list().filter(isOwnClass);
  const statuses = own.flatMap((each) => {
    const status = classStatusOf(view, each, now);
    // The experimental definitions before 1.2 refuse the features in this form, which must not cost a class its condition.
    const [first] = [status, { ...status, supportedFeatures: SUPPORTED_FEATURES }].flatMap((one) =>
      statusWrites('GatewayClass', each, one),
    );
    return first ?? [];
  });
  if (GatewayClass.get({ name: DEFAULT_CLASS }) !== undefined) return statuses;
  return [...statuses, { action: 'create', kind: 'GatewayClass', object: defaultClass(view.settings) }];
}

/** An XMesh has the spec of a class, and tells tools what the mesh supports. */
function meshWrites({ objects: { XMesh }, settings }: View, now: string): Write[] {
  if (settings.connectInject.compatibilityVersion === '0.2') return [];
  if (XMesh.get({ name: DEFAULT_CLASS }) === undefined) return [{ action: 'create', kind: 'XMesh', object: defaultClass(settings) }];
  return XMesh.list().flatMap((mesh) => (isOwnClass(mesh) ? statusWrites('XMesh', mesh, meshStatusOf(mesh, now)) : []));
}

function jwtWrites({ objects }: View, now: string): Write[] {
  return (['GatewayPolicy', 'RouteAuthFilter'] as const).flatMap((kind) =>
    objects[kind].list().flatMap((object) => statusWrites(kind, object, jwtStatusOf(kind, object, now))),
  );
}

/** Goes through all routes, because one that has lost its parents still has their statuses. */
function routeWrites(view: View, routes: readonly CheckedRoute[], routers: ReadonlyMap<string, WantedEntry>, now: string): Steps<Write[]> {
  const { objects } = view;
  const withOutcome = (attachment: ServiceAttachment): ServiceAttachment => {
    const own = attachment.ports.flatMap(({ meshName }) => routers.get(meshName) ?? []);
    return { ...attachment, refusal: attachment.refusal ?? findRefusedEntry(view, own)?.because('Pending') };
  };
  const checked = new Map(routes.map((route) => [route.object.metadata.uid, route]));
  const all = ROUTE_KINDS.flatMap((kind) => objects[kind].list().map((listed) => ({ kind, listed })));
  return flatMapInSteps(all, ({ kind, listed }) => {
    const route = checked.get(listed.metadata.uid);
    const object = route?.object ?? listed;
    return statusWrites(kind, object, routeStatusOf(object, route && { ...route, services: route.services.map(withOutcome) }, now));
  });
}

function* policyWrites(view: View, routes: readonly CheckedRoute[], now: string): Steps<Write[]> {
  const gatewaysByService = new SetIndex<Gateway>();
  for (const { object, attachments } of routes) {
    const backends = (object.spec.rules ?? []).flatMap(({ backendRefs = [] }) => backendRefs);
    for (const { gateway } of attachments.filter(({ refusal }) => refusal === undefined))
      for (const backend of backends) gatewaysByService.add(keyOf(backendTargetOf(backend, namespaceOf(object))), gateway.object);
    yield;
  }
  return yield* flatMapInSteps(view.objects.BackendTLSPolicy.list(), (policy) => {
    const gateways = servicesOfPolicy(policy).flatMap(({ name }) => [...gatewaysByService.get(keyOf({ ...policy.metadata, name }))]);
    return statusWrites('BackendTLSPolicy', policy, policyStatusOf(view, policy, [...new Set(gateways)], now));
  });
}

/** Returns a write when the object does not have the status. An empty list equals an absent one. */
function statusWrites(kind: keyof Kinds, object: KubeObject & { readonly status?: object }, status: object): Write[] {
  const stored = new Map<string, unknown>(Object.entries(object.status ?? {}));
  const isCurrent = Object.entries(status).every(([field, value]) => isDeepStrictEqual(stored.get(field) ?? [], value));
  return isCurrent ? [] : [{ action: 'status', kind, object, status }];
}

/** Deletes the objects of Gateways that are gone or have passed to another controller. */
function removals(view: View): Steps<Write[]> {
  const all = WORKLOAD_KINDS.flatMap((kind) => view.objects[kind].list().map((object): Write => ({ action: 'delete', kind, object })));
  return flatMapInSteps(all, (removal) => {
    if (!isOwnObject(view.settings, removal.object) || removal.object.metadata.deletionTimestamp !== undefined) return [];
    const gateway = view.objects.Gateway.get(removal.object.metadata);
    const gatewayClass = gateway && classOf(view, gateway);
    return gateway === undefined || (gatewayClass !== undefined && !isOwnClass(gatewayClass)) ? [removal] : [];
  });
}

/** Without a workload, the objects that exist stay as they are, so that a mistake in a Gateway does not cost it its address. */
function planWorkload(view: View, checked: CheckedGateway): Workload | Problem | undefined {
  const { object: gateway, meshName, parameters, refusal } = checked;
  // A listener without its certificate has a port, because getting the certificate may need the Gateway's address.
  const byPort = Map.groupBy(
    allListenersOf(checked).filter((listener) => listener.refusal === undefined),
    ({ spec }) => spec.port,
  );
  if (refusal !== undefined || byPort.size === 0) return undefined;
  if (isProblem(parameters)) return new Problem('Invalid', 'spec.gatewayClassName', `the class is not accepted: ${parameters.message}`);
  const { objects, settings, serverCaPem } = view;
  const taken = WORKLOAD_KINDS.find((kind) => {
    const existing = objects[kind].get(gateway.metadata);
    return existing !== undefined && !isOwnObject(settings, existing);
  });
  if (taken !== undefined) return new Problem('Invalid', 'metadata.name', `a ${taken} of this name exists, and is not the Gateway's`);
  // The listeners of different sets may have the same name, which two ports cannot.
  const ports = new Map([...byPort].map(([port, [first]]) => [port, first?.isOfSet === false ? first.spec.name : '']));
  return workloadOf({ settings, serverCaPem, gateway, meshName, parameters, ports, running: objects.Deployment.get(gateway.metadata) });
}

function progressOf(view: View, name: ObjectName, entries: readonly WantedEntry[], ofWorkload: Problem | undefined): Progress {
  const service = view.objects.Service.get(name);
  return {
    obstacle: ofWorkload ?? findRefusedEntry(view, entries) ?? findUnwrittenEntry(view, entries) ?? findWorkloadObstacle(view, name),
    service: service !== undefined && isOwnObject(view.settings, service) ? service : undefined,
  };
}

function findRefusedEntry(view: View, entries: readonly WantedEntry[]): Problem | undefined {
  for (const { entry } of entries) {
    const outcome = view.outcomeOf(entry);
    const subject = `config entry ${entryKeyOf(entry)}`;
    if (outcome?.state === 'failed') return new Problem('Pending', subject, outcome.message);
    if (outcome?.state === 'foreign' && !outcome.isEqual)
      return new Problem('Invalid', subject, 'it exists, and this cluster has not written it for the Gateway API: delete it');
  }
  return undefined;
}

function findUnwrittenEntry(view: View, entries: readonly WantedEntry[]): Problem | undefined {
  // Only a change of the Gateway itself takes its condition away for a moment, and none of a route does.
  const own = entries[0]?.entry;
  return own && !view.outcomeOf(own) ? new Problem('Pending', `config entry ${entryKeyOf(own)}`, 'it is being written') : undefined;
}

function findWorkloadObstacle(view: View, name: ObjectName): Problem | undefined {
  for (const kind of WORKLOAD_KINDS) {
    const refusal = view.refusalOf(kind, name);
    if (refusal !== undefined) return new Problem('NoResources', `${kind} ${name.name}`, refusal);
  }
  const { availableReplicas = 0, conditions = [] } = view.objects.Deployment.get(name)?.status ?? {};
  if (availableReplicas > 0) return undefined;
  const failure = conditions.find(({ type, status }) => type === 'ReplicaFailure' && status === 'True')?.message;
  return new Problem(failure === undefined ? 'Pending' : 'NoResources', `Deployment ${name.name}`, failure ?? 'no pod is ready');
}
