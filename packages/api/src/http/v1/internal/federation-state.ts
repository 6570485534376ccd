import type { ApiDeps } from '../../deps.ts';
import { absentReply, metaHeaders, type Reply, valueReply } from '../../reply/reply.ts';
import { type ApiRequest, requireSuffix } from '../../request/api-request.ts';
import { acl, type Route } from '../../routing/route.ts';
import { storedInstanceJson } from '../../serializers/catalog.ts';
import { queryMetaJson } from '../../serializers/query-meta.ts';
import { type DatacenterGateways, readFederation } from './read-federation.ts';

/** /v1/internal/federation-state and /v1/internal/federation-states: the mesh gateways of each datacenter. */
export const federationStateRoutes = [
  { method: 'GET', path: '/v1/internal/federation-state/', acl: acl.server('operator', 'read'), handle: get },
  { method: 'GET', path: '/v1/internal/federation-states', acl: acl.server('operator', 'read'), handle: list },
  { method: 'GET', path: '/v1/internal/federation-states/mesh-gateways', acl: acl.server('service', 'read'), handle: listGateways },
] as const satisfies readonly Route[];

async function get(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const wanted = requireSuffix(request, 'datacenter name');
  const { datacenters, meta } = await readFederation('FederationState.Get', request, deps, wanted);
  const found = datacenters.find(({ datacenter }) => datacenter === wanted);
  if (found === undefined) return absentReply(metaHeaders(meta));
  // Consul does not fill in the level at this route.
  const body = { State: stateJson(found, deps.clock.now()), ...queryMetaJson(meta), ConsistencyLevel: '' };
  return valueReply(request, body, metaHeaders(meta));
}

async function list(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const { datacenters, meta } = await readFederation('FederationState.Get', request, deps);
  const states = datacenters.map((each) => stateJson(each, deps.clock.now()));
  return valueReply(request, states, metaHeaders(meta));
}

async function listGateways(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const { datacenters, meta } = await readFederation('FederationState.MeshGateways', request, deps);
  const lists = datacenters.flatMap(({ datacenter, gateways }) =>
    gateways.length === 0 ? [] : [[datacenter, gateways.map(storedInstanceJson)] as const],
  );
  return valueReply(request, Object.fromEntries(lists), metaHeaders(meta));
}

/** A state is no stored row. It exists from its datacenter's first index on, and is as new as the read. */
function stateJson({ datacenter, gateways, meta }: DatacenterGateways, nowMs: number): object {
  return {
    Datacenter: datacenter,
    ...(gateways.length > 0 && { MeshGateways: gateways.map(storedInstanceJson) }),
    UpdatedAt: new Date(nowMs).toISOString(),
    PrimaryModifyIndex: meta.index,
    CreateIndex: 1,
    ModifyIndex: meta.index,
  };
}
