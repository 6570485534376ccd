import type { V1LabelSelector } from '@kubernetes/client-node';
import type { Json, ObjectName } from '../api/resources.ts';
import { Problem } from './conditions.ts';
import { type AllowedNamespaces, GATEWAY_GROUP, type Labels, type Reference, type RouteKind } from './objects.ts';
import type { View } from './view.ts';

/** An object that refers to others. */
export interface Referrer {
  readonly kind: 'Gateway' | 'ListenerSet' | 'BackendTLSPolicy' | RouteKind;
  readonly namespace: string;
}

export type Target = Required<Reference>;

/** Applies the defaults of a reference. */
export function targetOf(reference: Reference, defaults: Omit<Target, 'name'>): Target {
  const { group = defaults.group, kind = defaults.kind, namespace, name } = reference;
  return { group, kind, namespace: namespace || defaults.namespace, name };
}

/** Returns a problem when the target is in another namespace, and no ReferenceGrant there allows the reference. */
export function findMissingGrant({ objects }: View, from: Referrer, to: Target, field: string): Problem | undefined {
  if (from.namespace === to.namespace) return undefined;
  const isGranted = objects.ReferenceGrant.list(to.namespace).some(
    ({ spec }) =>
      spec.from.some(({ group, kind, namespace }) => group === GATEWAY_GROUP && kind === from.kind && namespace === from.namespace) &&
      spec.to.some(({ group, kind, name = to.name }) => group === to.group && kind === to.kind && name === to.name),
  );
  const explanation = `no ReferenceGrant in ${to.namespace} lets a ${from.kind} of ${from.namespace} refer to the ${to.kind} ${to.name}`;
  return isGranted ? undefined : new Problem('RefNotPermitted', field, explanation);
}

/** Whether an object in the namespace `own` lets those of `other` attach to it. */
export function allowsNamespace({ objects }: View, { from, selector }: AllowedNamespaces, own: string, other: string): boolean {
  if (from !== 'Selector') return from === 'All' || (from === 'Same' && other === own);
  const found = objects.Namespace.get({ name: other });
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

export function describeKind({ group = '', kind = '' }: Omit<Reference, 'name'>): string {
  return group === '' ? kind : `${kind}.${group}`;
}

export function describeMissing(kind: string, { namespace, name }: ObjectName): string {
  return `there is no ${kind} ${name}${namespace ? ` in the namespace ${namespace}` : ''}`;
}
