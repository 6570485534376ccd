import type { ObjectName } from '../api/resources.ts';
import { Problem } from './conditions.ts';
import { GATEWAY_GROUP, type Reference } from './objects.ts';
import type { View } from './view.ts';

/** A Gateway or a route that refers to other objects. */
export interface Referrer {
  readonly kind: 'Gateway' | 'HTTPRoute' | 'TCPRoute';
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

export function describeKind({ group = '', kind = '' }: Omit<Reference, 'name'>): string {
  return group === '' ? kind : `${kind}.${group}`;
}

export function describeMissing(kind: string, { namespace, name }: ObjectName): string {
  return `there is no ${kind} ${name}${namespace ? ` in the namespace ${namespace}` : ''}`;
}
