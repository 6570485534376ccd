import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { decodeMsgpack, encodeMsgpack, encodeMsgpackTemporarily } from './codec.ts';

describe.each([encodeMsgpack, encodeMsgpackTemporarily])('$name', (encode) => {
  it('keeps leading byte order marks in strings and keys of any length', () => {
    const length = fc.oneof(fc.integer({ min: 50, max: 70 }), fc.constantFrom(0, 250, 70_000));
    const text = fc.tuple(fc.nat(3), length).map(([marks, rest]) => '\ufeff'.repeat(marks) + 'x'.repeat(rest));
    fc.assert(
      fc.property(text, text, (key, item) => {
        const value = { [key]: [item, 1.5, Buffer.from(item.slice(0, 100)), key] };
        expect(decodeMsgpack(encode(value))).toEqual(value);
      }),
    );
  });

  it('treats the names of methods as ordinary keys', () => {
    const meta = { constructor: 'a', toJSON: 'b', hasOwnProperty: 'c' };
    expect(decodeMsgpack(encode(meta))).toEqual(meta);
  });
});
