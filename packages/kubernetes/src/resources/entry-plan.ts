import { encodeConfigEntry, parseConfigEntry } from '@lictor/mesh/internal';
import { type ConfigEntry, type ConfigEntryKind, foldName, LictorError } from '@lictor/protocol/internal';
import { CLUSTER_META } from '../common/cluster-id.ts';
import { GROUP } from '../common/names.ts';

const SOURCE_META = 'external-source';
const DATACENTER_META = `${GROUP}/source-datacenter`;

type Fields = Readonly<Record<string, unknown>>;

export interface EntryName {
  readonly Kind: ConfigEntryKind;
  readonly Name: string;
}

/** The installation for which entries are kept. */
export interface EntryOwner {
  readonly datacenter: string;
  readonly clusterId: string;
}

/** Who has written an entry, by its meta. `consul-k8s` stands for the one of this datacenter, which records no cluster. */
export type EntryAuthor = 'this-cluster' | 'consul-k8s' | 'other-cluster' | 'person';

export interface DesiredEntry {
  /** The entry as it would be sent to the servers. Without it, the entry shall not exist. */
  readonly entry?: Fields | undefined;
  /** Whether the entry is only a default, which a person may overwrite for good. */
  readonly isDefault?: boolean;
  /** Whether an entry that is not this cluster's may be replaced or deleted. Default: it may not. */
  readonly mayAdopt?: (author: EntryAuthor, isEqual: boolean) => boolean;
}

export type EntryPlan =
  | { readonly action: 'none' }
  /** `cas` is the ModifyIndex on which the plan rests. */
  | { readonly action: 'write'; readonly entry: Fields & { readonly Kind: string }; readonly cas: number }
  | { readonly action: 'delete'; readonly cas: number }
  /** The wanted entry exists, and another has written it. `isEqual` disregards the meta. */
  | { readonly action: 'yield'; readonly author: EntryAuthor; readonly isEqual: boolean };

/** Returns a text that is equal for two names exactly when the servers take them for one entry. */
export function entryKeyOf({ Kind, Name }: EntryName): string {
  return `${Kind}/${foldName(Name)}`;
}

/** Returns the meta that marks an entry as the owner's. The first two pairs are those of consul-k8s. */
export function ownerMeta({ datacenter, clusterId }: EntryOwner): Readonly<Record<string, string>> {
  return { [SOURCE_META]: 'kubernetes', [DATACENTER_META]: datacenter, [CLUSTER_META]: clusterId };
}

export function authorOf(meta: Readonly<Record<string, string>> | null | undefined, owner: EntryOwner): EntryAuthor {
  const [datacenter, clusterId] = [meta?.[DATACENTER_META], meta?.[CLUSTER_META]];
  if (datacenter === undefined && clusterId === undefined) return 'person';
  if (datacenter !== owner.datacenter) return 'other-cluster';
  if (clusterId === undefined) return 'consul-k8s';
  return clusterId === owner.clusterId ? 'this-cluster' : 'other-cluster';
}

/**
 * Decides what brings a stored entry to the desired state. Entries are compared as the servers normalise them.
 * @throws LictorError when the wanted entry is invalid
 */
export function planEntry({ entry, mayAdopt }: DesiredEntry, stored: ConfigEntry | undefined, owner: EntryOwner): EntryPlan {
  const author = authorOf(stored?.Meta, owner);
  const isAllowed = (isEqual: boolean): boolean => author === 'this-cluster' || mayAdopt?.(author, isEqual) === true;
  if (entry === undefined)
    return stored !== undefined && isAllowed(false) ? { action: 'delete', cas: stored.ModifyIndex } : { action: 'none' };

  const unmarked = parseConfigEntry(entry);
  const wanted = { ...entry, Kind: unmarked.Kind, Meta: { ...unmarked.Meta, ...ownerMeta(owner) } };
  if (stored === undefined) return { action: 'write', entry: wanted, cas: 0 };
  const current = encodeConfigEntry(stored);
  if (haveEqualContent(wanted, current)) return { action: 'none' };
  const isEqual = haveEqualContent({ ...entry, Meta: {} }, { ...current, Meta: {} });
  return isAllowed(isEqual) ? { action: 'write', entry: wanted, cas: stored.ModifyIndex } : { action: 'yield', author, isEqual };
}

function haveEqualContent(wanted: Fields, stored: Fields): boolean {
  try {
    return parseConfigEntry(wanted).Hash === parseConfigEntry(stored).Hash;
  } catch (error) {
    // Servers of another version may hold an entry that this one refuses.
    if (error instanceof LictorError) return false;
    throw error;
  }
}
