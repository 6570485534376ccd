import { type Caller, type HttpRequest, RequestNotes } from '../http/exchange.ts';
import type { HeaderList } from '../http/headers.ts';
import { Fields } from './fields.ts';
import { type Framing, endsWithHead, InvalidMessage, validateRequest, WEBSOCKET } from './syntax.ts';

export interface RequestHead {
  readonly request: HttpRequest;
  readonly framing: Framing;
  /** Whether the connection can carry another request. */
  readonly isPersistent: boolean;
  readonly expectsContinue: boolean;
}

export interface ResponseHead {
  readonly status: number;
  readonly headers: HeaderList;
  readonly framing: Framing;
  readonly isPersistent: boolean;
  /** How long the server says that it keeps an idle connection. */
  readonly keepAliveMs: number | undefined;
}

const REQUEST_LINE = /^([^ \r]+) ([^ \r]+) (HTTP\/\d\.\d)\r\n/;
/** As in Envoy, a status line may have any version, extra blanks, and a status with a plus sign or leading zeros. */
const STATUS_LINE = /^HTTP\/(\d\.\d)[ \t]+\+?0*([1-9]\d\d)(?:[ \t][\t -~\x80-\xff]*)?\r\n/;
const ABSOLUTE_FORM = /^https?:\/\/([^/?]+)\/?/i;
const KEEP_ALIVE_TIMEOUT = /\btimeout=(\d+)/;

/** `text` is the head without its empty line. @throws InvalidMessage */
export function parseRequestHead(text: string, caller: Caller): RequestHead {
  const line = REQUEST_LINE.exec(text);
  if (line === null) throw new InvalidMessage('invalid request line');
  const [{ length }, method = '', uri = '', version] = line;
  if (version !== 'HTTP/1.1' && version !== 'HTTP/1.0') throw new InvalidMessage('unsupported version of HTTP', 505);
  const isHttp11 = version === 'HTTP/1.1';
  const fields = new Fields(text, length, 'request');
  if (isHttp11 && fields.host === undefined) throw new InvalidMessage('missing host');
  if (fields.expect !== '' && fields.expect !== '100-continue') throw new InvalidMessage('unsupported expectation', 417);

  // The authority of an absolute target replaces the host header (RFC 9112 section 3.2.2).
  const absolute = uri.startsWith('/') ? null : ABSOLUTE_FORM.exec(uri);
  const target = absolute === null ? uri : `/${uri.slice(absolute[0].length)}`;
  const authority = absolute?.[1] ?? fields.host ?? '';
  validateRequest(method, target, authority);

  if (fields.isChunked && !isHttp11) throw new InvalidMessage('transfer-encoding in HTTP/1.0');
  const framing = framingOf(fields) ?? 0;
  const isUpgrade = fields.upgrade === WEBSOCKET && fields.connection.includes('upgrade') && isHttp11 && method === 'GET' && framing === 0;
  const hasBody = isUpgrade || framing !== 0;
  const upgrade = isUpgrade ? WEBSOCKET : '';
  return {
    request: { method, target, authority, headers: fields.headers, hasBody, upgrade, version, caller, notes: new RequestNotes() },
    framing,
    isPersistent: persists(fields, isHttp11),
    expectsContinue: isHttp11 && framing !== 0 && fields.expect !== '',
  };
}

/** `method` and `isUpgrade` describe the request that is answered. @throws InvalidMessage */
export function parseResponseHead(text: string, method: string, isUpgrade: boolean): ResponseHead {
  const line = STATUS_LINE.exec(text);
  if (line === null) throw new InvalidMessage('invalid status line');
  const isHttp11 = line[1] === '1.1';
  const status = Number(line[2]);
  const fields = new Fields(text, line[0].length, 'response');
  const { headers } = fields;
  if (status === 101) {
    if (!isUpgrade || fields.upgrade !== WEBSOCKET) throw new InvalidMessage('switch to a protocol that was not requested');
    return { status, headers, framing: 'close', isPersistent: false, keepAliveMs: undefined };
  }
  const declared = framingOf(fields);
  const declaresBody = declared !== undefined && declared !== 0;
  if (status < 200 && declaresBody) throw new InvalidMessage('interim response with a body');
  const framing = status < 200 || endsWithHead(method, status) ? 0 : (declared ?? 'close');
  // A server that declares a body for a 204 may send it too, and it would be read as the next response.
  const isPersistent = persists(fields, isHttp11) && framing !== 'close' && !(status === 204 && declaresBody);
  const seconds = KEEP_ALIVE_TIMEOUT.exec(fields.keepAlive)?.[1];
  return { status, headers, framing, isPersistent, keepAliveMs: seconds === undefined ? undefined : Number(seconds) * 1000 };
}

function framingOf({ isChunked, contentLength }: Fields): Framing | undefined {
  return isChunked ? 'chunked' : contentLength;
}

/**
 * Whether the connection can be reused. HTTP/1.0 has no chunks, so the bytes after a chunked HTTP/1.0 message are not trusted (RFC 9112
 * section 6.1).
 */
function persists({ connection, isChunked }: Fields, isHttp11: boolean): boolean {
  return !connection.includes('close') && (isHttp11 || (connection.includes('keep-alive') && !isChunked));
}
