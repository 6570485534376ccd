import { describe, expect, it } from 'vitest';
import { skipMsgpack } from '../../msgpack/walk.ts';
import { Cursor } from './cursor.ts';
import { readFreeForm } from './decoders.ts';
import { decodeMessage } from './protobuf.ts';

describe('a damaged record of Consul', () => {
  it.each([
    ['nested too deeply', [...Array<number>(1000).fill(0x91), 0]],
    ['a key is neither a text nor a number', [0x81, 0x90, 0]],
  ])('in msgpack is refused: %s', (reason, bytes) => {
    const cursor = new Cursor();
    cursor.open(Buffer.from(bytes));
    expect(() => readFreeForm(cursor)).toThrow(reason);
  });

  it('cannot be skipped when it has a byte that msgpack lacks', () => {
    expect(() => skipMsgpack(Buffer.of(0x91, 0xc1), 0)).toThrow('invalid msgpack byte 0xc1');
  });

  it.each([
    ['the field Name has the wrong type', [0x08, 1]],
    ['does not end', [0x0a, 0x80]],
    ['wire type 5', [0x0d, 0, 0, 0, 0]],
  ])('in protobuf is refused: %s', (reason, bytes) => {
    expect(() => decodeMessage(Buffer.from(bytes), { 1: ['Name', 'text'] })).toThrow(reason);
  });
});
