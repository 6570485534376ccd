import { promisify } from 'node:util';
import * as grpc from '@grpc/grpc-js';
import { onTestFinished } from 'vitest';

export type ChatHandler = (call: grpc.ServerDuplexStream<string, string>) => unknown;

const CHAT = '/test/Chat';
const encode = (message: string): Buffer => Buffer.from(message);

/** Serves one method that streams texts in both directions, until the test ends. Returns the port. */
export function serveChat(handler: ChatHandler, options: grpc.ServerOptions = {}): Promise<number> {
  const server = new grpc.Server(options);
  server.register(CHAT, handler, encode, String, 'bidi');
  onTestFinished(() => server.forceShutdown());
  return promisify(server.bindAsync.bind(server))('127.0.0.1:0', grpc.ServerCredentials.createInsecure());
}

/** Returns a function that opens a call. */
export function connectChat(port: number): (path?: string) => grpc.ClientDuplexStream<string, string> {
  const client = new grpc.Client(`127.0.0.1:${port}`, grpc.credentials.createInsecure(), { 'grpc.enable_http_proxy': 0 });
  onTestFinished(() => client.close());
  return (path = CHAT) => client.makeBidiStreamRequest<string, string>(path, encode, String);
}
