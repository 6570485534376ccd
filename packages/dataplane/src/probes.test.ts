import dns from 'node:dns';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type RequestListener } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { promisify } from 'node:util';
import * as grpc from '@grpc/grpc-js';
import { FakeClock, freePorts } from '@lictor/base/testing';
import { createTestCa } from '@lictor/pki/testing';
import { decodeMessage, encodeMessage } from '@lictor/xds/internal';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { probePages } from './probes.ts';
import { toBuffer } from './server-client.ts';

function pageOf(probe: object, clock = new FakeClock(), host = '127.0.0.1'): () => Promise<string> {
  const page = probePages(JSON.stringify({ app: probe }), host, clock).get('/probes/app')!;
  return () => page(new AbortController().signal).catch((error: unknown) => String(error));
}

async function listen(listener: RequestListener, server = createServer()): Promise<number> {
  await once(server.on('request', listener).listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  return (server.address() as AddressInfo).port;
}

describe('an HTTP probe', () => {
  it('sends its path and headers, which replace or remove the default ones', async () => {
    let seen: IncomingMessage | undefined;
    const port = await listen((request, response) => response.end((seen = request).url));
    const httpHeaders = Object.entries({ Host: 'web', Accept: '', 'X-Mode': 'a', 'x-mode': 'b' }).map(([name, value]) => ({ name, value }));
    expect(await pageOf({ httpGet: { port, path: 'up?full=1', httpHeaders } })()).toBe('ok\n');
    expect([seen?.url, seen?.headers]).toEqual([
      '/up?full=1',
      { host: 'web', 'x-mode': 'a, b', 'user-agent': 'kube-probe/1', connection: 'close' },
    ]);
  });

  it.each([
    ['/304', 'ok\n'],
    ['/500', 'Error: the application has answered with status 500'],
    ['/302?/404', 'Error: the application has answered with status 404'],
    ['/302?http://127.0.0.2/', 'ok\n'],
    ['/302?', 'Error: the application has redirected too often'],
  ])('judges %s as the kubelet does, and shows no body', async (path, expected) => {
    const port = await listen(({ url = '' }, response) => {
      response.writeHead(Number(url.slice(1, 4)), { location: url.split('?')[1] || url }).end('secret');
    });
    expect(await pageOf({ httpGet: { port, path } })()).toBe(expected);
  });

  it.each([
    ['line ends without CR', 'HTTP/1.1 200 OK\nServer: nc\n\nup\n', 'ok\n'],
    ['large headers', `HTTP/1.1 200 OK\r\nSet-Cookie: ${'a'.repeat(20_000)}\r\n\r\n`, 'ok\n'],
    [
      'an upgrade',
      'HTTP/1.1 101 Switching\r\nConnection: upgrade\r\nUpgrade: a\r\n\r\n',
      'Error: the application has answered with status 101',
    ],
  ])('judges an answer with %s as the kubelet does', async (_name, answer, expected) => {
    const port = await listen(({ socket }) => socket.end(answer));
    expect(await pageOf({ httpGet: { port } })()).toBe(expected);
  });

  it('accepts any certificate', async () => {
    const ca = await createTestCa();
    const { certPem: cert, keyPem: key } = await ca.issue(ca.serviceId('web'));
    const port = await listen((_, response) => response.end(), createTlsServer({ cert, key }));
    expect(await pageOf({ httpGet: { port, scheme: 'HTTPS' } })()).toBe('ok\n');
  });

  it('fails after its timeout, for all requests that share it', async () => {
    const clock = new FakeClock();
    let requests = 0;
    const page = pageOf({ httpGet: { port: await listen(() => requests++) }, timeoutSeconds: 3 }, clock);
    const results = Promise.all([page(), page()]);
    await expect.poll(() => requests).toBe(1);
    await clock.advance(3000);
    expect([await results, requests]).toEqual([Array.from({ length: 2 }, () => 'Error: the application has not answered in time'), 1]);
  });
});

it('a TCP probe succeeds when the port is open', async () => {
  const [closed] = await freePorts(1);
  expect(await pageOf({ tcpSocket: { port: await listen(() => undefined) } })()).toBe('ok\n');
  expect(await pageOf({ tcpSocket: { port: closed } })()).toBe('Error: the probe has failed with ECONNREFUSED');
});

it('a gRPC probe succeeds when its service is serving', async () => {
  const server = new grpc.Server();
  onTestFinished(() => server.forceShutdown());
  const check: grpc.handleUnaryCall<Uint8Array, Uint8Array> = ({ request }, answer) => {
    const { service } = decodeMessage('grpc.health.v1.HealthCheckRequest', request);
    if (service === 'unknown') return answer({ code: grpc.status.NOT_FOUND, details: 'secret' });
    answer(null, encodeMessage('grpc.health.v1.HealthCheckResponse', { status: service === 'down' ? 'NOT_SERVING' : 'SERVING' }));
  };
  server.register('/grpc.health.v1.Health/Check', check, toBuffer, toBuffer, 'unary');
  const port = await promisify(server.bindAsync.bind(server))('127.0.0.1:0', grpc.ServerCredentials.createInsecure());
  expect(await Promise.all([null, 'down', 'unknown'].map((service) => pageOf({ grpc: { port, service } })()))).toEqual([
    'ok\n',
    'Error: the application has answered with NOT_SERVING',
    'Error: the probe has failed with NOT_FOUND',
  ]);
  using _getaddrinfo = vi.spyOn(dns.promises, 'lookup').mockRejectedValue(new Error('the resolver is down'));
  expect(await pageOf({ grpc: { port } }, new FakeClock(), 'localhost')()).toBe('ok\n');
});

it.each([
  [{}, 'app needs exactly one of'],
  [{ tcpSocket: { port: 1 }, grpc: { port: 1 } }, 'app needs exactly one of'],
  [{ httpGet: { port: 'http' } }, /app.*httpGet.*port/],
])('the probe %j is refused', (probe, message) => {
  expect(() => pageOf(probe)).toThrow(message);
});
