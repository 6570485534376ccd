import { runToEnd, type Steps } from '@lictor/base';
import { LictorError } from '@lictor/protocol/internal';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { Body } from './body.ts';
import { decodeValue, encodeValue } from './codec.ts';
import { decodeSteps } from './decode-steps.ts';
import { encodeSteps, needsSteps, STEP_BYTES } from './encode-steps.ts';
import { MAX_DEPTH } from './limits.ts';
import { otherPackr, rpcValue } from './testing/values.ts';

/** A step size so small that nearly every value takes several steps. */
const stepBytes = fc.integer({ min: 16, max: 200 });
function encode(each: unknown, bytes = STEP_BYTES): Buffer {
  const body = new Body(runToEnd(encodeSteps(each, Infinity, bytes)));
  return Buffer.from(body.slice(0, body.length));
}

function countSteps(steps: Steps<unknown>): number {
  let count = 1;
  while (steps.next().done !== true) count++;
  return count;
}

/** The decoded value, or the reason for its refusal. */
function outcomeOf(decode: () => unknown): { readonly value: unknown } | { readonly refusal: string } {
  try {
    return { value: decode() };
  } catch (thrown) {
    expect(thrown).toMatchObject({ name: 'LictorError', code: 'invalid-argument' });
    return { refusal: (thrown as LictorError).message };
  }
}

describe('encoding in steps', () => {
  it('gives the same value as encoding at once', () => {
    fc.assert(
      fc.property(rpcValue, stepBytes, (each, bytes) => {
        expect(otherPackr.unpack(encode(each, bytes))).toEqual(otherPackr.unpack(encodeValue(each)));
      }),
      { numRuns: 1000 },
    );
  });

  it('leaves out undefined fields, and keeps the positions of undefined elements', () => {
    const odd = { gone: undefined, list: [undefined, 'x'.repeat(100), undefined, 1], kept: null };
    expect(decodeValue(encode(odd, 20))).toEqual(decodeValue(encodeValue(odd)));
    expect(Object.keys(decodeValue(encode(odd, 20)) as object)).toEqual(['list', 'kept']);
  });

  it('bounds the work of each step for values of any length', () => {
    const rows = Array.from({ length: 10_000 }, (_, at) => ({ Key: `key ${at}`, Value: Buffer.alloc(100), Flags: 0 }));
    const pieces = runToEnd(encodeSteps({ rows }, Infinity));
    expect(pieces.length).toBeGreaterThan(40);
    for (const piece of pieces) expect(piece.length).toBeLessThanOrEqual(STEP_BYTES);
    expect(countSteps(encodeSteps({ rows }, Infinity))).toBeGreaterThan(40);
  });

  it('does not copy long byte strings', () => {
    const bytes = Buffer.alloc(2 * STEP_BYTES, 'x');
    expect(runToEnd(encodeSteps([{ bytes }], Infinity))).toContain(bytes);
  });

  it('stops when the value exceeds the limit', () => {
    const steps = encodeSteps(
      Array.from({ length: 100_000 }, () => 'x'.repeat(100)),
      100_000,
    );
    expect(() => countSteps(steps)).toThrow(expect.objectContaining({ code: 'too-large' }));
  });

  it('refuses circular values', () => {
    const endless: unknown[] = ['x'.repeat(100)];
    endless.push(endless);
    expect(needsSteps(endless, 50)).toBe(true);
    expect(() => encode(endless, 50)).toThrow(/nested too deeply/);
  });

  it('recognises a value that needs steps without reading all of it', () => {
    expect(needsSteps({ Key: 'a', Value: Buffer.alloc(1000) })).toBe(false);
    expect(needsSteps(Array.from({ length: STEP_BYTES }, () => 1))).toBe(true);
    expect(needsSteps({ deep: [{ bytes: Buffer.alloc(2 * STEP_BYTES) }] })).toBe(true);
    let looks = 0;
    const watched = new Proxy([] as string[], {
      get: (_, key) => {
        looks++;
        return key === 'length' ? 1_000_000 : 'x'.repeat(1000);
      },
    });
    expect(needsSteps(watched)).toBe(true);
    expect(looks).toBeLessThan(200);
  });
});

