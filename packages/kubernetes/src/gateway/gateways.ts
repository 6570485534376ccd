import { mapInSteps, type Steps } from '@lictor/base';
import { keyOf } from '../api/resources.ts';
import { meshNameOf } from '../common/names.ts';
import { problemOfName } from '../identity/claim.ts';
import { byAge } from '../pods/objects.ts';
import { classOf, isOwnClass, parametersOf } from './classes.ts';
import { isProblem, Problem, unsupported } from './conditions.ts';
import type { ClassParameters } from './consul-objects.ts';
import { type CheckedListener, checkListener } from './listeners.ts';
import { type Gateway, namespaceOf } from './objects.ts';
import type { View } from './view.ts';
import { reservedPortsOf } from './workload.ts';

const SERVICE_NAME = /^[a-z](?:[a-z\d-]{0,61}[a-z\d])?$/;

export interface CheckedGateway {
  readonly object: Gateway;
  /** The name of its service and of its api-gateway entry, which intentions name as their source. */
  readonly meshName: string;
  /** With a problem in its class, a Gateway follows its routes, and its pods stay as they are. */
  readonly parameters: ClassParameters | Problem;
  readonly listeners: readonly CheckedListener[];
  /** Why the Gateway serves nothing, whatever its listeners are. */
  readonly refusal: Problem | undefined;
}

/** Checks the Gateways of Lictor's classes. Of those that have one name in the mesh, only the oldest is accepted. */
export function* checkGateways(view: View): Steps<CheckedGateway[]> {
  const owners = new Map<string, Gateway>();
  const checked = yield* mapInSteps(view.objects.Gateway.list().toSorted(byAge), (object) => {
    const gatewayClass = classOf(view, object);
    if (gatewayClass === undefined || !isOwnClass(gatewayClass) || object.metadata.deletionTimestamp !== undefined) return [];
    const meshName = meshNameOf(view.settings, namespaceOf(object), object.metadata.name);
    const nameProblem = findNameProblem(view, object, meshName, owners.get(meshName));
    if (nameProblem === undefined) owners.set(meshName, object);
    const parameters = parametersOf(view, gatewayClass);
    const reservedPorts = reservedPortsOf(view.settings, isProblem(parameters) ? {} : parameters);
    const listeners = object.spec.listeners.map((listener) => checkListener(view, object, listener, reservedPorts));
    return [{ object, meshName, parameters, listeners, refusal: nameProblem ?? findUnsupported(object) }];
  });
  return checked.flat();
}

function findNameProblem({ mesh, settings }: View, gateway: Gateway, meshName: string, owner: Gateway | undefined): Problem | undefined {
  const invalid = (explanation: string): Problem => new Problem('Invalid', 'metadata.name', explanation);
  if (!SERVICE_NAME.test(gateway.metadata.name))
    return invalid('must be fit for a Service: at most 63 letters, digits and dashes, with a letter first');
  const reserved = problemOfName(meshName, settings);
  if (reserved !== undefined) return invalid(reserved);
  if (owner !== undefined) return invalid(`the Gateway ${keyOf(owner.metadata)} has the name ${meshName} in the mesh: choose another`);
  const holder = mesh.holderOf(meshName);
  if (holder === undefined || holder === namespaceOf(gateway)) return undefined;
  return invalid(`pods of the namespace ${holder} have the name ${meshName} in the mesh: choose another`);
}

function findUnsupported({ spec }: Gateway): Problem | undefined {
  if (spec.addresses?.length)
    return new Problem(
      'UnsupportedAddress',
      'spec.addresses',
      "ask for an address by your load balancer's annotation in spec.infrastructure",
    );
  if (spec.infrastructure?.parametersRef !== undefined)
    return new Problem('InvalidParameters', 'spec.infrastructure.parametersRef', 'only a GatewayClass can have parameters');
  const tls = { 'spec.tls.frontend': spec.tls?.frontend, 'spec.tls.backend': spec.tls?.backend, 'spec.backendTLS': spec.backendTLS };
  const [field] = Object.entries(tls).find(([, value]) => value !== undefined) ?? [];
  return field === undefined ? undefined : unsupported(field);
}
