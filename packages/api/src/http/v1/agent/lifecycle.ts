import { agentMemberFilterType } from '@lictor/mesh/internal';
import { LictorError } from '@lictor/protocol/internal';
import type { ApiDeps } from '../../deps.ts';
import { badRequest } from '../../errors.ts';
import { EMPTY_REPLY, type Reply, valueReply } from '../../reply/reply.ts';
import type { ApiRequest } from '../../request/api-request.ts';
import { refusePartition } from '../../request/enterprise.ts';
import { acl, type Route } from '../../routing/route.ts';
import { filterItems, hiddenHeader } from './filtered.ts';
import { parseEnable } from './service.ts';

/** The members, joining, leaving, reloading and maintenance. */
export const agentLifecycleRoutes = [
  { method: 'PUT', path: '/v1/agent/join/', acl: acl.agent('write'), handle: join },
  { method: 'PUT', path: '/v1/agent/leave', acl: acl.agent('write'), handle: leave },
  { method: 'PUT', path: '/v1/agent/force-leave/', acl: acl.operator('write'), handle: forceLeave },
  { method: 'PUT', path: '/v1/agent/reload', acl: acl.agent('write'), handle: reload },
  { method: 'PUT', path: '/v1/agent/maintenance', acl: acl.node('write'), handle: maintenance },
  { method: 'GET', path: '/v1/agent/members', acl: acl.items('node', 'read'), handle: members },
] as const satisfies readonly Route[];

async function join(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  refusePartition(request);
  await deps.membership.join(request.pathSuffix, request.query.get('wan') !== '');
  return EMPTY_REPLY;
}

async function leave(_request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  await deps.lifecycle.leave();
  return EMPTY_REPLY;
}

async function forceLeave(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  refusePartition(request);
  await deps.membership.forceLeave(request.pathSuffix, { prune: request.query.has('prune'), wan: request.query.has('wan') });
  return EMPTY_REPLY;
}

async function reload(_request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  await deps.lifecycle.reload();
  const ignored = deps.lifecycle.ignoredKeys();
  // The keys are in a header, because Consul's clients expect an empty body.
  return ignored.length === 0 ? EMPTY_REPLY : { ...EMPTY_REPLY, headers: ['X-Lictor-Ignored-Keys', ignored.join(', ')] };
}

async function maintenance(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const enable = parseEnable(request);
  deps.services.setNodeMaintenance(enable, request.query.get('reason'), request.token);
  await deps.synced();
  return EMPTY_REPLY;
}

async function members(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const wan = request.query.get('wan') !== '';
  const segment = request.query.get('segment');
  if (wan && segment !== '' && segment !== '_all') throw badRequest('Cannot provide a segment with wan=true');
  refusePartition(request);
  if (segment !== '' && segment !== '_all')
    throw new LictorError('rejected', 'Network segments are not supported in this version of Consul');
  const { items, headers } = await filterItems(
    deps.membership.members(wan),
    (authorizer, member) => authorizer.allows('node', member.Name, 'read'),
    agentMemberFilterType,
    request,
    deps,
  );
  return valueReply(request, items, [...headers, ...(await hiddenHeader(request, deps, 'node', 'read'))]);
}
