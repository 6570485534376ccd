import { adviseDuration, type ObservedTraffic, parseDuration, type TrafficQuery } from '@lictor/protocol';
import type { ApiDeps } from '../../deps.ts';
import { badRequest } from '../../errors.ts';
import { encodeJson } from '../../reply/encode-json.ts';
import { jsonReply, metaHeaders, type Reply } from '../../reply/reply.ts';
import { encodeList } from '../../reply/sliced-json.ts';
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
  return jsonReply(await encodeTraffic(value, request.indent), metaHeaders(meta));
}

function parseTrafficQuery({ query }: ApiRequest): TrafficQuery {
  const window = query.get('window') || '1h';
  const windowMs = parseDuration(window);
  if (windowMs === undefined) throw badRequest(`Invalid window: ${adviseDuration(window)}`);
  return {
    windowMs,
    service: query.get('service'),
    source: query.get('source'),
    destination: query.get('destination'),
    series: query.has('series'),
  };
}

/** The edges can be megabytes, so they are encoded in slices and put in the place of an empty list. */
async function encodeTraffic(traffic: ObservedTraffic, indent: boolean): Promise<Buffer> {
  const [before = '', after = ''] = encodeJson({ ...traffic, Edges: [] }, indent).split('[]');
  const edges = await encodeList(traffic.Edges, (edge) => edge, indent);
  return Buffer.concat([before, edges, after].map((part) => (typeof part === 'string' ? Buffer.from(part) : part)));
}
