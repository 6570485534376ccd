import { BinaryReader, WireType } from '@bufbuild/protobuf/wire';
import { protoRegistry } from './registry.ts';

/** Reads the value of one field, at whose start the reader stands, and leaves the result in the reader. */
export type ReadValue<Reader> = (reader: Reader) => unknown;

/** The fields of a message that are read, by their numbers. `get` is called once for each field on the wire. */
export interface FieldTable<Reader> {
  get(fieldNumber: number): ReadValue<Reader> | undefined;
}

/** The fields of a message that are read, by their names. For a map field, the names of the inner selection are the map's keys. */
export interface Selection<Reader> {
  readonly [name: string]: ReadValue<Reader> | Selection<Reader>;
}

/** Reads the selected fields of a protobuf message and skips all others without decoding them. A subclass holds the results. */
export class FieldReader extends BinaryReader {
  /** The key of the map entry that is being read. Envoy writes it before the value. */
  mapKey = '';
  readonly #bytes: Buffer;
  #fieldStart = 0;
  #wireType = WireType.Varint;

  constructor(bytes: Uint8Array) {
    super(bytes);
    this.#bytes = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  }

  /**
   * Reads the fields up to the position `end`, by default those of the nested message that is the current value.
   * @throws Error when the bytes are malformed
   */
  readFields(fields: FieldTable<this>, end = this.#readEnd()): void {
    while (this.pos < end) {
      this.#fieldStart = this.pos;
      const tag = this.uint32();
      this.#wireType = tag & 7;
      if (tag >>> 3 === 0) throw new Error('a field has the number 0');
      if (this.#wireType === WireType.StartGroup) throw new Error('proto3 has no groups');
      const read = fields.get(tag >>> 3);
      if (read === undefined) this.skipValue();
      else read(this);
    }
    if (this.pos > end) throw new RangeError('a field is longer than its message');
  }

  /** Reads the current value as Latin-1, which is the fastest decoding and is exact for ASCII. */
  latin1(): string {
    const end = this.#readEnd();
    return this.#bytes.toString('latin1', this.pos, (this.pos = end));
  }

  /** Returns the current field with its tag, still encoded. */
  rawField(): Uint8Array {
    this.skipValue();
    return this.#bytes.subarray(this.#fieldStart, this.pos);
  }

  skipValue(): void {
    if (this.#wireType === WireType.LengthDelimited) this.pos = this.#readEnd();
    else if (this.#wireType === WireType.Varint) this.uint32();
    else this.skip(this.#wireType);
  }

  /** Reads a length, and returns the position at which its value ends. */
  #readEnd(): number {
    const end = this.uint32() + this.pos;
    if (end > this.len) throw new RangeError('a field is longer than its message');
    return end;
  }
}

/** Looks up the numbers of the selected fields in the generated descriptors. @throws Error when the type lacks one of the fields */
export function selectFields<Reader extends FieldReader>(typeName: string, selection: Selection<Reader>): FieldTable<Reader> {
  const reads = Object.entries(selection).map(([name, selected]): [number, ReadValue<Reader>] => {
    const field = protoRegistry.getMessage(typeName)?.fields.find((each) => each.name === name);
    if (field === undefined) throw new Error(`${typeName} has no field ${name}`);
    const readOf = (value: Selection<Reader>[string]): ReadValue<Reader> =>
      typeof value === 'function' ? value : nestedMessage(selectFields(field.message?.typeName ?? name, value));
    if (field.fieldKind !== 'map') return [field.number, readOf(selected)];
    return [field.number, mapEntry(new Map(Object.entries(selected as Selection<Reader>).map(([key, value]) => [key, readOf(value)])))];
  });
  return new Map(reads);
}

function nestedMessage<Reader extends FieldReader>(fields: FieldTable<Reader>): ReadValue<Reader> {
  return (reader) => reader.readFields(fields);
}

/** On the wire each entry of a map is a message with the key as field 1 and the value as field 2. */
function mapEntry<Reader extends FieldReader>(byKey: ReadonlyMap<string, ReadValue<Reader>>): ReadValue<Reader> {
  const skip: ReadValue<Reader> = (reader) => reader.skipValue();
  return nestedMessage(
    new Map<number, ReadValue<Reader>>([
      [1, (reader) => (reader.mapKey = reader.latin1())],
      [2, (reader) => (byKey.get(reader.mapKey) ?? skip)(reader)],
    ]),
  );
}
