import { mapInSteps, type Steps } from '@lictor/base';
import { keyOf } from '../api/resources.ts';
import { problemOfName } from '../identity/claim.ts';
import { byAge } from '../pods/objects.ts';
import { classOf, isOwnClass, parametersOf } from './classes.ts';
import { isProblem, Problem, unsupported } from './conditions.ts';
import type { ClassParameters } from './consul-objects.ts';
import type { GatewayEntry } from './entries.ts';
import { resolveCertificate } from './listener-tls.ts';
import { type CheckedListener, checkListener, type ListenerPlace } from './listeners.ts';
import { type Gateway, GATEWAY_GROUP, type ListenerSet, namespaceOf } from './objects.ts';
import { allowsNamespace, targetOf } from './references.ts';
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
  /** The ListenerSets that name it, the oldest first. */
  readonly sets: readonly CheckedListenerSet[];
  /** The certificate that it shows to backends with a BackendTLSPolicy. */
  readonly backendCertificate: GatewayEntry | Problem | undefined;
  /** Why the Gateway serves nothing, whatever its listeners are. */
  readonly refusal: Problem | undefined;
}

export interface CheckedListenerSet {
  readonly object: ListenerSet;
  /** There are none when the Gateway does not allow the set. */
  readonly listeners: readonly CheckedListener[];
  readonly refusal: Problem | undefined;
}

/** Checks the Gateways of Lictor's classes, and holds their names. Of those that have one name in the mesh, only the oldest is accepted. */
export function* checkGateways(view: View): Steps<CheckedGateway[]> {
  const owners = new Map<string, Gateway>();
  const setsByGateway = Map.groupBy(view.objects.ListenerSet.list().toSorted(byAge), parentKeyOf);
  const checked = yield* mapInSteps(view.objects.Gateway.list().toSorted(byAge), (object) => {
    const gatewayClass = classOf(view, object);
    if (gatewayClass === undefined || !isOwnClass(gatewayClass) || object.metadata.deletionTimestamp !== undefined) return [];
    const meshName = view.names.meshNameOf(namespaceOf(object), object.metadata.name);
    view.names.hold(namespaceOf(object), meshName);
    const nameProblem = findNameProblem(view, object, meshName, owners.get(meshName));
    if (nameProblem === undefined) owners.set(meshName, object);
    const parameters = parametersOf(view, gatewayClass);
    const reservedPorts = reservedPortsOf(view.settings, isProblem(parameters) ? {} : parameters);
    // The specification lets none of a Gateway's own listeners win a conflict with another.
    const place = { gateway: object, rivals: object.spec.listeners, reservedPorts };
    const listeners = object.spec.listeners.map((listener) => checkListener(view, listener, place));
    const sets = checkSets(view, setsByGateway.get(keyOf(object.metadata)) ?? [], place);
    const backendCertificate = resolveBackendCertificate(view, object);
    return [{ object, meshName, parameters, listeners, sets, backendCertificate, refusal: nameProblem ?? findUnsupported(object) }];
  });
  return checked.flat();
}

/** Returns the listeners of a Gateway, and those of its ListenerSets that have lost no conflict. */
export function allListenersOf({ listeners, sets }: CheckedGateway): CheckedListener[] {
  return [...listeners, ...sets.flatMap((set) => set.listeners).filter(({ conflict }) => conflict === undefined)];
}

function parentKeyOf(set: ListenerSet): string {
  const parent = targetOf(set.spec.parentRef, { group: GATEWAY_GROUP, kind: 'Gateway', namespace: namespaceOf(set) });
  return parent.group === GATEWAY_GROUP && parent.kind === 'Gateway' ? keyOf(parent) : '';
}

/** A listener of a set loses a conflict with one of the Gateway or of an older set, which goes on serving. */
function checkSets(view: View, sets: readonly ListenerSet[], place: ListenerPlace): CheckedListenerSet[] {
  const { gateway } = place;
  const rivals = [...place.rivals];
  return sets.map((set) => {
    if (!allowsNamespace(view, gateway.spec.allowedListeners?.namespaces ?? {}, namespaceOf(gateway), namespaceOf(set))) {
      const explanation = `the Gateway's spec.allowedListeners does not include the namespace ${namespaceOf(set)}`;
      return { object: set, listeners: [], refusal: new Problem('NotAllowed', 'spec.parentRef', explanation) };
    }
    const listeners = set.spec.listeners.map((spec) => {
      const listener = checkListener(view, spec, { ...place, set, rivals });
      if (listener.conflict === undefined) rivals.push(spec);
      return listener;
    });
    const invalid = listeners.every(({ closedReason }) => closedReason) ? listeners[0]?.closedReason : undefined;
    return { object: set, listeners, refusal: invalid?.because('ListenersNotValid') };
  });
}

function resolveBackendCertificate(view: View, gateway: Gateway): GatewayEntry | Problem | undefined {
  const reference = gateway.spec.tls?.backend?.clientCertificateRef;
  const from = { kind: 'Gateway', namespace: namespaceOf(gateway) } as const;
  const resolved = reference && resolveCertificate(view, from, reference, 'spec.tls.backend.clientCertificateRef');
  return isProblem(resolved) && resolved.reason !== 'RefNotPermitted' ? resolved.because('InvalidClientCertificateRef') : resolved;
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
  return spec.backendTLS === undefined ? undefined : unsupported('spec.backendTLS');
}
