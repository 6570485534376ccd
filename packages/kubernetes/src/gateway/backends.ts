import { isHttpLike } from '@lictor/mesh/internal';
import type { Pod, Service } from '../api/resources.ts';
import { parsePodOptions } from '../common/annotations.ts';
import { GROUP, meshNameOf } from '../common/names.ts';
import { meshServiceBehind } from '../pods/mesh-services.ts';
import { byAge, isFinished } from '../pods/objects.ts';
import { isProblem, Problem, unsupported } from './conditions.ts';
import { NO_BACKEND } from './entries.ts';
import type { BackendReference } from './objects.ts';
import { describeKind, describeMissing, findMissingGrant, type Referrer, type Target, targetOf } from './references.ts';
import type { View } from './view.ts';

const MESH_SERVICE = `MeshService.${GROUP}`;

/** Returns the service of the mesh that a route may and can call for one of its `backendRefs`. */
export function resolveBackend(view: View, from: Referrer, reference: BackendReference, field: string): string | Problem {
  const target = targetOf(reference, { group: '', kind: 'Service', namespace: from.namespace });
  const kind = describeKind(target);
  if (kind !== 'Service' && kind !== MESH_SERVICE)
    return new Problem('InvalidKind', field, `a backend must be a Service or a ${MESH_SERVICE}, not a ${kind}`);
  const name =
    findMissingGrant(view, from, target, field) ??
    (kind === 'Service' ? resolveService(view, target, reference.port, field) : resolveMeshService(view, target, field));
  if (isProblem(name)) return name;
  if (name === NO_BACKEND.Name)
    return from.kind === 'HTTPRoute' ? name : new Problem('BackendNotFound', field, `the Service ${target.name} has no endpoints`);

  const protocol = view.mesh.protocolOf(name);
  if (isHttpLike(protocol) === (from.kind === 'HTTPRoute')) return name;
  const remedy = `give it the protocol ${from.kind === 'HTTPRoute' ? 'http' : 'tcp'} by a ServiceDefaults, or by appProtocol`;
  return new Problem('UnsupportedProtocol', field, `the service ${name} has the protocol ${protocol}: ${remedy}`);
}

function resolveService(view: View, target: Target, port: number | undefined, field: string): string | Problem {
  const { objects, mesh, settings } = view;
  const notFound = (explanation: string): Problem => new Problem('BackendNotFound', field, explanation);
  const service = objects.Service.get(target);
  if (service === undefined) return notFound(describeMissing('Service', target));
  const ports = (service.spec?.ports ?? []).filter(({ protocol = 'TCP' }) => protocol === 'TCP');
  const chosen = ports.find((each) => each.port === port);
  if (chosen === undefined) return notFound(`the Service ${target.name} has no TCP port ${port}`);
  // The reference is right, and its requests get 503 until somebody lists endpoints.
  if (mesh.awaitsEndpoints(service)) return NO_BACKEND.Name;

  // Pods choose their names. While there are none, the names are those that a pod without annotations would most likely get.
  const pod = oldestPodOf(view, service);
  const usual = chosen === ports[0] ? target.name : `${target.name}-${chosen.name}`;
  const own = pod
    ? meshServiceBehind(service, chosen.port, pod, mesh.servicesOf(pod), parsePodOptions(pod, settings).options)?.name
    : usual;
  if (own === undefined) return notFound(`the pods of the Service ${target.name} have no service in the mesh for its port ${port}`);
  const name = meshNameOf(settings, target.namespace, own);
  const holder = settings.connectInject.sameName === 'share' ? target.namespace : mesh.holderOf(name);
  if (holder === undefined) return notFound(`the Service ${target.name} has no pods in the mesh`);
  return holder === target.namespace ? name : notFound(`the name ${name} in the mesh belongs to the namespace ${holder}`);
}

function oldestPodOf({ mesh }: View, service: Service): Pod | undefined {
  const living = mesh.podsOf(service).filter((pod) => !isFinished(pod) && pod.metadata.deletionTimestamp === undefined);
  return living.reduce((oldest, pod) => (oldest && byAge(oldest, pod) < 0 ? oldest : pod), living[0]);
}

/** A MeshService names any service of the mesh on purpose, and only intentions limit it. */
function resolveMeshService({ objects }: View, target: Target, field: string): string | Problem {
  const found = objects.MeshService.get(target);
  if (found === undefined) return new Problem('BackendNotFound', field, describeMissing('MeshService', target));
  if (found.spec?.peer)
    return unsupported(field, `the MeshService ${target.name} has spec.peer: redirect its service by a ServiceResolver`);
  return found.spec?.name || new Problem('BackendNotFound', field, `the MeshService ${target.name} has no spec.name`);
}
