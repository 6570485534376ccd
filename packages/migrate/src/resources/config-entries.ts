import { CONFIG_ENTRY_KINDS } from '@lictor/protocol/internal';
import { ApiError, type ConfigEntryInput, type LictorClient } from '@lictor/sdk';
import { apiPath } from '@lictor/sdk/internal';
import { attemptEach } from '../attempt.ts';
import { digestOf, type Row } from '../changes.ts';
import { type Cluster, CONSISTENT, ignoreApiError } from '../cluster.ts';
import type { ReplicatedResource } from '../replicator.ts';
import type { Listing, Problem } from '../task.ts';
import { groupIntentions, type IntentionsEntry, isSameLegacyEntry, type LegacyIntention, withoutLegacyFields } from './intentions.ts';

const INTENTIONS = 'service-intentions';
/** The leader of each cluster derives the entries of the remaining kind. */
const WRITTEN_KINDS = CONFIG_ENTRY_KINDS.filter((kind) => kind !== 'bound-api-gateway');

export interface EntryRow extends Row {
  readonly entry: ConfigEntryInput;
}

type StoredEntry = ConfigEntryInput & { readonly CreateIndex: number; readonly ModifyIndex: number };

/** Returns a listing for each kind that this version of Consul has, and one for its intentions in any case. */
export async function entryListings(consul: Cluster): Promise<Listing<EntryRow>[]> {
  const listings = await Promise.all(
    WRITTEN_KINDS.map(async (kind) => {
      const listing = kindListing(consul, kind);
      if (await ignoreApiError(/invalid config entry kind/, listing.read({}))) return [listing];
      return kind === INTENTIONS ? [legacyIntentionListing(consul)] : [];
    }),
  );
  return listings.flat();
}

/** Config entries, and intentions in their form. */
export function entryResource({ client }: Cluster): ReplicatedResource<EntryRow> {
  const list = async (kind: string): Promise<readonly StoredEntry[]> =>
    (await client.http.list<StoredEntry>(apiPath('config', kind), CONSISTENT)).value;
  const remove = ({ id }: { readonly id: string }): Promise<unknown> => {
    const slash = id.indexOf('/');
    return client.config.delete(id.slice(0, slash), id.slice(slash + 1));
  };
  return {
    name: 'config',
    ignoresCase: true,
    listOwn: async () =>
      (await Promise.all(WRITTEN_KINDS.map(list))).flat().map((entry) => ({ id: idOf(entry), createIndex: entry.CreateIndex })),
    // An entry that only allows is removed before the writes, and one that denies after them, so no call passes that neither state allows.
    apply: async ({ writes, removals }) => {
      const stored = new Map((await list(INTENTIONS)).filter(isIntentions).map((entry) => [idOf(entry), entry]));
      const onlyAllows = ({ id }: { readonly id: string }): boolean =>
        stored.get(id)?.Sources.every(({ Action }) => Action === 'allow') === true;
      const needed = writes.filter(({ id, entry }) => {
        const own = stored.get(id);
        return own === undefined || !isIntentions(entry) || !isSameLegacyEntry(own, entry);
      });
      return [
        ...(await attemptEach(removals.filter(onlyAllows), remove)),
        ...(await writeAll(client, needed)),
        ...(await attemptEach(
          removals.filter((row) => !onlyAllows(row)),
          remove,
        )),
      ];
    },
  };
}

/** Returns the entry in the form in which it is written. */
export function writableEntry({ entry }: EntryRow): ConfigEntryInput {
  return isIntentions(entry) ? withoutLegacyFields(entry) : entry;
}

function kindListing(cluster: Cluster, kind: string): Listing<EntryRow> {
  return {
    cluster,
    read: async (options) => {
      const { value, meta } = await cluster.client.http.list<StoredEntry>(apiPath('config', kind), options);
      const rows = value.map(({ CreateIndex: _created, ModifyIndex, Hash: _hash, Status: _status, ...entry }) => ({
        id: idOf(entry),
        version: ModifyIndex,
        entry,
      }));
      return { meta, value: rows };
    },
  };
}

/** The version is a digest, because no index of the remaining intentions shows that another one of their destination was deleted. */
function legacyIntentionListing(cluster: Cluster): Listing<EntryRow> {
  return {
    cluster,
    read: async (options) => {
      const { value, meta } = await cluster.client.http.list<LegacyIntention>('/v1/connect/intentions', options);
      return { meta, value: groupIntentions(value).map((entry) => ({ id: idOf(entry), version: digestOf(entry), entry })) };
    },
  };
}

/** Writes the entries in one step. When Lictor refuses that, it writes each by itself, so that one entry does not hold up the others. */
async function writeAll({ config }: LictorClient, rows: readonly EntryRow[]): Promise<readonly Problem[]> {
  try {
    if (rows.length > 0) await config.apply(rows.map(writableEntry));
    return [];
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    return attemptEach(rows, (row) => config.set(writableEntry(row)));
  }
}

function idOf({ Kind, Name = Kind }: ConfigEntryInput): string {
  return `${Kind}/${Name}`;
}

function isIntentions<Entry extends ConfigEntryInput>(entry: Entry): entry is Entry & IntentionsEntry {
  return entry.Kind === INTENTIONS && Array.isArray(entry['Sources']);
}
