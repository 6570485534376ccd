import type { RouteBackend } from '@lictor/mesh/internal';
import type { ObjectName } from '../api/resources.ts';
import { byAge } from '../pods/objects.ts';
import { resolveCas } from './ca-certificates.ts';
import { isProblem, Problem } from './conditions.ts';
import { type BackendTlsPolicy, namespaceOf, type ParentReference } from './objects.ts';
import { describeKind } from './references.ts';
import type { View } from './view.ts';

export interface CheckedPolicy {
  readonly tls: NonNullable<RouteBackend['BackendTLS']> | Problem;
  readonly unresolved: readonly Problem[];
}

/** Returns the policy of a Service's port: the oldest that names the port, or else the oldest for the whole Service. */
export function policyFor(view: View, service: ObjectName, portName: string | undefined): BackendTlsPolicy | undefined {
  return oldestFor(view, service, portName) ?? oldestFor(view, service, undefined);
}

export function servicesOfPolicy({ spec }: BackendTlsPolicy): ParentReference[] {
  return spec.targetRefs.filter((target) => describeKind(target) === 'Service');
}

export function checkPolicy(view: View, policy: BackendTlsPolicy): CheckedPolicy {
  const { hostname: ServerName, caCertificateRefs = [], wellKnownCACertificates, subjectAltNames = [] } = policy.spec.validation;
  const from = { kind: 'BackendTLSPolicy', namespace: namespaceOf(policy) } as const;
  const { pem, unresolved } = resolveCas(view, from, caCertificateRefs, 'spec.validation.caCertificateRefs');
  const invalid = (field: string, explanation: string) => ({ tls: new Problem('Invalid', field, explanation), unresolved });
  if (Object.keys(policy.spec.options ?? {}).length > 0) return invalid('spec.options', 'the gateway has no options');
  if (wellKnownCACertificates && wellKnownCACertificates !== 'System')
    return invalid('spec.validation.wellKnownCACertificates', 'must be System');
  const CA = wellKnownCACertificates ? '' : pem;
  const SubjectAltNames = subjectAltNames.map(({ hostname, uri }) => hostname ?? uri ?? '');
  return { tls: isProblem(CA) ? CA : { ServerName, CA, SubjectAltNames }, unresolved };
}

/** Returns why a policy has no effect on one of its targets. */
export function findTargetProblem(view: View, policy: BackendTlsPolicy, { name, sectionName }: ParentReference): Problem | undefined {
  const service = { namespace: namespaceOf(policy), name };
  if (sectionName !== undefined && !view.objects.Service.get(service)?.spec?.ports?.some((port) => port.name === sectionName))
    return new Problem('TargetNotFound', 'spec.targetRefs', `the Service ${name} has no port ${sectionName}`);
  const winner = oldestFor(view, service, sectionName)?.metadata.name;
  return winner === policy.metadata.name
    ? undefined
    : new Problem('Conflicted', 'spec.targetRefs', `the older policy ${winner} has this target`);
}

function oldestFor({ objects }: View, { namespace, name }: ObjectName, sectionName: string | undefined): BackendTlsPolicy | undefined {
  const isTarget = (target: ParentReference): boolean => target.name === name && target.sectionName === sectionName;
  return objects.BackendTLSPolicy.list(namespace)
    .filter((policy) => servicesOfPolicy(policy).some(isTarget))
    .sort(byAge)[0];
}
