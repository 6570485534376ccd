import { isObject } from '@lictor/base';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { decodeMsgpack, encodeMsgpack } from '../../msgpack/codec.ts';
import { measureMsgpack } from '../../msgpack/measure.ts';
import { RecordReader } from './record-reader.ts';

const value = fc.oneof(
  fc.constantFrom<unknown>('', 'a', 'é', '\ud800', 0, 127, 128, 70_000, 2 ** 32, -1, 0.5, 2n ** 63n, null, undefined, true, [], ['a'], {
    a: 1,
  }),
  fc.string({ maxLength: 40 }),
  fc.constantFrom(0, 1, 300, 2000).map((length) => Buffer.alloc(length, length)),
);
const records = fc.array(fc.dictionary(fc.constantFrom('A', 'B', 'Bb', '__proto_x'), value, { noNullPrototype: true }), { maxLength: 12 });

/** Returns the records at the start of the bytes, and then why no further one follows. */
function readAll(bytes: Buffer): unknown[] {
  const reader = new RecordReader();
  reader.open(bytes);
  const read: unknown[] = [];
  while (typeof read.at(-1) !== 'string') read.push(reader.read(reader.end));
  return read;
}

function readAllNaively(bytes: Buffer, start = 0): unknown[] {
  const end = measureMsgpack(bytes, start);
  if (typeof end === 'string') return [end];
  const record = decodeMsgpack(bytes.subarray(start, end));
  return isObject(record) && !(record instanceof Uint8Array) ? [record, ...readAllNaively(bytes, end)] : ['a record is not a map'];
}

const encode = (list: readonly unknown[]): Buffer => Buffer.concat(list.map((record) => encodeMsgpack(record)));

describe('RecordReader', () => {
  it('agrees with measuring and decoding each record, also where bytes are changed or missing', () => {
    fc.assert(
      fc.property(records, fc.array(fc.tuple(fc.nat(), fc.nat(255)), { maxLength: 2 }), fc.nat(20), (list, changes, cut) => {
        const bytes = encode(list.flatMap((record) => [record, record]));
        for (const [at, byte] of changes) if (bytes.length > 0) bytes[at % bytes.length] = byte;
        const kept = bytes.subarray(0, Math.max(0, bytes.length - cut));
        expect(readAll(kept)).toEqual(readAllNaively(kept));
      }),
      { numRuns: 500 },
    );
  });

  it('gives neighbouring rows the same object for the same bytes', () => {
    const [first, second] = readAll(encode([1, 2].map((Port) => ({ Port, Tags: ['blue'] })))) as { Tags: unknown }[];
    expect(second?.Tags).toBe(first?.Tags);
  });

  it('returns byte strings that do not change with the piece', () => {
    const list = [1, 2, 3].map((byte) => ({ Value: Buffer.alloc(byte * 500, byte) }));
    const bytes = encode(list);
    const read = readAll(bytes);
    bytes.fill(0);
    expect(read).toEqual([...list, 'truncated']);
  });

  it('refuses the key __proto__ in place of a known one', () => {
    const bytes = encode([{ __proto_x: 1 }, { __proto_x: 1 }]);
    bytes.write('_', bytes.lastIndexOf('x'));
    expect(readAll(bytes).at(-1)).toBe('the key __proto__ is refused');
  });
});
