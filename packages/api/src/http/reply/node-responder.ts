import type { ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type { Writable } from 'node:stream';
import { constants, createGzip } from 'node:zlib';
import { KEEP_ALIVE_TIMEOUT_MS, type Responder } from '../exchange.ts';
import type { ApiRequest } from '../request/api-request.ts';
import type { Answer } from './answer.ts';
import { acceptsGzip } from './encode-reply.ts';
import { GZIP_TYPE, type Reply, type StreamWriter } from './reply.ts';
import { writeLong } from './write-long.ts';

/** Bytes queued for a slow reader of a stream. Further chunks are dropped. */
const MAX_QUEUED_BYTES = 1024 * 1024;
/** Bytes of a refused upload that are still read. */
const DRAIN_MAX_BYTES = 8 * 1024 * 1024;

/** Answers through `node:http`. Only this responder can stream, and answer before the request has ended. */
export class NodeResponder implements Responder {
  readonly response: ServerResponse;

  constructor(response: ServerResponse) {
    this.response = response;
  }

  get socket(): Socket {
    return this.response.req.socket;
  }

  get isGone(): boolean {
    return this.response.destroyed;
  }

  onEnd(listener: (isAnswered: boolean) => void): void {
    this.response.once('close', () => listener(this.response.writableFinished));
  }

  send({ status, headers, body }: Answer, isLast: boolean): void {
    if (isLast) this.response.shouldKeepAlive = false;
    this.response.writeHead(status, [...headers]).end(body);
  }

  async sendLong({ status, headers, body }: Answer, isLast: boolean): Promise<void> {
    if (isLast) this.response.shouldKeepAlive = false;
    this.response.setTimeout(KEEP_ALIVE_TIMEOUT_MS, () => this.destroy());
    await writeLong(this.response.writeHead(status, [...headers]), body);
    this.response.end();
  }

  destroy(): void {
    this.response.destroy();
  }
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
  const compress = reply.contentType !== GZIP_TYPE && acceptsGzip(request.header('accept-encoding'));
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
export function refuseUpload(response: ServerResponse, base: readonly string[], reply: Reply): void {
  const message = response.req;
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

function sendTo(output: Writable): (chunk: string | Uint8Array) => Promise<void> {
  return (chunk) => new Promise((resolve) => (output.writableEnded ? resolve() : output.write(chunk, () => resolve())));
}
