import type { ApiDeps } from '../../deps.ts';
import { badRequest } from '../../errors.ts';
import * as openApi from '../../openapi/operation.ts';
import { jsonReply, metaHeaders, type Reply, textReply, TRUE_REPLY, valueReply } from '../../reply/reply.ts';
import { type ApiRequest, requireSuffix } from '../../request/api-request.ts';
import { write } from '../../request/write.ts';
import { acl, type Route } from '../../routing/route.ts';
import { serializeLearnings } from '../../serializers/acl.ts';
import { readAcl } from './common.ts';

const accessor = openApi.segment('accessor', 'The accessor ID of a token.');
const LIST_LEARNINGS: openApi.Operation = {
  id: 'listLearnings',
  summary: 'List the permissions that tokens were asked for',
  parameters: [...openApi.blocking, openApi.dc],
  answer: openApi.listOf(openApi.named('AclLearning')),
};
const GET_LEARNING: openApi.Operation = {
  id: 'getLearning',
  summary: "Show a token's record and the least policy that allows it",
  parameters: [accessor, ...openApi.blocking, openApi.dc],
  answer: openApi.named('AclLearning'),
};
const SET_LEARNING: openApi.Operation = {
  id: 'setLearning',
  summary: "Start or stop a token's learning mode",
  parameters: [accessor, openApi.segment('action', 'A start empties the record.', openApi.enumOf('start', 'stop')), openApi.dc],
  answer: openApi.TRUE,
};
const DELETE_LEARNING: openApi.Operation = {
  id: 'deleteLearning',
  summary: "End a token's learning mode and drop its record",
  parameters: [accessor, openApi.dc],
  answer: openApi.TRUE,
};

/** /v1/acl/learn, Lictor's own endpoint: the permissions that requests with a token in learning mode have needed. */
export const aclLearnRoutes = [
  { method: 'GET', path: '/v1/acl/learn', acl: acl.server('acl', 'read'), handle: list, openApi: LIST_LEARNINGS },
  { method: 'GET', path: '/v1/acl/learn/', acl: acl.server('acl', 'read'), handle: read, openApi: GET_LEARNING },
  { method: 'PUT', path: '/v1/acl/learn/', acl: acl.server('acl', 'write'), handle: startOrStop, openApi: SET_LEARNING },
  { method: 'DELETE', path: '/v1/acl/learn/', acl: acl.server('acl', 'write'), handle: clear, openApi: DELETE_LEARNING },
] as const satisfies readonly Route[];

async function list(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const { value, meta } = await readAcl('ACL.LearnList', { id: '' }, request, deps);
  return jsonReply(await serializeLearnings(value, request.indent), metaHeaders(meta));
}

async function read(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const { value, meta } = await readAcl('ACL.LearnList', { id: requireSuffix(request, 'token AccessorID') }, request, deps);
  if (value.length === 0) return textReply(404, 'Nothing is recorded for this token', metaHeaders(meta));
  return valueReply(request, value[0], metaHeaders(meta));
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
