import { parsePolicy } from '@lictor/mesh/internal';
import { type AclPolicy, aclPolicy, InputError } from '@lictor/protocol/internal';
import type { ApiDeps } from '../../deps.ts';
import { badRequest } from '../../errors.ts';
import { encodeJson } from '../../reply/encode-json.ts';
import { jsonReply, metaHeaders, type Reply, TRUE_REPLY } from '../../reply/reply.ts';
import type { ApiRequest } from '../../request/api-request.ts';
import { write } from '../../request/write.ts';
import { acl, type Route } from '../../routing/route.ts';
import { policyJson, serializePolicies } from '../../serializers/acl.ts';
import { matchingSuffix, mustExist, readAcl, readAclBody, requireSuffix } from './common.ts';

/** /v1/acl/policy. */
export const aclPolicyRoutes = [
  { method: 'PUT', path: '/v1/acl/policy', acl: acl.server('acl', 'write'), handle: set },
  { method: 'GET', path: '/v1/acl/policy/', acl: acl.server('acl', 'read'), handle: read },
  { method: 'PUT', path: '/v1/acl/policy/', acl: acl.server('acl', 'write'), handle: set },
  { method: 'DELETE', path: '/v1/acl/policy/', acl: acl.server('acl', 'write'), handle: remove },
  { method: 'GET', path: '/v1/acl/policy/name/', acl: acl.server('acl', 'read'), handle: readByName },
  { method: 'GET', path: '/v1/acl/policies', acl: acl.server('acl', 'read'), handle: list },
] as const satisfies readonly Route[];

async function set(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const sent = await readAclBody(request, aclPolicy, 'Policy decoding failed', ['Warnings']);
  if (request.pathSuffix === '' && sent.ID !== '') throw badRequest('Cannot specify the ID when creating a new policy');
  const ID = matchingSuffix(request, sent.ID, 'Policy ID');
  const stored = await write('ACL.PolicySet', { ...sent, ID }, request, deps);
  return jsonReply(encodeJson(withWarnings(stored), request.indent));
}

async function read(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const { value, meta } = await readAcl('ACL.PolicyRead', { id: requireSuffix(request, 'policy ID'), name: '' }, request, deps);
  return jsonReply(encodeJson(withWarnings(mustExist(value, 'policy')), request.indent), metaHeaders(meta));
}

async function readByName(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  // Consul's Go client escapes the slash of a name such as builtin/global-read-only twice.
  const name = requireSuffix(request, 'policy Name').replace(/%2f/i, '/');
  const { value, meta } = await readAcl('ACL.PolicyRead', { id: '', name }, request, deps);
  return jsonReply(encodeJson(withWarnings(mustExist(value, 'policy')), request.indent), metaHeaders(meta));
}

async function remove(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  await write('ACL.PolicyDelete', { id: requireSuffix(request, 'policy ID') }, request, deps);
  return TRUE_REPLY;
}

async function list(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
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
