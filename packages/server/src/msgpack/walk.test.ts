import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { encodeMsgpack } from './codec.ts';
import { checkMsgpack } from './measure.ts';
import { readMsgpackText, skipMsgpack } from './walk.ts';

const anyValue = fc.oneof(fc.jsonValue(), fc.uint8Array({ maxLength: 300 }), fc.string({ minLength: 32, maxLength: 300 }));
/** One value of each extension type: fixext 1 to 16, and ext 8 to 32. */
const EXTENSIONS = [
  ...[1, 2, 4, 8, 16].map((length, position) => [0xd4 + position, 7, ...Array<number>(length).fill(1)]),
  [0xc7, 2, 7, 1, 1],
  [0xc8, 0, 2, 7, 1, 1],
  [0xc9, 0, 0, 0, 2, 7, 1, 1],
].map((bytes) => Buffer.from(bytes));

describe('skipMsgpack', () => {
  it('finds the end of a value between other bytes', () => {
    fc.assert(
      fc.property(anyValue, fc.uint8Array(), (value, rest) => {
        const encoded = encodeMsgpack(value);
        expect(skipMsgpack(Buffer.concat([Buffer.of(0xc1), encoded, rest]), 1)).toBe(1 + encoded.length);
      }),
    );
  });

  it('finds no end in a value that is cut off', () => {
    fc.assert(
      fc.property(anyValue, fc.nat(), (value, cut) => {
        const encoded = encodeMsgpack(value);
        expect(skipMsgpack(encoded.subarray(0, cut % encoded.length), 0)).toBeUndefined();
      }),
    );
  });

  it('stays within arbitrary bytes, or names the invalid one', () => {
    fc.assert(
      fc.property(fc.uint8Array(), (bytes) => {
        let end: number | undefined;
        try {
          end = skipMsgpack(bytes, 0);
        } catch (error) {
          expect(String(error)).toContain('invalid msgpack byte 0xc1');
        }
        expect(end ?? 0).toBeLessThanOrEqual(bytes.length);
      }),
    );
  });

  it('accepts the extensions and the depth that a log entry may not have', () => {
    const deep = Buffer.concat([Buffer.alloc(100_000, 0x91), Buffer.of(0xc0)]);
    for (const bytes of [...EXTENSIONS, deep]) {
      expect(skipMsgpack(bytes, 0)).toBe(bytes.length);
      expect(checkMsgpack(bytes)).toMatch(/^type 0x.. is refused$|^nested too deeply$/);
    }
  });
});

describe('readMsgpackText', () => {
  it('reads a member of the outermost map', () => {
    expect(readMsgpackText(encodeMsgpack({ a: [1, { Key: 'no' }], Key: 'yes' }), 0, 'Key')).toBe('yes');
    expect(readMsgpackText(encodeMsgpack({ Key: Buffer.from('bytes') }), 0, 'Key')).toBe('bytes');
  });

  it('finds nothing in another type of member or of value', () => {
    for (const value of [{ Key: 7 }, 'Key', ['Key', 'no']]) expect(readMsgpackText(encodeMsgpack(value), 0, 'Key')).toBeUndefined();
  });
});
