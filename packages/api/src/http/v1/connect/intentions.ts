import { encodeIntention, evaluateIntention, type ExplainedDecision, parseRequestSketch, splitDefaultRule } from '@lictor/mesh/internal';
import { type CallOptions, type Intention, type IntentionRequest, intentionRequest, LictorError } from '@lictor/protocol/internal';
import type { ApiDeps } from '../../deps.ts';
import { badRequest } from '../../errors.ts';
import * as openApi from '../../openapi/operation.ts';
import { catalogMetaHeaders, jsonReply, metaHeaders, type Reply, TRUE_REPLY, valueReply } from '../../reply/reply.ts';
import { sharedListSerializer } from '../../reply/serializer.ts';
import type { ApiRequest } from '../../request/api-request.ts';
import { refuseNamespace } from '../../request/enterprise.ts';
import { readJsonBody } from '../../request/json-body.ts';
import { parseReadParameters, readOptions } from '../../request/read-options.ts';
import { write } from '../../request/write.ts';
import { acl, type Route } from '../../routing/route.ts';
import { defaultPolicy } from '../agent/authorize.ts';
import { readThroughCache, withFailedMeta } from '../read.ts';
import { onlyParameter, parseServiceName, refuse, sourceAndDestination } from './intention-names.ts';

const serializeIntentions = sharedListSerializer(encodeIntention);

const EXPLAIN_INTENTION: openApi.Operation = {
  id: 'explainIntention',
  summary: 'Explain whether one service may connect to another',
  parameters: [
    openApi.required('source', 'The calling service.'),
    openApi.required('destination', 'The called service.'),
    openApi.query('method', 'The method of a request to explain.'),
    openApi.query('path', 'Its path.'),
    openApi.query('header', 'Its headers, each as `name: value`.', openApi.listOf(openApi.text)),
    openApi.dc,
  ],
  answer: openApi.named('Decision'),
};

/** /v1/connect/intentions. */
export const intentionRoutes = [
  { method: 'GET', path: '/v1/connect/intentions', acl: acl.server('intention', 'read'), handle: list },
  { method: 'POST', path: '/v1/connect/intentions', acl: acl.server('intention', 'write'), handle: create },
  { method: 'GET', path: '/v1/connect/intentions/match', acl: acl.server('intention', 'read'), handle: match },
  { method: 'GET', path: '/v1/connect/intentions/check', acl: acl.server('service', 'read'), handle: check },
  { method: 'GET', path: '/v1/connect/intentions/exact', acl: acl.server('intention', 'read'), handle: getExact },
  { method: 'PUT', path: '/v1/connect/intentions/exact', acl: acl.server('intention', 'write'), handle: putExact },
  { method: 'DELETE', path: '/v1/connect/intentions/exact', acl: acl.server('intention', 'write'), handle: deleteExact },
  { method: 'GET', path: '/v1/connect/intentions/', acl: acl.server('intention', 'read'), handle: getById },
  { method: 'PUT', path: '/v1/connect/intentions/', acl: acl.server('intention', 'write'), handle: updateById },
  { method: 'DELETE', path: '/v1/connect/intentions/', acl: acl.server('intention', 'write'), handle: deleteById },
  {
    method: 'GET',
    path: '/v1/connect/intentions/explain',
    acl: acl.server('intention', 'read'),
    handle: explain,
    openApi: EXPLAIN_INTENTION,
  },
] as const satisfies readonly Route[];

/** Read-only fields that clients send back with what they read. */
const IGNORED_KEYS = ['CreatedAt', 'UpdatedAt', 'Hash', 'CreateIndex', 'ModifyIndex', 'DefaultAddr', 'DefaultPort', 'JWT'];
const NOT_FOUND = 'Intention not found';

async function list(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const options = readOptions(request);
  refuseNamespace(request);
  const filter = request.query.get('filter');
  const { value, meta } = await withFailedMeta(deps.server.call('Intention.List', filter === '' ? {} : { filter }, options));
  return jsonReply(await serializeIntentions(value, request.indent), metaHeaders(meta));
}

async function create(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  refuseNamespace(request);
  const fail = (reason: string): LictorError => refuse(`Failed to decode request body: ${reason}`);
  const intention = await readIntention(request, fail);
  const value = await write('Intention.Create', intention, request, deps);
  return valueReply(request, { ID: value });
}

