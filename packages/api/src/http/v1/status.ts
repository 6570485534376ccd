import type { ApiDeps } from '../deps.ts';
import { encodeJson } from '../reply/encode-json.ts';
import { jsonReply, type Reply } from '../reply/reply.ts';
import type { ApiRequest } from '../request/api-request.ts';
import { readOptions } from '../request/read-options.ts';
import { acl, type Route } from '../routing/route.ts';

/** /v1/status. */
export const statusRoutes = [
  { method: 'GET', path: '/v1/status/leader', acl: acl.none, handle: leader },
  { method: 'GET', path: '/v1/status/peers', acl: acl.none, handle: peers },
] as const satisfies readonly Route[];

async function leader(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const { value } = await deps.server.call('Status.Leader', {}, readOptions(request));
  return jsonReply(encodeJson(value, request.indent));
}

async function peers(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const { value } = await deps.server.call('Status.Peers', {}, readOptions(request));
  return jsonReply(encodeJson(value, request.indent));
}
