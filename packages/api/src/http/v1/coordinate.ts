import { coordinateUpdateRequest, type NodeCoordinate, nodeCoordinate, schema } from '@lictor/protocol/internal';
import type { ApiDeps } from '../deps.ts';
import { absentReply, EMPTY_REPLY, metaHeaders, type Reply, valueReply } from '../reply/reply.ts';
import type { ApiRequest } from '../request/api-request.ts';
import { refusePartition } from '../request/enterprise.ts';
import { readJsonBody } from '../request/json-body.ts';
import { readOptions } from '../request/read-options.ts';
import { writeOptions } from '../request/write.ts';
import { acl, type Route } from '../routing/route.ts';
import { withFailedMeta } from './read.ts';

/** /v1/coordinate. */
export const coordinateRoutes = [
  { method: 'GET', path: '/v1/coordinate/datacenters', acl: acl.none, handle: datacenters },
  { method: 'GET', path: '/v1/coordinate/nodes', acl: acl.server('node', 'read'), handle: nodes },
  { method: 'GET', path: '/v1/coordinate/node/', acl: acl.server('node', 'read'), handle: node },
  { method: 'PUT', path: '/v1/coordinate/update', acl: acl.server('node', 'write'), handle: update },
] as const satisfies readonly Route[];

async function datacenters(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const { value } = await deps.server.call('Coordinate.ListDatacenters', {}, writeOptions(request));
  const body = value.map(({ Datacenter, AreaID, Coordinates }) => ({
    Datacenter,
    AreaID,
    Coordinates: Coordinates.map((coordinate) => coordinateJson({ ...coordinate, Segment: '' })),
  }));
  return valueReply(request, body);
}

async function nodes(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const options = readOptions(request);
  refusePartition(request);
  const { value, meta } = await withFailedMeta(deps.server.call('Coordinate.ListNodes', {}, options));
  return valueReply(request, inSegment(request, value), metaHeaders(meta));
}

async function node(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const options = readOptions(request);
  refusePartition(request);
  const { value, meta } = await deps.server.call('Coordinate.Node', { node: request.pathSuffix }, options);
  const found = inSegment(request, value);
  // Consul omits these headers unless the client accepts gzip, but a blocking query needs its index in both cases.
  if (found.length === 0) return absentReply(metaHeaders(meta));
  return valueReply(request, found, metaHeaders(meta));
}

const coordinateJson = schema.encoder(nodeCoordinate);

function inSegment(request: ApiRequest, coordinates: readonly NodeCoordinate[]): unknown[] {
  const bySegment = request.query.has('segment');
  const segment = request.query.get('segment');
  return coordinates.filter((coordinate) => !bySegment || coordinate.Segment === segment).map(coordinateJson);
}

async function update(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  refusePartition(request);
  const body = await readJsonBody(request, coordinateUpdateRequest, {
    goStruct: 'CoordinateUpdateRequest',
    ignoredKeys: ['Token', 'Datacenter'],
  });
  await deps.server.call('Coordinate.Update', body, writeOptions(request));
  return EMPTY_REPLY;
}
