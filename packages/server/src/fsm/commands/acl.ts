import { type AclLink, type AclPolicy, aclPolicy, type AclRole, aclRole, type AclToken, aclToken, schema } from '@lictor/protocol/internal';
import { aclAuthMethodsTable, aclPoliciesTable, aclRolesTable, aclTokensTable, HIDDEN_SECRET } from '../../state/tables/acl.ts';
import { rowKey } from '../../state/tables/keys.ts';
import { type SystemMetadata, systemMetadataTable } from '../../state/tables/system.ts';
import type { StateReader, StateTxn, Table } from '../../state/types.ts';
import { CommandFailure, type CommandHandlers, nonThrowingHandler } from '../command.ts';
import { removeLearning } from './acl-learning.ts';

const { boolean, guard, integer, list, object, oneOf, optional, string } = schema;

export const ACL_BOOTSTRAP = 'acl.bootstrap';
export const ACL_TOKEN_SET = 'acl.token.set';
export const ACL_TOKEN_DELETE = 'acl.token.delete';
export const ACL_TOKEN_REAP = 'acl.token.reap';
export const ACL_POLICY_SET = 'acl.policy.set';
export const ACL_POLICY_DELETE = 'acl.policy.delete';
export const ACL_ROLE_SET = 'acl.role.set';
export const ACL_ROLE_DELETE = 'acl.role.delete';
export const BOOTSTRAP_KEY = 'acl-bootstrap';
export const ACL_REPLICATE = 'acl.replicate';

export interface AclSetBody<Row> {
  readonly row: Row;
  /** True when the row must exist already, so that an update never brings a deleted one back. */
  readonly isUpdate: boolean;
}

export interface AclBootstrapBody {
  readonly row: AclToken;
  /** The value of `bootstrapIndexOf` that the proposer read. The command fails when another bootstrap has changed it. */
  readonly resetIndex: number;
}

const isSetBody = <Row>(row: schema.Schema<Row>) =>
  guard(object({ row, isUpdate: boolean() })) as (value: unknown) => value is AclSetBody<Row>;
const isById = guard(object({ id: string() }));

/** One row that the primary datacenter has deleted or written. */
const replicatedChange = object({
  deleted: optional(object({ kind: oneOf('policy', 'role', 'token'), id: string() })),
  policy: optional(aclPolicy),
  role: optional(aclRole),
  token: optional(aclToken),
});
export type ReplicatedChange = schema.Immutable<schema.Infer<typeof replicatedChange>>;

/**
 * The commands for tokens, policies and roles. The proposer validates a row; the handlers check only existence and uniqueness, which
 * concurrent proposals can change.
 */
export const aclCommands = {
  [ACL_BOOTSTRAP]: nonThrowingHandler(ACL_BOOTSTRAP, guard(object({ row: aclToken, resetIndex: integer() })), bootstrap),
  [ACL_TOKEN_SET]: nonThrowingHandler(ACL_TOKEN_SET, isSetBody(aclToken), setToken),
  [ACL_TOKEN_DELETE]: nonThrowingHandler(ACL_TOKEN_DELETE, isById, (txn, { id }) => removeToken(txn, id)),
  [ACL_TOKEN_REAP]: nonThrowingHandler(ACL_TOKEN_REAP, guard(object({ ids: list(string()) })), reapTokens),
  [ACL_POLICY_SET]: nonThrowingHandler(ACL_POLICY_SET, isSetBody(aclPolicy), setPolicy),
  [ACL_POLICY_DELETE]: nonThrowingHandler(ACL_POLICY_DELETE, isById, (txn, { id }) => txn.remove(aclPoliciesTable, rowKey(id))),
  [ACL_ROLE_SET]: nonThrowingHandler(ACL_ROLE_SET, isSetBody(aclRole), setRole),
  [ACL_ROLE_DELETE]: nonThrowingHandler(ACL_ROLE_DELETE, isById, (txn, { id }) => txn.remove(aclRolesTable, rowKey(id))),
  [ACL_REPLICATE]: nonThrowingHandler(ACL_REPLICATE, guard(object({ changes: list(replicatedChange) })), replicate),
} satisfies CommandHandlers;

/** The log index of the last bootstrap, or 0 before the first. */
export function bootstrapIndexOf(reader: StateReader): number {
  return reader.peek(systemMetadataTable, BOOTSTRAP_KEY)?.ModifyIndex ?? 0;
}

export function bootstrapRow(accessorId: string, index: number): SystemMetadata {
  return { Key: BOOTSTRAP_KEY, Value: accessorId, CreateIndex: index, ModifyIndex: index };
}

/** Whether a token has this id as its AccessorID or SecretID. Both count, because accessors are public and so no secret may equal one. */
export function isTokenIdInUse(reader: StateReader, id: string): boolean {
  return reader.peek(aclTokensTable, rowKey(id)) !== undefined || [...reader.find(aclTokensTable, 'secret', id)].length > 0;
}

export function hasExpired({ ExpirationTime }: AclToken, nowMs: number): boolean {
  return ExpirationTime !== '' && Date.parse(ExpirationTime) <= nowMs;
}

/** Whether the secret may be stored. The placeholder for a hidden secret is public, so it must never become a real one (CVE-2019-8336). */
export function hasUsableSecret({ SecretID }: AclToken): boolean {
  return SecretID !== '' && SecretID !== HIDDEN_SECRET;
}

/** Removes a token with its recorded observations. Returns false when there was no such token. */
export function removeToken(txn: StateTxn, accessorId: string): boolean {
  removeLearning(txn, accessorId);
  return txn.remove(aclTokensTable, rowKey(accessorId));
}

