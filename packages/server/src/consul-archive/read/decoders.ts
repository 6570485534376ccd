import { isObject, messageOf } from '@lictor/base';
import { foldKey, schema } from '@lictor/protocol/internal';
import { type Cursor, Truncated } from './cursor.ts';

const { list, nullable, object, string, typeOf } = schema;

/** Reads the next value of a cursor. */
export type Decoder<T = unknown> = () => T;

export interface Decoding {
  readonly cursor: Cursor;
  /** Is told of each field that has a value in the archive and no place in the type. */
  readonly onUnknownField: (path: string) => void;
}

/** A field of the previous value of an object type, and where its key and value lie in the piece. */
interface Slot {
  readonly member: Member;
  value: unknown;
  piece: number;
  start: number;
  keyEnd: number;
  end: number;
}

interface Member {
  readonly name: string;
  readonly path: string;
  /** Returns undefined to leave the field at its zero value, or absent. */
  readonly decode: Decoder;
}

const NS_PER_MS = 1e6;
/** Leaves room for the levels of a row around a free-form value, within the 64 that servers accept. */
const MAX_FREE_DEPTH = 48;
/** Fields that Consul computes from others, or that only its requests use. */
const DERIVED_FIELDS = new Set(['CentrallyConfigured', 'ExpirationTTL', 'Op', 'PeerMeta', 'Protocol', 'SidecarService', 'Syntax']);
const TIME_FIELDS = new Set([
  'CreatedAt',
  'CreateTime',
  'ExpirationTime',
  'LastTransitionTime',
  'LegacyCreateTime',
  'LegacyUpdateTime',
  'NotAfter',
  'NotBefore',
  'RotatedOutAt',
  'UpdatedAt',
]);
/** Lictor's schemas leave the conditions of a status free-form, but they contain a time. */
const conditions = list(
  object({
    Type: string(),
    Status: string(),
    Reason: string(),
    Message: string(),
    Resource: nullable(object({ Kind: string(), Name: string(), SectionName: string() })),
    LastTransitionTime: string(),
  }),
);

/** Go counts the seconds of a stored time from the year 1. */
const SECONDS_BEFORE_1970 = 62_135_596_800;
/** 9999-12-31, the last day that RFC 3339 can express. */
const MAX_SECONDS = 315_537_811_200;
const UTC = -1;

/** A value that does not have the type of its field. */
class FieldError extends Error {}

/**
 * Compiles the description of one of Lictor's types into a decoder for the Go struct of Consul with the same fields. The result is a complete
 * value of the type, whichever fields the version of Consul had. Equal parts of successive values are shared, so they must not be changed.
 */
export function compileDecoder(type: schema.SchemaType, path: string, decoding: Decoding): Decoder {
  const decode = compilePresent(type, path, decoding);
  const zero = zeroOf(type);
  return () => (decoding.cursor.takeNil() ? zero : decode());
}

function compilePresent(type: schema.SchemaType, path: string, decoding: Decoding): Decoder {
  const { cursor } = decoding;
  switch (type.kind) {
    case 'string':
      return type.words === undefined ? () => cursor.text() : () => readWord(cursor, type.words ?? []);
    case 'boolean':
      return () => expecting('a boolean', cursor.scalar(), (value) => typeof value === 'boolean');
    case 'integer':
      return () => Number(readInteger(cursor));
    case 'uint64':
      return () => expecting('a number from 0', readInteger(cursor), (value) => value >= 0);
    case 'float':
      return () => expecting('a finite number', cursor.scalar(), Number.isFinite);
    case 'duration':
      return () => Number(readInteger(cursor)) / NS_PER_MS;
    case 'bytes':
      return () => Buffer.from(cursor.bytes());
    case 'opaque':
      return () => readFreeForm(cursor);
    case 'list': {
      const item = compileDecoder(type.item, path, decoding);
      return () => readList(cursor, item);
    }
    case 'record': {
      const item = compileDecoder(type.item, path, decoding);
      return () => readRecord(cursor, item, 0);
    }
    case 'object':
      return compileObject(type, path, decoding);
    case 'nullable':
      return compilePresent(type.inner, path, decoding);
    case 'lazy':
      throw new Error(`${path}: no stored type refers to itself`);
  }
}

