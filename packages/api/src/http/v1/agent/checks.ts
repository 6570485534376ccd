import { agentCheckFilterType } from '@lictor/mesh/internal';
import { checkDefinition, LictorError, schema } from '@lictor/protocol/internal';
import type { CheckUpdateStatus } from '../../../contracts/index.ts';
import type { ApiDeps } from '../../deps.ts';
import { badRequest } from '../../errors.ts';
import { EMPTY_REPLY, type Reply, valueReply } from '../../reply/reply.ts';
import type { ApiRequest } from '../../request/api-request.ts';
import { refuseNamespace } from '../../request/enterprise.ts';
import { readJsonBody } from '../../request/json-body.ts';
import { withPermissions } from '../../routing/authorize.ts';
import { acl, type Handler, type Route } from '../../routing/route.ts';
import { agentCheckJson } from '../../serializers/check.ts';
import { filterItems } from './filtered.ts';
import { requireCheckIds, requireCheckWrite } from './registration-access.ts';
import { registrationToken } from './service.ts';

/** The agent's own checks. ACL rules apply to the check's service, or to the node for checks without one. */
export const agentChecksRoutes = [
  { method: 'GET', path: '/v1/agent/checks', acl: acl.items('node', 'read'), handle: list },
  { method: 'PUT', path: '/v1/agent/check/register', acl: acl.items('node', 'write'), handle: register },
  { method: 'PUT', path: '/v1/agent/check/deregister/', acl: acl.items('node', 'write'), handle: deregister },
  { method: 'PUT', path: '/v1/agent/check/pass/', acl: acl.items('node', 'write'), handle: updateTo('passing') },
  { method: 'PUT', path: '/v1/agent/check/warn/', acl: acl.items('node', 'write'), handle: updateTo('warning') },
  { method: 'PUT', path: '/v1/agent/check/fail/', acl: acl.items('node', 'write'), handle: updateTo('critical') },
  { method: 'PUT', path: '/v1/agent/check/update/', acl: acl.items('node', 'write'), handle: updateFromBody },
] as const satisfies readonly Route[];

async function list(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  refuseNamespace(request);
  const { nodeName } = request.config;
  const checks = [...deps.checks.list().values()].sort((a, b) => (a.CheckID < b.CheckID ? -1 : 1));
  const { items, headers } = await filterItems(
    checks,
    (authorizer, check) =>
      check.ServiceName === '' ? authorizer.allows('node', nodeName, 'read') : authorizer.allows('service', check.ServiceName, 'read'),
    agentCheckFilterType,
    request,
    deps,
  );
  const body = Object.fromEntries(items.map((check) => [check.CheckID, agentCheckJson(check)]));
  return valueReply(request, body, headers);
}

async function register(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  refuseNamespace(request);
  const definition = await readJsonBody(request, checkDefinition, { goStruct: '.Alias', ignoredKeys: ['Namespace', 'Partition'] });
  await withPermissions(request, deps, (authorizer) => {
    const serviceName = definition.ServiceID === '' ? '' : deps.services.get(definition.ServiceID)?.Service;
    // The registration itself refuses an unknown service.
    if (request.config.aclEnabled && serviceName !== undefined) {
      requireCheckWrite(authorizer, serviceName, deps);
      requireCheckIds(authorizer, [definition.CheckID || definition.ID || definition.Name], deps);
    }
    return deps.checks.register(definition, { token: registrationToken(definition.Token, request), source: 'api' });
  });
  await deps.synced();
  return EMPTY_REPLY;
}

async function deregister(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  refuseNamespace(request);
  await changeKnown(request, deps, () => deps.checks.deregister(request.pathSuffix));
  await deps.synced();
  return EMPTY_REPLY;
}

function updateTo(status: CheckUpdateStatus): Handler {
  return (request, deps) => update(request, deps, status);
}

async function update(request: ApiRequest, deps: ApiDeps, status: CheckUpdateStatus, output?: string): Promise<Reply> {
  refuseNamespace(request);
  await changeKnown(request, deps, () => deps.checks.updateTtl(request.pathSuffix, status, output ?? request.query.get('note')));
  await deps.synced();
  return EMPTY_REPLY;
}

const checkUpdate = schema.object({ Status: schema.string(), Output: schema.string() });

async function updateFromBody(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const { Status: status, Output } = await readJsonBody(request, checkUpdate, { goStruct: 'checkUpdate' });
  if (status !== 'passing' && status !== 'warning' && status !== 'critical') throw badRequest(`Invalid check status: '${status}'`);
  return update(request, deps, status, Output);
}

/** Changes the check that the path names, when it exists and the token may write it. */
function changeKnown(request: ApiRequest, deps: ApiDeps, change: () => void | Promise<void>): Promise<void> {
  return withPermissions(request, deps, (authorizer) => {
    const check = deps.checks.get(request.pathSuffix);
    if (check === undefined) {
      const text = `Unknown check ID ${JSON.stringify(request.pathSuffix)}. Ensure that the check ID is passed, not the check name.`;
      throw new LictorError('not-found', text);
    }
    requireCheckWrite(authorizer, check.ServiceName, deps);
    return change();
  });
}
