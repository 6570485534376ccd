import type { Server } from 'node:net';
import type { TLSSocket } from 'node:tls';
import * as grpc from '@grpc/grpc-js';
import type { Mesh } from '@lictor/sdk/connect';
import { createGrpcServer, grpcChannel } from '@lictor/sdk/connect/grpc';
import { pace } from '@lictor/test-kit';
import { describe, expect, it, onTestFinished } from 'vitest';
import { get, startPrograms } from './testing/harness.ts';

type Call = () => Promise<string>;
const encode = (text: string): Buffer => Buffer.from(text);

function http(create: 'createServer' | 'createHttp2Server') {
  return (web: Mesh, api: Mesh): [Server, Call] => [
    api[create as 'createServer']((request, response) => request.pipe(response)),
    () => get(web, '/', { method: 'POST', body: 'ok' }),
  ];
}

function grpcPair(web: Mesh, api: Mesh): [Server, Call] {
  const server = new grpc.Server();
  const echo: grpc.handleUnaryCall<string, string> = (call, done) => done(null, `200 ${call.request}`);
  server.register('/Echo/Echo', echo, encode, String, 'unary');
  const client = new grpc.Client(...grpcChannel(web, 'api'));
  onTestFinished(() => client.close());
  const call: Call = () =>
    new Promise((resolve) =>
      client.makeUnaryRequest('/Echo/Echo', encode, String, 'ok', (error, answer) => resolve(String(error ?? answer))),
    );
  return [createGrpcServer(api, server), call];
}

describe('a program', () => {
  it.each([
    ['http', http('createServer')],
    ['http2', http('createHttp2Server')],
    ['grpc', grpcPair],
  ] as const)('loses no request in %s while the CA rotates and upstreams are added', async (protocol, create) => {
    const { web, api, serve, manage } = await startPrograms(protocol);
    const serials = new Set<string | undefined>();
    const [server, call] = create(web, api);
    server.on('connection', (socket: TLSSocket) => serials.add(socket.getPeerX509Certificate()?.serialNumber));
    await serve(server);
    const answers = new Set<string>();
    const done = new AbortController();
    const load = Array.from({ length: 4 }, async () => {
      for (; !done.signal.aborted; await pace()) answers.add(await call().catch(String));
    });
    const countSerials = async (): Promise<number> => {
      const socket = await web.connect('api');
      serials.add(socket.getPeerX509Certificate()?.serialNumber);
      socket.resume().end();
      return serials.size;
    };
    await expect.poll(countSerials).toBe(2);
    for (const name of ['a', 'b']) expect((await web.fetch(`http://${name}.service.consul`)).status).toBe(503);
    await manage('PUT connect/ca/configuration', { Provider: 'consul', Config: { PrivateKeyType: 'ec', PrivateKeyBits: 384 } });
    // Both programs get their new certificates at random times within 30 s of the cluster's clock, which stalls slow down.
    await expect.poll(countSerials, { interval: 250, timeout: 180_000 }).toBe(4);
    done.abort();
    await Promise.all(load);
    expect([...answers]).toEqual(['200 ok']);
  });
});
