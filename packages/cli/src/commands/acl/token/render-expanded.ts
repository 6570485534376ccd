import { POLICY_TEMPLATES, renderTemplate } from '@lictor/mesh/internal';
import type { AclLink } from '@lictor/protocol/internal';
import type { ExpandedToken } from '@lictor/sdk';
import { describeNodeIdentity, describeServiceIdentity, type Grants, indented, section, templateDetails } from '../shared/output.ts';
import { tokenFields } from './render.ts';

const TAB = '\t';

/** Formats a token with the rules of all its policies, roles and identities, and the agent's default policy and down policy. */
export function renderExpandedToken(token: ExpandedToken, showsMeta: boolean): string[] {
  return [
    ...tokenFields(token, showsMeta),
    ...expandGrants(token, token),
    '=== End of Authorizer Layer 0: Token ===',
    '=== Start of Authorizer Layer 2: Agent Configuration Defaults (Inherited) ===',
    'Description: The settings of the agent that resolved the token. Those of other agents may differ.',
    `Resolved By Agent: ${JSON.stringify(token.ResolvedByAgent)}`,
    '',
    ...entry(`Default Policy: ${token.AgentACLDefaultPolicy}`, ['Description: Decides when no rule matches (acl.default_policy).', '']),
    ...entry(`Down Policy: ${token.AgentACLDownPolicy}`, [
      'Description: Decides when the servers that know the token do not answer (acl.down_policy).',
      '',
    ]),
    '',
  ];
}

function expandGrants(grants: Grants, token: ExpandedToken): string[] {
  const policies = linked(grants.Policies, token.ExpandedPolicies).map(({ Name, ID, Description, Rules }) =>
    entry(`Policy Name: ${Name}`, [`ID: ${ID}`, ...ruleLines(Description, Rules)]),
  );
  const services = grants.ServiceIdentities?.map((each) =>
    entry(`Name: ${describeServiceIdentity(each)}`, templateRules('builtin/service', each.ServiceName)),
  );
  const nodes = grants.NodeIdentities?.map((each) =>
    entry(`Name: ${describeNodeIdentity(each)}`, templateRules('builtin/node', each.NodeName)),
  );
  const templates = grants.TemplatedPolicies?.map((each) =>
    entry(each.TemplateName, [...templateDetails(each), ...templateRules(each.TemplateName, each.TemplateVariables?.name)]),
  );
  const roles = linked(grants.Roles, token.ExpandedRoles).map((role) =>
    entry(`Role Name: ${role.Name}`, [`ID: ${role.ID}`, `Description: ${role.Description}`, ...expandGrants(role, token)]),
  );
  const sections = {
    Policies: policies,
    'Service Identities': services,
    'Node Identities': nodes,
    'Templated Policies': templates,
    Roles: roles,
  };
  return Object.entries(sections).flatMap(([title, entries = []]) => section(title, entries.flat(), TAB));
}

function linked<T extends AclLink>(links: readonly AclLink[] | undefined, targets: readonly T[] | null): T[] {
  return links?.flatMap(({ ID }) => targets?.find((target) => target.ID === ID) ?? []) ?? [];
}

function entry(title: string, lines: readonly string[]): string[] {
  return [title, ...indented(lines, TAB)];
}

function templateRules(templateName: string, name = ''): string[] {
  const template = POLICY_TEMPLATES.get(templateName);
  const rules =
    template === undefined ? '# This version of the command does not know the template.' : renderTemplate(template, name).trim();
  return ruleLines(`synthetic policy generated from templated policy: ${templateName}`, rules);
}

function ruleLines(description: string, rules: string): string[] {
  return [`Description: ${description}`, ...section('Rules', rules.split('\n'), TAB), ''];
}
