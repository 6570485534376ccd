import { aclAuthMethod, aclBindingRule } from '@lictor/protocol/internal';
import type { ApiDeps } from '../../deps.ts';
import { jsonReply, metaHeaders, type Reply, TRUE_REPLY, valueReply } from '../../reply/reply.ts';
import { type ApiRequest, requireSuffix } from '../../request/api-request.ts';
import { write } from '../../request/write.ts';
import { acl, type Route } from '../../routing/route.ts';
import { authMethodJson, bindingRuleJson, serializeAuthMethods, serializeBindingRules } from '../../serializers/acl.ts';
import { matchingSuffix, mustExist, readAcl, readAclBody } from './common.ts';

/** /v1/acl/auth-method and /v1/acl/binding-rule. */
export const aclAuthMethodRoutes = [
  { method: 'PUT', path: '/v1/acl/auth-method', acl: acl.server('acl', 'write'), handle: setMethod },
  { method: 'GET', path: '/v1/acl/auth-method/', acl: acl.server('acl', 'read'), handle: readMethod },
  { method: 'PUT', path: '/v1/acl/auth-method/', acl: acl.server('acl', 'write'), handle: setMethod },
  { method: 'DELETE', path: '/v1/acl/auth-method/', acl: acl.server('acl', 'write'), handle: deleteMethod },
  { method: 'GET', path: '/v1/acl/auth-methods', acl: acl.server('acl', 'read'), handle: listMethods },
  { method: 'PUT', path: '/v1/acl/binding-rule', acl: acl.server('acl', 'write'), handle: setRule },
  { method: 'GET', path: '/v1/acl/binding-rule/', acl: acl.server('acl', 'read'), handle: readRule },
  { method: 'PUT', path: '/v1/acl/binding-rule/', acl: acl.server('acl', 'write'), handle: setRule },
  { method: 'DELETE', path: '/v1/acl/binding-rule/', acl: acl.server('acl', 'write'), handle: deleteRule },
  { method: 'GET', path: '/v1/acl/binding-rules', acl: acl.server('acl', 'read'), handle: listRules },
] as const satisfies readonly Route[];

async function setMethod(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const sent = await readAclBody(request, aclAuthMethod, 'AuthMethod decoding failed');
  const Name = request.pathSuffix === '' ? sent.Name : matchingSuffix(request, sent.Name, 'AuthMethod Name');
  const stored = await write('ACL.AuthMethodSet', { ...sent, Name }, request, deps);
  return valueReply(request, authMethodJson(stored));
}

async function readMethod(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const { value, meta } = await readAcl('ACL.AuthMethodRead', { name: requireSuffix(request, 'auth method name') }, request, deps);
  return valueReply(request, authMethodJson(mustExist(value, 'auth method')), metaHeaders(meta));
}

async function deleteMethod(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  await write('ACL.AuthMethodDelete', { name: requireSuffix(request, 'auth method name') }, request, deps);
  return TRUE_REPLY;
}

async function listMethods(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const { value, meta } = await readAcl('ACL.AuthMethodList', {}, request, deps);
  return jsonReply(await serializeAuthMethods(value, request.indent), metaHeaders(meta));
}

async function setRule(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const sent = await readAclBody(request, aclBindingRule, 'BindingRule decoding failed');
  const ID = matchingSuffix(request, sent.ID, 'BindingRule ID');
  const stored = await write('ACL.BindingRuleSet', { ...sent, ID }, request, deps);
  return valueReply(request, bindingRuleJson(stored));
}

async function readRule(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const { value, meta } = await readAcl('ACL.BindingRuleRead', { id: requireSuffix(request, 'binding rule ID') }, request, deps);
  return valueReply(request, bindingRuleJson(mustExist(value, 'binding rule')), metaHeaders(meta));
}

async function deleteRule(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  await write('ACL.BindingRuleDelete', { id: requireSuffix(request, 'binding rule ID') }, request, deps);
  return TRUE_REPLY;
}

async function listRules(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const { value, meta } = await readAcl('ACL.BindingRuleList', { authMethod: request.query.get('authmethod') }, request, deps);
  return jsonReply(await serializeBindingRules(value, request.indent), metaHeaders(meta));
}
