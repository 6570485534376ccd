import { runToEnd } from '@lictor/base';
import { encodeConfigEntry } from '@lictor/mesh/internal';
import { jsonInteger, schema } from '@lictor/protocol/internal';
import { decodeStream } from '../fsm/snapshot/decode.ts';
import { RECORD_TYPES } from '../fsm/snapshot/format.ts';
import { configEntriesTable } from '../state/tables/config-entries.ts';
import { ALL_TABLES } from '../state/tables/index.ts';
import { type ConsulRecord, MSGPACK_RECORDS, recordNameOf } from './read/records.ts';
import { ConsulStateReader } from './read/state-reader.ts';

/** A record in the form that `consul snapshot decode` prints. Only Lictor's records have a `Table`. */
export interface RecordJson {
  readonly Data: unknown;
  readonly Table?: string;
  readonly Type: string;
}

const ENCODERS = new Map(Object.entries(MSGPACK_RECORDS).map(([name, as]) => [name, schema.encoder<unknown>(as, 'catalog')] as const));

/**
 * Yields the records of a state of either format, with all their secrets. It blocks the event loop, and is for the command line.
 * @throws LictorError `rejected` after the records before the damaged one
 */
export function recordsAsJson(state: AsyncIterable<Uint8Array>, isConsul: boolean): AsyncIterable<RecordJson> {
  return isConsul ? consulRecords(state) : lictorRecords(state);
}

async function* consulRecords(state: AsyncIterable<Uint8Array>): AsyncGenerator<RecordJson> {
  const read: ConsulRecord[] = [];
  const reader = new ConsulStateReader({ onRecord: (record) => read.push(record), onUnknownField: () => undefined });
  for await (const piece of state) {
    try {
      runToEnd(reader.push(piece));
    } finally {
      yield* read.splice(0).map(toJson);
    }
  }
  reader.finish();
}

function toJson(record: ConsulRecord): RecordJson {
  const { name: Type, data } = record;
  if (record.name === 'unknown') return { Data: data, Type: recordNameOf(record.type) };
  if (record.name !== 'ConfigEntry') return { Data: ENCODERS.get(Type)?.(data) ?? data, Type };
  const { CreateIndex, ModifyIndex, Hash: _own, ...fields } = encodeConfigEntry(record.data);
  const Entry = { ...fields, ...(record.consulHash !== 0 && { Hash: jsonInteger(record.consulHash) }), CreateIndex, ModifyIndex };
  return { Data: { Op: '', Datacenter: '', Entry, Token: '' }, Type };
}

async function* lictorRecords(state: AsyncIterable<Uint8Array>): AsyncGenerator<RecordJson> {
  const { tables } = await decodeStream(state, ALL_TABLES);
  for (const { name: Table, schema: as } of ALL_TABLES) {
    const Type = recordNameOf(RECORD_TYPES.row(Table));
    // Config entries are stored as their JSON, and their schema has only the fields that all kinds share.
    const encode = Table === configEntriesTable.name ? undefined : schema.encoder(as, 'catalog');
    const { rows, tombstones } = tables.get(Table) ?? {};
    for (const [, row] of rows?.entries() ?? []) yield { Data: encode?.(row) ?? row, Table, Type };
    for (const [Key, ModifyIndex] of tombstones?.entries() ?? []) yield { Data: { Key, ModifyIndex }, Table, Type: 'Tombstone' };
  }
}
