import { LictorError, schema, Secret } from '@lictor/protocol/internal';
import type { AgentTokenKind, ApiDeps } from '../../deps.ts';
import { EMPTY_REPLY, type Reply } from '../../reply/reply.ts';
import type { ApiRequest } from '../../request/api-request.ts';
import { readJsonBody } from '../../request/json-body.ts';
import { acl, type Route } from '../../routing/route.ts';

/** PUT /v1/agent/token/:type. */
export const agentTokenRoutes = [
  { method: 'PUT', path: '/v1/agent/token/', acl: acl.agent('write'), handle: setToken },
] as const satisfies readonly Route[];

/** Token names by the name in the path, including those of older versions of Consul. */
const KINDS: ReadonlyMap<string, AgentTokenKind> = new Map([
  ['default', 'default'],
  ['acl_token', 'default'],
  ['agent', 'agent'],
  ['acl_agent_token', 'agent'],
  ['agent_recovery', 'agentRecovery'],
  ['agent_master', 'agentRecovery'],
  ['acl_agent_master_token', 'agentRecovery'],
  ['replication', 'replication'],
  ['acl_replication_token', 'replication'],
  ['config_file_service_registration', 'configFileRegistration'],
  ['dns', 'dns'],
  ['dns_token', 'dns'],
]);

const tokenBody = schema.object({ Token: schema.string() });

async function setToken(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  if (!request.config.aclEnabled) throw new LictorError('acl-disabled', 'ACL support disabled');
  const { Token } = await readJsonBody(request, tokenBody, { goStruct: 'AgentToken' });
  const kind = KINDS.get(request.pathSuffix);
  if (kind === undefined) throw new LictorError('not-found', `Token ${JSON.stringify(request.pathSuffix)} is unknown`);
  await deps.tokens.set(kind, new Secret(Token));
  deps.logger.info("Updated agent's ACL token", { kind: request.pathSuffix });
  return EMPTY_REPLY;
}