describe('decoding in steps', () => {
  it('gives the same value as decoding at once', () => {
    fc.assert(
      fc.property(rpcValue, stepBytes, fc.boolean(), (each, bytes, isForeign) => {
        const encoded = isForeign ? otherPackr.pack(each) : encode(each, bytes);
        expect(runToEnd(decodeSteps(encoded, bytes))).toEqual(decodeValue(encoded));
      }),
      { numRuns: 1000 },
    );
  });

  it('refuses exactly what decoding at once refuses', () => {
    const before = Object.getOwnPropertyNames(Object.prototype);
    const bytes = fc.oneof(fc.uint8Array({ maxLength: 128 }), mutated());
    fc.assert(
      fc.property(bytes, stepBytes, (each, step) => {
        const inSteps = outcomeOf(() => runToEnd(decodeSteps(each, step)));
        const atOnce = outcomeOf(() => decodeValue(each));
        if ('value' in atOnce) expect(inSteps).toEqual(atOnce);
        else expect(inSteps).toHaveProperty('refusal');
      }),
      { numRuns: 10_000 },
    );
    expect(Object.getOwnPropertyNames(Object.prototype)).toEqual(before);
  });

  it('refuses the key __proto__ and keys that are not strings', () => {
    const text = (key: string): Buffer => Buffer.concat([Buffer.of(0xa0 + key.length), Buffer.from(key)]);
    const long = otherPackr.pack('x'.repeat(100));
    for (const key of [text('__proto__'), Buffer.of(1), Buffer.of(0xc0), otherPackr.pack({ a: 1 })]) {
      const map = Buffer.concat([Buffer.of(0x82), text('a'), long, key, long]);
      expect(() => runToEnd(decodeSteps(map, 20))).toThrow(/__proto__ is refused|key is not a string/);
    }
  });

  it('refuses lengths beyond the end of the bytes, and values that are nested too deeply', () => {
    for (const head of [0xdd, 0xdf, 0xdb, 0xc6]) {
      const bytes = Buffer.concat([Buffer.of(head, 0xff, 0xff, 0xff, 0xff), Buffer.alloc(1000)]);
      expect(() => runToEnd(decodeSteps(bytes, 20))).toThrow(/truncated/);
    }
    const nested = Buffer.alloc(100_000, 0x91);
    expect(countStepsUntilRefused(nested)).toBeLessThanOrEqual(2 * (MAX_DEPTH + 1));
  });

  it('bounds the work of each step', () => {
    const encoded = encode(Array.from({ length: 10_000 }, (_, at) => ({ Key: `key ${at}`, Value: Buffer.alloc(100) })));
    expect(countSteps(decodeSteps(encoded))).toBeGreaterThanOrEqual(Math.floor(encoded.length / STEP_BYTES));
  });

  it('copies byte strings out of the frame, except for very long ones', () => {
    const encoded = encode(Array.from({ length: 1000 }, () => Buffer.from('abc')));
    const decoded = runToEnd(decodeSteps(encoded, 100)) as Uint8Array[];
    encoded.fill(0);
    expect(decoded.every((bytes) => Buffer.from(bytes).toString() === 'abc')).toBe(true);
  });
});

function countStepsUntilRefused(bytes: Uint8Array): number {
  const steps = decodeSteps(bytes, 20);
  for (let count = 1; ; count++) {
    try {
      if (steps.next().done === true) throw new Error('it was taken');
    } catch (thrown) {
      expect(thrown).toMatchObject({ name: 'LictorError' });
      return count;
    }
  }
}

/** Valid values with some bytes changed. */
function mutated(): fc.Arbitrary<Uint8Array> {
  return fc.tuple(rpcValue, fc.array(fc.tuple(fc.nat(), fc.nat(255)), { minLength: 1, maxLength: 4 })).map(([each, changes]) => {
    const bytes = Buffer.from(otherPackr.pack(each));
    for (const [at, byte] of changes) bytes[at % bytes.length] = byte;
    return bytes;
  });
}
