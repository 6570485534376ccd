import { hash } from 'node:crypto';
import { POLICY_TEMPLATES, type PolicyTemplate, renderTemplate } from '@lictor/mesh/internal';
import { type AclPolicy, aclTemplateVariables } from '@lictor/protocol/internal';
import { badRequest } from '../../errors.ts';
import { type Reply, valueReply } from '../../reply/reply.ts';
import { type ApiRequest, requireSuffix } from '../../request/api-request.ts';
import { acl, type Route } from '../../routing/route.ts';
import { policyJson } from '../../serializers/acl.ts';
import { readAclBody } from './common.ts';

const ACL_READ = acl.local('acl', 'read', () => '');

/** /v1/acl/templated-policy. The templates are built in, so the agent answers by itself. */
export const aclTemplatedPolicyRoutes = [
  { method: 'GET', path: '/v1/acl/templated-policies', acl: ACL_READ, handle: list },
  { method: 'GET', path: '/v1/acl/templated-policy/name/', acl: ACL_READ, handle: read },
  { method: 'POST', path: '/v1/acl/templated-policy/preview/', acl: ACL_READ, handle: preview, isRead: true },
] as const satisfies readonly Route[];

function list(request: ApiRequest): Reply {
  const templates = [...POLICY_TEMPLATES].map(([name, template]) => [name, templateJson(template)]);
  return valueReply(request, Object.fromEntries(templates));
}

function read(request: ApiRequest): Reply {
  const template = POLICY_TEMPLATES.get(requireSuffix(request, 'templated policy Name'));
  if (template === undefined) throw badRequest(`Invalid templated policy Name: ${request.pathSuffix}`);
  return valueReply(request, templateJson(template));
}

async function preview(request: ApiRequest): Promise<Reply> {
  const template = POLICY_TEMPLATES.get(requireSuffix(request, 'templated policy Name'));
  if (template === undefined) throw badRequest(`templated policy ${JSON.stringify(request.pathSuffix)} does not exist`);
  const { name } = await readAclBody(request, aclTemplateVariables);
  const rules = renderTemplate(template, name);
  if (rules === '') throw badRequest(`validation error for templated policy: "${template.TemplateName}": ${nameFault(name)}`);
  return valueReply(request, policyJson(previewPolicy(template, rules)));
}

function nameFault(name: string): string {
  if (name === '') return 'name is required';
  return `${JSON.stringify(name)} is an invalid name. Only lowercase alphanumeric characters, '-' and '_' are allowed`;
}

function previewPolicy({ TemplateName }: PolicyTemplate, Rules: string): AclPolicy {
  const digest = hash('sha256', Rules, 'buffer');
  const ID = digest.toString('hex', 0, 16);
  const Description = `synthetic policy generated from templated policy: ${TemplateName}`;
  return {
    ID,
    Name: `synthetic-policy-${ID}`,
    Description,
    Rules,
    Datacenters: [],
    Hash: digest.toString('base64'),
    CreateIndex: 0,
    ModifyIndex: 0,
  };
}

function templateJson({ TemplateName, Schema, Template, Description }: PolicyTemplate): object {
  return { TemplateName, Schema, Template, Description };
}
