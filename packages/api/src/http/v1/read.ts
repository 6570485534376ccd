import {
  type CatalogFilter,
  LictorError,
  type QueryMeta,
  type ReadMethod,
  type RpcMethod,
  type RpcRequest,
  type RpcValue,
  type ServiceQuery,
} from '@lictor/protocol/internal';
import type { ReadSources } from '../../cache/recorded-reads.ts';
import type { CacheRequest, CacheResult, CacheType } from '../../contracts/index.ts';
import { ReplyHeadersError } from '../errors.ts';
import { catalogMetaHeaders, jsonReply, metaHeaders, type Reply, valueReply } from '../reply/reply.ts';
import type { Body, LongBody } from '../reply/sliced-json.ts';
import { type ApiRequest, requireSuffix } from '../request/api-request.ts';
import { cacheOptions, parseReadParameters, readOptions, type ReadParameters, toCallOptions } from '../request/read-options.ts';
import type { Handler } from '../routing/route.ts';

export interface ReadResult<Value> {
  readonly value: Value;
  readonly meta: QueryMeta;
  /** The headers X-Cache and Age; empty when the answer did not come from the cache. */
  readonly cacheHeaders: readonly string[];
}

/** Reads from the servers, or from the agent's cache with `?cached`. */
export async function readThroughCache<M extends ReadMethod & CacheType>(
  method: M,
  rpcRequest: RpcRequest<M> & CacheRequest<M>,
  request: ApiRequest,
  deps: ReadSources,
  parameters: ReadParameters = parseReadParameters(request),
): Promise<ReadResult<RpcValue<M>>> {
  if (!parameters.useCache) {
    const reply = await deps.server.call(method, rpcRequest, toCallOptions(request, parameters));
    return { value: reply.value as RpcValue<M>, meta: reply.meta, cacheHeaders: [] };
  }
  const result = await deps.cache.get<M>(method, rpcRequest, cacheOptions(request, parameters));
  return { value: result.value as RpcValue<M>, meta: result.meta, cacheHeaders: cacheHeaders(result) };
}

export function cacheHeaders(result: Pick<CacheResult<CacheType>, 'hit' | 'ageMs'>): string[] {
  return result.hit ? ['X-Cache', 'HIT', 'Age', String(Math.round(result.ageMs / 1_000))] : ['X-Cache', 'MISS'];
}

export function catalogReply<Value>(result: ReadResult<Value>, body: Body | LongBody): Reply {
  return jsonReply(body, [...catalogMetaHeaders(result.meta), ...result.cacheHeaders]);
}

const FAILED_META = metaHeaders({ index: 1, knownLeader: false, lastContactMs: 0, consistency: 'default', resultsFilteredByAcls: false });

/** Adds the headers of an empty read to errors: catalog lists have them even when the servers refuse. */
export async function withFailedMeta<T>(read: Promise<T>): Promise<T> {
  try {
    return await read;
  } catch (thrown) {
    if (thrown instanceof ReplyHeadersError) throw thrown;
    throw new ReplyHeadersError(LictorError.from(thrown), FAILED_META);
  }
}

/** `?filter=`, `?node-meta=k:v` (repeatable), `?near=` and `?peer=`, shared by lists of nodes and instances. */
export function catalogFilter(request: ApiRequest): CatalogFilter {
  const { query } = request;
  const filter = query.get('filter');
  const near = query.get('near');
  const nodeMeta = query.all('node-meta');
  const peer = query.get('peer');
  return {
    ...(filter === '' ? {} : { filter }),
    ...(near === '' ? {} : { near: near === '_agent' ? request.config.nodeName : near }),
    ...(nodeMeta.length === 0 ? {} : { nodeMeta: parseNodeMeta(nodeMeta) }),
    ...(peer === '' ? {} : { peer }),
  };
}

export function serviceQuery(request: ApiRequest): ServiceQuery {
  const { query } = request;
  const tags = query.all('tag');
  return {
    ...catalogFilter(request),
    service: requireSuffix(request, 'service name'),
    ...(tags.length === 0 ? {} : { tags }),
    ...(query.has('merge-central-config') ? { mergeCentralConfig: true } : {}),
  };
}

function parseNodeMeta(pairs: readonly string[]): Record<string, string> {
  const meta = Object.create(null) as Record<string, string>;
  for (const pair of pairs) {
    const colon = pair.indexOf(':');
    if (colon < 0) meta[pair] = '';
    else meta[pair.slice(0, colon)] = pair.slice(colon + 1);
  }
  return meta;
}

/** The handler of a read with fixed arguments, whose answer has no headers of a blocking query. */
export function plainRead<M extends RpcMethod>(method: M, rpcRequest: RpcRequest<M>, toJson?: (value: RpcValue<M>) => unknown): Handler {
  return async (request, { server }) => {
    const { value } = await server.call(method, rpcRequest, readOptions(request));
    return valueReply(request, toJson === undefined ? value : toJson(value));
  };
}
