import type { HeaderList } from '../../http/headers.ts';
import { HEADERS, SETTINGS } from '../core/frame.ts';

export { CONTINUATION, DATA, GOAWAY, HEADERS, RST_STREAM, SETTINGS, WINDOW_UPDATE } from '../core/frame.ts';

/** The flags of a HEADERS frame with and without a body after it. */
export const HEAD_ONLY = 4;
export const WHOLE_MESSAGE = 5;

/** `GET http://a/` in HPACK. */
export const GET = [0x82, 0x86, 0x84, 0x01, 1, 0x61];
export const CLIENT_PREFACE = Buffer.concat([Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'), frame(SETTINGS, 0, 0, [])]);

export function frame(type: number, flags: number, streamId: number, payload: readonly number[] | Buffer): Buffer {
  const bytes = Buffer.concat([Buffer.of(0, 0, 0, type, flags, 0, 0, 0, 0), Buffer.from(payload)]);
  bytes.writeUIntBE(payload.length, 0, 3);
  bytes.writeUInt32BE(streamId, 5);
  return bytes;
}

/** A HEADERS frame with literal fields, whatever bytes they have. Names and values must be shorter than 127 bytes. */
export function headersFrame(flags: number, streamId: number, fields: HeaderList): Buffer {
  const block = fields.flatMap((text, at) => [...(at % 2 === 0 ? [0] : []), text.length, ...Buffer.from(text, 'latin1')]);
  return frame(HEADERS, flags, streamId, block);
}

export function uint32(value: number): number[] {
  return [value >>> 24, (value >> 16) & 0xff, (value >> 8) & 0xff, value & 0xff];
}

export function settingFrame(id: number, value: number): Buffer {
  return frame(SETTINGS, 0, 0, [0, id, ...uint32(value)]);
}

/** The first ids that a client uses. */
export function streamIds(count: number): number[] {
  return Array.from({ length: count }, (_, position) => 2 * position + 1);
}
