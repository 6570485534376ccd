import type { SliceQueue } from '@lictor/base/system';
import type { AclLink, AclPolicy, AclReplicaHashes, AclReplicaKind, AclRole, AclToken } from '@lictor/protocol/internal';
import type { ReplicatedChange } from '../../fsm/commands/acl.ts';
import { fetchRows, inBatches, readBatch } from '../../replication/batches.ts';
import { aclPoliciesTable, aclRolesTable, aclTokensTable } from '../../state/tables/acl.ts';
import { rowKey } from '../../state/tables/keys.ts';
import type { StateReader } from '../../state/types.ts';

type Replica = AclPolicy | AclRole | AclToken;
type Hashes = Readonly<Record<AclReplicaKind, Map<string, string>>>;

/** Calls `ACL.ReplicaRead` of the primary datacenter. */
export type FetchReplicas = (kind: AclReplicaKind, ids: readonly string[]) => Promise<readonly (Replica | null)[]>;

/** The hashes of all policies and roles, and of the global tokens when they are asked for. */
export function listReplicas(reader: StateReader, hasTokens: boolean): AclReplicaHashes {
  const tokens = hasTokens ? [...reader.scan(aclTokensTable)].filter(({ Local }) => !Local) : [];
  return {
    policy: Array.from(reader.scan(aclPoliciesTable), ({ ID, Hash }) => [ID, Hash]),
    role: Array.from(reader.scan(aclRolesTable), ({ ID, Hash }) => [ID, Hash]),
    token: tokens.map(({ AccessorID, Hash }) => [AccessorID, Hash]),
  };
}

/** Returns the stored rows for as many of the IDs as fit into one batch, with null for rows that have been deleted. */
export function readReplicas(reader: StateReader, kind: AclReplicaKind, ids: readonly string[]): (Replica | null)[] {
  return readBatch(ids, (id) => readReplica(reader, kind, rowKey(id)));
}

/**
 * The batches that turn this datacenter's rows into the primary's.
 *
 * 1. Deleted tokens come first and alone, so that no further call can delay a revocation.
 * 2. Written policies, roles and tokens follow. They share batches with the remaining deletions, so that a small change is atomic.
 * 3. Roles and policies are deleted last, so that a round that ends halfway leaves no token without both a policy and its replacement.
 */
export async function* changeBatches(
  local: AclReplicaHashes,
  remote: AclReplicaHashes,
  readRows: FetchReplicas,
  slices: SliceQueue,
): AsyncGenerator<ReplicatedChange[]> {
  const have = await toMaps(local, slices);
  const want = await toMaps(remote, slices);
  yield* inBatches(deletions('token', have, want));
  yield* inBatches(writes(have, want, readRows), deletions('role', have, want), deletions('policy', have, want));
}

function* deletions(kind: AclReplicaKind, have: Hashes, want: Hashes): Generator<ReplicatedChange> {
  for (const id of have[kind].keys()) if (!want[kind].has(id)) yield { deleted: { kind, id } };
}

async function* writes(have: Hashes, want: Hashes, readRows: FetchReplicas): AsyncGenerator<ReplicatedChange> {
  for (const kind of ['policy', 'role', 'token'] as const) {
    const ids = [...want[kind].keys()].filter((id) => have[kind].get(id) !== want[kind].get(id));
    for await (const [id, row] of fetchRows(ids, (batch) => readRows(kind, batch))) {
      if (isPremature(row, row.Hash === want[kind].get(id), have, want)) continue;
      have[kind].set(id, row.Hash);
      yield { [kind]: row };
    }
  }
}

/**
 * Whether a row links to a policy or role that has not been replicated yet, and that may contain a `deny` rule. This happens when the
 * primary changed after it listed its hashes, so the next round follows at once and writes the row. A target that is missing from the list
 * is known to be deleted only when the row itself is unchanged since the list.
 */
function isPremature(row: Replica, isAsListed: boolean, have: Hashes, want: Hashes): boolean {
  const lacks = (kind: AclReplicaKind, links: readonly AclLink[]): boolean =>
    links.some(({ ID }) => !have[kind].has(ID) && (want[kind].has(ID) || !isAsListed));
  return ('Policies' in row && lacks('policy', row.Policies)) || ('Roles' in row && lacks('role', row.Roles));
}

function readReplica(reader: StateReader, kind: AclReplicaKind, key: string): Replica | undefined {
  if (kind === 'policy') return reader.get(aclPoliciesTable, key);
  if (kind === 'role') return reader.get(aclRolesTable, key);
  const token = reader.get(aclTokensTable, key);
  return token?.Local === false ? token : undefined;
}

/** Indexes the hashes by ID. It waits for a time slice first, because each pass over 10,000 tokens takes some milliseconds. */
async function toMaps({ policy, role, token }: AclReplicaHashes, slices: SliceQueue): Promise<Hashes> {
  await slices.turn();
  return { policy: new Map(policy), role: new Map(role), token: new Map(token) };
}
