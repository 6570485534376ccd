import { createServer as createHttpServer, type RequestListener } from 'node:http';
import { createServer as createHttp2Server, type ServerHttp2Stream } from 'node:http2';
import { createServer, type Server } from 'node:net';
import { describe, expect, it } from 'vitest';
import { withScope } from '../targets/scope.ts';
import { parseDnsReport } from './dns-load.ts';
import { GRPC, HTTP1, HTTP2, type Protocol, TCP, verifyGrpc } from './protocols.ts';
import type { Sample } from './sample.ts';
import { streamLoad, TcpApplication } from './tcp-load.ts';

const BODY = 'x'.repeat(256);
const program = { processorMs: () => 0 };

function withServer<T>(server: Server, use: (port: number) => Promise<T>): Promise<T> {
  return withScope({ rounds: 1, time: 1, size: 1 }, async (scope) => use(await scope.listen(server)));
}

/** A load without a duration makes two calls with each caller. */
function load(protocol: Protocol, server: Server): Promise<Sample> {
  return withServer(server, (port) => protocol.load(port, { callers: 16, program })(0));
}

function http2Server(answer: (stream: ServerHttp2Stream) => void): Server {
  return createHttp2Server().on('stream', (stream: ServerHttp2Stream) => answer(stream.on('error', () => undefined).resume()));
}

function respond(status: number, body: string): (stream: ServerHttp2Stream) => void {
  return (stream) => {
    stream.respond({ ':status': status });
    stream.end(body);
  };
}

describe('a load', () => {
  it.each([TCP, HTTP1, HTTP2, GRPC])('of $name is answered by its application', async (protocol) => {
    expect((await load(protocol, protocol.createApplication())).value).toBeGreaterThan(0);
  });

  it('of streams counts what arrives', async () => {
    const application = new TcpApplication();
    await withServer(application.server, (port) => streamLoad(port, 2, application, program)(0));
    expect(application.receivedBytes).toBeGreaterThanOrEqual(2 * 256 * 1024);
  });

  it('of echoes fails on other bytes', async () => {
    const server = createServer((socket) => socket.on('error', () => undefined).on('data', () => socket.write('y')));
    await expect(load(TCP, server)).rejects.toThrow('wrong echo');
  });
});

describe('a load of HTTP/1.1', () => {
  it('reads chunked responses that arrive in parts', async () => {
    const server = createHttpServer((_, response) => response.write('first', () => response.end(BODY)));
    expect((await load(HTTP1, server)).value).toBeGreaterThan(0);
  });

  it.each<[string, RequestListener]>([
    ['wrong answer: 429', (_, response) => response.writeHead(429).end(BODY)],
    ['wrong answer: 200', (_, response) => response.end('[]')],
    ['closed a connection', ({ socket }) => socket.end()],
  ])('fails with "%s"', async (message, answer) => {
    await expect(load(HTTP1, createHttpServer(answer))).rejects.toThrow(message);
  });
});

describe('a load of HTTP/2', () => {
  it("is understood by Node's server", async () => {
    expect((await load(HTTP2, http2Server(respond(200, BODY)))).value).toBeGreaterThan(0);
  });

  it("has an application that Node's client understands", async () => {
    await expect(withServer(GRPC.createApplication(), verifyGrpc)).resolves.toBeUndefined();
  });

  it.each([
    ['another status', HTTP2, respond(503, BODY)],
    ['a short body', HTTP2, respond(200, 'x')],
    ['a long body', HTTP2, respond(200, `${BODY}x`)],
    ['a gRPC error', GRPC, (stream: ServerHttp2Stream) => stream.respond({ 'grpc-status': '14' }, { endStream: true })],
  ])('fails on %s', async (_, protocol, answer) => {
    await expect(load(protocol, http2Server(answer))).rejects.toThrow('wrong answer');
  });
});

describe('a report of dnsperf', () => {
  const report = `> NOERROR svc-0.service.consul A 0.000500
> NOERROR svc-1.service.consul A 0.002000

Statistics:

  Queries completed:    2 (100.00%)
  Queries lost:         0 (0.00%)

  Response codes:       NOERROR 2 (100.00%)
  Average packet size:  request 39, response 87
  Queries per second:   800.500000
`;

  it('gives the rate and p99', () => {
    expect(parseDnsReport(report, 3)).toEqual({ answers: 2, value: 800.5, p99Ms: 2 });
  });

  it.each([
    ['NOERROR 2 (100.00%)', 'NOERROR 1 (50.00%), SERVFAIL 1 (50.00%)'],
    ['NOERROR 2', 'NXDOMAIN 2'],
    ['response 87', 'response 39'],
    ['0 (0.00%)', '1 (33.33%)'],
  ])('is refused when "%s" is "%s"', (right, wrong) => {
    expect(() => parseDnsReport(report.replace(right, wrong), 3)).toThrow('wrong answers');
  });
});
