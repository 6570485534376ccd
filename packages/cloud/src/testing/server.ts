import { once } from 'node:events';
import { createServer, type IncomingHttpHeaders, type IncomingMessage, type ServerResponse } from 'node:http';
import { createServer as createSecureServer, type ServerOptions } from 'node:https';
import type { AddressInfo, Socket } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { messageOf } from '@lictor/base';
import { onTestFinished } from 'vitest';

export interface Received {
  readonly method: string;
  readonly url: URL;
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
  readonly socket: Socket;
}

/** An object is sent as JSON. */
export type Answer = readonly [status: number, body: string | object, headers?: Readonly<Record<string, string>>];

export interface TestServer {
  readonly url: string;
  readonly received: readonly Received[];
}

/** Serves on the loopback interface until the test ends. */
export async function serve(answer: (request: Received) => Answer | Promise<Answer>, tls?: ServerOptions): Promise<TestServer> {
  const received: Received[] = [];
  const server = tls === undefined ? createServer() : createSecureServer(tls);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const url = `${tls === undefined ? 'http' : 'https'}://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const respond = async (incoming: IncomingMessage, response: ServerResponse): Promise<void> => {
    const { method = '', headers, socket } = incoming;
    const request = { method, url: new URL(incoming.url ?? '', url), headers, socket, body: await buffer(incoming) };
    received.push(request);
    const [status, body, answerHeaders] = await answer(request);
    response.writeHead(status, answerHeaders).end(typeof body === 'string' ? body : JSON.stringify(body));
  };
  server.on('request', (incoming: IncomingMessage, response: ServerResponse) => {
    respond(incoming, response).catch((error: unknown) => response.writeHead(400).end(messageOf(error)));
  });
  return { url, received };
}
