import { STATUS_CODES } from 'node:http';
import type { HttpRequest } from '../http/exchange.ts';
import { HEADER_NAME, HEADER_VALUE, type HeaderList } from '../http/headers.ts';
import { endsWithHead, type Framing, InvalidMessage, isCodecHeader, parseContentLength, validateRequest, WEBSOCKET } from './syntax.ts';

/** A head with its empty line, and the framing that it announces. */
export interface EncodedHead {
  readonly text: string;
  readonly framing: Framing;
  readonly isPersistent: boolean;
}

/** The properties of a request that decide how its response is framed, as the client sent them and before any layer changed them. */
export interface RequestTraits {
  readonly method: string;
  readonly isHttp11: boolean;
  readonly isUpgrade: boolean;
  readonly isPersistent: boolean;
}

const UPGRADE_LINES = `connection: upgrade\r\nupgrade: ${WEBSOCKET}\r\n`;
/** Some servers answer 411 to these methods unless the request has a length, even when it has no body. */
const METHODS_WITH_CONTENT = new Set(['POST', 'PUT', 'PATCH']);

/** @throws InvalidMessage */
export function encodeRequestHead({ method, target, authority, headers, hasBody, upgrade, notes }: HttpRequest): EncodedHead {
  validateRequest(method, target, authority);
  const start = `${method} ${target} HTTP/1.1\r\nhost: ${authority}\r\n${encodeFieldLines(headers, notes.clientCert)}`;
  const length = declaredLength(headers);
  if (upgrade !== '') {
    if (upgrade !== WEBSOCKET) throw new InvalidMessage('unsupported upgrade');
    return { text: `${start}${UPGRADE_LINES}\r\n`, framing: 'close', isPersistent: false };
  }
  const framing = chooseFraming(hasBody, length, 'chunked');
  const isAnnounced = hasBody || length !== undefined || METHODS_WITH_CONTENT.has(method);
  return { text: `${start}${isAnnounced ? framingLine(framing) : ''}\r\n`, framing, isPersistent: true };
}

/** @throws InvalidMessage */
export function encodeResponseHead(status: number, headers: HeaderList, hasBody: boolean, request: RequestTraits): EncodedHead {
  let text = `HTTP/1.1 ${status} ${STATUS_CODES[status] ?? ''}\r\n${encodeFieldLines(headers)}`;
  if (status === 101 && request.isUpgrade) return { text: `${text}${UPGRADE_LINES}\r\n`, framing: 'close', isPersistent: false };
  if (!Number.isInteger(status) || status < 200 || status > 999) throw new InvalidMessage(`unexpected status ${status}`);
  const length = declaredLength(headers);
  let framing: Framing = 0;
  if (!endsWithHead(request.method, status)) {
    framing = chooseFraming(hasBody, length, request.isHttp11 ? 'chunked' : 'close');
    text += framingLine(framing);
  } else if (length !== undefined && status !== 204) {
    text += framingLine(length);
  }
  const isPersistent = request.isPersistent && framing !== 'close';
  if (!isPersistent) text += 'connection: close\r\n';
  else if (!request.isHttp11) text += 'connection: keep-alive\r\n';
  return { text: `${text}\r\n`, framing, isPersistent };
}

/**
 * Leaves out the headers that the codec writes itself, so that no layer can change how a message is framed.
 * @param validValue A value that is known to be valid, and is not checked again
 * @throws InvalidMessage
 */
export function encodeFieldLines(headers: HeaderList, validValue?: string): string {
  let text = '';
  for (let at = 0; at < headers.length; at += 2) {
    const name = headers[at] ?? '';
    const value = headers[at + 1] ?? '';
    if (name === 'content-length' || isCodecHeader(name)) continue;
    if (!HEADER_NAME.test(name)) throw new InvalidMessage('invalid header name');
    if (value !== validValue && !HEADER_VALUE.test(value)) throw new InvalidMessage(`invalid value of the header ${name}`);
    text += `${name}: ${value}\r\n`;
  }
  return text;
}

function declaredLength(headers: HeaderList): number | undefined {
  let length: number | undefined;
  for (let at = 0; at < headers.length; at += 2) {
    if (headers[at] === 'content-length') length = parseContentLength(headers[at + 1] ?? '', length);
  }
  return length;
}

function chooseFraming(hasBody: boolean, length: number | undefined, withoutLength: Framing): Framing {
  if (hasBody) return length ?? withoutLength;
  if (length !== undefined && length > 0) throw new InvalidMessage('body shorter than content-length');
  return 0;
}

function framingLine(framing: Framing): string {
  if (framing === 'close') return '';
  return framing === 'chunked' ? 'transfer-encoding: chunked\r\n' : `content-length: ${framing}\r\n`;
}
