import { LictorError } from '@lictor/protocol/internal';
import { MAX_FRAME_BYTES, MIN_PART_BYTES } from './limits.ts';
import { KIND, type Kind } from './protocol.ts';

/** Which part of its value a record contains. */
export type Part = 'whole' | 'first' | 'middle' | 'last';

/**
 * One record of a frame. Its format is: kind and part (1 byte); the call's id and the length of the rest (4 bytes each, big endian); then a
 * msgpack value or a part of one. A first part begins with the length of the whole value in 4 bytes.
 */
export interface FrameRecord {
  readonly kind: Kind;
  readonly part: Part;
  readonly id: number;
  /** A view into the frame. */
  readonly body: Uint8Array;
  /** The stated length of the whole value in a first part; otherwise the length of `body`. */
  readonly valueBytes: number;
}

export const HEADER_BYTES = 9;
const VALUE_LENGTH_BYTES = 4;
export const MAX_CALL_ID = 0xffff_ffff;
const PARTS: readonly Part[] = ['whole', 'first', 'middle', 'last'];
const PART_SHIFT = 6;
const KIND_MASK = 0x3f;
const KINDS: ReadonlyMap<number, Kind> = new Map(Object.values(KIND).map((kind) => [kind, kind]));

export function encodeFrame(records: readonly FrameRecord[]): Buffer {
  let bytes = 0;
  for (const record of records) bytes += HEADER_BYTES + contentBytes(record);
  const frame = Buffer.allocUnsafe(bytes);
  let at = 0;
  for (const record of records) {
    const { kind, part, id, body, valueBytes } = record;
    frame[at] = kind | (PARTS.indexOf(part) << PART_SHIFT);
    at = frame.writeUInt32BE(id, at + 1);
    at = frame.writeUInt32BE(contentBytes(record), at);
    if (part === 'first') at = frame.writeUInt32BE(valueBytes, at);
    frame.set(body, at);
    at += body.length;
  }
  return frame;
}

/** @throws LictorError `invalid-argument`, after which the stream has to be closed */
export function decodeFrame(frame: Buffer): readonly FrameRecord[] {
  if (frame.length > MAX_FRAME_BYTES) throw invalidFrame(`${frame.length} bytes exceed the limit`);
  const records: FrameRecord[] = [];
  let at = 0;
  while (at < frame.length) {
    if (at + HEADER_BYTES > frame.length) throw invalidFrame('truncated header');
    const head = frame[at] ?? 0;
    const kind = KINDS.get(head & KIND_MASK);
    const part = PARTS[head >> PART_SHIFT];
    if (kind === undefined || part === undefined) throw invalidFrame('unknown kind of record');
    const id = frame.readUInt32BE(at + 1);
    let start = at + HEADER_BYTES;
    at = start + frame.readUInt32BE(at + 5);
    if (at > frame.length) throw invalidFrame('truncated record');
    if ((part === 'first' || part === 'middle') && at - start < MIN_PART_BYTES) throw invalidFrame('part too small');
    let valueBytes = at - start;
    if (part === 'first') {
      valueBytes = frame.readUInt32BE(start);
      start += VALUE_LENGTH_BYTES;
    }
    records.push({ kind, part, id, body: frame.subarray(start, at), valueBytes });
  }
  return records;
}

export function invalidFrame(reason: string): LictorError {
  return new LictorError('invalid-argument', `invalid RPC frame: ${reason}`);
}

function contentBytes({ part, body }: FrameRecord): number {
  return part === 'first' ? body.length + VALUE_LENGTH_BYTES : body.length;
}
