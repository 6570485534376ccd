import type { RpcValue } from '@lictor/protocol/internal';
import type { ApiDeps } from '../deps.ts';
import { encodeJson } from '../reply/encode-json.ts';
import { catalogMetaHeaders, jsonReply, type Reply } from '../reply/reply.ts';
import type { ApiRequest } from '../request/api-request.ts';
import { refuseNamespace } from '../request/enterprise.ts';
import { readOptions } from '../request/read-options.ts';
import { acl, type Route } from '../routing/route.ts';
import { queryMetaJson } from '../serializers/query-meta.ts';
import { withFailedMeta } from './read.ts';

/** /v1/operator/usage. */
export const operatorRoutes = [
  { method: 'GET', path: '/v1/operator/usage', acl: acl.server('operator', 'read'), handle: usage },
] as const satisfies readonly Route[];

type Usage = RpcValue<'Operator.Usage'>;

/** With `?global`, the other datacenters are counted after the request's own has answered, which alone can block. */
async function usage(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  refuseNamespace(request);
  const { value, meta } = await withFailedMeta(deps.server.call('Operator.Usage', {}, readOptions(request)));
  const others = request.query.has('global') ? await usageOfOthers(request, deps) : [];
  const counts = [[request.datacenter, value] as const, ...others].toSorted(([a], [b]) => (a < b ? -1 : 1));
  const body = { Usage: Object.fromEntries(counts.map(([datacenter, each]) => [datacenter, usageJson(each)])), ...queryMetaJson(meta) };
  return jsonReply(encodeJson(body, request.indent), catalogMetaHeaders(meta));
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
