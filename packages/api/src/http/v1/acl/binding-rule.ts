import { aclBindingRule } from '@lictor/protocol/internal';
import type { ApiDeps } from '../../deps.ts';
import { encodeJson } from '../../reply/encode-json.ts';
import { jsonReply, metaHeaders, type Reply, TRUE_REPLY } from '../../reply/reply.ts';
import type { ApiRequest } from '../../request/api-request.ts';
import { write } from '../../request/write.ts';
import { acl, type Route } from '../../routing/route.ts';
import { bindingRuleJson, serializeBindingRules } from '../../serializers/acl.ts';
import { matchingSuffix, mustExist, readAcl, readAclBody, requireSuffix } from './common.ts';

/** /v1/acl/binding-rule. */
export const aclBindingRuleRoutes = [
  { method: 'PUT', path: '/v1/acl/binding-rule', acl: acl.server('acl', 'write'), handle: set },
  { method: 'GET', path: '/v1/acl/binding-rule/', acl: acl.server('acl', 'read'), handle: read },
  { method: 'PUT', path: '/v1/acl/binding-rule/', acl: acl.server('acl', 'write'), handle: set },
  { method: 'DELETE', path: '/v1/acl/binding-rule/', acl: acl.server('acl', 'write'), handle: remove },
  { method: 'GET', path: '/v1/acl/binding-rules', acl: acl.server('acl', 'read'), handle: list },
] as const satisfies readonly Route[];

async function set(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const sent = await readAclBody(request, aclBindingRule, 'BindingRule decoding failed');
  const ID = matchingSuffix(request, sent.ID, 'BindingRule ID');
  const stored = await write('ACL.BindingRuleSet', { ...sent, ID }, request, deps);
  return jsonReply(encodeJson(bindingRuleJson(stored), request.indent));
}

async function read(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const { value, meta } = await readAcl('ACL.BindingRuleRead', { id: requireSuffix(request, 'binding rule ID') }, request, deps);
  return jsonReply(encodeJson(bindingRuleJson(mustExist(value, 'binding rule')), request.indent), metaHeaders(meta));
}

async function remove(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  await write('ACL.BindingRuleDelete', { id: requireSuffix(request, 'binding rule ID') }, request, deps);
  return TRUE_REPLY;
}

async function list(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const { value, meta } = await readAcl('ACL.BindingRuleList', { authMethod: request.query.get('authmethod') }, request, deps);
  return jsonReply(await serializeBindingRules(value, request.indent), metaHeaders(meta));
}
