import { aclAuthMethod } from '@lictor/protocol/internal';
import type { ApiDeps } from '../../deps.ts';
import { encodeJson } from '../../reply/encode-json.ts';
import { jsonReply, metaHeaders, type Reply, TRUE_REPLY } from '../../reply/reply.ts';
import type { ApiRequest } from '../../request/api-request.ts';
import { write } from '../../request/write.ts';
import { acl, type Route } from '../../routing/route.ts';
import { authMethodJson, serializeAuthMethods } from '../../serializers/acl.ts';
import { matchingSuffix, mustExist, readAcl, readAclBody, requireSuffix } from './common.ts';

/** /v1/acl/auth-method. */
export const aclAuthMethodRoutes = [
  { method: 'PUT', path: '/v1/acl/auth-method', acl: acl.server('acl', 'write'), handle: set },
  { method: 'GET', path: '/v1/acl/auth-method/', acl: acl.server('acl', 'read'), handle: read },
  { method: 'PUT', path: '/v1/acl/auth-method/', acl: acl.server('acl', 'write'), handle: set },
  { method: 'DELETE', path: '/v1/acl/auth-method/', acl: acl.server('acl', 'write'), handle: remove },
  { method: 'GET', path: '/v1/acl/auth-methods', acl: acl.server('acl', 'read'), handle: list },
] as const satisfies readonly Route[];

async function set(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const sent = await readAclBody(request, aclAuthMethod, 'AuthMethod decoding failed');
  const Name = request.pathSuffix === '' ? sent.Name : matchingSuffix(request, sent.Name, 'AuthMethod Name');
  const stored = await write('ACL.AuthMethodSet', { ...sent, Name }, request, deps);
  return jsonReply(encodeJson(authMethodJson(stored), request.indent));
}

async function read(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const { value, meta } = await readAcl('ACL.AuthMethodRead', { name: requireSuffix(request, 'auth method name') }, request, deps);
  return jsonReply(encodeJson(authMethodJson(mustExist(value, 'auth method')), request.indent), metaHeaders(meta));
}

async function remove(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  await write('ACL.AuthMethodDelete', { name: requireSuffix(request, 'auth method name') }, request, deps);
  return TRUE_REPLY;
}

async function list(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const { value, meta } = await readAcl('ACL.AuthMethodList', {}, request, deps);
  return jsonReply(await serializeAuthMethods(value, request.indent), metaHeaders(meta));
}
