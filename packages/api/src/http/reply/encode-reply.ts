import { promisify } from 'node:util';
import { constants, gzip, gzipSync } from 'node:zlib';
import { oneAtATime } from '@lictor/base';
import type { ApiRequest } from '../request/api-request.ts';
import { Answer } from './answer.ts';
import { type HeaderList, JSON_TYPE, type Reply } from './reply.ts';

/** About one TCP segment: compressing shorter bodies saves nothing. */
const GZIP_MIN_BYTES = 1_400;
/** Longer bodies are compressed in a worker thread, so that the event loop does not stall. */
const GZIP_SYNC_MAX_BYTES = 16_384;
/** Longer bodies are compressed one after the other, because the Raft log needs the same few threads for its writes. */
const GZIP_PARALLEL_MAX_BYTES = 256 * 1024;

const inTurn = oneAtATime();
const compressed = new WeakMap<Buffer, Promise<Buffer> | Buffer>();

const NEWLINE = Buffer.from('\n');

/** Encodes a reply for this request. `base` holds the headers of every API answer. Only a long body that is compressed gives a promise. */
export function encodeReply(base: HeaderList, request: ApiRequest, reply: Reply): Answer | Promise<Answer> {
  const body = reply.contentType === JSON_TYPE && request.query.has('pretty') ? withNewline(reply.body) : reply.body;
  if (body.length < GZIP_MIN_BYTES || !acceptsGzip(request.header('accept-encoding'))) return answerOf(base, reply, body);
  const compressed = gzipBody(body);
  const finish = (bytes: Buffer): Answer => answerOf(base, { ...reply, headers: [...reply.headers, 'Content-Encoding', 'gzip'] }, bytes);
  return compressed instanceof Promise ? compressed.then(finish) : finish(compressed);
}

function answerOf(base: HeaderList, reply: Reply, body: string | Buffer): Answer {
  const headers = base.concat(reply.headers);
  if (reply.contentType !== '') headers.push('Content-Type', reply.contentType);
  headers.push('Content-Length', String(Buffer.byteLength(body)));
  return new Answer(reply.status, headers, body);
}

/** `?pretty` adds a line end; indentation alone (-dev) does not. */
function withNewline(body: string | Buffer): string | Buffer {
  if (body.length === 0) return body;
  return typeof body === 'string' ? `${body}\n` : Buffer.concat([body, NEWLINE]);
}

/** True when the header names gzip or `*` with a weight above 0 (RFC 9110 section 12.5.3). */
export function acceptsGzip(header: string | undefined): boolean {
  if (header === undefined) return false;
  if (header === 'gzip') return true;
  let wildcard = false;
  for (const part of header.split(',')) {
    const [coding = '', ...parameters] = part.split(';').map((piece) => piece.trim().toLowerCase());
    if (coding !== 'gzip' && coding !== '*') continue;
    const weight = parameters.find((parameter) => parameter.startsWith('q='));
    const accepted = weight === undefined || Number(weight.slice(2)) > 0;
    if (coding === 'gzip') return accepted;
    wildcard = accepted;
  }
  return wildcard;
}

/** Compresses a body. A body that several answers share is compressed once, by its identity. */
function gzipBody(body: string | Buffer): Promise<Buffer> | Buffer {
  if (typeof body === 'string') return compress(Buffer.from(body));
  const known = compressed.get(body);
  if (known !== undefined) return known;
  const result = compress(body);
  compressed.set(body, result);
  if (result instanceof Promise) void result.then((bytes) => compressed.set(body, bytes)).catch(() => compressed.delete(body));
  return result;
}

function compress(bytes: Buffer): Promise<Buffer> | Buffer {
  const options = { level: constants.Z_BEST_SPEED };
  if (bytes.length <= GZIP_SYNC_MAX_BYTES) return gzipSync(bytes, options);
  if (bytes.length <= GZIP_PARALLEL_MAX_BYTES) return promisify(gzip)(bytes, options);
  return inTurn(() => promisify(gzip)(bytes, { ...options, chunkSize: GZIP_PARALLEL_MAX_BYTES }));
}
