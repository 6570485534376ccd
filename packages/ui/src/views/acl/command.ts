import { type Flags, formatCommand, withInput } from '../../text/shell.ts';
import { type AclObject, formatNode, formatService, type Grants, NOUNS, type Tab, type TemplatedPolicy } from './model.ts';

/** The flags of a command, and its standard input. */
interface Call {
  readonly flags: Flags;
  readonly input?: string;
}

/** A write of a form. It creates the object unless it has an `id`. */
export interface AclWrite {
  readonly tab: Tab;
  readonly id?: string | undefined;
  /** The whole object after the write, and the fields that the user has edited. */
  readonly body: AclObject;
  readonly changes: AclObject;
}

/** Formats the call of `lictor acl` that makes a write. Returns undefined for one that its flags cannot express. */
export function aclCommand(write: AclWrite, datacenter?: string): string | undefined {
  const call = { tokens: tokenCall, roles: roleCall, policies: policyCall }[write.tab](write);
  if (call === undefined) return undefined;
  const command = formatCommand(`acl ${NOUNS[write.tab]} ${write.id === undefined ? 'create' : 'update'}`, { datacenter, ...call.flags });
  return call.input === undefined ? command : withInput(call.input, command);
}

function tokenCall({ id, body, changes }: AclWrite): Call | undefined {
  if (id === undefined) {
    const flags = { description: body.Description || undefined, ...grantFlags(body), local: body.Local };
    return withTemplates({ ...flags, 'expires-ttl': body.ExpirationTTL || undefined }, body.TemplatedPolicies);
  }
  // The command keeps each list that no flag names, and empties one whose flag is empty.
  const lists = Object.entries(grantFlags(changes)).map(([flag, values]) => [flag, values?.length === 0 ? '' : values] as const);
  const flags = { 'accessor-id': id, description: changes.Description, ...Object.fromEntries(lists) };
  if (changes.TemplatedPolicies?.length === 0) return { flags: { ...flags, 'replace-templated-policy': '' } };
  return withTemplates(flags, changes.TemplatedPolicies, 'replace-');
}

function roleCall({ id, body }: AclWrite): Call | undefined {
  const flags = { ...namingFlags(id, body), ...grantFlags(body) };
  return withTemplates(flags, body.TemplatedPolicies, id === undefined ? '' : 'replace-');
}

function policyCall({ id, body }: AclWrite): Call {
  const flags = { ...namingFlags(id, body), 'valid-datacenter': body.Datacenters };
  return body.Rules ? { flags: { ...flags, rules: '-' }, input: body.Rules } : { flags };
}

/** An update of a role or policy states the whole object, because without `-no-merge` it could remove nothing. */
function namingFlags(id: string | undefined, { Name, Description }: AclObject): Flags {
  return { id, 'no-merge': id !== undefined, name: Name, description: Description || undefined };
}

function grantFlags({ Policies, Roles, ServiceIdentities, NodeIdentities }: Grants): Record<string, readonly string[] | undefined> {
  return {
    'policy-name': Policies?.map(({ Name }) => Name),
    'role-name': Roles?.map(({ Name }) => Name),
    'service-identity': ServiceIdentities?.map(formatService),
    'node-identity': NodeIdentities?.map(formatNode),
  };
}

/** Flags name one templated policy, and a file names several. Neither can limit one to some datacenters. */
function withTemplates(flags: Flags, policies: readonly TemplatedPolicy[] = [], prefix = ''): Call | undefined {
  const [first, second] = policies;
  if (first === undefined) return { flags };
  if (policies.some(({ Datacenters }) => Datacenters?.length)) return undefined;
  if (second === undefined) {
    const name = first.TemplateVariables?.name;
    return { flags: { ...flags, [`${prefix}templated-policy`]: first.TemplateName, var: name ? `name:${name}` : undefined } };
  }
  const blocks = policies.map(({ TemplateName, TemplateVariables }) => {
    const name = TemplateVariables?.name;
    return `TemplatedPolicy "${TemplateName}" {${name ? ` Name = "${name}" ` : ''}}\n`;
  });
  return { flags: { ...flags, [`${prefix}templated-policy-file`]: '-' }, input: blocks.join('') };
}
