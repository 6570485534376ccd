import { randomUuid } from '@lictor/base';
import {
  type AclToken,
  type AclTokenRequest,
  aclTokenRequest,
  formatDuration,
  LictorError,
  MIN_TOKEN_TTL_MS,
  rejected,
  type WriteReply,
} from '@lictor/protocol/internal';
import { ACL_TOKEN_DELETE, ACL_TOKEN_SET, type AclSetBody, hasExpired, hasUsableSecret } from '../fsm/commands/acl.ts';
import { isUuid } from '../fsm/prepared-query/guards.ts';
import { aclRolesTable, aclTokensTable } from '../state/tables/acl.ts';
import { rowKey } from '../state/tables/keys.ts';
import type { StateReader } from '../state/types.ts';
import { MAX_GRANTS, normalizeGrants } from './grants.ts';
import { normalizeLinks, presentToken } from './links.ts';
import { type AclWriterDeps, checkCount, toRow } from './rows.ts';

const RESERVED_ID_PREFIX = '00000000-0000-0000-0000-0000000000';
/** The longest duration of Go, about 292 years. */
const MAX_TTL_MS = 9_223_372_036_854;
const RFC_3339 = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d:\d\d)$/;

/** The zero value of Go's `time.Time`, which Consul's clients send and expect for a time that is not set. */
export const ZERO_TIME = '0001-01-01T00:00:00Z';

/**
 * Validates a new token and writes it in this datacenter. Missing ids are generated. The caller has decided that the token belongs here, and sets
 * `AuthMethod` only for a login.
 * @throws LictorError with Consul's texts
 */
export function createToken(fields: Partial<AclTokenRequest>, deps: AclWriterDeps): Promise<WriteReply<AclToken>> {
  checkChosenId('AccessorID', fields.AccessorID);
  checkChosenId('SecretID', fields.SecretID);
  return writeToken({ row: newTokenRow(fields, deps), isUpdate: false }, deps);
}

/** Writes a local token with one node identity, whose name the caller has checked. The API allows fewer names. @throws LictorError */
export function createNodeToken(
  fields: Pick<AclToken, 'AccessorID' | 'Description'>,
  identity: AclToken['NodeIdentities'][number],
  deps: AclWriterDeps,
): Promise<WriteReply<AclToken>> {
  const { AccessorID, SecretID, Hash: _hash, CreateIndex: _created, ModifyIndex: _modified, ...content } = newTokenRow(fields, deps);
  const row = { AccessorID, SecretID, ...toRow({ ...content, Local: true, NodeIdentities: [identity] }) };
  return writeToken({ row, isUpdate: false }, deps);
}

/** Replaces a token's description, policies, roles and identities. Its other fields are fixed at its creation. @throws LictorError */
export function updateToken(request: AclTokenRequest, deps: AclWriterDeps): Promise<WriteReply<AclToken>> {
  if (!isUuid(request.AccessorID)) throw rejected('AccessorID is not a valid UUID');
  const reader = deps.reader();
  const stored = reader.peek(aclTokensTable, rowKey(request.AccessorID));
  if (stored === undefined || hasExpired(stored, deps.clock.now())) throw rejected(`Cannot find token "${request.AccessorID}"`);
  const { AccessorID, SecretID, AuthMethod, ExpirationTime, CreateTime } = stored;
  if (request.SecretID !== '' && request.SecretID !== SecretID) throw rejected("Changing a token's SecretID is not permitted");
  if (request.Local !== stored.Local) throw rejected(`Cannot toggle local mode of ${AccessorID}`);
  if (request.AuthMethod !== '' && request.AuthMethod !== AuthMethod) throw rejected(`Cannot change AuthMethod of ${AccessorID}`);
  const expiresAtMs = parseExpirationTime(request.ExpirationTime);
  if (request.ExpirationTTL !== 0 || (expiresAtMs !== undefined && expiresAtMs !== parseExpirationTime(ExpirationTime))) {
    throw rejected(`Cannot change expiration time of ${AccessorID}`);
  }
  const row = tokenRow(reader, { ...request, AccessorID, SecretID, AuthMethod, ExpirationTime, CreateTime });
  return writeToken({ row, isUpdate: true }, deps);
}

/**
 * Writes a token of another cluster as it is there. Its secret may have any form, because configured and legacy tokens of Consul do.
 * @throws LictorError
 */
