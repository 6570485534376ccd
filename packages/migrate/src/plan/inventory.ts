import type { ConfigEntryInput } from '@lictor/sdk';
import { apiPath } from '@lictor/sdk/internal';
import { attemptEach } from '../attempt.ts';
import { type CatalogNode, nodeListing } from '../catalog/nodes.ts';
import { type Cluster, CONSISTENT, ignoreApiError, readClusterSettings, type Settings } from '../cluster.ts';
import { entryListings, writableEntry } from '../resources/config-entries.ts';
import { kvListing } from '../resources/kv.ts';
import { describeProblem } from '../task.ts';

/** What a plan needs to know of a running Consul. */
export interface Inventory {
  readonly settings: Settings;
  readonly datacenters: readonly string[];
  readonly nodes: readonly CatalogNode[];
  readonly keys: readonly { readonly name: string; readonly isLocked: boolean }[];
  readonly entries: readonly ConfigEntryInput[];
  readonly queryCount: number;
  readonly peers: readonly string[];
  /** Undefined without a mesh. */
  readonly caProvider: string | undefined;
  /** Undefined without ACLs. */
  readonly acl: AclInventory | undefined;
}

export interface AclInventory {
  readonly policies: readonly { readonly Name: string; readonly Rules: string }[];
  readonly roleCount: number;
  readonly tokenCount: number;
  /** The accessors of the tokens that have rules in the syntax of Consul 1.3. */
  readonly legacyTokens: readonly string[];
  readonly authMethods: readonly string[];
}

/** Reads Consul, and writes nothing. */
export async function readInventory(consul: Cluster): Promise<Inventory> {
  const { client } = consul;
  const settings = await readClusterSettings(consul);
  const entries = await Promise.all((await entryListings(consul)).map((listing) => listing.read(CONSISTENT)));
  const peerings = await ignoreApiError(/response code: 404|peering must be enabled/, client.peering.list());
  return {
    settings,
    datacenters: await client.catalog.datacenters(),
    nodes: (await nodeListing(consul).read(CONSISTENT)).value,
    keys: (await kvListing(consul).read(CONSISTENT)).value.map(({ id, entry }) => ({ name: id, isLocked: entry.Session !== '' })),
    entries: entries.flatMap(({ value }) => value.map(writableEntry)),
    queryCount: (await client.preparedQuery.list()).value.length,
    peers: peerings?.value.map(({ Name }) => Name) ?? [],
    caProvider: settings.trustDomain === '' ? undefined : (await client.connect.caConfiguration()).value.Provider,
    acl: settings.aclPolicy === 'off' ? undefined : await readAcl(consul),
  };
}

async function readAcl({ client: { http } }: Cluster): Promise<AclInventory> {
  const list = async <Row>(name: string): Promise<readonly Row[]> => (await http.list<Row>(apiPath('acl', name))).value;
  const tokens = await list<{ readonly AccessorID: string; readonly Legacy?: boolean }>('tokens');
  const policies: AclInventory['policies'][number][] = [];
  const ids = (await list<{ readonly ID: string }>('policies')).map(({ ID }) => ({ id: ID }));
  const [problem] = await attemptEach(ids, async ({ id }) => {
    policies.push((await http.query<AclInventory['policies'][number]>(apiPath('acl', 'policy', id))).value);
  });
  if (problem !== undefined) throw new Error(`policy ${describeProblem(problem)}`);
  return {
    policies: policies.toSorted((a, b) => (a.Name < b.Name ? -1 : 1)),
    roleCount: (await list('roles')).length,
    tokenCount: tokens.length,
    legacyTokens: tokens.filter(({ Legacy }) => Legacy === true).map(({ AccessorID }) => AccessorID),
    authMethods: (await list<{ readonly Name: string }>('auth-methods')).map(({ Name }) => Name),
  };
}
