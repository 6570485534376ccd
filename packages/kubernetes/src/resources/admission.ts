import { isDeepStrictEqual } from 'node:util';
import { isSameName } from '@lictor/protocol/internal';
import type { KubeApi } from '../api/kube-api.ts';
import { keyOf } from '../api/resources.ts';
import type { AdmissionHandler } from '../common/admission.ts';
import type { Settings } from '../common/settings.ts';
import { NameTable } from '../identity/name-table.ts';
import { describeConflict } from './claims.ts';
import { claimedNameOf, readEntry } from './entry-spec.ts';
import { ENTERPRISE_KINDS, ENTRY_KINDS, type EntryResourceKind, PEERING_KINDS, REGISTRATIONS, type Resource } from './kinds.ts';
import { readPeering } from './peering-spec.ts';
import { readRegistration } from './registration-spec.ts';
import { resolveServiceNames, subjectOf } from './service-names.ts';

export interface AdmissionDeps {
  readonly kube: Pick<KubeApi, 'list'>;
  readonly settings: Settings;
}

/**
 * Returns the handler of `/resources`. It checks each resource alone, and does not ask the servers: resources that depend on each other
 * may arrive in any order.
 */
export function createResourceAdmission(deps: AdmissionDeps): AdmissionHandler {
  return async ({ kind: { kind }, namespace, object, oldObject }) => {
    const resource: Resource = { ...object, metadata: { name: '', ...object.metadata, namespace } };
    const before = (oldObject ?? undefined) as Resource | undefined;
    // A resource that has become invalid must still be able to lose its finalizer.
    if (before !== undefined && isDeepStrictEqual(before.spec, resource.spec)) return { isAllowed: true };
    const problems = await findProblems(kind, resource, before, deps);
    return problems.length === 0 ? { isAllowed: true } : { isAllowed: false, problems };
  };
}

async function findProblems(
  kind: string,
  resource: Resource,
  before: Resource | undefined,
  deps: AdmissionDeps,
): Promise<readonly string[]> {
  const isThisKind = (candidate: { readonly kind: string }): boolean => candidate.kind === kind;
  const entryKind = ENTRY_KINDS.find(isThisKind);
  if (entryKind !== undefined) {
    // Only the leader knows which namespace has which name, so the spec is checked as if its own had them all.
    const names = new NameTable(deps.settings);
    for (const name of resolveServiceNames(entryKind, resource, names).mentioned) names.hold(resource.metadata.namespace ?? '', name);
    const resolved = resolveServiceNames(entryKind, resource, names);
    const { problems } = readEntry(entryKind, resolved.resource, resolved.problems);
    return (
      problems ?? (before === undefined ? findEntryConflicts(entryKind, resource, names, deps) : findMove(entryKind, resource, before))
    );
  }
  if (PEERING_KINDS.some(isThisKind))
    return readPeering(resource).problems ?? (before === undefined ? findPeeringConflicts(kind, resource, deps) : []);
  if (isThisKind(REGISTRATIONS)) return readRegistration(resource, deps.settings.global.datacenter).problems ?? [];
  return ENTERPRISE_KINDS.some(isThisKind) ? [`kind: ${kind} is a feature of Consul Enterprise, which Lictor does not have`] : [];
}

function findMove(kind: EntryResourceKind, resource: Resource, before: Resource): string[] {
  const name = claimedNameOf(kind, before);
  if (name === '' || name === claimedNameOf(kind, resource)) return [];
  return [`spec.destination.name: cannot change from ${JSON.stringify(name)}: create a resource for the new destination`];
}

async function findEntryConflicts(
  kind: EntryResourceKind,
  resource: Resource,
  names: NameTable,
  { kube }: AdmissionDeps,
): Promise<string[]> {
  const name = claimedNameOf(kind, resource);
  const field = kind.entryKind === 'service-intentions' ? 'spec.destination.name' : 'metadata.name';
  const { items } = await kube.list(kind, field === 'metadata.name' ? { fieldSelector: `metadata.name=${name}` } : {});
  return items
    .filter((other) => isSameName(claimedNameOf(kind, other), name) && conflictsWith(other, resource))
    .filter((other) => subjectOf(kind, other, names)?.namespace === subjectOf(kind, resource, names)?.namespace)
    .map((other) => `${field}: ${describeConflict(kind.kind, other)}`);
}

async function findPeeringConflicts(kind: string, resource: Resource, { kube }: AdmissionDeps): Promise<string[]> {
  const problems: string[] = [];
  for (const type of PEERING_KINDS) {
    const { items } = await kube.list(type, { fieldSelector: `metadata.name=${resource.metadata.name}` });
    const duplicates = items.filter((other) => type.kind !== kind || conflictsWith(other, resource));
    problems.push(...duplicates.map((other) => `metadata.name: ${describeConflict(type.kind, other)}`));
  }
  return problems;
}

/** A second creation of the resource itself is left to the API server, whose answer clients expect. */
function conflictsWith({ metadata }: Resource, resource: Resource): boolean {
  return metadata.deletionTimestamp === undefined && keyOf(metadata) !== keyOf(resource.metadata);
}
