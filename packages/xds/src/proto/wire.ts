import type { DescField } from '@bufbuild/protobuf';
import { WireType } from '@bufbuild/protobuf/wire';
import { mapInSteps, type Steps } from '@lictor/base';
import { LictorError } from '@lictor/protocol/internal';
import { FieldReader, type ReadValue } from './field-reader.ts';
import { decodeMessage, encodeMessage, type MessageName, type ProtoMessage, schemaOf } from './messages.ts';

/** About a millisecond of encoding. */
const VALUES_PER_STEP = 250;

/** A field can be two bytes long, so a limit on bytes alone does not limit the time for decoding. */
const MAX_FIELDS = 40_000;
/** A nested message costs about as much to decode as this many strings. */
const FIELDS_PER_MESSAGE = 40;

/** The part of a message's descriptor that is needed to count its fields. */
interface Layout {
  readonly fields: readonly {
    readonly number: number;
    readonly name: string;
    readonly fieldKind?: string;
    readonly message?: Layout | undefined;
  }[];
}

/**
 * Decodes a message from a client. Its fields are counted first, so that the decoding cannot block the event loop.
 * @param ignored names of fields, at any depth, that are skipped unread
 * @throws LictorError `invalid-argument`, `too-large`
 */
export function decodeUntrusted<Name extends MessageName>(
  name: Name,
  bytes: Uint8Array,
  ignored: readonly string[] = [],
): ProtoMessage<Name> {
  const reader = new FieldReader(bytes);
  let budget = MAX_FIELDS;
  /** Reads one message, and returns it without its unknown and ignored fields. */
  const prune = (layout: Layout, end?: number): Uint8Array => {
    const kept: Uint8Array[] = [];
    const get = (number: number): ReadValue<FieldReader> | undefined => {
      const field = layout.fields.find((candidate) => candidate.number === number && !ignored.includes(candidate.name));
      budget -= field?.message === undefined ? 1 : FIELDS_PER_MESSAGE;
      if (budget < 0) throw new LictorError('too-large', `${name} has too many fields`);
      if (field === undefined) return undefined;
      const inner = field.fieldKind === 'map' ? entrySchema(field.message) : field.message;
      return () => kept.push(inner === undefined ? reader.rawField() : lengthDelimited(number, prune(inner)));
    };
    reader.readFields({ get }, end);
    return Buffer.concat(kept);
  };
  try {
    return decodeMessage(name, prune(schemaOf(name), bytes.length));
  } catch (cause) {
    throw cause instanceof LictorError ? cause : new LictorError('invalid-argument', `malformed ${name}`, { cause });
  }
}

/** One field whose value is a string or is encoded already. A message is the concatenation of its fields, so these can be shared. */
export function encodeField<Name extends MessageName>(name: Name, field: keyof ProtoMessage<Name>, value: Uint8Array | string): Uint8Array {
  const { number } = schemaOf(name).fields.find((candidate) => candidate.name === field)!;
  return lengthDelimited(number, typeof value === 'string' ? Buffer.from(value) : value);
}

export function lengthDelimited(number: number, value: Uint8Array): Uint8Array {
  return Buffer.concat([Uint8Array.from([...varintOf(number * 8 + WireType.LengthDelimited), ...varintOf(value.length)]), value]);
}

/**
 * `encodeMessage` for a message that may be large, such as a listener with a chain for each service. A message is the concatenation of its
 * fields, and a list or map that of its items, so these are encoded one by one.
 */
export function* encodeMessageInSteps(name: MessageName, message: object): Steps<Uint8Array> {
  yield;
  if (isSmall(message)) return encodeMessage(name, message);
  const parts: (readonly Uint8Array[])[] = [];
  for (const [key, value] of Object.entries(message) as [string, object][]) {
    const field = schemaOf(name).fields.find((candidate) => candidate.name === key);
    const inner = isSmall(value) ? undefined : plainMessageOf(field);
    if (field === undefined || inner === undefined) parts.push([encodeMessage(name, { [key]: value })]);
    else if (field.fieldKind === 'map')
      parts.push(yield* mapInSteps(Object.entries(value), (entry) => encodeMessage(name, { [key]: Object.fromEntries([entry]) })));
    else for (const item of [value].flat()) parts.push([lengthDelimited(field.number, yield* encodeMessageInSteps(inner, item))]);
  }
  return Buffer.concat(parts.flat());
}

/** The library's writer allocates a buffer of its own for each use, which costs more than the rest of a small response. */
function varintOf(value: number): readonly number[] {
  return value < 0x80 ? [value] : [(value & 0x7f) | 0x80, ...varintOf(value >>> 7)];
}

/** On the wire each entry of a map is a message of two fields. */
function entrySchema(message: Layout | undefined): Layout {
  return {
    fields: [
      { number: 1, name: 'key' },
      { number: 2, name: 'value', message },
    ],
  };
}

/** The field's message type, unless it is a well-known type, whose JSON form cannot be encoded field by field. */
function plainMessageOf(field: DescField | undefined): MessageName | undefined {
  const name = field?.message?.typeName;
  return name?.startsWith('google.protobuf.') ? undefined : (name as MessageName | undefined);
}

function isSmall(json: unknown): boolean {
  let budget = VALUES_PER_STEP;
  const fits = (value: unknown): boolean =>
    --budget > 0 && (typeof value !== 'object' || value === null || Object.values(value).every(fits));
  return fits(json);
}
