import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { readStatistics } from './statistics.ts';

/** Encodes msgpack in the simplest form of each type. */
function encode(value: unknown): Buffer {
  if (value === null) return Buffer.from([0xc0]);
  if (typeof value === 'boolean') return Buffer.from([value ? 0xc3 : 0xc2]);
  if (typeof value === 'number') {
    const bytes = Buffer.alloc(9, 0xcb);
    bytes.writeDoubleBE(value, 1);
    return bytes;
  }
  if (typeof value === 'string') return Buffer.concat([lengthOf(0xdb, Buffer.byteLength(value)), Buffer.from(value)]);
  if (value instanceof Uint8Array) return Buffer.concat([lengthOf(0xc6, value.length), value]);
  if (Array.isArray(value)) return Buffer.concat([lengthOf(0xdd, value.length), ...value.map(encode)]);
  const entries = Object.entries(value as object);
  return Buffer.concat([lengthOf(0xdf, entries.length), ...entries.flatMap(([key, member]) => [encode(key), encode(member)])]);
}

function lengthOf(type: number, length: number): Buffer {
  const bytes = Buffer.alloc(5, type);
  bytes.writeUInt32BE(length, 1);
  return bytes;
}

function record(type: number, value: unknown): Buffer {
  return Buffer.concat([Buffer.from([type]), encode(value)]);
}

/** Divides bytes into chunks of the given sizes. */
async function* cut(bytes: Uint8Array, ...sizes: readonly number[]): AsyncGenerator<Uint8Array> {
  let start = 0;
  for (let index = 0; start < bytes.length; index++) {
    const end = start + Math.max(1, sizes[index % Math.max(1, sizes.length)] ?? bytes.length);
    yield bytes.subarray(start, end);
    start = end;
  }
}

const STATE = Buffer.concat([
  encode({ LastIndex: 54 }),
  record(2, { Key: 'a/b/c', Value: 'x' }),
  record(0, { Node: 'n' }),
  record(2, { Key: 'z' }),
]);

describe('statistics of a state', () => {
  it('are the same for every division into chunks', async () => {
    const expected = await readStatistics(cut(STATE), { depth: 2, prefix: '' });
    expect(expected.types.map(({ Name, Count }) => [Name, Count])).toEqual([
      ['KVS', 2],
      ['Register', 1],
    ]);
    expect(expected.keys.map(({ Name }) => Name)).toEqual(['a/b', 'z']);
    expect(expected.totalBytes).toBe(STATE.length - encode({ LastIndex: 54 }).length);
    await fc.assert(
      fc.asyncProperty(fc.array(fc.integer({ min: 1, max: 40 }), { minLength: 1 }), async (sizes) => {
        expect(await readStatistics(cut(STATE, ...sizes), { depth: 2, prefix: '' })).toEqual(expected);
      }),
    );
  });

  it('need a complete last record', async () => {
    await expect(readStatistics(cut(STATE.subarray(0, -1)))).rejects.toThrow('unexpected EOF');
  });

  it('count only keys with the prefix', async () => {
    const { keys, totalKeyBytes } = await readStatistics(cut(STATE), { depth: 1, prefix: 'a/' });
    expect(keys).toMatchObject([{ Name: 'a', Count: 1 }]);
    expect(totalKeyBytes).toBe(keys[0]?.Sum);
  });
});
