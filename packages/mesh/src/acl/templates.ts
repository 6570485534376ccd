import type { AclGrants, AclRuleSource } from '@lictor/protocol/internal';

/** A built-in policy, some with a name to fill in. Names, ids and rules are Consul's. */
export interface PolicyTemplate {
  readonly TemplateName: string;
  readonly TemplateID: string;
  /** The JSON schema of the variables; empty for a template without any. */
  readonly Schema: string;
  readonly Template: string;
  readonly Description: string;
}

const NAME = '{{.Name}}';
const NAME_SCHEMA = JSON.stringify(
  { type: 'object', properties: { name: { type: 'string', minLength: 1 } }, required: ['name'] },
  null,
  '\t',
);

const own = (resource: string, suffix = ''): string => `${resource} "${NAME}${suffix}" {\n\tpolicy = "write"\n}`;
const all = (resource: string, level = 'read'): string => `${resource}_prefix "" {\n\tpolicy = "${level}"\n}`;

function template(name: string, id: number, description: string, rules: readonly string[]): PolicyTemplate {
  const text = `\n${rules.join('\n')}`;
  const Schema = text.includes(NAME) ? NAME_SCHEMA : '';
  return {
    TemplateName: `builtin/${name}`,
    TemplateID: `00000000-0000-0000-0000-00000000000${id}`,
    Schema,
    Template: text,
    Description: description,
  };
}

const SERVICE = template('service', 3, 'Lets a service and its sidecar register themselves and find other services.', [
  own('service'),
  own('service', '-sidecar-proxy'),
  all('service'),
  all('node'),
]);
const NODE = template('node', 4, 'Lets an agent keep its node in the catalog.', [own('node'), all('service')]);

/** The built-in templates by name, in alphabetical order. */
export const POLICY_TEMPLATES: ReadonlyMap<string, PolicyTemplate> = new Map(
  [
    template('api-gateway', 8, 'Lets an API gateway register itself and read its routes and their services.', [
      'mesh = "read"',
      all('node'),
      all('service'),
      own('service'),
    ]),
    template('dns', 5, 'Lets DNS answer for all nodes, services and prepared queries.', [all('node'), all('service'), all('query')]),
    NODE,
    template('nomad-client', 9, 'Lets a Nomad client register services and read keys.', [
      all('agent'),
      all('node'),
      all('service', 'write'),
      all('key'),
    ]),
    template('nomad-server', 6, 'Lets a Nomad server register services and manage tokens.', [
      'acl = "write"',
      all('agent'),
      all('node'),
      all('service', 'write'),
    ]),
    SERVICE,
  ].map((each) => [each.TemplateName, each]),
);

/** Whether a service or node identity, or the variable of a template, may have this name. */
export function isIdentityName(name: string): boolean {
  return name.length <= 256 && /^[a-z0-9](?:[a-z0-9_-]*[a-z0-9])?$/.test(name);
}

/**
 * Whether `auto_config` accepts this name of a node. Host names have dots and capitals, so the identities that it issues may have them, as in
 * Consul. Such a name can neither end a string nor begin an operator, in rules or in filters (CVE-2021-41803).
 */
export function isHostLikeName(name: string): boolean {
  return /^[\w.-]{1,128}$/.test(name);
}

/** Returns the rules of a template. They are empty for a name that could change their meaning. */
export function renderTemplate({ TemplateID, Template: text, Schema }: PolicyTemplate, name: string): string {
  const isSafe = Schema === '' || isIdentityName(name) || (TemplateID === NODE.TemplateID && isHostLikeName(name));
  return isSafe ? text.replaceAll(NAME, name) : '';
}

/** The rules that an identity or a templated policy stands for. */
export interface SyntheticPolicy extends AclRuleSource {
  readonly templateName: string;
  /** The datacenters in which the rules apply; empty for all. */
  readonly datacenters: readonly string[];
}

/** The identities and templated policies of a token or a role as rules. */
export function syntheticPolicies({ ServiceIdentities, NodeIdentities, TemplatedPolicies }: AclGrants): SyntheticPolicy[] {
  return [
    ...ServiceIdentities.map(({ ServiceName: name, Datacenters }) => synthesize(`service identity "${name}"`, SERVICE, name, Datacenters)),
    ...NodeIdentities.map(({ NodeName: name, Datacenter }) => synthesize(`node identity "${name}"`, NODE, name, [Datacenter])),
    ...TemplatedPolicies.flatMap(({ TemplateName, TemplateVariables, Datacenters }) => {
      const found = POLICY_TEMPLATES.get(TemplateName);
      return found === undefined ? [] : synthesize(`templated policy "${TemplateName}"`, found, TemplateVariables?.name ?? '', Datacenters);
    }),
  ];
}

function synthesize(origin: string, from: PolicyTemplate, name: string, datacenters: readonly string[]): SyntheticPolicy {
  return { origin, rules: renderTemplate(from, name), templateName: from.TemplateName, datacenters };
}

/** The rules of the built-in policies `global-management` (write) and `builtin/global-read-only` (read). */
export function globalRules(level: 'read' | 'write'): string {
  const whole = (resource: string): string => `${resource} = "${level}"`;
  const named = (resource: string): string => all(resource, level);
  const services = `service_prefix "" {\n\tpolicy = "${level}"\n\tintentions = "${level}"\n}`;
  const rules = [whole('acl'), named('agent'), named('event'), named('key'), whole('keyring'), named('node'), whole('operator')];
  return ['', ...rules, whole('mesh'), whole('peering'), named('query'), services, named('session')].join('\n');
}