function zeroOf(type: schema.SchemaType): unknown {
  switch (type.kind) {
    case 'string':
      return type.words?.[0] ?? '';
    case 'boolean':
      return false;
    case 'bytes':
      return Buffer.alloc(0);
    case 'list':
      return [];
    case 'record':
      return {};
    case 'object':
      return Object.fromEntries(
        Object.entries(type.fields).flatMap(([name, each]) => (each.isOptional ? [] : [[name, zeroOf(each.type)]])),
      );
    case 'opaque':
    case 'nullable':
    case 'lazy':
      return null;
    default:
      return 0;
  }
}

/** Most fields have the same bytes as in the previous value, such as the node of each instance. They are compared instead of decoded. */
function compileObject(type: schema.SchemaType & { readonly kind: 'object' }, path: string, decoding: Decoding): Decoder {
  const { cursor } = decoding;
  const zero = zeroOf(type) as object;
  const members = new Map(Object.entries(type.fields).map(([name, field]) => [foldKey(name), compileMember(name, field, path, decoding)]));
  const slots: Slot[] = [];

  const readSlot = (previous: Slot | undefined): Slot => {
    const { at: start, piece } = cursor;
    const isComparable = previous?.piece === piece;
    if (isComparable && cursor.takeRepeated(previous.start, previous.end)) return previous;
    const hasSameKey = isComparable && cursor.takeRepeated(previous.start, previous.keyEnd);
    const member = hasSameKey ? previous.member : memberOf(cursor.text());
    const keyEnd = cursor.at;
    const value = readMember(member, cursor);
    return { member, value, piece, start, keyEnd, end: cursor.at };
  };
  const memberOf = (key: string): Member => members.get(foldKey(key)) ?? unknownMember(key, path, decoding);
  const readFields = (): object => {
    const fields: Record<string, unknown> = { ...zero };
    const count = cursor.mapSize();
    for (let place = 0; place < count; place++) {
      const { member, value } = (slots[place] = readSlot(slots[place]));
      if (value !== undefined) fields[member.name] = value;
    }
    return fields;
  };
  return () => (cursor.kind === 'string' ? cursor.within(readFields) : readFields());
}

function readMember({ path, decode }: Member, cursor: Cursor): unknown {
  try {
    return cursor.takeNil() ? undefined : decode();
  } catch (thrown) {
    if (thrown instanceof Truncated || thrown instanceof FieldError) throw thrown;
    throw new FieldError(`${path}: ${messageOf(thrown)}`, { cause: thrown });
  }
}

function compileMember(name: string, { type }: schema.SchemaField, parent: string, decoding: Decoding): Member {
  const path = `${parent}.${name}`;
  return { name, path, decode: compileField(name, type, path, decoding) };
}

/** Knows the fields whose form in Consul's structs differs from that in its JSON, which Lictor's types follow. Their names are unique. */
function compileField(name: string, type: schema.SchemaType, path: string, decoding: Decoding): Decoder {
  const { cursor } = decoding;
  if (TIME_FIELDS.has(name)) return () => formatGoTime(cursor.bytes());
  const decode = compilePresent(name === 'Conditions' ? typeOf(conditions) : type, path, decoding);
  switch (name) {
    case 'Hash':
      return () => (type.kind === 'string' ? cursor.bytes().toString('base64') : readInteger(cursor));
    case 'InlineBytes':
      return () => cursor.bytes().toString('base64');
    case 'IP':
      return () => formatGoAddress(cursor.bytes());
    case 'Definition':
    case 'Locality':
      return () => Object.fromEntries(Object.entries(decode() as object).filter(([, value]) => !isZero(value)));
    case 'AccessLogs':
      return () => {
        const logs = decode();
        return isZero(logs) ? undefined : logs;
      };
    default:
      return decode;
  }
}

function unknownMember(name: string, parent: string, { cursor, onUnknownField }: Decoding): Member {
  const path = `${parent}.${/^\w{1,64}$/.test(name) ? name : '?'}`;
  const decode = (): undefined => {
    if (!isZero(readFreeForm(cursor)) && !DERIVED_FIELDS.has(name)) onUnknownField(path);
  };
  return { name, path, decode };
}