export async function importToken(token: AclToken, deps: AclWriterDeps): Promise<WriteReply<AclToken>> {
  const reader = deps.reader();
  const stored = reader.peek(aclTokensTable, rowKey(token.AccessorID));
  const isUpdate = stored?.SecretID === token.SecretID;
  if (!isUpdate) checkChosenId('AccessorID', token.AccessorID);
  if (!hasUsableSecret(token)) throw rejected('Invalid Token: this SecretID is reserved');
  const ExpirationTime = parseExpirationTime(token.ExpirationTime) === undefined ? '' : token.ExpirationTime;
  if (!RFC_3339.test(token.CreateTime)) throw rejected('CreateTime must be a time in RFC 3339');
  const row = tokenRow(reader, { ...token, ExpirationTime, CreateTime: isUpdate ? stored.CreateTime : token.CreateTime });
  // The other cluster has deleted the stored token, and given its accessor to a new one.
  if (stored !== undefined && !isUpdate) await deps.propose(ACL_TOKEN_DELETE, { id: stored.AccessorID });
  return writeToken({ row, isUpdate }, deps);
}

/** The row of a token that is created now. Its ids may have any form, as those of built-in and configured tokens do. */
export function newTokenRow(fields: Partial<AclTokenRequest>, deps: AclWriterDeps): AclToken {
  const request: AclTokenRequest = { ...aclTokenRequest.zero(), ...fields };
  const nowMs = Math.floor(deps.clock.now());
  return tokenRow(deps.reader(), {
    ...request,
    AccessorID: request.AccessorID || randomUuid(deps.random),
    SecretID: request.SecretID || randomUuid(deps.random),
    ExpirationTime: expirationTimeOf(request, nowMs),
    CreateTime: new Date(nowMs).toISOString(),
  });
}

/** Checks an id that the caller has chosen. @throws LictorError */
export function checkChosenId(field: 'AccessorID' | 'SecretID', id = ''): void {
  if (id.startsWith(RESERVED_ID_PREFIX))
    throw rejected(`Invalid Token: ${field} - UUIDs with the prefix "${RESERVED_ID_PREFIX}" are reserved`);
  if (id !== '' && !isUuid(id)) throw rejected(`Invalid Token: ${field} - not a valid UUID`);
}

async function writeToken(body: AclSetBody<AclToken>, deps: AclWriterDeps): Promise<WriteReply<AclToken>> {
  const { index, result } = await deps.propose<AclToken>(ACL_TOKEN_SET, body);
  return { index, value: presentToken(deps.reader(), result) };
}

function tokenRow(reader: StateReader, token: AclToken): AclToken {
  const { AccessorID, SecretID, Description, Local, AuthMethod, ExpirationTime, CreateTime } = token;
  checkCount('Roles', token.Roles, MAX_GRANTS);
  const Roles = normalizeLinks(reader, aclRolesTable, 'role', token.Roles);
  const grants = normalizeGrants(reader, token, 'token');
  const scoped = Local ? grants.ServiceIdentities.find(({ Datacenters }) => Datacenters.length > 0) : undefined;
  if (scoped !== undefined)
    throw rejected(`Service identity "${scoped.ServiceName}" cannot specify a list of datacenters on a local token`);
  // The hash is shown with acl:read, so it must not help to guess the secret. `CreateTime` tells two tokens with one accessor apart.
  return { AccessorID, SecretID, ...toRow({ Description, ...grants, Roles, Local, AuthMethod, ExpirationTime, CreateTime }) };
}

function expirationTimeOf({ ExpirationTime, ExpirationTTL }: AclTokenRequest, nowMs: number): string {
  const atMs = parseExpirationTime(ExpirationTime);
  if (ExpirationTTL < 0) throw rejected(`Token Expiration TTL '${formatDuration(ExpirationTTL)}' should be > 0`);
  if (ExpirationTTL > 0 && atMs !== undefined) throw rejected('Token Expiration TTL and Expiration Time cannot both be set');
  if (ExpirationTTL === 0 && atMs === undefined) return '';
  const ttlMs = atMs === undefined ? ExpirationTTL : atMs - nowMs;
  if (ttlMs < 0) throw rejected('ExpirationTime cannot be before CreateTime');
  if (ttlMs < MIN_TOKEN_TTL_MS)
    throw rejected(`ExpirationTime cannot be less than ${formatDuration(MIN_TOKEN_TTL_MS)} in the future (was ${formatDuration(ttlMs)})`);
  if (ExpirationTTL > MAX_TTL_MS) throw rejected(`Token Expiration TTL cannot be more than ${formatDuration(MAX_TTL_MS)}`);
  // A given time is kept as it was written, because a Date would lose its nanoseconds.
  return atMs === undefined ? new Date(nowMs + ttlMs).toISOString() : ExpirationTime;
}

function parseExpirationTime(text: string): number | undefined {
  if (text === '' || text === ZERO_TIME) return undefined;
  const timeMs = RFC_3339.test(text) ? Date.parse(text) : Number.NaN;
  if (Number.isNaN(timeMs))
    throw new LictorError('invalid-argument', 'ExpirationTime must be a time in RFC 3339, such as 2030-01-31T12:00:00Z');
  return timeMs;
}