/** Returns null when another bootstrap came first. */
function bootstrap(txn: StateTxn, { row, resetIndex }: AclBootstrapBody): AclToken | null | CommandFailure {
  if (bootstrapIndexOf(txn) !== resetIndex) return null;
  txn.put(systemMetadataTable, bootstrapRow(row.AccessorID, txn.index));
  return setToken(txn, { row, isUpdate: false });
}

function setToken(txn: StateTxn, { row, isUpdate }: AclSetBody<AclToken>): AclToken | CommandFailure {
  const problem =
    (isUpdate ? tokenUpdateProblem(txn, row) : newTokenProblem(txn, row)) ??
    linkProblem(txn, aclPoliciesTable, 'policy', row.Policies) ??
    linkProblem(txn, aclRolesTable, 'role', row.Roles);
  return problem === undefined ? txn.put(aclTokensTable, row) : new CommandFailure('rejected', problem);
}

function newTokenProblem(txn: StateTxn, token: AclToken): string | undefined {
  const { AccessorID, SecretID, AuthMethod } = token;
  if (!hasUsableSecret(token)) return 'Invalid Token: this SecretID is reserved';
  if (isTokenIdInUse(txn, AccessorID)) return 'Invalid Token: AccessorID is already in use';
  if (isTokenIdInUse(txn, SecretID) || rowKey(SecretID) === rowKey(AccessorID)) return 'Invalid Token: SecretID is already in use';
  const hasLostMethod = AuthMethod !== '' && txn.peek(aclAuthMethodsTable, rowKey(AuthMethod)) === undefined;
  return hasLostMethod ? `No such auth method with Name: ${AuthMethod}` : undefined;
}

/**
 * Checks that the stored token is still the one that was validated. It may have been deleted since, and its accessor given to a new token.
 */
function tokenUpdateProblem(txn: StateTxn, { AccessorID, SecretID, CreateTime }: AclToken): string | undefined {
  const stored = txn.peek(aclTokensTable, rowKey(AccessorID));
  return stored?.SecretID === SecretID && stored.CreateTime === CreateTime ? undefined : `Cannot find token "${AccessorID}"`;
}

function reapTokens(txn: StateTxn, { ids }: { readonly ids: readonly string[] }): null {
  for (const id of ids) {
    const token = txn.peek(aclTokensTable, rowKey(id));
    if (token !== undefined && hasExpired(token, txn.timeMs)) removeToken(txn, id);
  }
  return null;
}

function setPolicy(txn: StateTxn, body: AclSetBody<AclPolicy>): AclPolicy | CommandFailure {
  const problem = namedRowProblem(txn, aclPoliciesTable, 'Policy', body);
  return problem === undefined ? txn.put(aclPoliciesTable, body.row) : new CommandFailure('rejected', problem);
}

function setRole(txn: StateTxn, body: AclSetBody<AclRole>): AclRole | CommandFailure {
  const problem = namedRowProblem(txn, aclRolesTable, 'Role', body) ?? linkProblem(txn, aclPoliciesTable, 'policy', body.row.Policies);
  return problem === undefined ? txn.put(aclRolesTable, body.row) : new CommandFailure('rejected', problem);
}

/**
 * Checks that an updated row exists and that its name is unique. The messages for a creation and an update differ in case, as Consul's do.
 */
function namedRowProblem<Row extends AclPolicy | AclRole>(
  txn: StateTxn,
  table: Table<Row>,
  title: 'Policy' | 'Role',
  { row, isUpdate }: AclSetBody<Row>,
): string | undefined {
  const noun = title.toLowerCase();
  if (isUpdate && txn.peek(table, table.key(row)) === undefined) return `cannot find ${noun} ${row.ID}`;
  if ([...txn.find(table, 'name', rowKey(row.Name))].every((other) => table.key(other) === table.key(row))) return undefined;
  return `Invalid ${title}: A ${isUpdate ? `${noun} with name` : `${title} with Name`} "${row.Name}" already exists`;
}

function linkProblem<Row extends AclPolicy | AclRole>(
  txn: StateTxn,
  table: Table<Row>,
  noun: string,
  links: readonly AclLink[],
): string | undefined {
  const dead = links.find(({ ID }) => txn.peek(table, rowKey(ID)) === undefined);
  return dead === undefined ? undefined : `No such ${noun} with ID: ${dead.ID}`;
}

/**
 * Applies changes from the primary datacenter. Names are not checked for uniqueness: the primary does that, and two rows that swap their
 * names share one until both changes have arrived.
 */
function replicate(txn: StateTxn, { changes }: { readonly changes: readonly ReplicatedChange[] }): null | CommandFailure {
  for (const { deleted, policy, role, token } of changes) {
    if (deleted?.kind === 'token') removeToken(txn, deleted.id);
    if (deleted?.kind === 'role') txn.remove(aclRolesTable, rowKey(deleted.id));
    if (deleted?.kind === 'policy') txn.remove(aclPoliciesTable, rowKey(deleted.id));
    if (policy) txn.put(aclPoliciesTable, policy);
    if (role) txn.put(aclRolesTable, role);
    if (!token) continue;
    if (token.Local) return new CommandFailure('rejected', 'Cannot replicate local tokens');
    if (!hasUsableSecret(token)) return new CommandFailure('rejected', 'Cannot replicate a token whose secret is hidden');
    // A secret must identify one token, so a token that still has this secret gives way to the primary's.
    for (const { AccessorID } of txn.find(aclTokensTable, 'secret', token.SecretID)) {
      if (AccessorID !== token.AccessorID) removeToken(txn, AccessorID);
    }
    txn.put(aclTokensTable, token);
  }
  return null;
}
