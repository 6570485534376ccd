/** The kinds of msgpack values. A `scalar` is nil, a boolean or a number, and `invalid` is the one type byte that msgpack never uses. */
export type MsgpackKind = 'scalar' | 'string' | 'binary' | 'extension' | 'list' | 'map' | 'invalid';

/** The head of a msgpack value: its type byte and the length that follows it. */
export interface MsgpackHead {
  readonly kind: MsgpackKind;
  /** The position of the payload. The payload of an extension begins with the extension's type. */
  readonly start: number;
  /** The position after the payload, which may lie beyond the bytes. The elements of a list or map begin here. */
  readonly end: number;
  /** The number of values in a list or map, keys included. */
  readonly children: number;
}

/** The number of payload bytes, by the type byte of values that have a fixed size. */
const FIXED_BYTES: Readonly<Record<number, number>> = {
  0xc0: 0,
  0xc2: 0,
  0xc3: 0,
  0xca: 4,
  0xcb: 8,
  0xcc: 1,
  0xcd: 2,
  0xce: 4,
  0xcf: 8,
  0xd0: 1,
  0xd1: 2,
  0xd2: 4,
  0xd3: 8,
  0xd4: 2,
  0xd5: 3,
  0xd6: 5,
  0xd7: 9,
  0xd8: 17,
};
const FIRST_FIXED_EXTENSION = 0xd4;

/** The number of bytes of the length, by the type byte of values that state their length. */
const LENGTH_BYTES: Readonly<Record<number, number>> = {
  0xc4: 1,
  0xc5: 2,
  0xc6: 4,
  0xc7: 1,
  0xc8: 2,
  0xc9: 4,
  0xd9: 1,
  0xda: 2,
  0xdb: 4,
  0xdc: 2,
  0xdd: 4,
  0xde: 2,
  0xdf: 4,
};

/** Reads the head of the value at `at`, whatever its type. Returns undefined when the bytes end within the head. */
export function readHead(bytes: Uint8Array, at: number): MsgpackHead | undefined {
  const type = bytes[at];
  if (type === undefined) return undefined;
  const next = at + 1;
  if (type < 0x80 || type >= 0xe0) return leaf('scalar', next, 0);
  if (type < 0x90) return container('map', next, (type & 0x0f) * 2);
  if (type < 0xa0) return container('list', next, type & 0x0f);
  if (type < 0xc0) return leaf('string', next, type & 0x1f);
  const fixedBytes = FIXED_BYTES[type];
  if (fixedBytes !== undefined) return leaf(type < FIRST_FIXED_EXTENSION ? 'scalar' : 'extension', next, fixedBytes);
  const lengthBytes = LENGTH_BYTES[type];
  if (lengthBytes === undefined) return leaf('invalid', next, 0);
  const start = next + lengthBytes;
  if (start > bytes.length) return undefined;
  let length = 0;
  for (let position = next; position < start; position++) length = length * 256 + (bytes[position] ?? 0);
  if (type <= 0xc6) return leaf('binary', start, length);
  if (type <= 0xc9) return leaf('extension', start, 1 + length);
  if (type <= 0xdb) return leaf('string', start, length);
  return type <= 0xdd ? container('list', start, length) : container('map', start, length * 2);
}

/**
 * Returns the position after the value at `start`, or undefined when the bytes end within it. Unlike `measureMsgpack` it accepts all of
 * msgpack at any depth, as Consul's snapshots need. It decodes nothing, so deep nesting costs no memory.
 * @throws Error for a byte that is not msgpack
 */
export function skipMsgpack(bytes: Uint8Array, start: number): number | undefined {
  let position = start;
  for (let pending = 1; pending > 0; pending--) {
    const head = readHead(bytes, position);
    if (head === undefined || head.end > bytes.length) return undefined;
    if (head.kind === 'invalid') throw new Error(`invalid msgpack byte 0x${bytes[position]?.toString(16)}`);
    position = head.end;
    pending += head.children;
  }
  return position;
}

/** Returns the text that the map at `start` has under `key`, without decoding its other members. Returns undefined when there is no such text. */
export function readMsgpackText(bytes: Uint8Array, start: number, key: string): string | undefined {
  const map = readHead(bytes, start);
  if (map?.kind !== 'map') return undefined;
  let keyAt: number | undefined = map.end;
  for (let left = map.children; left > 0 && keyAt !== undefined; left -= 2) {
    const valueAt = skipMsgpack(bytes, keyAt);
    if (valueAt === undefined) return undefined;
    if (textAt(bytes, keyAt) === key) return textAt(bytes, valueAt);
    keyAt = skipMsgpack(bytes, valueAt);
  }
  return undefined;
}

function textAt(bytes: Uint8Array, at: number): string | undefined {
  const head = readHead(bytes, at);
  if ((head?.kind !== 'string' && head?.kind !== 'binary') || head.end > bytes.length) return undefined;
  return Buffer.from(bytes.buffer, bytes.byteOffset + head.start, head.end - head.start).toString('utf8');
}

function leaf(kind: MsgpackKind, start: number, length: number): MsgpackHead {
  return { kind, start, end: start + length, children: 0 };
}

function container(kind: MsgpackKind, end: number, children: number): MsgpackHead {
  return { kind, start: end, end, children };
}
