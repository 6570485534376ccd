import { GROUP } from '../common/names.ts';
import type { EntryOutcome } from './entry-keeper.ts';
import type { EntryAuthor } from './entry-plan.ts';
import type { Resource } from './kinds.ts';
import { failure, syncedConditionOf, type SyncVerdict } from './status.ts';

const MIGRATE_ENTRY = `${GROUP}/migrate-entry`;

/** Whether a resource may replace an entry that does not have this cluster's meta. */
export function mayTakeEntry(resource: Resource, author: EntryAuthor, isEqual: boolean): boolean {
  return author === 'consul-k8s' || (isEqual && wantsMigration(resource)) || (author === 'person' && holdsEntry(resource));
}

export function syncVerdictOf(resource: Resource, outcome: EntryOutcome, notes: readonly string[] = []): SyncVerdict {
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
