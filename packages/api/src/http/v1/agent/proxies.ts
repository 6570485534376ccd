import { mapInSteps } from '@lictor/base';
import { SliceQueue } from '@lictor/base/system';
import { representedBy } from '@lictor/mesh/internal';
import { blankReport } from '../../../proxy-streams/report.ts';
import type { ApiDeps } from '../../deps.ts';
import { encodeJson } from '../../reply/encode-json.ts';
import { jsonReply, type Reply } from '../../reply/reply.ts';
import type { ApiRequest } from '../../request/api-request.ts';
import { acl, type Route } from '../../routing/route.ts';
import { readableItems } from './filtered.ts';
import { hiddenHeader } from './hidden-header.ts';

/**
 * GET /v1/agent/lictor/proxies, Lictor's own endpoint. Errors quote a proxy's configuration, so reading its report needs the same
 * permission as running the proxy.
 */
export const agentProxiesRoutes = [
  { method: 'GET', path: '/v1/agent/lictor/proxies', acl: acl.items('service', 'write'), handle: list },
] as const satisfies readonly Route[];

async function list(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const Node = request.config.nodeName;
  const reports = await new SliceQueue(deps.clock).runNow(mapInSteps(Array.from(deps.proxyStreams), (report) => report()));
  const connected = new Set(reports.filter((report) => report.Node === Node).map(({ ProxyID }) => ProxyID));
  for (const proxy of deps.services.list().values()) {
    if (proxy.Kind === '' || connected.has(proxy.ID)) continue;
    reports.push(blankReport({ ProxyID: proxy.ID, Node, Service: representedBy(proxy), Stream: null }));
  }
  const { items, headers } = await readableItems(
    reports,
    (authorizer, { Service }) => authorizer.allows('service', Service, 'write'),
    request,
    deps,
  );
  return jsonReply(encodeJson(items, request.indent), [...headers, ...(await hiddenHeader(request, deps, 'service', 'write'))]);
}
