import type { ApiDeps } from '../../deps.ts';
import { badRequest } from '../../errors.ts';
import { encodeJson } from '../../reply/encode-json.ts';
import { jsonReply, metaHeaders, type Reply, textReply, TRUE_REPLY } from '../../reply/reply.ts';
import type { ApiRequest } from '../../request/api-request.ts';
import { write } from '../../request/write.ts';
import { acl, type Route } from '../../routing/route.ts';
import { serializeLearnings } from '../../serializers/acl.ts';
import { readAcl, requireSuffix } from './common.ts';

/** /v1/acl/learn, Lictor's own endpoint: the permissions that requests with a token in learning mode have needed. */
export const aclLearnRoutes = [
  { method: 'GET', path: '/v1/acl/learn', acl: acl.server('acl', 'read'), handle: list },
  { method: 'GET', path: '/v1/acl/learn/', acl: acl.server('acl', 'read'), handle: read },
  { method: 'PUT', path: '/v1/acl/learn/', acl: acl.server('acl', 'write'), handle: startOrStop },
  { method: 'DELETE', path: '/v1/acl/learn/', acl: acl.server('acl', 'write'), handle: clear },
] as const satisfies readonly Route[];

async function list(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const { value, meta } = await readAcl('ACL.LearnList', { id: '' }, request, deps);
  return jsonReply(await serializeLearnings(value, request.indent), metaHeaders(meta));
}

async function read(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const { value, meta } = await readAcl('ACL.LearnList', { id: requireSuffix(request, 'token AccessorID') }, request, deps);
  if (value.length === 0) return textReply(404, 'Nothing is recorded for this token', metaHeaders(meta));
  return jsonReply(encodeJson(value[0], request.indent), metaHeaders(meta));
}

async function startOrStop(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const [id = '', operation, ...rest] = request.pathSuffix.split('/');
  if ((operation !== 'start' && operation !== 'stop') || rest.length > 0)
    throw badRequest('Expected /v1/acl/learn/:accessor/start or /v1/acl/learn/:accessor/stop');
  await write('ACL.LearnSet', { id, operation }, request, deps);
  return TRUE_REPLY;
}

async function clear(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  await write('ACL.LearnSet', { id: requireSuffix(request, 'token AccessorID'), operation: 'clear' }, request, deps);
  return TRUE_REPLY;
}
