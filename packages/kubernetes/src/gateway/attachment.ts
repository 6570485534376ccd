import type { V1LabelSelector } from '@kubernetes/client-node';
import { type Json, keyOf } from '../api/resources.ts';
import { Problem } from './conditions.ts';
import type { CheckedGateway } from './gateways.ts';
import { intersect } from './hostnames.ts';
import type { CheckedListener, RouteKind } from './listeners.ts';
import { GATEWAY_GROUP, type Labels, namespaceOf, type ParentReference, type Route } from './objects.ts';
import { targetOf } from './references.ts';
import type { View } from './view.ts';

/** The outcome of one of a route's `parentRefs`. */
export interface Attachment {
  readonly reference: ParentReference;
  readonly field: string;
  /** The listeners that take the route. There are none exactly when there is a refusal. */
  readonly listeners: readonly CheckedListener[];
  readonly refusal: Problem | undefined;
}

/** Attaches a route to the listeners that it names and that allow it. Parents other than `gateways`, which are by key, are left out. */
export function attach(view: View, gateways: ReadonlyMap<string, CheckedGateway>, route: Route, kind: RouteKind): Attachment[] {
  return (route.spec.parentRefs ?? []).flatMap((reference, at) => {
    const target = targetOf(reference, { group: GATEWAY_GROUP, kind: 'Gateway', namespace: namespaceOf(route) });
    const gateway = target.group === GATEWAY_GROUP && target.kind === 'Gateway' ? gateways.get(keyOf(target)) : undefined;
    if (gateway === undefined) return [];

    const field = `spec.parentRefs[${at}]`;
    const named = gateway.listeners.filter(({ spec }) => isNamedBy(reference, spec.name, spec.port));
    const allowing = named.filter(
      (listener) => listener.routeKind === kind && allowsNamespace(view, gateway, listener, namespaceOf(route)),
    );
    const listeners = allowing.filter(({ hostname }) => intersect(hostname, route.spec.hostnames).length > 0);
    let refusal: Problem | undefined;
    if (named.length === 0) refusal = new Problem('NoMatchingParent', field, 'the Gateway has no listener with this sectionName and port');
    else if (allowing.length === 0)
      refusal = new Problem('NotAllowedByListeners', field, `no listener allows a ${kind} of the namespace ${namespaceOf(route)}`);
    else if (listeners.length === 0)
      refusal = new Problem('NoMatchingListenerHostname', 'spec.hostnames', `none matches the hostname of a listener of ${field}`);
    return { reference, field, listeners, refusal };
  });
}

function isNamedBy({ sectionName, port }: ParentReference, name: string, ownPort: number): boolean {
  return (sectionName === undefined || sectionName === name) && (port === undefined || port === ownPort);
}

function allowsNamespace({ objects }: View, gateway: CheckedGateway, { spec }: CheckedListener, namespace: string): boolean {
  const { from = 'Same', selector } = spec.allowedRoutes?.namespaces ?? {};
  if (from !== 'Selector') return from === 'All' || (from === 'Same' && namespace === namespaceOf(gateway.object));
  const found = objects.Namespace.get({ name: namespace });
  return found !== undefined && selector !== undefined && selects(selector, found.metadata.labels ?? {});
}

function selects({ matchLabels = {}, matchExpressions = [] }: Json<V1LabelSelector>, labels: Labels): boolean {
  const equalities = Object.entries(matchLabels).map(([key, value]) => ({ key, operator: 'In', values: [value] }));
  return [...equalities, ...matchExpressions].every(({ key, operator, values = [] }) => {
    const exists = Object.hasOwn(labels, key);
    const isIn = exists && values.includes(labels[key] ?? '');
    return { In: isIn, NotIn: !isIn, Exists: exists, DoesNotExist: !exists }[operator] === true;
  });
}
