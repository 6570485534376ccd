import { LictorError, type Peering, peeringEstablishRequest, peeringTokenRequest } from '@lictor/protocol/internal';
import type { ApiDeps } from '../deps.ts';
import { badRequest } from '../errors.ts';
import { EMPTY_REPLY, metaHeaders, type Reply, valueReply } from '../reply/reply.ts';
import type { ApiRequest } from '../request/api-request.ts';
import { refuseNamespace } from '../request/enterprise.ts';
import { readJsonBody } from '../request/json-body.ts';
import { readOptions } from '../request/read-options.ts';
import { write, writeOptions } from '../request/write.ts';
import { acl, type Route } from '../routing/route.ts';
import { readThroughCache } from './read.ts';

/** /v1/peering, /v1/peerings and /v1/exported-services. */
export const peeringRoutes = [
  { method: 'POST', path: '/v1/peering/token', acl: acl.server('peering', 'write'), handle: generateToken },
  { method: 'POST', path: '/v1/peering/establish', acl: acl.server('peering', 'write'), handle: establish },
  { method: 'GET', path: '/v1/peering/', acl: acl.server('peering', 'read'), handle: read },
  { method: 'DELETE', path: '/v1/peering/', acl: acl.server('peering', 'write'), handle: remove },
  { method: 'GET', path: '/v1/peerings', acl: acl.server('peering', 'read'), handle: list },
  { method: 'GET', path: '/v1/exported-services', acl: acl.server('mesh', 'read'), handle: listExports },
] as const satisfies readonly Route[];

const fail = (reason: string): LictorError => badRequest(`Body decoding failed: ${reason}`);

async function generateToken(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  refuseNamespace(request);
  const body = await readJsonBody(request, peeringTokenRequest, { fail });
  if (body.PeerName === '') throw badRequest('PeerName is required in the payload when generating a new peering token.');
  return valueReply(request, { PeeringToken: await write('Peering.GenerateToken', body, request, deps) });
}

async function establish(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  refuseNamespace(request);
  const body = await readJsonBody(request, peeringEstablishRequest, { fail });
  for (const field of ['PeerName', 'PeeringToken'] as const) {
    if (body[field] === '') throw badRequest(`${field} is required in the payload when establishing a peering.`);
  }
  await write('Peering.Establish', body, request, deps);
  return valueReply(request, {});
}

async function read(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const name = nameOf(request);
  const { value, meta } = await deps.server.call('Peering.Read', { name }, readOptions(request));
  if (value === null) throw new LictorError('not-found', `Peering not found for ${JSON.stringify(name)}`);
  const [peering] = await withActivity([value], request, deps);
  return valueReply(request, peering, metaHeaders(meta));
}

async function remove(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  await write('Peering.Delete', { name: nameOf(request) }, request, deps);
  return EMPTY_REPLY;
}

async function list(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  refuseNamespace(request);
  const { value, meta, cacheHeaders } = await readThroughCache('Peering.List', {}, request, deps);
  return valueReply(request, await withActivity(value, request, deps), [...metaHeaders(meta), ...cacheHeaders]);
}

async function listExports(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  refuseNamespace(request);
  const { value, meta } = await deps.server.call('Peering.ExportedServices', {}, readOptions(request));
  return valueReply(request, value, metaHeaders(meta));
}

function nameOf(request: ApiRequest): string {
  refuseNamespace(request);
  if (request.pathSuffix === '') throw badRequest('Must specify a name to fetch.');
  return request.pathSuffix;
}

/** Adds the times of the peering streams' last activity. Only the leader knows them, so stale and cached reads go without. */
async function withActivity(peerings: readonly Peering[], request: ApiRequest, deps: ApiDeps): Promise<readonly Peering[]> {
  if (peerings.length === 0 || request.query.has('stale') || request.query.has('cached')) return peerings;
  const { value } = await deps.server.call('Peering.Activity', {}, writeOptions(request));
  return peerings.map((peering) => ({ ...peering, StreamStatus: { ...peering.StreamStatus, ...value[peering.ID] } }));
}
