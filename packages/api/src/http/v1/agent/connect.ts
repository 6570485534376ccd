import { LictorError } from '@lictor/protocol/internal';
import type { ApiDeps } from '../../deps.ts';
import { jsonReply, metaHeaders, type Reply } from '../../reply/reply.ts';
import type { ApiRequest } from '../../request/api-request.ts';
import { refuseNamespace } from '../../request/enterprise.ts';
import { cacheOptions, parseReadParameters } from '../../request/read-options.ts';
import { acl, type Route } from '../../routing/route.ts';
import { serializeCaRoots, serializeLeaf } from '../../serializers/connect.ts';
import { cacheHeaders } from '../read.ts';
import { ConnectAuthorizer } from './authorize.ts';

/** /v1/agent/connect: the data that proxies need, always from the agent's cache. */
export function createAgentConnectRoutes() {
  const authorizer = new ConnectAuthorizer();
  return [
    {
      method: 'POST',
      path: '/v1/agent/connect/authorize',
      acl: acl.items('service', 'write'),
      handle: (request, deps) => authorizer.authorize(request, deps),
      isRead: true,
    },
    { method: 'GET', path: '/v1/agent/connect/ca/roots', acl: acl.none, handle: roots },
    {
      method: 'GET',
      path: '/v1/agent/connect/ca/leaf/',
      acl: acl.local('service', 'write', (request) => request.pathSuffix),
      handle: leaf,
    },
  ] as const satisfies readonly Route[];
}

async function roots(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const parameters = parseReadParameters(request);
  const result = await deps.cache.get('ConnectCA.Roots', {}, cacheOptions(request, parameters));
  return jsonReply(serializeCaRoots(result.value, request.indent), [...metaHeaders(result.meta), ...cacheHeaders(result)]);
}

/** Ignores Cache-Control, because the agent renews leaves by itself. */
async function leaf(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  refuseNamespace(request);
  const parameters = parseReadParameters(request);
  if (request.pathSuffix === '') throw new LictorError('rejected', 'URI must be either service, agent, server, or kind');
  const { minIndex, maxWaitMs } = parameters;
  const result = await deps.cache.get(
    'ConnectCA.Leaf',
    { service: request.pathSuffix },
    {
      token: request.token,
      datacenter: request.datacenter,
      ...(minIndex > 0 ? { minIndex, maxWaitMs, signal: request.signal } : {}),
    },
  );
  const index = String(Math.max(1, result.value.ModifyIndex));
  return jsonReply(serializeLeaf(result.value, request.indent), ['X-Consul-Index', index, ...cacheHeaders(result)]);
}
