/** The types of frames in RFC 9113, section 6. */
export const DATA = 0;
export const HEADERS = 1;
export const RST_STREAM = 3;
export const SETTINGS = 4;
export const GOAWAY = 7;
export const WINDOW_UPDATE = 8;
export const CONTINUATION = 9;

/** The flags of a HEADERS frame with and without a body after it. */
export const HEAD_ONLY = 4;
export const WHOLE_MESSAGE = 5;

/** `GET http://a/` in HPACK. */
export const GET = [0x82, 0x86, 0x84, 0x01, 1, 0x61];
export const CLIENT_PREFACE = Buffer.concat([Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'), frame(SETTINGS, 0, 0, [])]);

export function frame(type: number, flags: number, streamId: number, payload: readonly number[]): Buffer {
  const bytes = Buffer.from([0, 0, 0, type, flags, 0, 0, 0, 0, ...payload]);
  bytes.writeUIntBE(payload.length, 0, 3);
  bytes.writeUInt32BE(streamId, 5);
  return bytes;
}
