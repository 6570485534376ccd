import { joinHostPort } from '@lictor/base';
import { isHttpLike, type RouteBackend, usesHttp2 } from '@lictor/mesh/internal';
import type { Pod, Service } from '../api/resources.ts';
import { parsePodOptions } from '../common/annotations.ts';
import { GROUP } from '../common/names.ts';
import { clusterIpOf, meshServiceBehind } from '../pods/mesh-services.ts';
import { byAge, isFinished } from '../pods/objects.ts';
import { protocolOfPort } from '../pods/protocols.ts';
import { checkPolicy, policyFor } from './backend-tls.ts';
import { isProblem, Problem, unsupported } from './conditions.ts';
import { NO_BACKEND } from './entries.ts';
import type { BackendReference } from './objects.ts';
import { describeKind, describeMissing, findMissingGrant, type Referrer, type Target, targetOf } from './references.ts';
import type { View } from './view.ts';

const MESH_SERVICE = `MeshService.${GROUP}`;

type ServicePort = NonNullable<NonNullable<Service['spec']>['ports']>[number];

/** A backend whose `Protocol` is empty has that of its service. */
export type Backend = RouteBackend & { Protocol: string };

export const UNRESOLVED: Backend = { Name: NO_BACKEND.Name, Address: '', Protocol: '' };

/** Returns what a route may and can call for one of its `backendRefs`. */
export function resolveBackend(view: View, from: Referrer, reference: BackendReference, field: string): Backend | Problem {
  const target = backendTargetOf(reference, from.namespace);
  const kind = describeKind(target);
  if (kind !== 'Service' && kind !== MESH_SERVICE)
    return new Problem('InvalidKind', field, `a backend must be a Service or a ${MESH_SERVICE}, not a ${kind}`);
  const missingGrant = findMissingGrant(view, from, target, field);
  if (missingGrant !== undefined) return missingGrant;
  if (kind === 'Service') return resolveService(view, from, { ...target, port: reference.port }, field);
  const Name = resolveMeshService(view, target, field);
  return isProblem(Name) ? Name : withProtocol(view, from, { Name, Address: '' }, '', field);
}

/** A port of a Service, with the service of the mesh behind it. */
export type MeshPort = ServicePort & { readonly meshName: string };

export function meshPortsOf(view: View, service: Service): MeshPort[] {
  return tcpPortsOf(service).flatMap((port) => {
    const place = locate(view, service, port);
    return typeof place === 'string' || place.Address !== '' ? [] : { ...port, meshName: place.Name };
  });
}

export function backendTargetOf(reference: BackendReference, namespace: string): Target {
  return targetOf(reference, { group: '', kind: 'Service', namespace });
}

function resolveService(
  view: View,
  from: Referrer,
  target: Target & { readonly port: number | undefined },
  field: string,
): Backend | Problem {
  const notFound = (explanation: string): Problem => new Problem('BackendNotFound', field, explanation);
  const service = view.objects.Service.get(target);
  if (service === undefined) return notFound(describeMissing('Service', target));
  const port = tcpPortsOf(service).find((each) => each.port === target.port);
  if (port === undefined) return notFound(`the Service ${target.name} has no TCP port ${target.port}`);
  // The reference is right, and its requests get 503 until somebody lists endpoints.
  if (view.mesh.awaitsEndpoints(service)) return hasRequests(from) ? UNRESOLVED : notFound(`the Service ${target.name} has no endpoints`);

  const place = locate(view, service, port);
  if (typeof place === 'string') return notFound(place);
  const policy = policyFor(view, target, port.name);
  if (policy === undefined) return withProtocol(view, from, place, protocolOfPort(port), field);
  const { tls } = checkPolicy(view, policy);
  if (isProblem(tls)) return new Problem('InvalidBackendTLS', field, `the BackendTLSPolicy ${policy.metadata.name} is not accepted`);
  // A port such as `https` is one of TCP for sidecars, but carries HTTP inside of its TLS.
  return withProtocol(view, from, { ...place, BackendTLS: tls }, protocolOfPort(port).replace('tcp', ''), field);
}

