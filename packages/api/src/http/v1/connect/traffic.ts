import { adviseDuration, parseDuration, type TrafficQuery } from '@lictor/protocol/internal';
import type { ApiDeps } from '../../deps.ts';
import { badRequest } from '../../errors.ts';
import { jsonReply, metaHeaders, type Reply } from '../../reply/reply.ts';
import { encodeWithLists } from '../../reply/sliced-json.ts';
import type { ApiRequest } from '../../request/api-request.ts';
import { refuseNamespace } from '../../request/enterprise.ts';
import { readOptions } from '../../request/read-options.ts';
import { acl, type Route } from '../../routing/route.ts';

/** GET /v1/connect/traffic, Lictor's own endpoint: which services have called which. */
export const trafficRoutes = [
  { method: 'GET', path: '/v1/connect/traffic', acl: acl.server('service', 'read'), handle: list },
] as const satisfies readonly Route[];

async function list(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  refuseNamespace(request);
  const { value, meta } = await deps.server.call('Traffic.List', parseTrafficQuery(request), readOptions(request));
  return jsonReply(await encodeWithLists(value, request.indent), metaHeaders(meta));
}

export function parseWindowMs({ query }: ApiRequest, absent: string): number {
  const window = query.get('window') || absent;
  const windowMs = parseDuration(window);
  if (windowMs === undefined) throw badRequest(`Invalid window: ${adviseDuration(window)}`);
  return windowMs;
}

function parseTrafficQuery(request: ApiRequest): TrafficQuery {
  const { query } = request;
  return {
    windowMs: parseWindowMs(request, '1h'),
    service: query.get('service'),
    source: query.get('source'),
    destination: query.get('destination'),
    series: query.has('series'),
    instances: query.has('instances'),
  };
}
