import { configEntryAcl } from '@lictor/mesh/internal';
import { CONFIG_ENTRY_KINDS, type ConfigEntryKind, type schema } from '@lictor/protocol/internal';
import { descriptionsOf, KIND_SECTIONS, sectionOf, typesOf } from './catalog.ts';
import type { Description, Section } from './section.ts';
import { SHARED_SECTIONS } from './shared.ts';

/** Matches as many words as fit into a line of the manual. */
const LINE = /(.{1,160})(?: |$)/g;
const TABLE_HEAD = '| field | type | meaning | default | obeyed by |\n|---|---|---|---|---|';
const TYPE_NAMES: Partial<Record<schema.SchemaType['kind'], string>> = { object: 'block', float: 'number', opaque: 'value' };

const TYPES = new Map(
  CONFIG_ENTRY_KINDS.flatMap((kind) => {
    const types = typesOf(kind);
    return Array.from(descriptionsOf(kind), ([path, description]) => [description, types.get(path)] as const);
  }),
);

/** Returns the generated part of the page. */
export function formatReference(): string {
  const kinds = KIND_SECTIONS.flatMap((section) => kindOf(section) ?? []);
  const index = wrap(`The kinds are ${formatLinks(kinds)}.`);
  return [index, ...KIND_SECTIONS.map(formatSection), '## Shared blocks', ...SHARED_SECTIONS.map(formatSection)].join('\n\n');
}

export function formatExample(kind: ConfigEntryKind): string {
  return `Kind = "${kind}"${sectionOf(kind).example}\n`;
}

function formatSection(section: Section): string {
  const { title, text, example, includes, fields } = section;
  const kind = kindOf(section);
  const paragraphs = [
    `${kind ? '##' : '###'} ${title}`,
    text && wrap(text),
    kind && formatPermissions(kind),
    kind && example && `\`\`\`hcl\n${formatExample(kind)}\`\`\``,
    includes && `This ${kind ? 'entry' : 'block'} has the fields of ${formatLinks(includes)}, and these:`,
    [TABLE_HEAD, ...Object.entries(fields).map(formatRow)].join('\n'),
  ];
  return paragraphs.filter(Boolean).join('\n\n');
}

function kindOf({ title }: Section): ConfigEntryKind | undefined {
  return CONFIG_ENTRY_KINDS.find((kind) => kind === title);
}

function formatPermissions(kind: ConfigEntryKind): string {
  const { read, write } = configEntryAcl(kind, 'its name');
  const anyOf = (needs: typeof read): string =>
    needs.map(({ resource, access, segment = 'any name' }) => `\`${resource}:${access}\`${segment && ` for ${segment}`}`).join(' or ');
  const writing = kind === 'bound-api-gateway' ? 'no token can write it' : `writing it needs ${anyOf(write)}`;
  return `Reading it needs ${anyOf(read) || 'no permission'}, and ${writing}.`;
}

function formatRow([path, description]: [string, Description]): string {
  const { includes, meaning, byDefault, obeyedBy } = description;
  const type = TYPES.get(description);
  if (type === undefined) throw new Error(`${path} is described, but no kind has it`);
  const inside = includes.length === 0 ? '' : `: ${formatLinks(includes)}`;
  return `| \`${path}\` | ${formatType(type)}${inside} | ${meaning} | ${byDefault} | ${obeyedBy} |`;
}

function formatType(type: schema.SchemaType, plural = ''): string {
  if (type.kind === 'list') return `list${plural} of ${formatType(type.item, 's')}`;
  if (type.kind === 'record') return `map${plural} of ${formatType(type.item, 's')}`;
  return (TYPE_NAMES[type.kind] ?? type.kind) + plural;
}

function formatLinks(titles: readonly string[]): string {
  return new Intl.ListFormat('en-GB').format(titles.map((title) => `[${title}](#${title.toLowerCase().replaceAll(' ', '-')})`));
}

function wrap(text: string): string {
  return text.replace(LINE, '$1\n').trimEnd();
}
