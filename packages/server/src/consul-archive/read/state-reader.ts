import { messageOf, type Steps } from '@lictor/base';
import { adoptConfigEntry, configEntryTypeOf } from '@lictor/mesh/internal';
import { LictorError, type RaftIndex, rejected, schema } from '@lictor/protocol/internal';
import { MAX_RECORD_BYTES } from '../../fsm/snapshot/format.ts';
import { Cursor, Truncated } from './cursor.ts';
import { compileDecoder, type Decoder, readFreeForm } from './decoders.ts';
import { decodeMessage } from './protobuf.ts';
import { type ConsulRecord, MSGPACK_RECORDS, PROTOBUF_RECORDS, recordNameOf } from './records.ts';

const { integer, object, typeOf } = schema;

export interface RecordListener {
  /** An error refuses the state, with the name and place of the record. */
  onRecord(record: ConsulRecord): void;
  /** Is told of each field that has a value in the archive and no place in Lictor's types. */
  onUnknownField(path: string): void;
}

interface EntryRequest {
  readonly Entry: RaftIndex & { readonly Hash: number | bigint };
}

/** The number of bytes that one step reads, which takes about a millisecond. */
const STEP_BYTES = 16 * 1024;

/**
 * Reads Consul's `state.bin` from pieces of any size: a header, then records that each have a type byte and one msgpack value. It buffers at
 * most one record and one piece.
 */
export class ConsulStateReader {
  readonly #listener: RecordListener;
  readonly #cursor = new Cursor();
  readonly #byType = new Map<number, Decoder<ConsulRecord>>();
  readonly #byEntryKind = new Map<string, Decoder<EntryRequest>>();
  /** The start of a record that is not complete yet. */
  #rest: Buffer = Buffer.alloc(0);
  /** The position of `#rest` in the state. */
  #offset = 0;
  #records = 0;
  #lastIndex: number | undefined;

  constructor(listener: RecordListener) {
    this.#listener = listener;
  }

  /** @throws LictorError `rejected`, which names the record */
  *push(piece: Uint8Array): Steps {
    const bytes = Buffer.concat([this.#rest, piece]);
    const cursor = this.#cursor;
    cursor.open(bytes);
    let start = 0;
    for (let pausedAt = 0; start < bytes.length && this.#readAt(bytes, start); start = cursor.at) {
      if (start - pausedAt < STEP_BYTES) continue;
      pausedAt = start;
      yield;
    }
    this.#rest = bytes.subarray(start);
    this.#offset += start;
    if (this.#rest.length > MAX_RECORD_BYTES) throw this.#refuse(this.#rest, 0, `it is larger than ${MAX_RECORD_BYTES} bytes`);
  }

  /** @returns The index in the header. @throws LictorError `rejected` when the state ends within a record */
  finish(): number {
    if (this.#rest.length > 0 || this.#lastIndex === undefined) throw this.#refuse(this.#rest, 0, 'unexpected EOF');
    return this.#lastIndex;
  }

  /** Returns false when the record is not complete yet. */
  #readAt(bytes: Buffer, start: number): boolean {
    try {
      if (this.#lastIndex === undefined) {
        this.#cursor.begin(start);
        this.#lastIndex = this.#compile(object({ LastIndex: integer() }), 'header')().LastIndex;
        return true;
      }
      this.#cursor.begin(start + 1);
      this.#listener.onRecord(this.#decoderOf(bytes[start] ?? 0)());
      this.#records++;
      return true;
    } catch (thrown) {
      if (thrown instanceof Truncated) return false;
      throw this.#refuse(bytes, start, messageOf(thrown), thrown);
    }
  }

  #decoderOf(type: number): Decoder<ConsulRecord> {
    const known = this.#byType.get(type);
    if (known !== undefined) return known;
    const decode = this.#compileRecord(type);
    this.#byType.set(type, decode);
    return decode;
  }

  #compileRecord(type: number): Decoder<ConsulRecord> {
    const cursor = this.#cursor;
    const name = recordNameOf(type);
    if (name === 'ConfigEntry') return () => cursor.within(() => this.#readConfigEntry());
    if (isKeyOf(PROTOBUF_RECORDS, name)) return () => ({ name, data: decodeMessage(cursor.bytes(), PROTOBUF_RECORDS[name]) });
    if (!isKeyOf(MSGPACK_RECORDS, name)) return () => ({ name: 'unknown', type, data: readFreeForm(cursor) });
    const decode = this.#compile<unknown>(MSGPACK_RECORDS[name], name);
    return () => ({ name, data: decode() }) as ConsulRecord;
  }

  /** The record has the kind, and then a request with the entry. */
  #readConfigEntry(): ConsulRecord {
    const kind = this.#cursor.text();
    let decode = this.#byEntryKind.get(kind);
    if (decode === undefined) {
      const Entry = { type: configEntryTypeOf(kind), isOptional: false };
      decode = this.#compileType({ kind: 'object', fields: { Entry } }, kind) as Decoder<EntryRequest>;
      this.#byEntryKind.set(kind, decode);
    }
    const { Entry: entry } = decode();
    const { CreateIndex, ModifyIndex, Hash: consulHash } = entry;
    return { name: 'ConfigEntry', data: { ...adoptConfigEntry(kind, entry), CreateIndex, ModifyIndex }, consulHash };
  }

  #compile<T>(as: schema.Schema<T>, path: string): Decoder<T> {
    return this.#compileType(typeOf(as), path) as Decoder<T>;
  }

  #compileType(type: schema.SchemaType, path: string): Decoder {
    return compileDecoder(type, path, { cursor: this.#cursor, onUnknownField: (field) => this.#listener.onUnknownField(field) });
  }

  #refuse(bytes: Buffer, start: number, why: string, cause?: unknown): LictorError {
    const what = this.#lastIndex === undefined ? 'the header' : `record ${this.#records + 1} (${recordNameOf(bytes[start] ?? 0)})`;
    return rejected(`${what} at byte ${this.#offset + start} of state.bin: ${why}`, { cause });
  }
}

function isKeyOf<T extends object>(table: T, name: string): name is keyof T & string {
  return Object.hasOwn(table, name);
}
