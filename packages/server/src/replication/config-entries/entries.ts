import { flatMapInSteps, type Steps } from '@lictor/base';
import { type ConfigEntry, type ConfigEntryHash, type ConfigEntryId, type ConfigEntryKind, foldName } from '@lictor/protocol/internal';
import type { EntryChange } from '../../queries/entry-rules.ts';
import { chainLinksOf, configEntriesTable, configEntryKindPrefix, configEntryName } from '../../state/tables/config-entries.ts';
import type { StateReader } from '../../state/types.ts';

/**
 * The kinds that are replicated, each after those that it depends on. The others belong to their datacenter: `service-intentions` with its
 * CA, `exported-services` with its peerings, and `bound-api-gateway`, which its leader derives.
 */
const REPLICATED_KINDS: readonly ConfigEntryKind[] = [
  'mesh',
  'jwt-provider',
  'proxy-defaults',
  'service-defaults',
  'service-resolver',
  'service-splitter',
  'service-router',
  'inline-certificate',
  'file-system-certificate',
  'terminating-gateway',
  'ingress-gateway',
  'api-gateway',
  'http-route',
  'tcp-route',
];

export function isReplicatedKind(kind: string): boolean {
  return REPLICATED_KINDS.some((replicated) => replicated === kind);
}

/** The stored entries of the replicated kinds, in the order of their dependencies. */
export function replicatedEntries(reader: StateReader): ConfigEntry[] {
  return REPLICATED_KINDS.flatMap((kind) => [...reader.scan(configEntriesTable, configEntryKindPrefix(kind))]);
}

export interface EntryDifference {
  /** The primary's entries that are missing here or differ, each after those that it depends on. */
  readonly outdated: readonly ConfigEntryId[];
  /** The deletions of the entries that the primary lacks, each before those that it depends on. */
  readonly deletions: readonly EntryChange[];
}

/** Compares this datacenter's entries with the primary's list. Kinds that only a newer primary replicates are ignored. */
export function* compareEntries(local: readonly ConfigEntry[], remote: readonly ConfigEntryHash[]): Steps<EntryDifference> {
  const unmatched = new Map<string, ConfigEntry>();
  for (const entry of local) {
    unmatched.set(configEntryName(entry.Kind, entry.Name), entry);
    yield;
  }
  const outdated = yield* flatMapInSteps(remote, ({ kind, name, hash }) => {
    const key = configEntryName(kind, name);
    const copy = unmatched.get(key);
    unmatched.delete(key);
    const isCurrent = copy !== undefined && (copy.Hash ?? 0) === hash && copy.AuditIntentions !== true;
    return isCurrent || !isReplicatedKind(kind) ? [] : [{ kind, name }];
  });
  const deletions = Array.from(unmatched.values(), ({ Kind, Name }) => ({ kind: Kind, name: Name, next: undefined })).reverse();
  return { outdated, deletions };
}

/**
 * The copy of a primary's entry, which keeps its hash. It has no status, because the local leader computes one. It has no audit mode either,
 * which would suspend the denials of this datacenter's own intentions.
 */
export function copyOfEntry({ AuditIntentions: _audit, ...entry }: ConfigEntry): ConfigEntry {
  return { ...entry, ...('Status' in entry && { Status: { Conditions: [] } }), CreateIndex: 0, ModifyIndex: 0 };
}

/** Maps the folded name of each entry to the names that routers, splitters and resolvers link it with. Linked names share one set. */
export function chainGroupsOf(entries: readonly ConfigEntry[]): ReadonlyMap<string, ReadonlySet<string>> {
  const groups = new Map<string, Set<string>>();
  for (const entry of entries) {
    const linked = [entry.Name, ...chainLinksOf(entry)].map(foldName).map((name) => groups.get(name) ?? new Set([name]));
    const largest = linked.reduce((a, b) => (b.size > a.size ? b : a));
    for (const group of linked) if (group !== largest) for (const name of group) groups.set(name, largest.add(name));
    groups.set(foldName(entry.Name), largest);
  }
  return groups;
}
