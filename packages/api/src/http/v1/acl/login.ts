import {
  aclLoginRequest,
  type CallOptions,
  NO_TOKEN,
  oidcAuthUrlRequest,
  oidcCallbackRequest,
  UnknownMethodError,
} from '@lictor/protocol/internal';
import type { ApiDeps } from '../../deps.ts';
import { type Reply, textReply, TRUE_REPLY, valueReply } from '../../reply/reply.ts';
import type { ApiRequest } from '../../request/api-request.ts';
import { write } from '../../request/write.ts';
import { acl, type Route } from '../../routing/route.ts';
import { tokenJson } from '../../serializers/acl.ts';
import { readAclBody } from './common.ts';

/** The exchange of an identity from an auth method for a token. */
export const aclLoginRoutes = [
  { method: 'POST', path: '/v1/acl/login', acl: acl.none, handle: login },
  { method: 'POST', path: '/v1/acl/logout', acl: acl.none, handle: logout },
  { method: 'GET', path: '/v1/internal/ui/oidc-auth-methods', acl: acl.none, handle: oidcMethods },
  { method: 'POST', path: '/v1/acl/oidc/auth-url', acl: acl.none, handle: oidcAuthUrl },
  { method: 'POST', path: '/v1/acl/oidc/callback', acl: acl.none, handle: oidcCallback },
] as const satisfies readonly Route[];

async function login(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const token = await write('ACL.Login', await readAclBody(request, aclLoginRequest), request, deps, withoutToken(request));
  return valueReply(request, tokenJson(token));
}

async function logout(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  // The agent's default token does not count here: any client could delete it.
  if (!request.sentToken) return textReply(401, 'Supplied token does not exist');
  await write('ACL.Logout', {}, request, deps);
  return TRUE_REPLY;
}

async function oidcMethods(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const { value } = await deps.server.call('ACL.OidcMethodList', {}, withoutToken(request)).catch((thrown: unknown) => {
    // Servers of an earlier release lack the method, and their users sign in with a token.
    if (thrown instanceof UnknownMethodError) return { value: [] };
    throw thrown;
  });
  return valueReply(request, value);
}

async function oidcAuthUrl(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const url = await write('ACL.OidcAuthUrl', await readAclBody(request, oidcAuthUrlRequest), request, deps, withoutToken(request));
  return valueReply(request, { AuthURL: url });
}

async function oidcCallback(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const token = await write('ACL.OidcCallback', await readAclBody(request, oidcCallbackRequest), request, deps, withoutToken(request));
  return valueReply(request, tokenJson(token));
}

/** A client that still sends its expired token must be able to log in again. */
function withoutToken({ datacenter }: ApiRequest): CallOptions {
  return { token: NO_TOKEN, datacenter };
}
