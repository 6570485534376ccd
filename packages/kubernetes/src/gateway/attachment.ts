import { keyOf } from '../api/resources.ts';
import { Problem } from './conditions.ts';
import type { CheckedGateway } from './gateways.ts';
import { intersect } from './hostnames.ts';
import type { CheckedListener } from './listeners.ts';
import { GATEWAY_GROUP, namespaceOf, type ParentReference, type Route, type RouteKind } from './objects.ts';
import { allowsNamespace, targetOf } from './references.ts';
import type { View } from './view.ts';

/** The outcome of one of a route's `parentRefs`. */
export interface Attachment {
  readonly reference: ParentReference;
  readonly field: string;
  readonly gateway: CheckedGateway;
  /** The listeners that take the route. There are none exactly when there is a refusal. */
  readonly listeners: readonly CheckedListener[];
  readonly refusal: Problem | undefined;
}

/** The Gateways and ListenerSets that routes can name, each by its kind and key. */
export type Parents = ReadonlyMap<string, Pick<Attachment, 'gateway' | 'listeners'>>;

export function parentsAmong(gateways: readonly CheckedGateway[]): Parents {
  return new Map(
    gateways.flatMap((gateway) => [
      [`Gateway ${keyOf(gateway.object.metadata)}`, { gateway, listeners: gateway.listeners }] as const,
      ...gateway.sets.map(({ object, listeners }) => [`ListenerSet ${keyOf(object.metadata)}`, { gateway, listeners }] as const),
    ]),
  );
}

/** Attaches a route to the listeners that it names and that allow it. The parents of other controllers are left out. */
export function attach(view: View, parents: Parents, route: Route, kind: RouteKind): Attachment[] {
  return (route.spec.parentRefs ?? []).flatMap((reference, at) => {
    const target = targetOf(reference, { group: GATEWAY_GROUP, kind: 'Gateway', namespace: namespaceOf(route) });
    const parent = target.group === GATEWAY_GROUP ? parents.get(`${target.kind} ${keyOf(target)}`) : undefined;
    if (parent === undefined) return [];

    const field = `spec.parentRefs[${at}]`;
    const named = parent.listeners.filter(({ spec }) => isNamedBy(reference, spec.name, spec.port));
    const allowing = named.filter(
      ({ routeKinds, spec }) =>
        routeKinds.includes(kind) &&
        allowsNamespace(view, { from: 'Same', ...spec.allowedRoutes?.namespaces }, target.namespace, namespaceOf(route)),
    );
    const listeners = allowing.filter(({ hostname }) => intersect(hostname, route.spec.hostnames).length > 0);
    let refusal: Problem | undefined;
    if (named.length === 0)
      refusal = new Problem('NoMatchingParent', field, `the ${target.kind} has no listener with this sectionName and port`);
    else if (allowing.length === 0)
      refusal = new Problem('NotAllowedByListeners', field, `no listener allows a ${kind} of the namespace ${namespaceOf(route)}`);
    else if (listeners.length === 0)
      refusal = new Problem('NoMatchingListenerHostname', 'spec.hostnames', `none matches the hostname of a listener of ${field}`);
    return { reference, field, gateway: parent.gateway, listeners, refusal };
  });
}

function isNamedBy({ sectionName, port }: ParentReference, name: string, ownPort: number): boolean {
  return (sectionName === undefined || sectionName === name) && (port === undefined || port === ownPort);
}
