import { schema } from '@lictor/protocol/internal';
import type { ApiDeps } from '../deps.ts';
import { type Reply, valueReply } from '../reply/reply.ts';
import type { ApiRequest } from '../request/api-request.ts';
import { ENTERPRISE_KEYS, refuseNamespace } from '../request/enterprise.ts';
import { readJsonBody } from '../request/json-body.ts';
import { write } from '../request/write.ts';
import { acl, type Route } from '../routing/route.ts';

/** PUT /v1/internal/service-virtual-ip. */
export const serviceVirtualIpRoutes = [
  { method: 'PUT', path: '/v1/internal/service-virtual-ip', acl: acl.server('mesh', 'write'), handle: assign },
] as const satisfies readonly Route[];

const { object, string, list } = schema;
const assignment = object({ Service: string(), ManualVIPs: list(string()), Datacenter: string() });
/** Consul's type for this write includes the options of a read, which have no effect. */
const IGNORED_KEYS = [
  'Token',
  'NodeMetaFilters',
  'Source',
  'PeerName',
  'MinQueryIndex',
  'MaxQueryTime',
  'AllowStale',
  'RequireConsistent',
  'UseCache',
  'MaxStaleDuration',
  'MaxAge',
  'MustRevalidate',
  'StaleIfError',
  'Filter',
  'AllowNotModifiedResponse',
];
const BODY = { goStruct: 'AssignServiceManualVIPsRequest', ignoredKeys: IGNORED_KEYS, emptyKeys: ENTERPRISE_KEYS };

async function assign(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  refuseNamespace(request);
  const body = await readJsonBody(request, assignment, BODY);
  const value = await write('Catalog.AssignManualIps', { service: body.Service, addresses: body.ManualVIPs }, request, deps, {
    token: request.token,
    datacenter: body.Datacenter || request.config.datacenter,
  });
  const unassigned = value.unassignedFrom.map((name) => ({ ServiceName: { Name: name }, Peer: '' }));
  const reply = { Found: value.found, UnassignedFrom: unassigned.length === 0 ? null : unassigned };
  return valueReply(request, reply);
}
