import type { IncomingMessage, ServerResponse } from 'node:http';
import { promisify } from 'node:util';
import type { Writable } from 'node:stream';
import { constants, createGzip, gzip, gzipSync } from 'node:zlib';
import { JSON_TYPE, type Reply, type StreamWriter } from './reply.ts';
import type { ApiRequest } from '../request/api-request.ts';

/** About one TCP segment: compressing shorter bodies saves nothing. */
const GZIP_MIN_BYTES = 1_400;
/** Longer bodies are compressed in a worker thread, so that the event loop does not stall. */
const GZIP_SYNC_MAX_BYTES = 16_384;
const GZIP_OPTIONS = { level: constants.Z_BEST_SPEED };
/** Bytes queued for a slow reader of a stream. Further chunks are dropped. */
const MAX_QUEUED_BYTES = 1024 * 1024;
/** Bytes of a refused upload that are still read. */
const DRAIN_MAX_BYTES = 8 * 1024 * 1024;
const NO_TYPE: readonly string[] = [];
const NEWLINE = Buffer.from('\n');

/** Writes a whole reply. `base` holds the headers of every API answer. */
export function sendReply(response: ServerResponse, base: readonly string[], request: ApiRequest, reply: Reply): void | Promise<void> {
  const body = reply.contentType === JSON_TYPE && request.query.has('pretty') ? withNewline(reply.body) : reply.body;
  if (body.length >= GZIP_MIN_BYTES && acceptsGzip(request.header('accept-encoding'))) return sendCompressed(response, base, reply, body);
  write(response, base, reply, body, typeof body === 'string' ? Buffer.byteLength(body) : body.length, []);
}

async function sendCompressed(response: ServerResponse, base: readonly string[], reply: Reply, body: string | Buffer): Promise<void> {
  const bytes = await gzipBody(body);
  write(response, base, reply, bytes, bytes.length, ['Content-Encoding', 'gzip']);
}

function write(
  response: ServerResponse,
  base: readonly string[],
  reply: Reply,
  body: string | Buffer,
  sizeBytes: number,
  encoding: readonly string[],
): void {
  const type = reply.contentType === '' ? NO_TYPE : ['Content-Type', reply.contentType];
  const head = [...base, ...reply.headers, ...encoding, ...type, 'Content-Length', String(sizeBytes)];
  response.writeHead(reply.status, head);
  response.end(body);
}

/** `?pretty` adds a line end; indentation alone (-dev) does not. */
function withNewline(body: string | Buffer): string | Buffer {
  if (body.length === 0) return body;
  return typeof body === 'string' ? `${body}\n` : Buffer.concat([body, NEWLINE]);
}

/**
 * Sends the headers at once and flushes each chunk: a client that waits for the first log line needs the headers before it. For clients
 * that accept gzip, each chunk is compressed and flushed as a block.
 */
export async function sendStream(
  response: ServerResponse,
  base: readonly string[],
  request: ApiRequest,
  reply: Reply,
  stream: StreamWriter,
): Promise<void> {
  const compress = acceptsGzip(request.header('accept-encoding'));
  const encoding = compress ? ['Content-Encoding', 'gzip'] : [];
  response.writeHead(reply.status, [...base, ...reply.headers, ...encoding, 'Content-Type', reply.contentType]);
  response.flushHeaders();
  const signal = request.signal;
  if (!compress) {
    await stream({ write: (chunk) => response.writableLength < MAX_QUEUED_BYTES && response.write(chunk), send: sendTo(response), signal });
    response.end();
    return;
  }
  const gzip = createGzip({ level: constants.Z_BEST_SPEED, flush: constants.Z_SYNC_FLUSH });
  gzip.on('error', () => response.destroy());
  gzip.pipe(response);
  signal.addEventListener('abort', () => gzip.end(), { once: true });
  await stream({
    write: (chunk) => gzip.writable && response.writableLength < MAX_QUEUED_BYTES && gzip.write(chunk),
    send: sendTo(gzip),
    signal,
  });
  gzip.end();
}

/**
 * Answers before the upload has ended, then drains it up to a limit: closing at once would reset the connection, and the client would lose
 * the answer. The connection is not reused.
 */
export function refuseUpload(message: IncomingMessage, response: ServerResponse, base: readonly string[], reply: Reply): void {
  const body = Buffer.from(String(reply.body));
  const head = ['Content-Type', reply.contentType, 'Content-Length', String(body.length), 'Connection', 'close'];
  response.writeHead(reply.status, [...base, ...reply.headers, ...head]);
  response.write(body);
  let drainedBytes = 0;
  message.on('data', (chunk: Buffer) => {
    drainedBytes += chunk.length;
    if (drainedBytes > DRAIN_MAX_BYTES) response.end();
  });
  message.on('end', () => response.end());
  message.on('error', () => response.destroy());
  message.resume();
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

const gzipAsync = promisify(gzip);
const compressed = new WeakMap<Buffer, Promise<Buffer> | Buffer>();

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
  return bytes.length <= GZIP_SYNC_MAX_BYTES ? gzipSync(bytes, GZIP_OPTIONS) : gzipAsync(bytes, GZIP_OPTIONS);
}

function sendTo(output: Writable): (chunk: string) => Promise<void> {
  return (chunk) => new Promise((resolve) => (output.writableEnded ? resolve() : output.write(chunk, () => resolve())));
}
