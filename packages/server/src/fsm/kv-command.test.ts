import { KV_OPERATIONS } from '@lictor/protocol';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { decodeMsgpack, encodeMsgpack } from '../msgpack/codec.ts';
import { checkMsgpack } from '../msgpack/measure.ts';
import { encodeCommand } from './codec.ts';
import { KV_APPLY } from './commands/kv.ts';
import { maybeDecodeKvCommand } from './kv-command.ts';
import type { Command } from './types.ts';

const ascii = fc.string({ maxLength: 300, size: 'max' });
const count = fc.oneof(fc.nat(300), fc.nat(70_000), fc.nat(), fc.maxSafeNat());
const anyValue = fc.oneof(
  fc.constantFrom(undefined, null, true, -0, '\ud800', 2n ** 64n - 1n, [], {}),
  fc.string({ unit: 'binary' }),
  fc.double(),
  fc.integer(),
  fc.uint8Array(),
);

function commands(vary: (usual: fc.Arbitrary<unknown>) => fc.Arbitrary<unknown>): fc.Arbitrary<Command> {
  const values = [fc.constantFrom(...KV_OPERATIONS), ascii, fc.uint8Array({ maxLength: 400, size: 'max' }), count, ascii, count].map(vary);
  return fc.tuple(count, ...values).map(([timeMs, operation, Key, Value, Flags, Session, ModifyIndex]) => ({
    type: KV_APPLY,
    version: 1,
    timeMs,
    body: { operation, entry: { Key, Value, Flags, Session, ModifyIndex } },
  }));
}

const usual = commands((value) => value);

function expectSameAsGeneralDecoder(bytes: Uint8Array): void {
  const decoded = maybeDecodeKvCommand(bytes);
  if (decoded === undefined) return;
  expect(checkMsgpack(bytes)).toBeUndefined();
  expect(decoded).toStrictEqual(decodeMsgpack(bytes));
}

describe('the decoder of KV commands', () => {
  it('reads every usual command as the general decoder does', () => {
    fc.assert(
      fc.property(usual, (command) => {
        const bytes = encodeCommand(command);
        expect(maybeDecodeKvCommand(bytes)).toStrictEqual(decodeMsgpack(bytes));
      }),
    );
  });

  it('agrees with the general decoder or declines, whatever the values are', () => {
    const varied = commands((value) => fc.oneof({ arbitrary: value, weight: 5 }, { arbitrary: anyValue, weight: 1 }));
    fc.assert(fc.property(varied, (command) => expectSameAsGeneralDecoder(encodeCommand(command))));
  });

  it('agrees with the general decoder or declines, whichever byte is changed, cut off or added', () => {
    const entry = { Key: 'a/b', Value: Buffer.from('xy'), Flags: 300, Session: '', ModifyIndex: 7 };
    const bytes = encodeCommand({ type: KV_APPLY, version: 1, timeMs: 1.7e12, body: { operation: 'set', entry } });
    for (let at = 0; at < bytes.length; at++) {
      expectSameAsGeneralDecoder(bytes.subarray(0, at));
      for (let byte = 0; byte < 256; byte++) expectSameAsGeneralDecoder(Buffer.from(bytes).fill(byte, at, at + 1));
    }
    expect(maybeDecodeKvCommand(Buffer.concat([bytes, encodeMsgpack(1)]))).toBeUndefined();
  });

  it('returns a value that shares memory with neither the caller nor the log', () => {
    const value = Buffer.from('value');
    const entry = { Key: 'k', Value: value, Flags: 0, Session: '', ModifyIndex: 0 };
    const bytes = encodeCommand({ type: KV_APPLY, version: 1, timeMs: 1, body: { operation: 'set', entry } });
    value.fill(0);
    const decoded = maybeDecodeKvCommand(bytes)?.body as { readonly entry: typeof entry };
    bytes.fill(0);
    expect([decoded.entry.Value.toString(), decoded.entry.Value.buffer.byteLength]).toEqual(['value', 5]);
  });
});
