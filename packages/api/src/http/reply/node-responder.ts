import type { ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type { Writable } from 'node:stream';
import { KEEP_ALIVE_TIMEOUT_MS, type Responder } from '../exchange.ts';
import type { Answer } from './answer.ts';
import type { HeaderList, Reply } from './reply.ts';
import { writeLong } from './write-long.ts';

/** Bytes of a refused upload that are still read. */
const DRAIN_MAX_BYTES = 8 * 1024 * 1024;

/** Answers through `node:http`. */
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

  get hasSentHeaders(): boolean {
    return this.response.headersSent;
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

  openStream(status: number, headers: HeaderList, isLast: boolean): Writable {
    if (isLast) this.response.shouldKeepAlive = false;
    this.response.writeHead(status, [...headers]).flushHeaders();
    return this.response;
  }

  destroy(): void {
    this.response.destroy();
  }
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
