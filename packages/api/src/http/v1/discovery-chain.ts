import { type ChainOverrides, chainOverrides, type DiscoveryChain, type LictorError } from '@lictor/protocol/internal';
import type { ApiDeps } from '../deps.ts';
import { badRequest } from '../errors.ts';
import type { Reply } from '../reply/reply.ts';
import { sharedSerializer } from '../reply/serializer.ts';
import type { ApiRequest } from '../request/api-request.ts';
import { refuseNamespace } from '../request/enterprise.ts';
import { readJsonBody } from '../request/json-body.ts';
import { parseReadParameters } from '../request/read-options.ts';
import { acl, type Route } from '../routing/route.ts';
import { catalogReply, readThroughCache, withFailedMeta } from './read.ts';

/** /v1/discovery-chain/:service. POST is a read, too: its body has the overrides of an upstream. */
export const discoveryChainRoutes = [
  { method: 'GET', path: '/v1/discovery-chain/', acl: acl.server('service', 'read'), handle: get },
  { method: 'POST', path: '/v1/discovery-chain/', acl: acl.server('service', 'read'), handle: get, isRead: true },
] as const satisfies readonly Route[];

const GATEWAY_MODES = ['', 'none', 'local', 'remote'];
const serializeChain = sharedSerializer((Chain: DiscoveryChain) => ({ Chain }));

async function get(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const parameters = parseReadParameters(request);
  if (request.pathSuffix === '') throw badRequest('Missing chain name');
  refuseNamespace(request);
  const query = {
    service: request.pathSuffix,
    compileDatacenter: request.query.get('compile-dc'),
    ...(request.method === 'POST' && { overrides: await readOverrides(request) }),
  };
  const result = await withFailedMeta(readThroughCache('DiscoveryChain.Get', query, request, deps, parameters));
  return catalogReply(result, serializeChain(result.value, request.indent));
}

async function readOverrides(request: ApiRequest): Promise<ChainOverrides> {
  const fail = (reason: string): LictorError => badRequest(`Request decoding failed: ${reason}`);
  const overrides = await readJsonBody(request, chainOverrides, { fail, allowUnknownKeys: true });
  if (!GATEWAY_MODES.includes(overrides.OverrideMeshGateway.Mode)) throw badRequest('Invalid OverrideMeshGateway.Mode parameter');
  return overrides;
}
