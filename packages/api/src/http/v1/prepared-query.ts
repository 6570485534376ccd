import { isIP } from 'node:net';
import { translateCheckedInstances } from '@lictor/mesh/internal';
import {
  type CallOptions,
  LictorError,
  type PreparedQueryDefinition,
  preparedQueryDefinition,
  type PreparedQueryExecuteRequest,
} from '@lictor/protocol/internal';
import type { ApiDeps } from '../deps.ts';
import { ReplyHeadersError } from '../errors.ts';
import { catalogMetaHeaders, EMPTY_REPLY, jsonReply, type Reply, valueReply } from '../reply/reply.ts';
import type { ApiRequest } from '../request/api-request.ts';
import { ENTERPRISE_KEYS } from '../request/enterprise.ts';
import { decodeFailed, decodeJson, parseJson, readJsonBody, readJsonBytes } from '../request/json-body.ts';
import { parseReadParameters, readOptions } from '../request/read-options.ts';
import { parseGoBoolean } from '../request/strconv.ts';
import { write } from '../request/write.ts';
import { acl, type HttpMethod, type Route } from '../routing/route.ts';
import { encodeExecution, explanationJson, preparedQueryJson, serializePreparedQueries } from '../serializers/prepared-query.ts';
import { catalogReply, readThroughCache, withFailedMeta } from './read.ts';

/** /v1/query. */
export const preparedQueryRoutes = [
  { method: 'GET', path: '/v1/query', acl: acl.server('query', 'read'), handle: list },
  { method: 'POST', path: '/v1/query', acl: acl.server('query', 'write'), handle: create },
  { method: 'GET', path: '/v1/query/', acl: acl.server('query', 'read'), methodsOf, handle: getExecuteOrExplain },
  { method: 'PUT', path: '/v1/query/', acl: acl.server('query', 'write'), methodsOf, handle: update },
  { method: 'DELETE', path: '/v1/query/', acl: acl.server('query', 'write'), methodsOf, handle: remove },
] as const satisfies readonly Route[];

const BODY = { goStruct: 'PreparedQuery', goType: 'structs.PreparedQuery', emptyKeys: ENTERPRISE_KEYS } as const;
const MAX_INT64 = 2n ** 63n - 1n;

async function list(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const { value, meta } = await withFailedMeta(deps.server.call('PreparedQuery.List', {}, readOptions(request)));
  return jsonReply(await serializePreparedQueries(value, request.indent), catalogMetaHeaders(meta));
}

async function create(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const id = await write('PreparedQuery.Create', await readJsonBody(request, preparedQueryDefinition, BODY), request, deps);
  return valueReply(request, { ID: id });
}

interface QueryPath {
  readonly verb: 'execute' | 'explain' | undefined;
  readonly idOrName: string;
}

/** The last segment is the verb. The part before it is an ID or a name, which may contain slashes. */
function parseQueryPath(pathSuffix: string): QueryPath {
  const [, idOrName = '', verb = ''] = /^(.*?)\/(execute|explain)$/s.exec(pathSuffix) ?? [];
  if (verb === 'execute' || verb === 'explain') return { verb, idOrName };
  // Without a name in front of it, Consul reads the verb as the name.
  return pathSuffix === 'execute' || pathSuffix === 'explain'
    ? { verb: pathSuffix, idOrName: pathSuffix }
    : { verb: undefined, idOrName: pathSuffix };
}

function methodsOf(rest: string): readonly HttpMethod[] {
  return parseQueryPath(rest).verb === undefined ? ['GET', 'PUT', 'DELETE'] : ['GET'];
}

function getExecuteOrExplain(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const { verb, idOrName } = parseQueryPath(request.pathSuffix);
  if (verb === 'execute') return execute(idOrName, request, deps);
  return verb === 'explain' ? explain(idOrName, request, deps) : get(request, deps);
}

async function get(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const options = readOptions(request);
  const read = async (asked: CallOptions): Promise<Reply> => {
    const { value, meta } = await deps.server.call('PreparedQuery.Get', { id: request.pathSuffix }, asked);
    return valueReply(request, [preparedQueryJson(value)], catalogMetaHeaders(meta));
  };
  const isBlocking = (options.query?.minIndex ?? 0) > 0;
  return withFailedMeta(
    read(options).catch(async (thrown: unknown) => {
      if (!isBlocking || LictorError.from(thrown).code !== 'not-found') throw thrown;
      return readAfterChange(read, options, deps);
    }),
  );
}

