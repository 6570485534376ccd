import type { QueryMeta } from '@lictor/protocol/internal';
import { encodeJson } from './encode-json.ts';
import { isLongBody, type LongBody } from './sliced-json.ts';

/** Names and values in turn: the flat form that `writeHead` accepts without building an object. */
export type HeaderList = readonly string[];

/** A handler's answer. A stream writes its body itself once the headers are sent. */
export interface Reply {
  readonly status: number;
  readonly contentType: string;
  readonly headers: HeaderList;
  readonly body: string | Buffer;
  /** Takes the place of `body`, once the dispatcher has found room to encode it. */
  readonly longBody?: LongBody;
  readonly stream?: StreamWriter;
}

export interface StreamSink {
  /** Writes a chunk that must not be dropped, and resolves when the connection has taken it. */
  send(chunk: string | Uint8Array): Promise<void>;
  /** Returns false when the client reads too slowly: the chunk was dropped, not queued. */
  write(chunk: string | Uint8Array): boolean;
  /** Aborts when the client disconnects or the agent stops. */
  readonly signal: AbortSignal;
}

/** Resolves when the client disconnects or the agent stops. */
export function closed({ signal }: StreamSink): Promise<void> {
  if (signal.aborted) return Promise.resolve();
  return new Promise((resolve) => signal.addEventListener('abort', () => resolve(), { once: true }));
}

/** The answer ends when the promise settles. */
export type StreamWriter = (sink: StreamSink) => Promise<void>;

export const JSON_TYPE = 'application/json';
export const GZIP_TYPE = 'application/x-gzip';
const TEXT_TYPE = 'text/plain; charset=utf-8';

const NO_HEADERS: HeaderList = [];

/** 200 without a body. Consul declares it as JSON all the same. */
export const EMPTY_REPLY: Reply = { status: 200, contentType: JSON_TYPE, headers: NO_HEADERS, body: '' };
export const TRUE_REPLY: Reply = { status: 200, contentType: JSON_TYPE, headers: NO_HEADERS, body: 'true' };
const FALSE_REPLY: Reply = { status: 200, contentType: JSON_TYPE, headers: NO_HEADERS, body: 'false' };

/** 404 without a body or a content type. */
export function absentReply(headers: HeaderList = NO_HEADERS): Reply {
  return { status: 404, contentType: '', headers, body: '' };
}

export function booleanReply(value: boolean): Reply {
  return value ? TRUE_REPLY : FALSE_REPLY;
}

export function jsonReply(body: string | Buffer | LongBody, headers: HeaderList = NO_HEADERS, status = 200): Reply {
  if (isLongBody(body)) return { status, contentType: JSON_TYPE, headers, body: '', longBody: body };
  return { status, contentType: JSON_TYPE, headers, body };
}

/** Answers with a value as JSON, indented when the request asks for that. */
export function valueReply({ indent }: { readonly indent: boolean }, value: unknown, headers?: HeaderList, status?: number): Reply {
  return jsonReply(encodeJson(value, indent), headers, status);
}

export function textReply(status: number, body: string, headers: HeaderList = NO_HEADERS): Reply {
  return { status, contentType: TEXT_TYPE, headers, body };
}

export function streamReply(contentType: string, stream: StreamWriter): Reply {
  return { status: 200, contentType, headers: NO_HEADERS, body: '', stream };
}

export const CONSISTENCY_LEVELS: Readonly<Record<QueryMeta['consistency'], string>> = {
  default: 'leader',
  consistent: 'consistent',
  stale: 'stale',
};

export const LAST_CONTACT_HEADER = 'X-Consul-Lastcontact';

export function lastContactText(lastContactMs: number): string {
  return String(Math.trunc(Math.max(0, lastContactMs)));
}

/** The headers of a read. An index of 0 is never sent: clients would repeat the query in a loop. */
export function metaHeaders(meta: QueryMeta): string[] {
  const headers = [
    'X-Consul-Index',
    String(Math.max(1, meta.index)),
    'X-Consul-Knownleader',
    meta.knownLeader ? 'true' : 'false',
    LAST_CONTACT_HEADER,
    lastContactText(meta.lastContactMs),
    'X-Consul-Query-Backend',
    'blocking-query',
  ];
  if (meta.resultsFilteredByAcls) headers.push('X-Consul-Results-Filtered-By-Acls', 'true');
  return headers;
}

/** Adds the effective consistency, which catalog, health, match and usage reads report. */
export function catalogMetaHeaders(meta: QueryMeta): string[] {
  const headers = metaHeaders(meta);
  headers.push('X-Consul-Effective-Consistency', CONSISTENCY_LEVELS[meta.consistency]);
  return headers;
}