async function match(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const parameters = parseReadParameters(request);
  refuseNamespace(request);
  const by = onlyParameter(request, 'by');
  if (by !== 'source' && by !== 'destination') throw refuse("'by' parameter must be one of 'source' or 'destination'");
  const names = request.query.all('name');
  if (names.length === 0) throw refuse("required query parameter 'name' not set");
  const parsed = names.map((name) => parseServiceName(name, 'name', 'Name').name);
  const result = await withFailedMeta(readThroughCache('Intention.Match', { by, names: parsed }, request, deps, parameters));
  const body = Object.fromEntries(names.map((name, position) => [name, (result.value[position] ?? []).map(encodeIntention)]));
  // The header carries the default policy, because a proxy's token cannot read it from the agent's configuration.
  const policy = request.config.aclEnabled ? ['X-Lictor-Default-Intention-Policy', defaultPolicy(request.config).defaultVerdict] : [];
  return valueReply(request, body, [...catalogMetaHeaders(result.meta), ...result.cacheHeaders, ...policy]);
}

async function check(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const options = readOptions(request);
  refuseNamespace(request);
  const sourceType = request.query.get('source-type');
  const { source, destination } = sourceAndDestination(request);
  const query = { source: source.name, destination: destination.name, ...(sourceType === '' ? {} : { sourceType }) };
  const { value } = await deps.server.call('Intention.Check', query, options);
  return valueReply(request, { Allowed: value.allowed, ...(value.audited && { Audited: true }) });
}

async function getExact(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  refuseNamespace(request);
  const options = readOptions(request);
  const { source, destination } = sourceAndDestination(request, { peers: true });
  const { value } = await deps.server.call('Intention.GetExact', { source: source.qualified, destination: destination.name }, options);
  if (value === null) throw new LictorError('not-found', NOT_FOUND);
  return valueReply(request, encodeIntention(value));
}

async function putExact(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  refuseNamespace(request);
  const { source, destination } = sourceAndDestination(request, { notEmpty: true });
  const intention = await readIntention(request);
  const exact = { source: source.name, destination: destination.name, intention };
  await write('Intention.UpsertExact', exact, request, deps);
  return TRUE_REPLY;
}

async function deleteExact(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  refuseNamespace(request);
  const { source, destination } = sourceAndDestination(request, { notEmpty: true });
  await write('Intention.DeleteExact', { source: source.name, destination: destination.name }, request, deps);
  return TRUE_REPLY;
}

async function getById(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const options = readOptions(request);
  const value = await findById(request.pathSuffix, deps, options);
  return valueReply(request, encodeIntention(value));
}

async function findById(id: string, deps: ApiDeps, options: CallOptions): Promise<Intention> {
  const { value } = await deps.server.call('Intention.Get', { id }, options);
  if (value === null) throw new LictorError('not-found', NOT_FOUND);
  return value;
}

async function updateById(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  refuseNamespace(request);
  const intention = await readIntention(request);
  await write('Intention.Update', { id: request.pathSuffix, intention }, request, deps);
  return valueReply(request, { ID: request.pathSuffix });
}

async function deleteById(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  refuseNamespace(request);
  await write('Intention.Delete', { id: request.pathSuffix }, request, deps);
  return TRUE_REPLY;
}

async function readIntention(request: ApiRequest, fail?: (reason: string) => LictorError): Promise<IntentionRequest> {
  const options = {
    goStruct: 'Alias',
    ignoredKeys: IGNORED_KEYS,
    emptyKeys: ['SourceSamenessGroup'],
    ...(fail === undefined ? {} : { fail }),
  };
  return readJsonBody(request, intentionRequest, options);
}

/** GET /v1/connect/intentions/explain, Lictor's own endpoint: the decision for a source and a destination, with the rule that made it. */
async function explain(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const options = readOptions(request);
  refuseNamespace(request);
  const { source, destination } = sourceAndDestination(request, { notEmpty: true, peers: true });
  const { query } = request;
  const asked = parseRequestSketch({ method: query.get('method'), path: query.get('path'), header: query.all('header') });
  if (typeof asked === 'string') throw badRequest(asked);
  const { value } = await deps.server.call('Intention.Match', { by: 'destination', names: [destination.name], withDefault: true }, options);
  const own = defaultPolicy(request.config);
  const { intentions, audit, defaultVerdict = own.defaultVerdict } = splitDefaultRule(value[0] ?? []);
  const decision = evaluateIntention({
    source: source.peer === '' ? { name: source.name } : { name: source.name, peer: source.peer },
    destination: destination.name,
    intentions,
    audit,
    ...(defaultVerdict === own.defaultVerdict ? own : { defaultVerdict }),
    ...(asked !== undefined && { request: asked }),
  });
  const explained: ExplainedDecision = { ...decision, defaultVerdict, ...(audit !== undefined && { audit }) };
  return valueReply(request, explained);
}
