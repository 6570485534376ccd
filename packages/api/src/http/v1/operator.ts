import type { ApiDeps } from '../deps.ts';
import { encodeJson } from '../reply/encode-json.ts';
import { catalogMetaHeaders, jsonReply, type Reply } from '../reply/reply.ts';
import type { ApiRequest } from '../request/api-request.ts';
import { refuseNamespace } from '../request/enterprise.ts';
import { readOptions } from '../request/read-options.ts';
import { acl, type Route } from '../routing/route.ts';
import { withFailedMeta } from './read.ts';

/** /v1/operator/usage. */
export const operatorRoutes = [
  { method: 'GET', path: '/v1/operator/usage', acl: acl.server('operator', 'read'), handle: usage },
] as const satisfies readonly Route[];

const LEVELS = { default: 'leader', consistent: 'consistent', stale: 'stale' } as const;

/** Consul answers its RPC type here, which includes the metadata of the read. */
async function usage(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  refuseNamespace(request);
  const { value, meta } = await withFailedMeta(deps.server.call('Operator.Usage', {}, readOptions(request)));
  const body = {
    Usage: {
      [request.datacenter]: {
        Services: value.Services,
        ServiceInstances: value.ServiceInstances,
        ConnectServiceInstances: value.ConnectServiceInstances,
        BillableServiceInstances: value.BillableServiceInstances,
        Nodes: value.Nodes,
      },
    },
    Index: meta.index,
    LastContact: Math.trunc(meta.lastContactMs),
    KnownLeader: meta.knownLeader,
    ConsistencyLevel: LEVELS[meta.consistency],
    NotModified: false,
    Backend: 0,
    ResultsFilteredByACLs: meta.resultsFilteredByAcls,
  };
  return jsonReply(encodeJson(body, request.indent), catalogMetaHeaders(meta));
}