/**
 * A blocking read of a missing query waits until any query changes: with an answer at once, the client would repeat the request in a loop.
 */
async function readAfterChange(read: (options: CallOptions) => Promise<Reply>, options: CallOptions, deps: ApiDeps): Promise<Reply> {
  const { meta } = await deps.server.call('PreparedQuery.List', {}, options);
  const { minIndex: _minIndex, ...query } = options.query ?? {};
  return read({ ...options, query }).catch((thrown: unknown) => {
    throw new ReplyHeadersError(LictorError.from(thrown), catalogMetaHeaders(meta));
  });
}

async function execute(idOrName: string, request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const parameters = parseReadParameters(request);
  const asked = executeRequest(idOrName, request);
  // All callers with the same request share one cached answer, so it cannot be sorted by each caller's distance.
  const wanted = parameters.useCache ? { ...asked, ip: '' } : asked;
  const result = await withFailedMeta(readThroughCache('PreparedQuery.Execute', wanted, request, deps, parameters));
  const found = result.value;
  const shown = { ...found, Nodes: translateCheckedInstances(request.config, found.Datacenter, found.Nodes) };
  return catalogReply(result, await encodeExecution(shown, result.meta, request.indent));
}

async function explain(idOrName: string, request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const options = readOptions(request);
  const asked = executeRequest(idOrName, request);
  const { value, meta } = await withFailedMeta(deps.server.call('PreparedQuery.Explain', asked, options));
  return valueReply(request, explanationJson(value, meta), catalogMetaHeaders(meta));
}

/** An empty body is a query without fields, which is refused for its missing name. */
async function update(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const body = await readJsonBytes(request);
  const sent = decodeJson(body.length === 0 ? {} : parseJson(body, decodeFailed), preparedQueryDefinition, BODY, decodeFailed);
  const query: PreparedQueryDefinition = { ...sent, ID: request.pathSuffix };
  await write('PreparedQuery.Update', query, request, deps);
  return EMPTY_REPLY;
}

async function remove(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  await write('PreparedQuery.Delete', { id: request.pathSuffix }, request, deps);
  return EMPTY_REPLY;
}

function executeRequest(idOrName: string, request: ApiRequest): PreparedQueryExecuteRequest {
  const { query, config } = request;
  return {
    idOrName,
    limit: parseLimit(query.get('limit')),
    connect: parseConnect(query.get('connect')),
    near: query.get('near'),
    ip: callerIp(request),
    agent: { node: config.nodeName, datacenter: config.datacenter, segment: '' },
  };
}

/** Parses as Go's `strconv.Atoi`. */
function parseLimit(text: string): number {
  if (text === '') return 0;
  const problem = (reason: string): LictorError =>
    new LictorError('rejected', `Bad limit: strconv.Atoi: parsing ${JSON.stringify(text)}: ${reason}`);
  if (!/^[+-]?\d+$/.test(text)) throw problem('invalid syntax');
  const limit = BigInt(text.replace(/^\+/, ''));
  if (limit > MAX_INT64 || limit < -MAX_INT64 - 1n) throw problem('value out of range');
  return limit > 0n && limit <= BigInt(Number.MAX_SAFE_INTEGER) ? Number(limit) : 0;
}

function parseConnect(text: string): boolean {
  const connect = text === '' ? false : parseGoBoolean(text);
  if (connect !== undefined) return connect;
  throw new LictorError('rejected', `Error parsing 'connect' value: strconv.ParseBool: parsing ${JSON.stringify(text)}: invalid syntax`);
}

/** The caller's address. It only sorts the answer, so X-Forwarded-For may be trusted. */
function callerIp(request: ApiRequest): string {
  const [first = ''] = request.header('x-forwarded-for').split(',');
  const forwarded = first.trim();
  return isIP(forwarded) === 0 ? withoutMapping(request.message.socket.remoteAddress ?? '') : forwarded;
}

/** The IPv4 address of a client on a dual-stack socket. */
function withoutMapping(address: string): string {
  return address.replace(/^::ffff:(?=\d+\.)/, '');
}
