import type { ApiDeps } from '../../deps.ts';
import { encodeJson } from '../../reply/encode-json.ts';
import { jsonReply, type Reply } from '../../reply/reply.ts';
import type { ApiRequest } from '../../request/api-request.ts';
import { readOptions } from '../../request/read-options.ts';
import { acl, type Route } from '../../routing/route.ts';

/** /v1/acl/replication. */
export const aclReplicationRoutes = [
  { method: 'GET', path: '/v1/acl/replication', acl: acl.none, handle: status },
] as const satisfies readonly Route[];

async function status(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const { value } = await deps.server.call('ACL.ReplicationStatus', {}, readOptions(request));
  return jsonReply(encodeJson(value, request.indent));
}
