import { isObject } from '@lictor/base';
import {
  camelCase,
  ENTRY_KINDS,
  openApiOf,
  type OpenApiSchema,
  planEntry,
  readEntry,
  specTypeOf,
} from '@lictor/kubernetes/internal/testing';
import { configEntryTypeOf, parseConfigEntry } from '@lictor/mesh/internal';
import { type Fields, SAMPLE_ENTRIES } from '@lictor/mesh/internal/testing';
import type { schema } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';

const OWNER = { datacenter: 'dc1', clusterId: 'here' };

/** Spells the fields of an entry as a user does in a manifest. */
function respell(type: schema.SchemaType, value: unknown): unknown {
  if (type.kind === 'list') return (value as unknown[]).map((item) => respell(type.item, item));
  if (!isObject(value) || (type.kind !== 'object' && type.kind !== 'record')) return value;
  const members = Object.entries(value).map(([key, member]) =>
    type.kind === 'record' ? [key, respell(type.item, member)] : [camelCase(key), respell(type.fields[key]!.type, member)],
  );
  return Object.fromEntries(members);
}

/** Returns the members that the API server would drop or refuse. */
function misfits(definition: OpenApiSchema | undefined, value: unknown, path: string): string[] {
  if (definition?.['x-kubernetes-preserve-unknown-fields']) return [];
  if (definition?.type?.replace('integer', 'number') !== (Array.isArray(value) ? 'array' : typeof value)) return [path];
  if (typeof value !== 'object') return [];
  const { items, additionalProperties, properties } = definition;
  return Object.entries(value as Fields).flatMap(([key, member]) =>
    misfits(items ?? additionalProperties ?? properties?.[key], member, `${path}.${key}`),
  );
}

describe('a sample entry as a resource', () => {
  const samples = ENTRY_KINDS.flatMap((kind) =>
    SAMPLE_ENTRIES.filter(({ Kind }) => Kind === kind.entryKind).map((entry) => ({ kind, entry })),
  );

  it('has samples of every kind', () => {
    expect(new Set(samples.map(({ kind }) => kind)).size).toBe(ENTRY_KINDS.length);
  });

  it.each(samples)('fits its definition, gives $entry.Kind $entry.Name back, and is written once', ({ kind, entry }) => {
    const { Kind, Name = 'mesh', ...fields } = entry;
    const spec = {
      ...(respell(configEntryTypeOf(Kind), fields) as Fields),
      ...(Kind === 'service-intentions' && { destination: { name: Name } }),
    };
    expect(misfits(openApiOf(specTypeOf(kind.entryKind)), spec, 'spec')).toEqual([]);
    expect(readEntry(kind, { metadata: { name: Name }, spec })).toEqual({ value: entry });

    const first = planEntry({ entry }, undefined, OWNER);
    const stored = parseConfigEntry(first.action === 'write' ? first.entry : {});
    expect(planEntry({ entry }, stored, OWNER)).toEqual({ action: 'none' });
  });
});
