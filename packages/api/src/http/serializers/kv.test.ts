import type { KvEntry } from '@lictor/protocol/internal';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { encodeJson } from '../reply/encode-json.ts';
import { wholeBody } from '../reply/sliced-json.ts';
import { kvEntryJson, serializeKvEntries, serializeKvEntry } from './kv.ts';

const index = fc.nat();
const entry: fc.Arbitrary<KvEntry> = fc.record({
  LockIndex: index,
  Key: fc.string({ unit: 'grapheme' }),
  Flags: fc.oneof(index, fc.bigInt({ min: 2n ** 53n, max: 2n ** 64n - 1n })),
  Value: fc.uint8Array({ maxLength: 64 }),
  Session: fc.oneof(fc.constant(''), fc.uuid(), fc.string()),
  CreateIndex: index,
  ModifyIndex: index,
});

describe('a KV entry', () => {
  it('has the same text from the hand-written encoder as from its description, alone and in a list', async () => {
    await fc.assert(
      fc.asyncProperty(entry, fc.boolean(), async (value, indent) => {
        const text = encodeJson([kvEntryJson(value)], indent);
        expect(serializeKvEntry(value, indent).toString()).toBe(text);
        expect(String(await wholeBody(serializeKvEntries([value], indent)))).toBe(text);
      }),
    );
  });

  it('has null for an empty value, and no field for a missing session', () => {
    const blank = { LockIndex: 0, Key: 'k', Flags: 0, Value: new Uint8Array(0), Session: '', CreateIndex: 1, ModifyIndex: 2 };
    expect(serializeKvEntry(blank, false)).toBe('[{"LockIndex":0,"Key":"k","Flags":0,"Value":null,"CreateIndex":1,"ModifyIndex":2}]');
  });

  it('keeps all digits of 64-bit flags', () => {
    const flagged = {
      LockIndex: 0,
      Key: 'k',
      Flags: 0x2ddccbc058a50c18n,
      Value: new Uint8Array(0),
      Session: '',
      CreateIndex: 1,
      ModifyIndex: 2,
    };
    expect(serializeKvEntry(flagged, false)).toContain('"Flags":3304740253564472344,');
  });
});
