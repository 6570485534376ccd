import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { serviceDefinition } from '../api/index.ts';
import { parseHcl } from '../encoding/hcl/index.ts';
import { locateFaults } from './locate-faults.ts';
import {
  boolean,
  DecodeError,
  type DecodeOptions,
  decode,
  duration,
  float,
  type Infer,
  integer,
  lazy,
  list,
  nullable,
  object,
  oneOf,
  optional,
  optionalFields,
  port,
  record,
  type Schema,
  string,
  tag,
  typeOf,
  unknown,
} from './index.ts';

function attempt<T>(schema: Schema<T>, value: unknown, options?: DecodeOptions): T | string {
  try {
    return decode(schema, value, options);
  } catch (error) {
    if (error instanceof DecodeError) return error.message;
    throw error;
  }
}

describe('keys match as Go and mapstructure match them', () => {
  const schema = object({ ServiceID: string(), Args: list(string()) }, { aliases: { Args: ['script_args'] } });
  it.each(['ServiceID', 'serviceid', 'service_id', 'SERVICE_ID'])('%s', (key) => {
    expect(decode(schema, { [key]: 'x' })).toEqual({ ServiceID: 'x', Args: [] });
  });

  it('and by aliases', () => {
    expect(decode(schema, { ScriptArgs: ['a'] })).toEqual({ ServiceID: '', Args: ['a'] });
  });

  it('and unknown keys are collected with their paths, or ignored', () => {
    const nested = object({ A: object({ B: list(object({ C: string() })) }) });
    const value = { A: { B: [{ C: 'x', d: 1 }] }, e: 2 };
    expect(attempt(nested, value, { unknownKeys: 'error' })).toBe(
      '2 errors occurred:\n\t* invalid config key A.B.0.d\n\t* invalid config key e\n\n',
    );
    expect(attempt(nested, value)).toEqual({ A: { B: [{ C: 'x' }] } });
    try {
      decode(nested, value, { unknownKeys: 'error' });
      expect.unreachable();
    } catch (error) {
      expect((error as DecodeError).unknownKeys).toEqual(['A.B.0.d', 'e']);
      expect((error as DecodeError).path).toBe('A.B.0.d');
    }
  });
});

describe('zero values', () => {
  const schema = object({
    S: string(),
    N: integer(),
    F: float(),
    B: boolean(),
    T: boolean(true),
    D: duration(),
    L: list(string()),
    M: record(string()),
    X: nullable(record(string())),
    O: optional(string()),
    W: oneOf('a', 'b'),
    Z: lazy(() => object({ S: string() })),
    U: unknown(),
  });
  const zero = { S: '', N: 0, F: 0, B: false, T: true, D: 0, L: [], M: {}, X: null, W: 'a', Z: { S: '' }, U: undefined };

  it.each([[{}], [null], [undefined], [Object.fromEntries(Object.keys(zero).flatMap((key) => (key === 'U' ? [] : [[key, null]])))]])(
    '%j decodes to them',
    (value) => {
      expect(attempt(schema, value)).toEqual(zero);
    },
  );

  it('include an optional field only when it is set', () => {
    expect('O' in decode(schema, {})).toBe(false);
    expect(decode(schema, { O: '' }).O).toBe('');
  });

  it('are new objects for every value', () => {
    const one: Infer<typeof schema> = decode(schema, {});
    one.L.push('x');
    one.M.x = 'y';
    expect(decode(schema, {})).toEqual(zero);
  });
});

describe("the error messages of Go's encoding/json", () => {
  it.each<[Schema<unknown>, unknown, string]>([
    [object({ Port: integer() }), { Port: 'abc' }, 'json: cannot unmarshal string into Go struct field .Port of type int'],
    [object({ Port: integer() }), { Port: 1.5 }, 'json: cannot unmarshal number 1.5 into Go struct field .Port of type int'],
    [
      object({ A: object({ B: list(string()) }) }),
      { A: { B: [1] } },
      'json: cannot unmarshal number into Go struct field .A.B.0 of type string',
    ],
    [string(), [], 'json: cannot unmarshal array into Go value of type string'],
    [object({ B: boolean() }), { B: 'x' }, 'json: cannot unmarshal string into Go struct field .B of type bool'],
    [object({ M: record(string()) }), { M: [] }, 'json: cannot unmarshal array into Go struct field .M of type map[string]string'],
    [object({ D: duration() }), { D: 'abc' }, 'time: invalid duration "abc"'],
    [object({}), 'x', 'json: cannot unmarshal string into Go value of type struct'],
    [integer(0, 65_535), 70_000, 'json: cannot unmarshal number into Go value of type uint64'],
    [integer(), 2 ** 60, 'json: cannot unmarshal number into Go value of type int'],
    [list(string(), 2), ['a', 'b', 'c'], 'json: cannot unmarshal array into Go value of type []string of at most 2 items'],
    [oneOf('a', 'b'), 'c', 'invalid value "c": must be one of "a", "b"'],
  ])('%#: %j', (schema, value, message) => {
    expect(attempt(schema, value)).toBe(message);
  });
});

