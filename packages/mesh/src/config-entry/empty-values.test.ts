import { readFileSync } from 'node:fs';
import { CONFIG_ENTRY_KINDS, LictorError, parseHcl, type schema } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import { parseConfigEntry, parseWrittenConfigEntry } from './parse.ts';
import { type Fields, SAMPLE_ENTRIES, type SampleEntry, typeOfKind } from './testing/samples.ts';

/** The types of Consul's Go client by kind, with a zero value in each field. A list has one item, and a map has the key `*`. */
const GO_CLIENT = JSON.parse(readFileSync(new URL('testdata/go-client-1.21.json', import.meta.url), 'utf8')) as Record<string, Fields>;

/** An entry in which the field at `path` is absent, and the same entry with an empty value there. */
interface Pair {
  readonly path: string;
  readonly absent: unknown;
  readonly empty: unknown;
}

describe.each(CONFIG_ENTRY_KINDS.filter((kind) => kind !== 'bound-api-gateway'))('in an entry of the kind %s', (Kind) => {
  const samples = [{ Kind }, ...SAMPLE_ENTRIES.filter((entry) => entry.Kind === Kind)];

  it.each([
    ['the schema', shapeOf(typeOfKind(Kind))],
    ['the Go client', GO_CLIENT[Kind]],
  ])('each empty field of %s is read as an absent one', (_source, shape) => {
    const pairs = samples.flatMap((sample) => pairsOf(shape, sample, '')).filter(({ path }) => path !== '.Kind');
    expect(pairs.length).toBeGreaterThan(10);
    for (const { path, absent, empty } of pairs) expect(outcome(empty), `${path} in ${JSON.stringify(empty)}`).toEqual(outcome(absent));
  });
});

describe('an empty block', () => {
  const listener = (service: Fields): SampleEntry => ({
    Kind: 'ingress-gateway',
    Name: 'edge',
    Listeners: [{ Port: 8080, Protocol: 'tcp', Services: [{ Name: 'api', ...service }] }],
  });

  it('is returned as Consul returns it', () => {
    const blocks = { TLS: {}, RequestHeaders: {}, ResponseHeaders: {} };
    expect(parseConfigEntry(listener(blocks))).toMatchObject(listener(blocks));
  });

  it('is not stored where its presence would take effect', () => {
    const resolver = { Kind: 'service-resolver', Name: 'api' };
    expect(parseConfigEntry({ ...resolver, Redirect: { Service: '' } })).toEqual(parseConfigEntry(resolver));
  });

  it('is absent in a file too', () => {
    const document = parseHcl('kind = "service-defaults" name = "a" namespace = "" destination {} envoy_extensions {} rate_limits = []');
    expect(parseWrittenConfigEntry(document.plain, document)).toEqual(parseConfigEntry({ Kind: 'service-defaults', Name: 'a' }));
  });

  it.each([
    [listener({ RequestHeaders: { Remove: ['a'] } }), 'request headers only valid for http'],
    [listener({ Namespace: 'shop' }), 'namespaces are a consul enterprise feature'],
    [listener({ RequestHeader: {} }), 'invalid config key "Listeners[0].Services[0].RequestHeader"'],
    [
      { Kind: 'api-gateway', Name: 'a', Listeners: [{ Name: 'a', Port: 1, Protocol: 'http', Default: { JWT: { Providers: [{}] } } }] },
      'jwt validation is a consul enterprise feature',
    ],
  ])('is not %j', (entry, message) => {
    expect(() => parseConfigEntry(entry)).toThrow(message);
  });
});

it('the samples are valid', () => {
  expect(SAMPLE_ENTRIES.map(outcome).filter((each) => typeof each === 'string')).toEqual([]);
});

/** Describes a type as `GO_CLIENT` does. Optional scalars are pointers, whose zero value is null. */
function shapeOf(type: schema.SchemaType, isOptional = false): unknown {
  if (type.kind === 'list') return [shapeOf(type.item)];
  if (type.kind === 'record') return { '*': shapeOf(type.item) };
  if (type.kind === 'object')
    return Object.fromEntries(Object.entries(type.fields).map(([name, field]) => [name, shapeOf(field.type, field.isOptional)]));
  if (isOptional || type.kind === 'opaque') return null;
  return type.kind === 'string' ? '' : type.kind === 'boolean' ? false : 0;
}

/** The pairs for all fields below `value`. Where it has no block or item to reach into, an empty one stands in. */
function pairsOf(shape: unknown, value: unknown, path: string): Pair[] {
  if (!isComposite(shape)) return [];
  const within = (inner: unknown, member: unknown, step: string, put: (member: unknown) => unknown): Pair[] =>
    pairsOf(inner, member, path + step).map((pair) => ({ ...pair, absent: put(pair.absent), empty: put(pair.empty) }));
  if (Array.isArray(shape)) {
    const items = (value ?? [{}]) as readonly unknown[];
    return items.flatMap((item, at) => within(shape[0], item, '[]', (other) => items.with(at, other)));
  }
  const members = (value ?? ('*' in shape ? { '*': {} } : {})) as Fields;
  if ('*' in shape)
    return Object.entries(members).flatMap(([key, item]) => within(shape['*'], item, '.*', (other) => ({ ...members, [key]: other })));
  return Object.entries(shape).flatMap(([name, inner]) => {
    const { [name]: member, ...absent } = members;
    const put = (other: unknown): Fields => ({ ...absent, [name]: other });
    const empties = isComposite(inner) ? [null, {}, [], zeroOf(inner)] : [null, inner];
    return [...empties.map((empty) => ({ path: `${path}.${name}`, absent, empty: put(empty) })), ...within(inner, member, `.${name}`, put)];
  });
}

/** What a program sends for a struct in which it has set nothing. */
function zeroOf(shape: unknown): unknown {
  if (!isComposite(shape)) return shape;
  if (Array.isArray(shape) || '*' in shape) return null;
  return Object.fromEntries(Object.entries(shape).map(([name, inner]) => [name, zeroOf(inner)]));
}

function isComposite(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null;
}

/** The message of the refusal, or all that the stored entry sets. */
function outcome(input: unknown): unknown {
  try {
    return settingsOf({ ...parseConfigEntry(input as Fields), Hash: 0 });
  } catch (error) {
    if (!(error instanceof LictorError)) throw error;
    return error.message;
  }
}

function settingsOf(value: unknown): unknown {
  if (!isComposite(value)) return value || undefined;
  const members = Object.entries(value).flatMap(([key, member]) => {
    const settings = settingsOf(member);
    return settings === undefined ? [] : [[key, settings] as const];
  });
  return members.length === 0 ? undefined : Object.fromEntries(members);
}
