import { diagnose } from '@lictor/mesh/internal';
import type { ApiDeps } from '../../../deps.ts';
import { encodeJson } from '../../../reply/encode-json.ts';
import { jsonReply, type Reply } from '../../../reply/reply.ts';
import type { ApiRequest } from '../../../request/api-request.ts';
import { acl, type Route } from '../../../routing/route.ts';
import { gatherFacts } from './gather.ts';

/** GET /v1/agent/lictor/doctor, Lictor's own endpoint. Each check has its own permissions, and says so when the token lacks one. */
export const agentDoctorRoutes = [
  { method: 'GET', path: '/v1/agent/lictor/doctor', acl: acl.items('operator', 'read'), handle: doctor },
] as const satisfies readonly Route[];

async function doctor(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  return jsonReply(encodeJson(diagnose(await gatherFacts(request, deps)), request.indent));
}
