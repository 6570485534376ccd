import { translateCheckedInstances } from '@lictor/mesh/internal';
import type { CheckStatus, ServiceQuery } from '@lictor/protocol/internal';
import type { ReadSources } from '../../cache/recorded-reads.ts';
import { badRequest } from '../errors.ts';
import { catalogMetaHeaders, jsonReply, type Reply } from '../reply/reply.ts';
import { type ApiRequest, requireSuffix } from '../request/api-request.ts';
import { refuseNamespace } from '../request/enterprise.ts';
import { parseReadParameters, readOptions } from '../request/read-options.ts';
import { parseGoBoolean } from '../request/strconv.ts';
import { acl, pureRead, type PureRead, type Route } from '../routing/route.ts';
import { serializeHealthService } from '../serializers/catalog.ts';
import { serializeChecks } from '../serializers/check.ts';
import { catalogFilter, catalogReply, readThroughCache, serviceQuery, withFailedMeta } from './read.ts';

/** /v1/health. */
export const healthRoutes = [
  { method: 'GET', path: '/v1/health/node/', acl: acl.server('node', 'read'), ...pureRead(nodeChecks) },
  { method: 'GET', path: '/v1/health/checks/', acl: acl.server('service', 'read'), ...pureRead(serviceChecks) },
  { method: 'GET', path: '/v1/health/state/', acl: acl.server('node', 'read'), ...pureRead(checksInState) },
  { method: 'GET', path: '/v1/health/service/', acl: acl.server('service', 'read'), ...pureRead(instances({})) },
  { method: 'GET', path: '/v1/health/connect/', acl: acl.server('service', 'read'), ...pureRead(instances({ connect: true })) },
  { method: 'GET', path: '/v1/health/ingress/', acl: acl.server('service', 'read'), ...pureRead(instances({ ingress: true })) },
] as const satisfies readonly Route[];

async function nodeChecks(request: ApiRequest, deps: ReadSources): Promise<Reply> {
  refuseNamespace(request);
  const options = readOptions(request);
  const query = { ...catalogFilter(request), node: requireSuffix(request, 'node name') };
  const { value, meta } = await withFailedMeta(deps.server.call('Health.NodeChecks', query, options));
  return jsonReply(await serializeChecks(value, request.indent), catalogMetaHeaders(meta));
}

async function serviceChecks(request: ApiRequest, deps: ReadSources): Promise<Reply> {
  refuseNamespace(request);
  const options = readOptions(request);
  const query = { ...catalogFilter(request), service: requireSuffix(request, 'service name') };
  const { value, meta } = await deps.server.call('Health.ServiceChecks', query, options);
  return jsonReply(await serializeChecks(value, request.indent), catalogMetaHeaders(meta));
}

async function checksInState(request: ApiRequest, deps: ReadSources): Promise<Reply> {
  refuseNamespace(request);
  const options = readOptions(request);
  if (request.pathSuffix === '') throw badRequest('Missing check state');
  // An unknown state matches nothing; Consul does not refuse it.
  const state = request.pathSuffix as CheckStatus | 'any';
  const { value, meta } = await withFailedMeta(deps.server.call('Health.ChecksInState', { ...catalogFilter(request), state }, options));
  return jsonReply(await serializeChecks(value, request.indent), catalogMetaHeaders(meta));
}

function instances(kind: Pick<ServiceQuery, 'connect' | 'ingress'>): PureRead {
  return async (request, deps) => {
    refuseNamespace(request);
    const parameters = parseReadParameters(request);
    const query = { ...serviceQuery(request), ...kind, ...(parsePassing(request) ? { passingOnly: true } : {}) };
    const result = await readThroughCache('Health.ServiceNodes', query, request, deps, parameters);
    const shown = translateCheckedInstances(request.config, request.datacenter, result.value);
    return catalogReply(result, await serializeHealthService(shown, request.indent));
  };
}

/** `?passing` without a value means true; `?passing=false` is accepted too. */
function parsePassing(request: ApiRequest): boolean {
  if (!request.query.has('passing')) return false;
  const text = request.query.get('passing');
  const passing = text === '' ? true : parseGoBoolean(text);
  if (passing === undefined) throw badRequest('Invalid value for ?passing');
  return passing;
}
