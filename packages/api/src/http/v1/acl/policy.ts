import { parsePolicy, translateLegacyRules } from '@lictor/mesh/internal';
import { type AclPolicy, aclPolicy, aclRole, InputError } from '@lictor/protocol/internal';
import type { ApiDeps } from '../../deps.ts';
import { badRequest } from '../../errors.ts';
import { jsonReply, metaHeaders, type Reply, textReply, TRUE_REPLY, valueReply } from '../../reply/reply.ts';
import { type ApiRequest, requireSuffix } from '../../request/api-request.ts';
import { readBody } from '../../request/body.ts';
import { write } from '../../request/write.ts';
import { acl, type Route } from '../../routing/route.ts';
import { policyJson, roleJson, serializePolicies, serializeRoles } from '../../serializers/acl.ts';
import { matchingSuffix, mustExist, readAcl, readAclBody } from './common.ts';

const MAX_RULES_BYTES = 512 * 1024;

/** /v1/acl/policy, the roles that group policies, and the translation of legacy rules. */
export const aclPolicyRoutes = [
  { method: 'PUT', path: '/v1/acl/policy', acl: acl.server('acl', 'write'), handle: setPolicy },
  { method: 'GET', path: '/v1/acl/policy/', acl: acl.server('acl', 'read'), handle: readPolicy },
  { method: 'PUT', path: '/v1/acl/policy/', acl: acl.server('acl', 'write'), handle: setPolicy },
  { method: 'DELETE', path: '/v1/acl/policy/', acl: acl.server('acl', 'write'), handle: deletePolicy },
  { method: 'GET', path: '/v1/acl/policy/name/', acl: acl.server('acl', 'read'), handle: readPolicyByName },
  { method: 'GET', path: '/v1/acl/policies', acl: acl.server('acl', 'read'), handle: listPolicies },
  { method: 'PUT', path: '/v1/acl/role', acl: acl.server('acl', 'write'), handle: setRole },
  { method: 'GET', path: '/v1/acl/role/', acl: acl.server('acl', 'read'), handle: readRole },
  { method: 'PUT', path: '/v1/acl/role/', acl: acl.server('acl', 'write'), handle: setRole },
  { method: 'DELETE', path: '/v1/acl/role/', acl: acl.server('acl', 'write'), handle: deleteRole },
  { method: 'GET', path: '/v1/acl/role/name/', acl: acl.server('acl', 'read'), handle: readRoleByName },
  { method: 'GET', path: '/v1/acl/roles', acl: acl.server('acl', 'read'), handle: listRoles },
  { method: 'POST', path: '/v1/acl/rules/translate', acl: acl.local('acl', 'read', () => ''), handle: translate, isRead: true },
] as const satisfies readonly Route[];

async function setPolicy(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const sent = await readAclBody(request, aclPolicy, 'Policy decoding failed', ['Warnings']);
  if (request.pathSuffix === '' && sent.ID !== '') throw badRequest('Cannot specify the ID when creating a new policy');
  const ID = matchingSuffix(request, sent.ID, 'Policy ID');
  const stored = await write('ACL.PolicySet', { ...sent, ID }, request, deps);
  return valueReply(request, withWarnings(stored));
}

async function readPolicy(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const { value, meta } = await readAcl('ACL.PolicyRead', { id: requireSuffix(request, 'policy ID'), name: '' }, request, deps);
  return valueReply(request, withWarnings(mustExist(value, 'policy')), metaHeaders(meta));
}

async function readPolicyByName(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  // Consul's Go client escapes the slash of a name such as builtin/global-read-only twice.
  const name = requireSuffix(request, 'policy Name').replace(/%2f/i, '/');
  const { value, meta } = await readAcl('ACL.PolicyRead', { id: '', name }, request, deps);
  return valueReply(request, withWarnings(mustExist(value, 'policy')), metaHeaders(meta));
}

async function deletePolicy(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  await write('ACL.PolicyDelete', { id: requireSuffix(request, 'policy ID') }, request, deps);
  return TRUE_REPLY;
}

async function listPolicies(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const { value, meta } = await readAcl('ACL.PolicyList', {}, request, deps);
  return jsonReply(await serializePolicies(value, request.indent), metaHeaders(meta));
}

/** Adds Lictor's own field `Warnings` to a policy that has parts which are skipped. */
function withWarnings(policy: AclPolicy): unknown {
  const Warnings = warningsOf(policy.Rules);
  return Warnings.length === 0 ? policyJson(policy) : { ...(policyJson(policy) as object), Warnings };
}

function warningsOf(rules: string): readonly string[] {
  try {
    return parsePolicy(rules).warnings;
  } catch (error) {
    // A later version may have stored rules that this agent cannot read. The policy must stay readable, so that it can be mended.
    if (error instanceof InputError) return [error.detail];
    throw error;
  }
}

async function setRole(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const sent = await readAclBody(request, aclRole, 'Role decoding failed');
  const ID = matchingSuffix(request, sent.ID, 'Role ID');
  const stored = await write('ACL.RoleSet', { ...sent, ID }, request, deps);
  return valueReply(request, roleJson(stored));
}

async function readRole(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const { value, meta } = await readAcl('ACL.RoleRead', { id: requireSuffix(request, 'role ID'), name: '' }, request, deps);
  return valueReply(request, roleJson(mustExist(value, 'role')), metaHeaders(meta));
}

async function readRoleByName(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const { value, meta } = await readAcl('ACL.RoleRead', { id: '', name: requireSuffix(request, 'role Name') }, request, deps);
  return valueReply(request, roleJson(mustExist(value, 'role')), metaHeaders(meta));
}

async function deleteRole(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  await write('ACL.RoleDelete', { id: requireSuffix(request, 'role ID') }, request, deps);
  return TRUE_REPLY;
}

async function listRoles(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const { value, meta } = await readAcl('ACL.RoleList', { policy: request.query.get('policy') }, request, deps);
  return jsonReply(await serializeRoles(value, request.indent), metaHeaders(meta));
}

async function translate(request: ApiRequest): Promise<Reply> {
  const rules = await readBody(request.message, MAX_RULES_BYTES);
  try {
    return textReply(200, translateLegacyRules(rules.toString()));
  } catch (error) {
    throw error instanceof InputError ? badRequest(`Failed to parse ACL rules: ${error.detail}`) : error;
  }
}
