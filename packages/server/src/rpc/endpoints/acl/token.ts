import type { Clock } from '@lictor/base';
import { type Authorizer, syntheticPolicies, type SyntheticPolicy, unobserved } from '@lictor/mesh/internal';
import {
  type AclPolicy,
  type AclToken,
  type AclTokenExpansion,
  type AclTokenFilter,
  ANONYMOUS_ACCESSOR_ID,
  LictorError,
  rejected,
  TokenMissingError,
} from '@lictor/protocol/internal';
import type { ServerAclConfig } from '../../../acl/config.ts';
import type { AclLeader } from '../../../acl/leader.ts';
import { followLinks, linksTo, presentRole, presentToken } from '../../../acl/links.ts';
import { toRow } from '../../../acl/rows.ts';
import { createToken, updateToken } from '../../../acl/token-writer.ts';
import { ACL_TOKEN_DELETE, hasExpired } from '../../../fsm/commands/acl.ts';
import { isUuid } from '../../../fsm/prepared-query/guards.ts';
import { aclPoliciesTable, aclRolesTable, aclTokensTable, HIDDEN_SECRET } from '../../../state/tables/acl.ts';
import { rowKey } from '../../../state/tables/keys.ts';
import type { StateReader } from '../../../state/types.ts';
import type { ReadEndpoints, WriteContext, WriteEndpoints } from '../../types.ts';
import { timed } from '../shared/wrappers.ts';

/**
 * Creates the reads of tokens. They hide expired tokens by the clock until the leader deletes them. That deletion also invalidates cached
 * lists.
 */
export function createAclTokenReads(config: ServerAclConfig, nodeName: string, clock: Clock) {
  const resolver = { AgentACLDefaultPolicy: config.defaultPolicy, AgentACLDownPolicy: config.downPolicy, ResolvedByAgent: nodeName };
  return {
    'ACL.TokenRead': (reader, { id, isExpanded }, { authorizer }) => {
      const found = readToken(reader, id, clock);
      if (found === undefined) return null;
      const token = seesSecrets(authorizer) ? found : withoutSecret(found);
      return isExpanded ? { token, expansion: { ...expand(reader, token), ...resolver } } : { token };
    },
    'ACL.TokenSelf': (reader, _request, { authorizer }) => {
      const token = readToken(reader, authorizer.accessorId, clock);
      if (token === undefined) throw new TokenMissingError();
      return token;
    },
    'ACL.TokenList': (reader, filter, { authorizer }) => {
      const nowMs = clock.now();
      const isSelected = selectorOf(filter);
      const tokens = [...reader.scan(aclTokensTable)]
        .filter((token) => isSelected(token) && !hasExpired(token, nowMs))
        .map((token) => presentToken(reader, token));
      return seesSecrets(authorizer) ? tokens : tokens.map(withoutSecret);
    },
  } satisfies ReadEndpoints;
}