describe('weak decoding', () => {
  const weak = { weak: true } as const;
  it.each<[Schema<unknown>, unknown, unknown]>([
    [string(), 5, '5'],
    [string(), true, '1'],
    [integer(), '5', 5],
    [float(), '1.5', 1.5],
    [boolean(), 'true', true],
    [boolean(), 0, false],
    [list(string()), 'a', ['a']],
    [object({ A: string() }), [{ a: 'x' }], { A: 'x' }],
    [record(string()), [{ a: 'x' }, { b: 'y' }], { a: 'x', b: 'y' }],
    [duration(), '1s', 1000],
    [duration(), 1e9, 1000],
  ])('%#: %j', (schema, value, expected) => {
    expect(attempt(schema, value, weak)).toEqual(expected);
  });

  it('accepts blocks as a map, but not any list', () => {
    expect(attempt(record(string()), ['ab'], weak)).toBe('json: cannot unmarshal array into Go value of type map[string]string');
    expect(attempt(record(string()), [], weak)).toEqual({});
  });

  it.each<[Schema<unknown>, unknown]>([
    [string(), 5],
    [integer(), '5'],
    [list(string()), 'a'],
    [object({ A: string() }), [{ a: 'x' }]],
  ])('is off by default (%#: %j)', (schema, value) => {
    expect(typeof attempt(schema, value)).toBe('string');
  });
});

describe('a value in a user’s text', () => {
  const typed = { source: { literalOf: () => undefined } } as const;
  it.each<[Schema<unknown>, unknown, string]>([
    [string(), 1.1, 'expected text in quotation marks, got a fraction'],
    [string(), true, 'expected text in quotation marks, got true'],
    [boolean(), 'true', 'expected true or false, got text: leave out the quotation marks'],
    [integer(), '80', 'expected a whole number, got text: leave out the quotation marks'],
    [integer(), 1.5, 'expected a whole number, got a fraction'],
    [port(), 80_800, '80800 is out of range: expected a number from 0 to 65535'],
    [port(), -1, '-1 is out of range: expected a number from 0 to 65535'],
    [duration(), 30, 'expected a duration with its unit, such as "10s", got a number'],
    [duration(), '30', 'missing unit in duration "30": write it like "90s", "5m" or "24h"'],
    [list(string()), 'a,b', 'expected a list in square brackets, got text'],
    [record(string()), 'a', 'expected a block, got text'],
    [object({ A: string() }), [{ A: 'a' }, { A: 'b' }], 'expected a block, got 2 blocks'],
    [record(string()), [{ a: 'x' }, { a: 'y' }], 'was already set in another block'],
    [object({ ServiceID: string() }), { service_id: 'a', ServiceID: 'b' }, 'ServiceID was already set as service_id'],
  ])('is not converted to another type (%#: %j)', (schema, value, message) => {
    expect(attempt(schema, value, typed)).toBe(message);
  });

  it.each<[Schema<unknown>, unknown, unknown]>([
    [list(object({ A: string() })), { a: 'x' }, [{ A: 'x' }]],
    [record(string()), [{ a: 'x' }, { b: 'y' }], { a: 'x', b: 'y' }],
    [duration(), 0, 0],
    [port(), 80, 80],
  ])('can be a block in place of a list or a map (%#: %j)', (schema, value, expected) => {
    expect(attempt(schema, value, typed)).toEqual(expected);
  });

  const weak = {
    weak: true,
    source: { literalOf: (path: readonly string[]) => (path.at(-1) === 'version' ? '1.10' : undefined) },
  } as const;
  it.each<[Schema<unknown>, unknown, unknown]>([
    [record(string()), { version: 1.1, canary: true, build: 7 }, { version: '1.10', canary: 'true', build: '7' }],
    [integer(), '80', 80],
    [list(string()), 'a', ['a']],
    [list(string()), 'a,b', 'expected a list in square brackets, got text'],
    [list(string()), 'a b', 'expected a list in square brackets, got text'],
    // A duration from a config entry that was read from the API.
    [duration(), 10e9, 10_000],
    [duration(), 30, 'expected a duration with its unit, such as "10s", got a number'],
  ])('is kept as it was typed or rejected in config entries (%#: %j)', (schema, value, expected) => {
    expect(attempt(schema, value, weak)).toEqual(expected);
  });

  it('has all its errors reported together, with the keys as they are spelled', () => {
    const text = parseHcl('check {\n  ttl = 30\n  nmae = "x"\n}\nport = "80"', { filename: 'web.hcl' });
    try {
      decode(serviceDefinition, text.plain, { source: text, unknownKeys: 'error' });
      expect.unreachable();
    } catch (error) {
      expect(locateFaults(error as DecodeError, text).map(({ detail }) => detail)).toEqual([
        'web.hcl:2:3: check.ttl: expected a duration with its unit, such as "10s", got a number',
        'web.hcl:3:3: invalid config key check.nmae: did you mean name?',
        'web.hcl:5:1: port: expected a whole number from 0, got text: leave out the quotation marks',
      ]);
    }
  });
});

