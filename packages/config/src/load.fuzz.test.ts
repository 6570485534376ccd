import { InputError } from '@lictor/protocol/internal';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { ALL_OPTIONS } from './options/index.ts';
import { loadTexts } from './testing/environment.ts';

const SEED_TEXT = `{"service": {"name": "web", "port": 80, "check": {"http": "http://x", "interval": "1s"},
 "connect": {"sidecar_service": {"proxy": {"upstreams": [{"destination_name": "a", "local_bind_port": 1}]}}}},
 "ports": {"http": 1}, "acl": {"tokens": {"agent": "t"}}, "node_meta": {"a": "b"}, "retry_join": ["x"], "telemetry": {"prefix_filter": ["+a"]}}`;

function loads(name: string, content: string): boolean {
  try {
    loadTexts({ [name]: content });
    return true;
  } catch (error) {
    // Users would see any other error as a stack trace.
    if (!(error instanceof InputError)) throw new Error(`not a InputError for ${JSON.stringify(content)}`, { cause: error });
    expect(error.message).not.toBe('');
    return false;
  }
}

describe('invalid configuration files', () => {
  it('lead to a InputError for any text', () => {
    fc.assert(
      fc.property(fc.string({ maxLength: 200 }), fc.constantFrom('/a.hcl', '/a.json'), (content, name) => {
        expect(() => loads(name, content)).not.toThrow();
      }),
      { numRuns: 2_000 },
    );
  });

  it('lead to a InputError for a valid file with a part cut, doubled or replaced', () => {
    const position = fc.integer({ min: 0, max: SEED_TEXT.length });
    const mutation = fc.tuple(position, position, fc.constantFrom('', '{', ']', '"', ',', 'null', '-1', '[[]]', '__proto__', ' 0'));
    fc.assert(
      fc.property(mutation, ([from, to, insert]) => {
        const [start, end] = from < to ? [from, to] : [to, from];
        expect(() => loads('/a.json', SEED_TEXT.slice(0, start) + insert + SEED_TEXT.slice(end))).not.toThrow();
      }),
      { numRuns: 3_000 },
    );
  });

  it('lead to a InputError for any JSON value of any option, and never change Object.prototype', () => {
    const key = fc.constantFrom(...ALL_OPTIONS.map((option) => option.key));
    fc.assert(
      fc.property(key, fc.jsonValue({ maxDepth: 3 }), (path, value) => {
        const nested = path.split('.').reduceRight<unknown>((inner, step) => ({ [step]: inner }), value);
        expect(() => loads('/a.json', JSON.stringify(nested))).not.toThrow();
      }),
      { numRuns: 3_000 },
    );
    expect(Object.keys(Object.prototype)).toEqual([]);
  });

  it('are derived from a valid one', () => {
    expect(loads('/a.json', SEED_TEXT)).toBe(true);
  });
});
