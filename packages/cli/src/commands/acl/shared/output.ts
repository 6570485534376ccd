import { Buffer } from 'node:buffer';
import { isObject } from '@lictor/base';
import type { AclLink } from '@lictor/protocol/internal';
import type { ApiGrants, ApiToken, NodeIdentity, ServiceIdentity, TemplatedPolicy } from '@lictor/sdk';
import { stringifyJson } from '@lictor/sdk/internal';
import { booleanFlag, type Flag, FlagError, formatFlag } from '../../../framework/flags.ts';
import { type Io, print } from '../../../framework/io.ts';
import { sortMaps } from '../../../text/go-maps.ts';

/**
 * The format is validated while the flags are parsed. A misspelling that was noticed after the request would lose the secret of a new
 * token.
 */
const format: Flag<string> = {
  ...formatFlag,
  parse: (text) => {
    if (text !== 'pretty' && text !== 'json') throw new FlagError(`Unknown format: ${text}`);
    return text;
  },
};
export const formatFlags = { format };
export const outputFlags = { format, meta: booleanFlag('Also show the Raft indexes, and the hash if there is one.') };

/** A label with its value. It is not printed when the value is undefined. */
export type Field = readonly [label: string, value: string | number | boolean | undefined];

/** The width of the labels in most outputs, in characters. */
const LABEL_WIDTH = 14;

export type Grants = ApiGrants & Pick<ApiToken, 'Roles'>;

/** Prints a result in the format that the flags select. */
export function show<T>(
  { io, flags }: { readonly io: Io; readonly flags: { readonly format: string; readonly meta?: boolean } },
  value: T,
  pretty: (value: T, showsMeta: boolean) => readonly string[],
): void {
  const text = flags.format === 'json' ? stringifyJson(asGoClient(sortMaps(value)), '    ') : pretty(value, flags.meta ?? false).join('\n');
  if (text !== '') print(io, text);
}

export function fieldLines(fields: readonly Field[], width = LABEL_WIDTH): string[] {
  return fields.flatMap(([label, value]) => (value === undefined ? [] : `${label}:`.padEnd(width) + String(value)));
}

export function metaFields(
  item: { readonly Hash?: string; readonly CreateIndex: number; readonly ModifyIndex: number },
  showsMeta: boolean,
): Field[] {
  if (!showsMeta) return [];
  return [
    ['Hash', item.Hash && Buffer.from(item.Hash, 'base64').toString('hex')],
    ['Create Index', item.CreateIndex],
    ['Modify Index', item.ModifyIndex],
  ];
}

export function indented(lines: readonly string[], indent = '   '): string[] {
  return lines.map((line) => (line === '' ? line : indent + line));
}

/** Returns a title above the indented lines, or nothing when there are no lines. */
export function section(title: string, lines: readonly string[], indent?: string): string[] {
  return lines.length === 0 ? [] : [`${title}:`, ...indented(lines, indent)];
}

/** Formats the policies, roles and identities of a token or a role. */
export function grantLines({
  Policies = [],
  Roles = [],
  ServiceIdentities = [],
  NodeIdentities = [],
  TemplatedPolicies = [],
}: Grants): string[] {
  const link = ({ ID, Name }: AclLink): string => `${ID} - ${Name}`;
  return [
    ...section('Policies', Policies.map(link)),
    ...section('Roles', Roles.map(link)),
    ...section('Service Identities', ServiceIdentities.map(describeServiceIdentity)),
    ...section('Node Identities', NodeIdentities.map(describeNodeIdentity)),
    ...section(
      'Templated Policies',
      TemplatedPolicies.flatMap((each) => [each.TemplateName, ...indented(templateDetails(each))]),
    ),
  ];
}

export function describeServiceIdentity({ ServiceName, Datacenters }: ServiceIdentity): string {
  return `${ServiceName} (Datacenters: ${Datacenters?.join(', ') || 'all'})`;
}

export function describeNodeIdentity({ NodeName, Datacenter }: NodeIdentity): string {
  return `${NodeName} (Datacenter: ${Datacenter})`;
}

export function templateDetails({ TemplateVariables: variables, Datacenters }: TemplatedPolicy): string[] {
  return [...(variables?.name ? [`Name: ${variables.name}`] : []), `Datacenters: ${Datacenters?.join(', ') || 'all'}`];
}

/** Consul's command prints the types of its Go client, which spell the variable of a template `Name` where the API has `name`. */
function asGoClient(value: unknown, key = ''): unknown {
  if (Array.isArray(value)) return value.map((item) => asGoClient(item));
  if (!isObject(value) || key === 'Config') return value;
  if (key === 'TemplateVariables' || key === 'BindVars') return { Name: 'name' in value ? value.name : '' };
  return Object.fromEntries(Object.entries(value).map(([name, member]) => [name, asGoClient(member, name)]));
}
