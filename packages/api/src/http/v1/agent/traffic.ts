import { authorizeReport, validateTrafficReport, withInstance } from '@lictor/mesh/internal';
import { LictorError, trafficReport } from '@lictor/protocol/internal';
import type { ApiDeps } from '../../deps.ts';
import { EMPTY_REPLY, type Reply } from '../../reply/reply.ts';
import type { ApiRequest } from '../../request/api-request.ts';
import { readJsonBody } from '../../request/json-body.ts';
import { withPermissions } from '../../routing/authorize.ts';
import { acl, type Route } from '../../routing/route.ts';

const MAX_BODY_BYTES = 512 * 1024;

/**
 * POST /v1/agent/lictor/traffic, Lictor's own endpoint, by which a destination reports its callers. It is logged like a read, because it is
 * so frequent.
 */
export const agentTrafficRoutes = [
  { method: 'POST', path: '/v1/agent/lictor/traffic', acl: acl.items('service', 'write'), handle: takeReport, isRead: true },
] as const satisfies readonly Route[];

async function takeReport(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const report = await readJsonBody(request, trafficReport, { limitBytes: MAX_BODY_BYTES, allowUnknownKeys: true });
  validateTrafficReport(report);
  await withPermissions(request, deps, (authorizer) => authorizeReport(authorizer, report));
  const meter = deps.traffic.meterOf(request.token);
  if (meter === undefined) throw new LictorError('rate-limited', 'This agent takes no more traffic reports for now');
  meter.add(withInstance(report, { Node: request.config.nodeName }));
  return EMPTY_REPLY;
}
