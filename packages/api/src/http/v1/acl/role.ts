import { aclRole } from '@lictor/protocol/internal';
import type { ApiDeps } from '../../deps.ts';
import { encodeJson } from '../../reply/encode-json.ts';
import { jsonReply, metaHeaders, type Reply, TRUE_REPLY } from '../../reply/reply.ts';
import type { ApiRequest } from '../../request/api-request.ts';
import { write } from '../../request/write.ts';
import { acl, type Route } from '../../routing/route.ts';
import { roleJson, serializeRoles } from '../../serializers/acl.ts';
import { matchingSuffix, mustExist, readAcl, readAclBody, requireSuffix } from './common.ts';

/** /v1/acl/role. */
export const aclRoleRoutes = [
  { method: 'PUT', path: '/v1/acl/role', acl: acl.server('acl', 'write'), handle: set },
  { method: 'GET', path: '/v1/acl/role/', acl: acl.server('acl', 'read'), handle: read },
  { method: 'PUT', path: '/v1/acl/role/', acl: acl.server('acl', 'write'), handle: set },
  { method: 'DELETE', path: '/v1/acl/role/', acl: acl.server('acl', 'write'), handle: remove },
  { method: 'GET', path: '/v1/acl/role/name/', acl: acl.server('acl', 'read'), handle: readByName },
  { method: 'GET', path: '/v1/acl/roles', acl: acl.server('acl', 'read'), handle: list },
] as const satisfies readonly Route[];

async function set(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const sent = await readAclBody(request, aclRole, 'Role decoding failed');
  const ID = matchingSuffix(request, sent.ID, 'Role ID');
  const stored = await write('ACL.RoleSet', { ...sent, ID }, request, deps);
  return jsonReply(encodeJson(roleJson(stored), request.indent));
}

async function read(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const { value, meta } = await readAcl('ACL.RoleRead', { id: requireSuffix(request, 'role ID'), name: '' }, request, deps);
  return jsonReply(encodeJson(roleJson(mustExist(value, 'role')), request.indent), metaHeaders(meta));
}

async function readByName(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const { value, meta } = await readAcl('ACL.RoleRead', { id: '', name: requireSuffix(request, 'role Name') }, request, deps);
  return jsonReply(encodeJson(roleJson(mustExist(value, 'role')), request.indent), metaHeaders(meta));
}

async function remove(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  await write('ACL.RoleDelete', { id: requireSuffix(request, 'role ID') }, request, deps);
  return TRUE_REPLY;
}

async function list(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const { value, meta } = await readAcl('ACL.RoleList', { policy: request.query.get('policy') }, request, deps);
  return jsonReply(await serializeRoles(value, request.indent), metaHeaders(meta));
}
