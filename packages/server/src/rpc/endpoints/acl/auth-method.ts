import { requireAccess, unobserved } from '@lictor/mesh/internal';
import { type AclAuthMethod, formatDuration, LictorError, MIN_TOKEN_TTL_MS } from '@lictor/protocol/internal';
import type { ServerAclConfig } from '../../../acl/config.ts';
import { hideSecrets, restoreSecrets } from '../../../auth-methods/secrets.ts';
import { refuse, refuseWithin } from '../../../auth-methods/verifier.ts';
import type { VerifierOf } from '../../../auth-methods/verifiers.ts';
import { ACL_AUTH_METHOD_DELETE, ACL_AUTH_METHOD_SET, IMMUTABLE_METHOD_TYPE } from '../../../fsm/commands/acl-auth.ts';
import { aclAuthMethodsTable } from '../../../state/tables/acl.ts';
import { rowKey } from '../../../state/tables/keys.ts';
import type { ReadEndpoints, WriteEndpoints } from '../../types.ts';

export function createAuthMethodReads(config: ServerAclConfig): ReadEndpoints {
  return {
    'ACL.AuthMethodRead': (reader, { name }, context) => {
      requireAuthMethods(config, context);
      const method = reader.get(aclAuthMethodsTable, rowKey(name));
      if (method === undefined) return null;
      return unobserved(context.authorizer).allows('acl', '', 'write') ? method : { ...method, Config: hideSecrets(method.Config) };
    },
    'ACL.AuthMethodList': (reader, _request, context) => {
      requireAuthMethods(config, context);
      return Array.from(reader.scan(aclAuthMethodsTable), ({ Config: _config, ...stub }) => stub);
    },
    'ACL.OidcMethodList': (reader, _request, context) => {
      if (!hasAuthMethods(config, context)) return [];
      const methods = [...reader.scan(aclAuthMethodsTable)].filter(({ Type }) => Type === 'oidc');
      return methods.map(({ Name, DisplayName }) => ({ Name, DisplayName }));
    },
  };
}

export function createAuthMethodWrites(config: ServerAclConfig, verifierOf: VerifierOf): WriteEndpoints {
  return {
    'ACL.AuthMethodSet': async (request, context) => {
      requireAuthMethods(config, context);
      validateMethod(request, context.datacenter === config.primaryDatacenter);
      const stored = context.reader().get(aclAuthMethodsTable, rowKey(request.Name));
      const { Type } = stored ?? request;
      if (request.Type !== '' && request.Type !== Type) refuse(IMMUTABLE_METHOD_TYPE);
      const method = { ...request, Type, Config: restoreSecrets(request.Config, stored?.Config ?? {}) };
      await verifierOf(method)
        .then((verifier) => verifier.probe?.())
        .catch(refuseWithin('Invalid Auth Method'));
      // The caller may have lost its permission while the provider answered.
      requireAccess(context.authorizer, 'acl', '', 'write');
      const { index, result } = await context.propose<AclAuthMethod>(ACL_AUTH_METHOD_SET, method);
      return { index, value: result };
    },
    'ACL.AuthMethodDelete': async ({ name }, context) => {
      requireAuthMethods(config, context);
      if (context.reader().get(aclAuthMethodsTable, rowKey(name)) === undefined) {
        throw new LictorError('not-found', 'Cannot find auth method to delete');
      }
      const { index } = await context.propose(ACL_AUTH_METHOD_DELETE, { name, isPrimary: context.datacenter === config.primaryDatacenter });
      return { index, value: undefined };
    },
  };
}

/**
 * Refuses auth methods in a secondary datacenter without token replication, because such a datacenter cannot store the local tokens that
 * logins create.
 */
export function requireAuthMethods(config: ServerAclConfig, context: { readonly datacenter: string }): void {
  if (!hasAuthMethods(config, context)) refuse('Token replication is required for auth methods to function');
}

function hasAuthMethods(config: ServerAclConfig, { datacenter }: { readonly datacenter: string }): boolean {
  return datacenter === config.primaryDatacenter || config.replicatesTokens;
}

function validateMethod({ Name, MaxTokenTTL, TokenLocality }: AclAuthMethod, isPrimary: boolean): void {
  if (Name === '') refuse('Invalid Auth Method: no Name is set');
  if (!/^[\w-]{1,128}$/.test(Name)) refuse("Invalid Auth Method: invalid Name. Only alphanumeric characters, '-' and '_' are allowed");
  if (MaxTokenTTL !== 0 && MaxTokenTTL < MIN_TOKEN_TTL_MS) {
    refuse(`MaxTokenTTL ${formatDuration(MaxTokenTTL)} cannot be less than ${formatDuration(MIN_TOKEN_TTL_MS)}`);
  }
  if (!['', 'local', 'global'].includes(TokenLocality)) refuse("Invalid Auth Method: TokenLocality should be one of 'local' or 'global'");
  if (TokenLocality === 'global' && !isPrimary)
    refuse("Invalid Auth Method: TokenLocality 'global' can only be used in the primary datacenter");
}
