import { memoised } from '@lictor/base';
import { findCaProblem } from '@lictor/mesh/internal';
import type { ConfigMap } from '../api/resources.ts';
import { isProblem, Problem } from './conditions.ts';
import type { Reference } from './objects.ts';
import { describeKind, describeMissing, findMissingGrant, type Referrer, targetOf } from './references.ts';
import type { View } from './view.ts';

const KEY = 'ca.crt';

export interface CaBundle {
  /** The certificates of the references that are resolved, as PEM. It is a problem when none is. */
  readonly pem: string | Problem;
  readonly unresolved: readonly Problem[];
}

/** Parsing certificates takes long, so each version of a ConfigMap is checked once. */
const bundleOf = memoised(({ data: { [KEY]: pem = '' } = {} }: ConfigMap) => ({ pem, refusal: findCaProblem(pem) }));

export function trimConfigMap({ metadata: { name, namespace, resourceVersion }, data }: ConfigMap): ConfigMap {
  return { metadata: { name, namespace, resourceVersion }, data: { [KEY]: data?.[KEY] ?? '' } } as ConfigMap;
}

/** Resolves the list `caCertificateRefs` at `field`. */
export function resolveCas(view: View, from: Referrer, references: readonly Reference[], field: string): CaBundle {
  const resolved = references.map((reference, at) => resolveCa(view, from, reference, `${field}[${at}]`));
  const pem = resolved.filter((each) => typeof each === 'string').join('\n');
  return {
    pem: pem || new Problem('NoValidCACertificate', field, 'none has a usable certificate'),
    unresolved: resolved.filter(isProblem),
  };
}

function resolveCa(view: View, from: Referrer, reference: Reference, field: string): string | Problem {
  const target = targetOf(reference, { group: '', kind: 'ConfigMap', namespace: from.namespace });
  const wrongKind = from.kind === 'Gateway' ? 'InvalidCACertificateKind' : 'InvalidKind';
  if (describeKind(target) !== 'ConfigMap') return new Problem(wrongKind, field, `a CA must be a ConfigMap, not a ${describeKind(target)}`);
  const missingGrant = findMissingGrant(view, from, target, field);
  if (missingGrant !== undefined) return missingGrant;
  const invalid = (explanation: string): Problem => new Problem('InvalidCACertificateRef', field, explanation);
  const found = view.objects.ConfigMap.get(target);
  if (found === undefined) return invalid(describeMissing('ConfigMap', target));
  const { pem, refusal } = bundleOf(found);
  return refusal === undefined ? pem : invalid(`the key ${KEY} of the ConfigMap ${target.name} is unusable: ${refusal}`);
}
