/** Reads the few records that Consul writes as protobuf (https://protobuf.dev/programming-guides/encoding/). None of them carries over. */

type FieldType = 'text' | 'texts' | 'bytes' | 'number' | 'map' | Message;

/** The name and type of each field, by its number. */
export interface Message {
  readonly [number: number]: readonly [name: string, type: FieldType];
}

const VARINT = 0;
const LENGTH_DELIMITED = 2;
const MAX_VARINT_BYTES = 10;
const MAP_ENTRY: Message = { 1: ['key', 'text'], 2: ['value', 'text'] };

/** Returns the fields that are set, as Go's JSON has them. Unknown fields are skipped. */
export function decodeMessage(bytes: Buffer, message: Message): Record<string, unknown> {
  const fields: Record<string, unknown> = {};
  for (const [number, value] of fieldsOf(bytes)) {
    const [name, type] = message[number] ?? [];
    if (name === undefined || type === undefined) continue;
    if ((type === 'number') !== (typeof value === 'number')) throw new Error(`the field ${name} has the wrong type`);
    fields[name] = typeof value === 'number' ? value : merge(fields[name], value, type);
  }
  return fields;
}

function merge(earlier: unknown, bytes: Buffer, type: FieldType): unknown {
  if (typeof type === 'object') return decodeMessage(bytes, type);
  if (type === 'map') {
    const { key = '', value = '' } = decodeMessage(bytes, MAP_ENTRY);
    return Object.assign(earlier ?? (Object.create(null) as object), { [key as string]: value });
  }
  const text = bytes.toString(type === 'bytes' ? 'base64' : 'utf8');
  if (type !== 'texts') return text;
  const texts = (earlier ?? []) as string[];
  texts.push(text);
  return texts;
}

function* fieldsOf(bytes: Buffer): Generator<readonly [number: number, value: number | Buffer]> {
  let at = 0;
  const readVarint = (): number => {
    let value = 0;
    for (let count = 0; count < MAX_VARINT_BYTES && at < bytes.length; count++) {
      const byte = bytes[at++] ?? 0;
      value += (byte & 0x7f) * 128 ** count;
      if (byte < 0x80) return value;
    }
    throw new Error('a number of protobuf does not end');
  };
  while (at < bytes.length) {
    const tag = readVarint();
    const [number, wireType] = [Math.floor(tag / 8), tag % 8];
    if (wireType !== VARINT && wireType !== LENGTH_DELIMITED)
      throw new Error(`protobuf's wire type ${wireType} is not used in this record`);
    const value = readVarint();
    if (wireType === LENGTH_DELIMITED && at + value > bytes.length) throw new Error('a field of protobuf is longer than its record');
    yield [number, wireType === VARINT ? value : bytes.subarray(at, (at += value))];
  }
}