/** Returns the service of the mesh behind a port, or the Service's address if its pods are outside. A text says why there is neither. */
function locate(view: View, service: Service, port: ServicePort): RouteBackend | string {
  const { mesh, names, settings } = view;
  const { name, namespace = '' } = service.metadata;
  // Pods choose their names. While there are none, the names are those that a pod without annotations would most likely get.
  const pod = oldestPodOf(view, service);
  const usual = port === tcpPortsOf(service)[0] ? name : `${name}-${port.name}`;
  const own = pod ? meshServiceBehind(service, port.port, pod, mesh.servicesOf(pod), parsePodOptions(pod, settings).options)?.name : usual;
  if (own === undefined) return `the pods of the Service ${name} have no service in the mesh for its port ${port.port}`;
  const Name = names.meshNameOf(namespace, own);
  const holder = settings.connectInject.sameName === 'share' ? namespace : mesh.holderOf(Name);
  if (holder === namespace) return { Name, Address: '' };
  if (pod === undefined && settings.connectInject.compatibilityVersion !== '0.2') return locateOutside(service, port);
  return holder === undefined
    ? `the Service ${name} has no pods in the mesh`
    : `the name ${Name} in the mesh belongs to the namespace ${holder}`;
}

function locateOutside(service: Service, { port, targetPort = port }: ServicePort): RouteBackend | string {
  const { name, namespace } = service.metadata;
  // Such a Service could lead into any namespace without its grant (CVE-2021-25740).
  if (service.spec?.type === 'ExternalName') return `the Service ${name} has the type ExternalName`;
  const [Name, clusterIp] = [`${name}.${namespace}`, clusterIpOf(service)];
  if (clusterIp !== undefined) return { Name, Address: joinHostPort(clusterIp, port) };
  if (typeof targetPort === 'number') return { Name, Address: joinHostPort(`${Name}.svc`, targetPort) };
  return `the Service ${name} is headless and outside the mesh, so its targetPort must be a number`;
}

/**
 * The sidecars of a service with the protocol tcp relay whatever the gateway sends, so the kind of the route says what that is.
 * @param named the protocol that the Service's port names, or the empty text
 */
function withProtocol({ mesh }: View, from: Referrer, backend: RouteBackend, named: string, field: string): Backend | Problem {
  const ofSidecars = backend.Address === '' ? mesh.protocolOf(backend.Name) : 'tcp';
  const refuse = (actual: string, needed: string): Problem => {
    const remedy = `give it the protocol ${needed} by a ServiceDefaults, or by appProtocol`;
    return new Problem('UnsupportedProtocol', field, `the service ${backend.Name} has the protocol ${actual}: ${remedy}`);
  };
  if (isHttpLike(ofSidecars) && (!hasRequests(from) || backend.BackendTLS !== undefined)) return refuse(ofSidecars, 'tcp');
  if (!hasRequests(from)) return { ...backend, Protocol: '' };
  const [usual, fits] = from.kind === 'GRPCRoute' ? ['grpc', usesHttp2] : ['http', isHttpLike];
  const protocol = isHttpLike(ofSidecars) ? ofSidecars : named || usual;
  return fits(protocol) ? { ...backend, Protocol: protocol === ofSidecars ? '' : protocol } : refuse(protocol, usual);
}

function hasRequests({ kind }: Referrer): boolean {
  return kind === 'HTTPRoute' || kind === 'GRPCRoute';
}

function tcpPortsOf({ spec }: Service): ServicePort[] {
  return (spec?.ports ?? []).filter(({ protocol = 'TCP' }) => protocol === 'TCP');
}

function oldestPodOf({ mesh }: View, service: Service): Pod | undefined {
  const living = mesh.podsOf(service).filter((pod) => !isFinished(pod) && pod.metadata.deletionTimestamp === undefined);
  return living.reduce((oldest, pod) => (oldest && byAge(oldest, pod) < 0 ? oldest : pod), living[0]);
}

/** A MeshService names any service of the mesh on purpose, and only intentions limit it. */
function resolveMeshService({ objects, names }: View, target: Target, field: string): string | Problem {
  const found = objects.MeshService.get(target);
  if (found === undefined) return new Problem('BackendNotFound', field, describeMissing('MeshService', target));
  if (found.spec?.peer)
    return unsupported(field, `the MeshService ${target.name} has spec.peer: redirect its service by a ServiceResolver`);
  const { name = '' } = found.spec ?? {};
  if (name === '') return new Problem('BackendNotFound', field, `the MeshService ${target.name} has no spec.name`);
  return names.heldNameOf(target.namespace, name) ?? name;
}
