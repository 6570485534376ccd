/** What a client sends before its first frame (RFC 9113, section 3.4). */
export const PREFACE = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n');

export const FRAME_HEAD_BYTES = 9;
/** The largest payload that every peer accepts (section 4.2). We neither send nor accept a larger one. */
export const MAX_PAYLOAD_BYTES = 16 * 1024;
export const MAX_STREAM_ID = 2 ** 31 - 1;
/** The size of each flow-control window until the receiver changes it, and the largest size (section 6.9). */
export const DEFAULT_WINDOW_BYTES = 65_535;
export const MAX_WINDOW_BYTES = 2 ** 31 - 1;

/** The types of frames (section 6). */
export const DATA = 0;
export const HEADERS = 1;
export const PRIORITY = 2;
export const RST_STREAM = 3;
export const SETTINGS = 4;
export const PUSH_PROMISE = 5;
export const PING = 6;
export const GOAWAY = 7;
export const WINDOW_UPDATE = 8;
export const CONTINUATION = 9;

export const END_STREAM_FLAG = 0x01;
export const ACK_FLAG = 0x01;
export const END_HEADERS_FLAG = 0x04;
export const PADDED_FLAG = 0x08;
export const PRIORITY_FLAG = 0x20;

/** The error codes (section 7). */
export const NO_ERROR = 0;
export const PROTOCOL_ERROR = 1;
export const INTERNAL_ERROR = 2;
export const FLOW_CONTROL_ERROR = 3;
export const STREAM_CLOSED = 5;
export const FRAME_SIZE_ERROR = 6;
export const REFUSED_STREAM = 7;
export const CANCEL = 8;
export const COMPRESSION_ERROR = 9;
export const ENHANCE_YOUR_CALM = 11;

/** The peer has violated the protocol or a limit in a way that ends the connection (section 5.4.1). The text never quotes the peer. */
export class ConnectionError extends Error {
  override readonly name = 'ConnectionError';
  readonly code: number;

  constructor(code: number, reason: string) {
    super(reason);
    this.code = code;
  }
}
