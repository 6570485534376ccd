import { tokenNotFound } from '@lictor/mesh/internal';
import { type AclAuthMethod, type AclLoginRequest, type AclTokenRequest, LictorError } from '@lictor/protocol/internal';
import type { ServerAclConfig } from '../../../acl/config.ts';
import type { AclLeader } from '../../../acl/leader.ts';
import { createToken } from '../../../acl/token-writer.ts';
import { type BrowserLogin, refuse, type VerifiedIdentity, type Verifier } from '../../../auth-methods/verifier.ts';
import type { VerifierOf } from '../../../auth-methods/verifiers.ts';
import { ACL_TOKEN_DELETE } from '../../../fsm/commands/acl.ts';
import { aclAuthMethodsTable, aclTokensTable } from '../../../state/tables/acl.ts';
import { rowKey } from '../../../state/tables/keys.ts';
import type { WriteContext, WriteEndpoints } from '../../types.ts';
import { requireAuthMethods } from './auth-method.ts';
import { bindIdentity } from './binding-rule.ts';

const MAX_CREDENTIAL_BYTES = 64 * 1024;
const MAX_META_BYTES = 4096;

interface LoadedMethod {
  readonly method: AclAuthMethod;
  readonly verifier: Verifier;
}

export function createLoginWrites(config: ServerAclConfig, acl: AclLeader, verifierOf: VerifierOf): WriteEndpoints {
  const load = async (name: string, context: WriteContext): Promise<LoadedMethod> => {
    requireAuthMethods(config, context);
    const method = findMethod(name, context);
    return { method, verifier: await verifierOf(method) };
  };
  return {
    'ACL.Login': async ({ AuthMethod, BearerToken, Meta }, context) => {
      limitSize('BearerToken', BearerToken, MAX_CREDENTIAL_BYTES);
      limitSize('Meta', JSON.stringify(Meta), MAX_META_BYTES);
      const loaded = await load(AuthMethod, context);
      // A token that a program has read from a file often ends in a line break.
      const identity = await loaded.verifier.verify(BearerToken.trim(), context.options.signal);
      return createToken(tokenFor(loaded, identity, describeLogin('login', Meta), context), context);
    },
    'ACL.OidcAuthUrl': async (request, context) => {
      limitSize('Meta', JSON.stringify(request.Meta), MAX_META_BYTES);
      const url = await browserLoginOf(await load(request.AuthMethod, context)).begin(request);
      return { index: context.reader().appliedIndex, value: url };
    },
    'ACL.OidcCallback': async (request, context) => {
      limitSize('Code', request.Code, MAX_CREDENTIAL_BYTES);
      const loaded = await load(request.AuthMethod, context);
      const { identity, meta } = await browserLoginOf(loaded).finish(request);
      return createToken(tokenFor(loaded, identity, describeLogin('OIDC login', meta), context), context);
    },
    'ACL.Logout': async (request, context) => {
      requireAuthMethods(config, context);
      const token = context.reader().get(aclTokensTable, rowKey(context.authorizer.accessorId));
      // A global token may not have been replicated yet.
      if (token?.Local !== true && !acl.isPrimary) return acl.forwardToPrimary('ACL.Logout', request, context.options);
      if (token === undefined) throw tokenNotFound();
      if (token.AuthMethod === '') throw new LictorError('permission-denied', "Permission denied: token wasn't created via login");
      const { index } = await context.propose(ACL_TOKEN_DELETE, { id: token.AccessorID });
      return { index, value: undefined };
    },
  };
}

function findMethod(name: string, context: WriteContext): AclAuthMethod {
  const method = context.reader().get(aclAuthMethodsTable, rowKey(name));
  if (method === undefined) throw new LictorError('permission-denied', `ACL not found: auth method ${JSON.stringify(name)} not found`);
  return method;
}

function browserLoginOf({ method, verifier }: LoadedMethod): BrowserLogin {
  return verifier.browserLogin ?? refuse(`auth method "${method.Name}" has the type "${method.Type}", not "oidc"`);
}

function tokenFor(
  { method, verifier }: LoadedMethod,
  identity: VerifiedIdentity,
  description: string,
  context: WriteContext,
): Partial<AclTokenRequest> {
  const { Name: name } = method;
  if (findMethod(name, context).ModifyIndex !== method.ModifyIndex) refuse(`auth method "${name}" was changed during the login; try again`);
  const bindings = bindIdentity(context.reader(), { name, verifier, datacenter: context.datacenter }, identity);
  if (Object.values(bindings).every(({ length }) => length === 0)) {
    throw new LictorError(
      'permission-denied',
      `Permission denied: no binding rule of auth method "${name}" grants anything to this identity`,
    );
  }
  return {
    ...bindings,
    Description: description,
    AuthMethod: name,
    Local: method.TokenLocality !== 'global',
    ExpirationTTL: method.MaxTokenTTL,
  };
}

/** Builds the description of a login's token in Consul's format, because Consul's Kubernetes controllers find the tokens of a pod by it. */
function describeLogin(kind: string, meta: AclLoginRequest['Meta']): string {
  const keys = Object.keys(meta).sort();
  return `token created via ${kind}${keys.length === 0 ? '' : `: ${JSON.stringify(meta, keys)}`}`;
}

function limitSize(field: string, text: string, maxBytes: number): void {
  if (Buffer.byteLength(text) > maxBytes) throw new LictorError('too-large', `${field} must not be larger than ${maxBytes} bytes`);
}
