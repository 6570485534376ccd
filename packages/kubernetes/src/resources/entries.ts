import { foldName } from '@lictor/protocol/internal';
import type { ControllerContext } from '../common/context.ts';
import { GROUP } from '../common/names.ts';
import { nameStoreOf } from '../identity/name-store.ts';
import { portProtocolsOf } from '../pods/protocols.ts';
import { type Claimant, Claims } from './claims.ts';
import type { DesiredEntry, EntryAuthor, EntryName, EntryOwner } from './entry-plan.ts';
import { type EntryOutcome, EntryReconciler } from './entry-reconciler.ts';
import { readEntry } from './entry-spec.ts';
import type { EntryResourceKind, Resource } from './kinds.ts';
import { holdEntryName, type ResolvedResource, resolveServiceNames } from './service-names.ts';
import { failure, hasFinalizer, StatusWriter, syncedConditionOf, type SyncResult } from './status.ts';

const MIGRATE_ENTRY = `${GROUP}/migrate-entry`;

interface DesiredResourceEntry extends DesiredEntry {
  /** The resource that wants the entry, or else those that wait for its deletion. */
  readonly waiting: readonly Claimant[];
  readonly notes?: readonly string[];
}

/** Keeps the config entries of one kind as their resources describe them. A service-defaults that names no protocol gets that of its ports. */
export async function followEntryResources(kind: EntryResourceKind, owner: EntryOwner, context: ControllerContext): Promise<void> {
  const resources = context.informers.of(kind);
  const protocols = kind.entryKind === 'service-defaults' ? portProtocolsOf(context) : undefined;
  const names = nameStoreOf(context);
  let isSynced = false;
  const resolved = new Map<string, Pick<ResolvedResource, 'mentioned' | 'needed'>>();
  names.addUser(() => (isSynced ? [...resolved].flatMap(([name, { needed }]) => [name, ...needed]) : undefined));
  await Promise.all([resources.synced, protocols?.complete, names.loaded]);
  isSynced = true;
  const claims = new Claims();
  const status = new StatusWriter(context);

  async function desiredEntry({ Name }: EntryName): Promise<DesiredResourceEntry | undefined> {
    const claimants = claims.of(Name);
    const { holder, terminating } = claimants;
    const Protocol = protocols?.of(Name);
    if (holder === undefined) {
      if (terminating.length === 0) resolved.delete(Name);
      const entry = Protocol === undefined ? undefined : { Kind: kind.entryKind, Name, Protocol };
      return {
        waiting: terminating,
        entry,
        isDefault: true,
        mayAdopt: (author) => author === 'consul-k8s' && terminating.some(hasFinalizer),
      };
    }
    const { resource, notes, mentioned, needed, problems: ofNames } = resolveServiceNames(kind, holder.resource, names.table);
    resolved.set(Name, { mentioned, needed });
    const { value, problems } = readEntry(kind, resource, ofNames);
    const entry = Protocol === undefined || value?.['Protocol'] ? value : { ...value, Protocol };
    const held = problems === undefined ? await status.addFinalizer(holder) : holder;
    await status.reportConflicts(claimants);
    if (problems === undefined)
      return { waiting: [held], notes, entry, mayAdopt: (author, isEqual) => mayAdoptEntry(held.resource, author, isEqual) };
    // The entry stays as the last valid spec has left it.
    await status.report(holder, failure('ValidationError', ...problems));
    return undefined;
  }

  async function report(_: EntryName, outcome: EntryOutcome, { isDefault, waiting, notes }: DesiredResourceEntry): Promise<void> {
    if (isDefault === true && outcome.state !== 'failed') await status.removeFinalizers(waiting);
    else for (const claim of waiting) await status.report(claim, syncResultOf(claim.resource, outcome, notes));
  }

  const reconciler = new EntryReconciler({ kinds: [kind.entryKind], owner, desiredEntry, report }, context);
  protocols?.follow((Name) => reconciler.refresh({ Kind: kind.entryKind, Name }));
  names.table.onChange(({ name }) => {
    for (const [Name, { mentioned }] of resolved) if (mentioned.has(name)) reconciler.refresh({ Kind: kind.entryKind, Name });
  });
  claims.follow(
    kind,
    resources,
    (resource) => foldName(holdEntryName(kind, resource, names.table)),
    (Name) => reconciler.refresh({ Kind: kind.entryKind, Name }),
  );
}

/** Whether a resource may replace an entry that does not have this cluster's meta. */
export function mayAdoptEntry(resource: Resource, author: EntryAuthor, isEqual: boolean): boolean {
  return author === 'consul-k8s' || (isEqual && wantsMigration(resource)) || (author === 'person' && holdsEntry(resource));
}

export function syncResultOf(resource: Resource, outcome: EntryOutcome, notes: readonly string[] = []): SyncResult {
  if (outcome.state === 'synced')
    return { isSynced: true, wasWritten: outcome.wasWritten, ...(notes.length > 0 && { message: notes.join('; ') }) };
  if (outcome.state === 'failed') return failure('ConsulAgentError', outcome.message);
  const written = `the config entry was written ${outcome.author === 'person' ? 'outside of Kubernetes' : 'by another cluster, or for a route of the Gateway API'}`;
  // Federated clusters often apply the same manifests, and each of them sees the one entry that they share.
  if (outcome.isEqual) return { isSynced: true, wasWritten: false, reason: 'ExternallyManagedConfig', message: `${written}, and is equal` };
  if (wantsMigration(resource))
    return failure('MigrationFailedError', `${written}, and differs from the spec: only an equal one is adopted`);
  return failure(
    'ExternallyManagedConfigError',
    `${written}: delete it, or make the spec equal to it and set the annotation ${MIGRATE_ENTRY} to "true"`,
  );
}

function wantsMigration({ metadata }: Resource): boolean {
  return metadata.annotations?.[MIGRATE_ENTRY] === 'true';
}

/** Whether the status shows that the entry is this resource's. The meta cannot always, because a write by hand drops it. */
function holdsEntry(resource: Resource): boolean {
  const synced = syncedConditionOf(resource);
  // consul-k8s also calls a resource synced whose entry is another's, but records no generation.
  return synced?.status === 'True' && synced.reason === undefined && resource.status?.observedGeneration !== undefined;
}
