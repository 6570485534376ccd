/** An HTTP message is malformed, ambiguous or too large. The error's text never quotes the message, which may hold secrets. */
export class InvalidMessage extends Error {
  override readonly name = 'InvalidMessage';
  /** The status with which a server answers when the invalid message is a request. */
  readonly status: number;

  constructor(reason: string, status = 400) {
    super(reason);
    this.status = status;
  }

  /** Narrows a caught value to this class. Any other error is a bug and is thrown again. */
  static from(error: unknown): InvalidMessage {
    if (error instanceof InvalidMessage) return error;
    throw error;
  }
}

/** How a body ends: after a number of bytes, with its last chunk, or with the connection (RFC 9112 section 6.3). */
export type Framing = number | 'chunked' | 'close';

/**
 * The only upgrade that is allowed. After an upgrade to `h2c` or `TLS/1.2`, a connection would carry requests that no intention has
 * checked.
 */
export const WEBSOCKET = 'websocket';

/** Lower case is refused because some servers read `head` as `HEAD`, and would then frame their response differently. */
const METHOD = /^[A-Z][A-Z0-9_-]*$/;
/** Bytes above ASCII pass because clients such as curl send UTF-8 in a query without escaping it. */
const PATH_AND_QUERY = /^\/[!"$-~\x80-\xff]*$/;
const AUTHORITY = /^(?:[\w.~%!$&'()*+;=-]*|\[[\w:.%-]+\])(?::\d*)?$/;
const LENGTH = /^0*\d{1,15}$/;

export function validateRequest(method: string, target: string, authority: string): void {
  if (!METHOD.test(method)) throw new InvalidMessage('invalid method');
  if (method === 'CONNECT') throw new InvalidMessage('CONNECT is not supported', 501);
  if (target === '*' ? method !== 'OPTIONS' : !PATH_AND_QUERY.test(target)) throw new InvalidMessage('invalid request target');
  if (!AUTHORITY.test(authority)) throw new InvalidMessage('invalid host');
}

/** `earlier` is the length that another header of the same message has given. */
export function parseContentLength(value: string, earlier: number | undefined): number {
  if (earlier !== undefined) throw new InvalidMessage('more than one content-length');
  if (!LENGTH.test(value)) throw new InvalidMessage('invalid content-length');
  return Number(value);
}

/**
 * Whether a header belongs to the codec and is hidden from layers: `host`, `expect` and the hop-by-hop headers (RFC 9110 section 7.6.1).
 */
export function isCodecHeader(name: string): boolean {
  switch (name) {
    case 'host':
    case 'connection':
    case 'keep-alive':
    case 'transfer-encoding':
    case 'upgrade':
    case 'expect':
    case 'proxy-connection':
    case 'http2-settings':
      return true;
    default:
      return false;
  }
}

/** Whether a final response ends with its head, whatever its headers say. */
export function endsWithHead(method: string, status: number): boolean {
  return method === 'HEAD' || status === 204 || status === 304;
}
