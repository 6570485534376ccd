import { validateHeaderName, validateHeaderValue } from 'node:http';
import { type ParsedUrlQueryInput, stringify } from 'node:querystring';
import { HTTP_TOKEN } from '@lictor/protocol/internal';
import { type Caller, getHeader, type HttpRequest, removeHeader, RequestNotes, setHeader } from '@lictor/traffic/internal';
import { MeshError } from '../mesh-error.ts';

/** The options of undici's `dispatch` that apply in the mesh. */
export interface DispatchOptions {
  readonly origin?: string | URL | undefined;
  readonly path: string;
  readonly method: string;
  readonly query?: object | undefined;
  readonly headers?: object | null | undefined;
  readonly body?: unknown;
  readonly upgrade?: boolean | string | null | undefined;
}

export type Chunks = Iterable<string | Uint8Array> | AsyncIterable<string | Uint8Array>;

export interface OutgoingRequest {
  readonly head: HttpRequest;
  readonly body: Buffer | Chunks | undefined;
  /** The announced length of the body. */
  readonly length: number | undefined;
}

const THIS_PROGRAM: Caller = { host: '127.0.0.1', port: 0, peer: undefined };
const TARGET = /^(?:\/[!-~\u0080-\u00ff]*|\*)$/;
/** The hop-by-hop headers that are removed from a request, because the connection pools set them themselves. */
const CONNECTION_HEADERS = new Set(['connection', 'expect', 'keep-alive', 'proxy-connection', 'transfer-encoding', 'upgrade']);

/**
 * Converts a request from undici's form and validates it, because the connection pools write it without further checks.
 * @throws MeshError | TypeError
 */
export function parseRequest(options: DispatchOptions, host: string): OutgoingRequest {
  const { method, path, query } = options;
  const search = query === undefined ? '' : stringify(query as ParsedUrlQueryInput);
  const target = search === '' ? path : `${path}${path.includes('?') ? '&' : '?'}${search}`;
  const upgrade = typeof options.upgrade === 'string' ? options.upgrade : '';
  if (!HTTP_TOKEN.test(method) || method === 'CONNECT') throw new MeshError('invalid', `invalid method ${JSON.stringify(method)}`);
  if (!TARGET.test(target)) throw new MeshError('invalid', 'the path must begin with "/" and have no spaces or control characters');
  if (upgrade !== '') validateHeaderValue('upgrade', upgrade);
  const headers = parseHeaders(options.headers ?? {});
  const authority = getHeader(headers, 'host') ?? host;
  removeHeader(headers, 'host');
  const body = upgrade === '' ? parseBody(options.body, headers) : undefined;
  const length = parseLength(getHeader(headers, 'content-length'), body);
  if (length !== undefined) setHeader(headers, 'content-length', String(length));
  const hasBody = body !== undefined || upgrade !== '';
  const notes = new RequestNotes();
  return { head: { method, target, authority, headers, hasBody, upgrade, version: 'HTTP/1.1', caller: THIS_PROGRAM, notes }, body, length };
}

export function toBuffer(chunk: string | ArrayBufferView): Buffer {
  return typeof chunk === 'string' ? Buffer.from(chunk) : Buffer.from(chunk.buffer, chunk.byteOffset, chunk.byteLength);
}

function parseHeaders(given: object): string[] {
  const headers: string[] = [];
  const add = (name: string, value: unknown): void => {
    if (Array.isArray(value)) return value.forEach((each) => add(name, each));
    const key = name.toLowerCase();
    if (value === undefined || CONNECTION_HEADERS.has(key) || (key === 'te' && value !== 'trailers')) return;
    const text = String((value as string | number | null) ?? '');
    validateHeaderName(name);
    validateHeaderValue(name, text);
    headers.push(key, text);
  };
  if (Array.isArray(given) && !Array.isArray(given[0])) for (let at = 0; at < given.length; at += 2) add(String(given[at]), given[at + 1]);
  else
    for (const [name, value] of Symbol.iterator in given ? (given as Iterable<[string, unknown]>) : Object.entries(given)) add(name, value);
  return headers;
}

function parseBody(body: unknown, headers: string[]): Buffer | Chunks | undefined {
  if (body === undefined || body === null) return undefined;
  if (typeof body === 'string' || ArrayBuffer.isView(body)) return toBuffer(body);
  if (body instanceof ArrayBuffer) return Buffer.from(body);
  if (body instanceof Blob || body instanceof FormData) {
    const encoded = new Response(body);
    const type = encoded.headers.get('content-type');
    if (type !== null && getHeader(headers, 'content-type') === undefined) headers.push('content-type', type);
    return encoded.body ?? undefined;
  }
  if (typeof body === 'object' && (Symbol.asyncIterator in body || Symbol.iterator in body)) return body as Chunks;
  throw new MeshError('invalid', 'the body must be a string, bytes, a Blob, FormData, a stream or an iterable');
}

function parseLength(announced: string | undefined, body: OutgoingRequest['body']): number | undefined {
  const known = Buffer.isBuffer(body) ? body.length : undefined;
  if (announced === undefined) return known;
  const length = Number(announced);
  const actual = body === undefined ? 0 : (known ?? length);
  if (!/^\d{1,15}$/.test(announced) || length !== actual) throw new MeshError('invalid', 'content-length is not the length of the body');
  return length;
}
