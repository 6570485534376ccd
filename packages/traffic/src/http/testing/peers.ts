import { once } from 'node:events';
import type { Server, Socket } from 'node:net';
import { until } from '@lictor/test-kit';
import { onTestFinished } from 'vitest';
import { boundPort } from '../../relay/listen.ts';
import { type Caller, type HttpFailure, type HttpRequest, RequestNotes, type ResponseSink } from '../exchange.ts';
import type { HeaderList } from '../headers.ts';

export const CALLER: Caller = { host: '127.0.0.1', port: 1, peer: undefined };

/** A sink of either direction that records every call. */
export class Recorder implements ResponseSink {
  status = 0;
  headers: HeaderList = [];
  body = '';
  trailers: HeaderList | undefined;
  failure: HttpFailure | undefined;
  isComplete = false;
  isFull = false;
  resumes = 0;
  readonly #outcome = Promise.withResolvers<'complete' | HttpFailure['kind']>();
  readonly outcome = this.#outcome.promise;

  head(status: number, headers: HeaderList, hasBody: boolean): void {
    if (this.status !== 0) throw new Error('a second head');
    this.status = status;
    this.headers = headers;
    if (!hasBody) this.end();
  }

  write(chunk: Buffer): boolean {
    this.body += chunk.toString('latin1');
    return !this.isFull;
  }

  end(trailers?: HeaderList): void {
    this.trailers = trailers;
    this.isComplete = true;
    this.#outcome.resolve('complete');
  }

  resume(): void {
    this.resumes++;
  }

  abort(failure: HttpFailure): void {
    this.failure = failure;
    this.#outcome.resolve(failure.kind);
  }

  async settled(): Promise<this> {
    await until(() => this.isComplete || this.failure, 'the end of the message');
    return this;
  }
}

export function requestOf(fields: Partial<HttpRequest> = {}): HttpRequest {
  const head = { method: 'GET', target: '/', authority: 'api', headers: [], hasBody: false, upgrade: '' };
  return { ...head, version: 'HTTP/2', caller: CALLER, notes: new RequestNotes(), ...fields };
}

/** Listens on a free port until the test ends. */
export async function listenForTest(server: Server): Promise<{ port: number; sockets: Socket[] }> {
  const sockets: Socket[] = [];
  server.on('connection', (socket) => sockets.push(socket));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy();
    server.close();
  });
  return { port: boundPort(server, 0), sockets };
}