/** Reads a value without a description. Bytes become text, as in Consul. */
export function readFreeForm(cursor: Cursor, depth = 0): unknown {
  if (depth > MAX_FREE_DEPTH) throw new Error('nested too deeply');
  switch (cursor.kind) {
    case 'string':
      return cursor.text();
    case 'list':
      return readList(cursor, () => readFreeForm(cursor, depth + 1));
    case 'map':
      return readRecord(cursor, () => readFreeForm(cursor, depth + 1), depth + 1);
    default: {
      const value = cursor.scalar();
      return typeof value === 'bigint' ? Number(value) : value;
    }
  }
}

function readList(cursor: Cursor, item: Decoder): unknown[] {
  const items: unknown[] = [];
  for (let left = cursor.listLength(); left > 0; left--) items.push(item());
  return items;
}

/** Go writes the keys of a map in random order. They are sorted, as in its JSON. */
function readRecord(cursor: Cursor, item: Decoder, depth: number): Record<string, unknown> {
  const entries: (readonly [string, unknown])[] = [];
  for (let left = cursor.mapSize(); left > 0; left--) entries.push([readKey(cursor, depth), item()]);
  return Object.fromEntries(entries.sort(([left], [right]) => (left < right ? -1 : 1)));
}

/** A key of a Go map may also be a number, or a struct with the name of a service. */
function readKey(cursor: Cursor, depth: number): string {
  const value = readFreeForm(cursor, depth);
  const key = isObject(value) ? value['Name'] : value;
  if (typeof key !== 'string' && typeof key !== 'number') throw new Error('a key is neither a text nor a number');
  if (key === '__proto__') throw new Error('the key __proto__ is refused');
  return String(key);
}

function readWord(cursor: Cursor, words: readonly string[]): string | undefined {
  const word = cursor.text();
  return word === '' ? words[0] : expecting(`one of ${words.join(', ')}`, word, (value) => words.includes(value));
}

function readInteger(cursor: Cursor): number | bigint {
  return expecting('a whole number', cursor.scalar(), (value) => typeof value === 'bigint' || Number.isInteger(value)) as number | bigint;
}

function expecting<T>(what: string, value: T, holds: (value: T) => boolean): T {
  if (!holds(value)) throw new Error(`expected ${what}`);
  return value;
}

function isZero(value: unknown): boolean {
  if (Array.isArray(value)) return value.length === 0;
  return isObject(value) ? Object.values(value).every(isZero) : !value;
}

/**
 * Converts the result of `time.Time.MarshalBinary` to the text that Go's JSON has for it. The bytes are a version, the seconds since the
 * year 1, the nanoseconds, and the zone's offset in minutes. Version 2 appends the seconds of that offset, which RFC 3339 cannot express.
 * @returns undefined for Go's zero time
 */
function formatGoTime(bytes: Buffer): string | undefined {
  const version = bytes[0];
  if ((version !== 1 && version !== 2) || bytes.length !== 14 + version) throw new Error('not a time');
  const seconds = Number(bytes.readBigInt64BE(1));
  const nanoseconds = bytes.readUInt32BE(9);
  if (seconds === 0 && nanoseconds === 0) return undefined;
  const zone = bytes.readInt16BE(13);
  const minutes = zone === UTC ? 0 : zone;
  if (seconds < 0 || seconds > MAX_SECONDS || nanoseconds >= 1e9 || Math.abs(minutes) >= 24 * 60) throw new Error('a time out of range');
  const local = new Date((seconds - SECONDS_BEFORE_1970 + minutes * 60) * 1000).toISOString().slice(0, -'.000Z'.length);
  const fraction = `.${String(nanoseconds).padStart(9, '0')}`.replace(/\.?0*$/, '');
  return local + fraction + formatZone(minutes);
}

function formatZone(minutes: number): string {
  if (minutes === 0) return 'Z';
  return (minutes < 0 ? '-' : '+') + new Date(Math.abs(minutes) * 60_000).toISOString().slice(11, 16);
}

/** Converts an IPv4 address of `net.IP`, which has 4 bytes or is mapped into 16. */
function formatGoAddress(bytes: Buffer): string {
  if (bytes.length !== 4 && bytes.length !== 16) throw new Error('not an IP address');
  return bytes.subarray(-4).join('.');
}
