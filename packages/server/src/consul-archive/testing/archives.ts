import { FakeClock } from '@lictor/base/testing';
import { createMeta, writeArchive } from '../../fsm/snapshot/archive.ts';
import { encodeMsgpack } from '../../msgpack/codec.ts';

export type TestRecord = readonly [type: number, value: unknown];

/** A state in Consul's format, whose header has the index 100. */
export function consulState(records: readonly TestRecord[]): Buffer {
  const header = Buffer.from('\x81\xa9LastIndex\x64', 'latin1');
  return Buffer.concat([header, ...records.flatMap(([type, value]) => [Buffer.of(type), Buffer.from(encodeMsgpack(value))])]);
}

/** Packs a state with valid checksums. */
export function archiveOf(state: Uint8Array, index = 100): Promise<Uint8Array> {
  return writeArchive({ meta: createMeta(index, 1, 0, state.length, { Servers: [], Index: 1 }), state }, new FakeClock());
}

export function configEntryRecord(Entry: { readonly Kind: string; readonly [field: string]: unknown }): TestRecord {
  return [22, Buffer.concat([Buffer.from(encodeMsgpack(Entry.Kind)), encodeMsgpack({ Entry })])];
}
