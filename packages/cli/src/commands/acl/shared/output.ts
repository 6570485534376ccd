import { Buffer } from 'node:buffer';
import { isObject } from '@lictor/base';
import { stringifyJson } from '@lictor/sdk';
import { booleanFlag, stringFlag } from '../../../framework/flag-types.ts';
import { type Flag, FlagError } from '../../../framework/flags.ts';
import { type Io, print } from '../../../framework/io.ts';
import { sortMaps } from '../../../text/go-maps.ts';

/**
 * The format is validated while the flags are parsed. A misspelling that was noticed after the request would lose the secret of a new
 * token.
 */
const format: Flag<string> = {
  ...stringFlag('Set the output format: pretty or json. Default: pretty.', 'pretty'),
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

/** Consul's command prints the types of its Go client, which spell the variable of a template `Name` where the API has `name`. */
function asGoClient(value: unknown, key = ''): unknown {
  if (Array.isArray(value)) return value.map((item) => asGoClient(item));
  if (!isObject(value) || key === 'Config') return value;
  if (key === 'TemplateVariables' || key === 'BindVars') return { Name: 'name' in value ? value.name : '' };
  return Object.fromEntries(Object.entries(value).map(([name, member]) => [name, asGoClient(member, name)]));
}
