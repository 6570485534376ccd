import { configEntryTypeOf } from '@lictor/mesh/internal';
import type { ConfigEntryKind, schema } from '@lictor/protocol/internal';
import { GATEWAY_ROUTE_SECTIONS } from './gateway-routes.ts';
import { GATEWAY_SECTIONS } from './gateways.ts';
import { INTENTION_SECTIONS } from './intentions.ts';
import { ROUTING_SECTIONS } from './routing.ts';
import type { Description, Section } from './section.ts';
import { SERVICE_SECTIONS } from './services.ts';
import { SHARED_SECTIONS } from './shared.ts';

/** Each kind is followed by its own blocks. */
export const KIND_SECTIONS = [SERVICE_SECTIONS, INTENTION_SECTIONS, ROUTING_SECTIONS, GATEWAY_SECTIONS, GATEWAY_ROUTE_SECTIONS].flat();

export function sectionOf(title: string): Section {
  const section = [...KIND_SECTIONS, ...SHARED_SECTIONS].find((each) => each.title === title);
  if (section === undefined) throw new Error(`no section has the title ${title}`);
  return section;
}

/** Returns the types in a kind's schema, by their dotted paths. */
export function typesOf(kind: ConfigEntryKind): ReadonlyMap<string, schema.SchemaType> {
  return new Map(typesIn(configEntryTypeOf(kind), ''));
}

/** Returns the descriptions of a kind by the same paths, with those of all blocks that it includes. */
export function descriptionsOf(kind: ConfigEntryKind): ReadonlyMap<string, Description> {
  const descriptions = new Map(expand(['Common fields', kind], ''));
  if (kind === 'mesh') descriptions.delete('Name');
  return descriptions;
}

function* typesIn(type: schema.SchemaType, prefix: string): Iterable<[string, schema.SchemaType]> {
  if ('item' in type) yield* typesIn(type.item, prefix);
  if (type.kind !== 'object') return;
  for (const [name, field] of Object.entries(type.fields)) {
    yield [prefix + name, field.type];
    yield* typesIn(field.type, `${prefix}${name}.`);
  }
}

function* expand(titles: readonly string[], prefix: string): Iterable<[string, Description]> {
  for (const { includes = [], fields } of titles.map(sectionOf)) {
    yield* expand(includes, prefix);
    for (const [path, description] of Object.entries(fields)) {
      yield [prefix + path, description];
      yield* expand(description.includes, `${prefix}${path}.`);
    }
  }
}