export function createAclTokenWrites(acl: AclLeader) {
  const isWrittenHere = (id: string, context: WriteContext): boolean =>
    acl.isPrimary || context.reader().peek(aclTokensTable, rowKey(id))?.Local === true;
  return {
    'ACL.TokenSet': timed<'ACL.TokenSet'>('acl.token.upsert', async (request, context) => {
      const { token, isCreate } = request;
      if (!token.Local && !isWrittenHere(token.AccessorID, context)) return acl.forwardToPrimary('ACL.TokenSet', request, context.options);
      if (!acl.hasTokens) throw rejected('Local tokens are disabled');
      if (!isCreate && token.AccessorID !== '') return updateToken(token, context);
      if (token.AuthMethod !== '') throw rejected('AuthMethod field is disallowed outside of login');
      if (!token.Local && !acl.isPrimary) throw rejected('Invalid Token: AccessorID is already in use');
      return createToken(token, context);
    }),
    'ACL.TokenClone': timed<'ACL.TokenClone'>('acl.token.clone', async (request, context) => {
      if (!acl.hasTokens || !isWrittenHere(request.id, context)) return acl.forwardToPrimary('ACL.TokenClone', request, context.options);
      const original = readToken(context.reader(), request.id, context.clock);
      if (original === undefined) throw new TokenMissingError();
      if (original.AuthMethod !== '') throw rejected('Cannot clone a token created from an auth method');
      return createToken({ ...original, AccessorID: '', SecretID: '', Description: request.description || original.Description }, context);
    }),
    'ACL.TokenDelete': timed<'ACL.TokenDelete'>('acl.token.delete', async ({ id }, context) => {
      if (!isUuid(id)) throw rejected('Accessor ID is missing or an invalid UUID');
      if (id === ANONYMOUS_ACCESSOR_ID) throw rejected('Delete operation not permitted on the anonymous token');
      if (rowKey(id) === rowKey(context.authorizer.accessorId))
        throw rejected("Deletion of the request's authorization token is not permitted");
      if (!isWrittenHere(id, context)) return acl.forwardToPrimary('ACL.TokenDelete', { id }, context.options);
      const { index, result: existed } = await context.propose<boolean>(ACL_TOKEN_DELETE, { id });
      if (!existed) throw new LictorError('not-found', 'Cannot find token to delete');
      return { index, value: undefined };
    }),
  } satisfies WriteEndpoints;
}

function readToken(reader: StateReader, accessorId: string, clock: Clock): AclToken | undefined {
  const token = reader.get(aclTokensTable, rowKey(accessorId));
  return token === undefined || hasExpired(token, clock.now()) ? undefined : presentToken(reader, token);
}

function seesSecrets(authorizer: Authorizer): boolean {
  return unobserved(authorizer).allows('acl', '', 'write');
}

function withoutSecret(token: AclToken): AclToken {
  return { ...token, SecretID: HIDDEN_SECRET };
}

function selectorOf({ policy, role, authMethod, serviceName }: AclTokenFilter): (token: AclToken) => boolean {
  if ([policy, role, authMethod, serviceName].filter((value) => value !== '').length > 1) {
    throw rejected('can only filter by one of policy, role, serviceName, or methodName at a time');
  }
  if (policy !== '') return ({ Policies }) => linksTo(Policies, policy);
  if (role !== '') return ({ Roles }) => linksTo(Roles, role);
  if (authMethod !== '') return ({ AuthMethod }) => rowKey(AuthMethod) === rowKey(authMethod);
  if (serviceName === '') return () => true;
  const name = rowKey(serviceName);
  return ({ ServiceIdentities, TemplatedPolicies }) =>
    ServiceIdentities.some(({ ServiceName }) => ServiceName === name) ||
    TemplatedPolicies.some(({ TemplateName, TemplateVariables }) => TemplateName === 'builtin/service' && TemplateVariables?.name === name);
}

function expand(reader: StateReader, token: AclToken): Pick<AclTokenExpansion, 'ExpandedPolicies' | 'ExpandedRoles'> {
  const roles = followLinks(reader, aclRolesTable, token.Roles).map((role) => presentRole(reader, role));
  const holders = [token, ...roles];
  const links = holders.flatMap(({ Policies }) => Policies);
  const policies = [...followLinks(reader, aclPoliciesTable, links), ...holders.flatMap(syntheticPolicies).map(asPolicy)];
  return { ExpandedPolicies: [...new Map(policies.map((policy) => [policy.ID, policy])).values()], ExpandedRoles: roles };
}

function asPolicy({ templateName, rules, datacenters }: SyntheticPolicy): AclPolicy {
  const row = toRow({
    Description: `synthetic policy generated from templated policy: ${templateName}`,
    Rules: rules,
    Datacenters: datacenters,
  });
  const ID = Buffer.from(row.Hash, 'base64').toString('hex', 0, 16);
  return { ID, Name: `synthetic-policy-${ID}`, ...row };
}
