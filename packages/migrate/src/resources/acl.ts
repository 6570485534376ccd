import { GLOBAL_MANAGEMENT_POLICY_ID, GLOBAL_READ_ONLY_POLICY_ID } from '@lictor/protocol/internal';
import { apiPath } from '@lictor/sdk/internal';
import { attemptEach, DeferredChange } from '../attempt.ts';
import type { Row } from '../changes.ts';
import { type Cluster, CONSISTENT, ignoreApiError } from '../cluster.ts';
import type { ReplicatedResource } from '../replicator.ts';
import type { Listing, Problem } from '../task.ts';

/** The kinds by their name in paths. Each links only to kinds above it. `imports` is the member of PUT /v1/internal/acl/import. */
const KINDS = [
  { name: 'policy', list: 'policies', key: 'ID', imports: 'Policy' },
  { name: 'role', list: 'roles', key: 'ID', imports: 'Role' },
  { name: 'auth-method', list: 'auth-methods', key: 'Name', imports: undefined },
  { name: 'binding-rule', list: 'binding-rules', key: 'ID', imports: 'BindingRule' },
  { name: 'token', list: 'tokens', key: 'AccessorID', imports: 'Token' },
] as const;
type Kind = (typeof KINDS)[number];

/** Every version has its own rules in these. */
const BUILT_IN = new Set([`policy/${GLOBAL_MANAGEMENT_POLICY_ID}`, `policy/${GLOBAL_READ_ONLY_POLICY_ID}`]);
/** A restore gives each legacy token a policy with this description. Consul lacks it, which does not mean that it was deleted there. */
const LEGACY_POLICY = 'The rules of a legacy token';

/** A row of a list. Lists lack rules, settings and secrets, so a row that has changed is read by itself. */
export interface AclRow extends Row {
  readonly createIndex: number;
}

type Listed = Readonly<Record<Kind['key'] | 'Description', string> & Record<'CreateIndex' | 'ModifyIndex', number>>;

export function aclListings(cluster: Cluster): Listing<AclRow>[] {
  return KINDS.map(({ name, list, key }) => ({
    cluster,
    read: async (options) => {
      const { value, meta } = await cluster.client.http.list<Listed>(apiPath('acl', list), options);
      const rows = value
        .filter(({ Description }) => name !== 'policy' || Description !== LEGACY_POLICY)
        .map((row) => ({ id: `${name}/${row[key]}`, version: row.ModifyIndex, createIndex: row.CreateIndex }));
      return { meta, value: rows.filter(({ id }) => !BUILT_IN.has(id)) };
    },
  }));
}

/** Policies, roles, auth methods, binding rules and tokens, with their IDs and secrets. */
export function aclResource(consul: Cluster, lictor: Cluster): ReplicatedResource<AclRow> {
  const { http } = lictor.client;
  const pathOf = ({ name }: Kind, id: string): string => apiPath('acl', name, id.slice(name.length + 1));
  const remove = (kind: Kind, id: string): Promise<unknown> =>
    ignoreApiError(/Cannot find [\w ]+ to delete/, http.write('DELETE', pathOf(kind, id)));
  const write = async (kind: Kind, id: string): Promise<unknown> => {
    const { value: row } = await consul.client.http.query<{ readonly Rules?: string }>(pathOf(kind, id), CONSISTENT);
    if (kind.name === 'token' && row.Rules)
      throw new DeferredChange('it is a legacy token with rules of its own: give it a policy in Consul');
    return kind.imports === undefined
      ? http.write('PUT', apiPath('acl', kind.name), row)
      : http.write('PUT', '/v1/internal/acl/import', { [kind.imports]: row });
  };

  return {
    name: 'acl',
    ignoresCase: true,
    listOwn: async () => (await Promise.all(aclListings(lictor).map((listing) => listing.read(CONSISTENT)))).flatMap(({ value }) => value),
    // Revocations come first. Other removals come last, so that a token whose policy is replaced is never without both.
    apply: async ({ writes, removals }) => {
      const problems: Problem[] = [];
      const each = async (kinds: readonly Kind[], rows: readonly { readonly id: string }[], action: typeof remove): Promise<void> => {
        for (const kind of kinds) {
          const ofKind = rows.filter(({ id }) => id.startsWith(`${kind.name}/`));
          problems.push(...(await attemptEach(ofKind, ({ id }) => action(kind, id))));
        }
      };
      await each(KINDS.slice(-1), removals, remove);
      await each(KINDS, writes, write);
      await each(KINDS.slice(0, -1).toReversed(), removals, remove);
      return problems;
    },
  };
}