describe('unknown keys', () => {
  it('are ignored in requests where Consul ignores them, but never in files', () => {
    const lenient = object({ A: string(), B: optional(object({ C: string() })) }, { ignoresUnknownKeys: true });
    expect(attempt(lenient, { A: 'x', bogus: 1 }, { unknownKeys: 'error' })).toEqual({ A: 'x' });
    expect(attempt(lenient, { B: { bogus: 1 } }, { unknownKeys: 'error' })).toContain('invalid config key B.bogus');
    expect(attempt(lenient, { bogus: 1 }, { unknownKeys: 'error', source: { literalOf: () => undefined } })).toContain(
      'invalid config key bogus',
    );
    const mostlyStrict = object({ A: string() }, { ignoresUnknownKeys: ['Old'] });
    expect(attempt(mostlyStrict, { A: 'x', Old: 1 }, { unknownKeys: 'error' })).toEqual({ A: 'x' });
    expect(attempt(mostlyStrict, { Older: 1 }, { unknownKeys: 'error' })).toContain('invalid config key Older');
  });
});

describe('keys of maps', () => {
  it('are ordinary keys and never change Object.prototype', () => {
    const value: unknown = JSON.parse('{"Meta":{"__proto__":"x","constructor":"y"}}');
    const decoded = decode(object({ Meta: record(string()) }), value);
    expect(Object.entries(decoded.Meta)).toEqual([
      ['__proto__', 'x'],
      ['constructor', 'y'],
    ]);
    expect(Object.getPrototypeOf(decoded.Meta)).toBeNull();
    expect(({} as Record<string, unknown>).x).toBeUndefined();
  });
});

describe('the description of a type', () => {
  it('is data that follows the fields', () => {
    const schema = object({
      Name: string(),
      Port: optional(port()),
      Meta: nullable(record(list(string()))),
      Mode: oneOf('', 'fast'),
      Config: record(unknown()),
    });
    expect(typeOf(schema)).toEqual({
      kind: 'object',
      fields: {
        Name: { type: { kind: 'string' }, isOptional: false },
        Port: { type: { kind: 'integer', min: Number.MIN_SAFE_INTEGER, max: Number.MAX_SAFE_INTEGER }, isOptional: true },
        Meta: {
          type: { kind: 'nullable', inner: { kind: 'record', item: { kind: 'list', item: { kind: 'string' } } } },
          isOptional: false,
        },
        Mode: { type: { kind: 'string', words: ['', 'fast'] }, isOptional: false },
        Config: { type: { kind: 'record', item: { kind: 'opaque' } }, isOptional: false },
      },
    });
  });

  it('refers to itself where the type is recursive', () => {
    interface Tree {
      readonly Left?: Tree;
    }
    const tree: Schema<Tree> = lazy(() => object({ Left: optional(tree) }));
    const type = typeOf(tree);
    const resolved = type.kind === 'lazy' ? type.resolve() : undefined;
    expect(resolved?.kind === 'object' && resolved.fields.Left?.type).toBe(type);
  });

  it('is opaque for a schema that was written by hand', () => {
    expect(typeOf({ goType: 'int', zero: () => 0, decode: () => 0 })).toEqual({ kind: 'opaque' });
  });
});

it('the optional fields of a type are taken from another form when they are set and known to all servers', () => {
  const take = optionalFields(
    object({ ID: string(), Ports: optional(list(integer())), Zone: tag({ since: 2 }, optional(string())), Weight: optional(integer()) }),
  );
  const request = { ID: 'a', Ports: [], Zone: 'z', Weight: 3, Token: 't' };
  expect(take(request)).toEqual({ Zone: 'z', Weight: 3 });
  expect(take(request, 1)).toEqual({ Weight: 3 });
  expect(take({ ID: 'a' })).toBeUndefined();
});

describe('random input', () => {
  it('is decoded or causes a DecodeError, and is not changed', () => {
    fc.assert(
      fc.property(fc.jsonValue(), fc.boolean(), (value, weak) => {
        const before = JSON.stringify(value);
        const decoded = attempt(serviceDefinition, value, { weak, unknownKeys: 'error' });
        expect(['object', 'string']).toContain(typeof decoded);
        expect(JSON.stringify(value)).toBe(before);
      }),
    );
  });

  it('that was decoded as a definition is decoded to itself', () => {
    const body = {
      Name: 'web',
      Port: 80,
      Check: { TTL: '10s' },
      Connect: { SidecarService: { Proxy: { Upstreams: [{ DestinationName: 'db' }] } } },
    };
    const once = decode(serviceDefinition, body);
    expect(once.Check?.TTL).toBe(10_000);
    expect(decode(serviceDefinition, { ...body, Check: undefined }).Check).toBeUndefined();
    expect(once.Connect?.SidecarService?.Proxy?.Upstreams[0]).toMatchObject({ DestinationName: 'db', LocalBindPort: 0, Config: null });
  });
});

it('keeps the value of a field when a client also sends null under another spelling', () => {
  const Check = { Args: ['true'], ScriptArgs: null };
  const decoded = decode(serviceDefinition, { EnableTagOverride: true, enable_tag_override: null, Check });
  expect(decoded).toMatchObject({ EnableTagOverride: true, Check: { ScriptArgs: ['true'] } });
});
