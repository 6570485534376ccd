import { translateInstances, translateNodes, translateNodeServices } from '@lictor/mesh/internal';
import { deregisterRequest, registerRequest } from '@lictor/protocol/internal';
import type { ReadSources } from '../../cache/recorded-reads.ts';
import type { ApiDeps } from '../deps.ts';
import { badRequest } from '../errors.ts';
import { catalogMetaHeaders, jsonReply, type Reply, TRUE_REPLY, valueReply } from '../reply/reply.ts';
import type { ApiRequest } from '../request/api-request.ts';
import { refuseNamespace, refusePartition } from '../request/enterprise.ts';
import { readJsonBody } from '../request/json-body.ts';
import { parseReadParameters, readOptions } from '../request/read-options.ts';
import { write } from '../request/write.ts';
import { acl, pureRead, type PureRead, type Route } from '../routing/route.ts';
import {
  serializeNodes,
  serializeNodeServiceList,
  serializeNodeServices,
  serializeServiceInstances,
  serializeServices,
} from '../serializers/catalog.ts';
import { nodeJson } from '../serializers/rows.ts';
import { catalogFilter, catalogReply, readThroughCache, serviceQuery, withFailedMeta } from './read.ts';

/** /v1/catalog. */
export const catalogRoutes = [
  { method: 'PUT', path: '/v1/catalog/register', acl: acl.server('node', 'write'), handle: register },
  { method: 'PUT', path: '/v1/catalog/deregister', acl: acl.server('node', 'write'), handle: deregister },
  { method: 'GET', path: '/v1/catalog/datacenters', acl: acl.none, handle: datacenters },
  { method: 'GET', path: '/v1/catalog/nodes', acl: acl.server('node', 'read'), ...pureRead(nodes) },
  { method: 'GET', path: '/v1/catalog/services', acl: acl.server('service', 'read'), ...pureRead(services) },
  { method: 'GET', path: '/v1/catalog/service/', acl: acl.server('service', 'read'), ...pureRead(service(false)) },
  { method: 'GET', path: '/v1/catalog/connect/', acl: acl.server('service', 'read'), ...pureRead(service(true)) },
  { method: 'GET', path: '/v1/catalog/node/', acl: acl.server('node', 'read'), ...pureRead(node) },
  { method: 'GET', path: '/v1/catalog/node-services/', acl: acl.server('node', 'read'), ...pureRead(nodeServices) },
  { method: 'GET', path: '/v1/catalog/gateway-services/', acl: acl.server('service', 'read'), handle: gatewayServices },
] as const satisfies readonly Route[];

/** Fields of Consul's types that this endpoint ignores. Clients send back the fields that they have read. A `Token` in a body grants nothing. */
const IGNORED_KEYS = [
  'Token',
  'CreateIndex',
  'ModifyIndex',
  'PeerMeta',
  'Locality',
  'ContentHash',
  'Datacenter',
  'ServiceVirtualIP',
  'SidecarService',
  'Namespace',
  'Partition',
];

async function register(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  refuseNamespace(request);
  const body = await readJsonBody(request, registerRequest, { goStruct: 'RegisterRequest', ignoredKeys: IGNORED_KEYS });
  const datacenter = body.Datacenter || request.datacenter;
  await write('Catalog.Register', { ...body, Datacenter: datacenter }, request, deps, { token: request.token, datacenter });
  return TRUE_REPLY;
}

async function deregister(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  refuseNamespace(request);
  // A peer's name must not be ignored, because the request would then remove the local node of the same name.
  const options = { goStruct: 'DeregisterRequest', ignoredKeys: ['Address', 'Token'], emptyKeys: ['PeerName'] };
  const body = await readJsonBody(request, deregisterRequest, options);
  const datacenter = body.Datacenter || request.datacenter;
  await write('Catalog.Deregister', { ...body, Datacenter: datacenter }, request, deps, { token: request.token, datacenter });
  return TRUE_REPLY;
}

async function datacenters(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const { value, cacheHeaders: headers } = await readThroughCache('Catalog.ListDatacenters', {}, request, deps);
  return valueReply(request, value, headers);
}

async function nodes(request: ApiRequest, deps: ReadSources): Promise<Reply> {
  refusePartition(request);
  const options = readOptions(request);
  const { value, meta } = await withFailedMeta(deps.server.call('Catalog.ListNodes', catalogFilter(request), options));
  const shown = translateNodes(request.config, request.datacenter, value);
  return jsonReply(await serializeNodes(shown, request.indent), catalogMetaHeaders(meta));
}

async function services(request: ApiRequest, deps: ReadSources): Promise<Reply> {
  refuseNamespace(request);
  const parameters = parseReadParameters(request);
  const result = await withFailedMeta(readThroughCache('Catalog.ListServices', catalogFilter(request), request, deps, parameters));
  return catalogReply(result, await serializeServices(result.value, request.indent));
}

function service(connect: boolean): PureRead {
  return async (request, deps) => {
    refuseNamespace(request);
    const parameters = parseReadParameters(request);
    const query = { ...serviceQuery(request), ...(connect ? { connect } : {}) };
    const result = await withFailedMeta(readThroughCache('Catalog.ServiceNodes', query, request, deps, parameters));
    const shown = translateInstances(request.config, request.datacenter, result.value);
    return catalogReply(result, await serializeServiceInstances(shown, request.indent));
  };
}

async function node(request: ApiRequest, deps: ReadSources): Promise<Reply> {
  refuseNamespace(request);
  const options = readOptions(request);
  if (request.pathSuffix === '') throw badRequest('Missing node name');
  const call = deps.server.call('Catalog.NodeServices', { ...catalogFilter(request), node: request.pathSuffix }, options);
  const { value, meta } = await withFailedMeta(call);
  if (value === null) return jsonReply('null', catalogMetaHeaders(meta));
  const shown = translateNodeServices(request.config, request.datacenter, value);
  return jsonReply(serializeNodeServices(shown, request.indent), catalogMetaHeaders(meta));
}

async function nodeServices(request: ApiRequest, deps: ReadSources): Promise<Reply> {
  refuseNamespace(request);
  const options = readOptions(request);
  if (request.pathSuffix === '') throw badRequest('Missing node name');
  const merge = request.query.has('merge-central-config') ? { mergeCentralConfig: true } : {};
  const query = { ...catalogFilter(request), ...merge, node: request.pathSuffix };
  const { value, meta } = await withFailedMeta(deps.server.call('Catalog.NodeServices', query, options));
  if (value !== null && Object.keys(value.Services).length > 0) {
    const shown = translateNodeServices(request.config, request.datacenter, value);
    return jsonReply(serializeNodeServiceList(shown, request.indent), catalogMetaHeaders(meta));
  }
  // Consul answers null without instances, but an empty list when a filter left none.
  const none =
    value === null ? { Node: null, Services: null } : { Node: nodeJson(value.Node), Services: request.query.get('filter') ? [] : null };
  return valueReply(request, none, catalogMetaHeaders(meta));
}

/** GET /v1/catalog/gateway-services/:gateway: the services that config entries link to the gateway. */
async function gatewayServices(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  refuseNamespace(request);
  const options = readOptions(request);
  if (request.pathSuffix === '') throw badRequest('Missing gateway name');
  const { value, meta } = await deps.server.call('Catalog.GatewayServices', { gateway: request.pathSuffix }, options);
  return valueReply(request, value, catalogMetaHeaders(meta));
}
