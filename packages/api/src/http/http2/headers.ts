import type { IncomingHttpHeaders, OutgoingHttpHeaders } from 'node:http2';
import type { HeaderList } from '../reply/reply.ts';

/** HTTP/2 forbids these (RFC 9113 section 8.2.2), but `http_config.response_headers` may contain them. */
const CONNECTION_HEADER = /^(?:http2-settings|keep-alive|proxy-connection|te|upgrade)$/i;

/** Returns the headers as HTTP/1 delivers them: with `host`, and without blanks around values, which Go's client removes only there. */
export function toRequestHeaders(received: IncomingHttpHeaders): IncomingHttpHeaders {
  const entries = Object.entries({ ...received, host: received[':authority'] ?? received.host });
  return Object.fromEntries(entries.map(([name, value]) => [name, typeof value === 'string' ? value.trim() : value]));
}

/** Joins the values of a repeated name, because `node:http2` throws when some headers are repeated. */
export function toResponseHeaders(status: number, list: HeaderList): OutgoingHttpHeaders {
  const headers = new Map([[':status', String(status)]]);
  for (let at = 0; at < list.length; at += 2) {
    const [name, value] = [list[at]!.toLowerCase(), list[at + 1]!];
    if (!CONNECTION_HEADER.test(name)) headers.set(name, headers.has(name) ? `${headers.get(name)}, ${value}` : value);
  }
  return Object.fromEntries(headers);
}

export function withoutConnectionHeaders(list: HeaderList): HeaderList {
  return list.filter((_text, at) => !CONNECTION_HEADER.test(list[at - (at % 2)]!));
}
