import { CONFIG_ENTRY_KINDS, type schema } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import { configEntryTypeOf, parseConfigEntry } from './parse.ts';
import type { DurationField, TypedConfigEntry } from './typed-entry.ts';

const DURATIONS: Readonly<Record<DurationField, true>> = {
  BaseEjectionTime: true,
  BaseInterval: true,
  CacheDuration: true,
  ConnectTimeout: true,
  IdleTimeout: true,
  Interval: true,
  MaxInterval: true,
  RequestTimeout: true,
  TTL: true,
};

describe('a typed config entry', () => {
  it('has text exactly where the schemas have durations', () => {
    const fields = CONFIG_ENTRY_KINDS.flatMap((kind) => fieldsOf(configEntryTypeOf(kind)));
    const durations = new Set(fields.filter(({ kind }) => kind === 'duration').map(({ name }) => name));
    expect(durations).toEqual(new Set(Object.keys(DURATIONS)));
    expect(fields.filter(({ name, kind }) => durations.has(name) && kind !== 'duration')).toEqual([]);
    // These are the kinds of values whose decoded type is not that of their JSON either.
    expect(fields.filter(({ kind }) => kind === 'bytes' || kind === 'uint64')).toEqual([]);
  });

  it.each<TypedConfigEntry>([
    { Kind: 'mesh', TLS: { Incoming: { TLSMinVersion: 'TLSv1_3' } } },
    { Kind: 'proxy-defaults', Config: { protocol: 'http', local_connect_timeout_ms: 500 } },
    { Kind: 'service-defaults', Name: 'api', UpstreamConfig: { Defaults: { PassiveHealthCheck: { Interval: '5s', MaxFailures: 3 } } } },
    { Kind: 'service-resolver', Name: 'api', ConnectTimeout: '1.5s', Subsets: { v1: { Filter: 'Service.Meta.version == v1' } } },
    { Kind: 'service-splitter', Name: 'api', Splits: [{ Weight: 90 }, { Weight: 10, Service: 'next' }] },
    { Kind: 'service-intentions', Name: 'api', Sources: [{ Name: 'web', Permissions: [{ Action: 'allow', HTTP: { PathPrefix: '/' } }] }] },
  ])('of the kind $Kind compiles, and is accepted', (entry) => {
    expect(parseConfigEntry(entry).Kind).toBe(entry.Kind);
  });

  const wrong: TypedConfigEntry[] = [
    // @ts-expect-error The kind is misspelled.
    { Kind: 'service-splitr', Name: 'api' },
    // @ts-expect-error A field is misspelled.
    { Kind: 'service-splitter', Name: 'api', Splits: [{ Wieght: 100 }] },
    // @ts-expect-error A weight is a number.
    { Kind: 'service-splitter', Name: 'api', Splits: [{ Weight: 'ninety' }] },
    // @ts-expect-error The field belongs to another kind.
    { Kind: 'service-defaults', Name: 'api', Splits: [] },
    // @ts-expect-error The name is missing.
    { Kind: 'service-resolver' },
    // @ts-expect-error The only name is `global`.
    { Kind: 'proxy-defaults', Name: 'api' },
    // @ts-expect-error A duration is text with a unit.
    { Kind: 'service-resolver', Name: 'api', ConnectTimeout: -5000 },
  ];
  it.each(wrong)('does not compile as %j, which would be refused', (entry) => {
    expect(() => parseConfigEntry(entry)).toThrow(/./);
  });
});

/** Lists the innermost fields of a type. */
function fieldsOf(type: schema.SchemaType, name = ''): { readonly name: string; readonly kind: string }[] {
  if (type.kind === 'object') return Object.entries(type.fields).flatMap(([inner, field]) => fieldsOf(field.type, inner));
  if (type.kind === 'list' || type.kind === 'record') return fieldsOf(type.item, name);
  return type.kind === 'nullable' ? fieldsOf(type.inner, name) : [{ name, kind: type.kind }];
}
