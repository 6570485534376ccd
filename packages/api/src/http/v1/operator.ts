import { autopilotConfigurationRequest, DEFAULT_AUTOPILOT, LictorError, type RpcValue } from '@lictor/protocol/internal';
import type { ApiDeps } from '../deps.ts';
import { badRequest } from '../errors.ts';
import { booleanReply, catalogMetaHeaders, EMPTY_REPLY, type Reply, TRUE_REPLY, valueReply } from '../reply/reply.ts';
import type { ApiRequest } from '../request/api-request.ts';
import { refuseNamespace, refusePartition } from '../request/enterprise.ts';
import { readJsonBody } from '../request/json-body.ts';
import { readOptions } from '../request/read-options.ts';
import { parseCasIndex } from '../request/strconv.ts';
import { write } from '../request/write.ts';
import { acl, type Route } from '../routing/route.ts';
import { autopilotConfigurationJson, autopilotHealthJson, autopilotStateJson } from '../serializers/autopilot.ts';
import { queryMetaJson } from '../serializers/query-meta.ts';
import { plainRead, withFailedMeta } from './read.ts';

const autopilot = plainRead('Operator.AutopilotGetConfiguration', {}, autopilotConfigurationJson);
const state = plainRead('Operator.AutopilotState', {}, autopilotStateJson);

/** The status for an unhealthy cluster, which load balancers and monitors evaluate. */
const UNHEALTHY = 429;

const raftPeers = plainRead('Operator.RaftGetConfiguration', {});

/** /v1/operator, apart from the keyring. */
export const operatorRoutes = [
  { method: 'GET', path: '/v1/operator/usage', acl: acl.server('operator', 'read'), handle: usage },
  { method: 'GET', path: '/v1/operator/raft/configuration', acl: acl.server('operator', 'read'), handle: raftPeers },
  { method: 'DELETE', path: '/v1/operator/raft/peer', acl: acl.server('operator', 'write'), handle: removePeer },
  { method: 'POST', path: '/v1/operator/raft/transfer-leader', acl: acl.server('operator', 'write'), handle: transferLeader },
  { method: 'GET', path: '/v1/operator/autopilot/configuration', acl: acl.server('operator', 'read'), handle: autopilot },
  { method: 'PUT', path: '/v1/operator/autopilot/configuration', acl: acl.server('operator', 'write'), handle: configure },
  { method: 'GET', path: '/v1/operator/autopilot/health', acl: acl.server('operator', 'read'), handle: health },
  { method: 'GET', path: '/v1/operator/autopilot/state', acl: acl.server('operator', 'read'), handle: state },
] as const satisfies readonly Route[];

type Usage = RpcValue<'Operator.Usage'>;

/** With `?global`, the other datacenters are counted after the request's own has answered, which alone can block. */
async function usage(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  refuseNamespace(request);
  const { value, meta } = await withFailedMeta(deps.server.call('Operator.Usage', {}, readOptions(request)));
  const others = request.query.has('global') ? await usageOfOthers(request, deps) : [];
  const counts = [[request.datacenter, value] as const, ...others].toSorted(([a], [b]) => (a < b ? -1 : 1));
  const body = { Usage: Object.fromEntries(counts.map(([datacenter, each]) => [datacenter, usageJson(each)])), ...queryMetaJson(meta) };
  return valueReply(request, body, catalogMetaHeaders(meta));
}

async function usageOfOthers({ token, datacenter: own }: ApiRequest, { server }: ApiDeps): Promise<(readonly [string, Usage])[]> {
  const { value: names } = await server.call('Catalog.ListDatacenters', {}, { datacenter: own });
  return Promise.all(
    names
      .filter((datacenter) => datacenter !== own)
      .map(async (datacenter) => [datacenter, (await server.call('Operator.Usage', {}, { token, datacenter })).value] as const),
  );
}

function usageJson({ Services, ServiceInstances, ConnectServiceInstances, BillableServiceInstances, Nodes }: Usage): object {
  return { Services, ServiceInstances, ConnectServiceInstances, BillableServiceInstances, Nodes };
}

async function removePeer(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const { query } = request;
  if (!query.has('id') && !query.has('address')) {
    throw badRequest("Must specify either ?id with the server's ID or ?address with IP:port of peer to remove");
  }
  if (query.has('id') && query.has('address')) throw badRequest('Must specify only one of ?id or ?address');
  const peer = query.has('id') ? { id: query.get('id') } : { address: query.get('address') };
  await write('Operator.RaftRemovePeer', peer, request, deps);
  return EMPTY_REPLY;
}

async function transferLeader(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  refusePartition(request);
  await write('Operator.RaftTransferLeader', { id: request.query.get('id') }, request, deps);
  return valueReply(request, { Success: true });
}

/** Replaces the whole configuration: fields that are not sent get their default. */
async function configure(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const sent = await readJsonBody(request, autopilotConfigurationRequest, {
    goStruct: 'AutopilotConfiguration',
    ignoredKeys: ['CreateIndex', 'ModifyIndex'],
    fail: (reason) => badRequest(`Error parsing autopilot config: ${reason}`),
  });
  const cas = parseCas(request);
  const value = await write('Operator.AutopilotSetConfiguration', { config: { ...DEFAULT_AUTOPILOT, ...sent }, ...cas }, request, deps);
  return cas.cas === undefined ? TRUE_REPLY : booleanReply(value);
}

function parseCas(request: ApiRequest): { readonly cas?: number } {
  if (!request.query.has('cas')) return {};
  try {
    return { cas: parseCasIndex(request.query.get('cas')) };
  } catch (thrown) {
    throw badRequest(`Error parsing cas value: ${LictorError.from(thrown).message}`);
  }
}

async function health(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const { value } = await deps.server.call('Operator.AutopilotState', {}, readOptions(request));
  return valueReply(request, autopilotHealthJson(value), [], value.Healthy ? 200 : UNHEALTHY);
}
