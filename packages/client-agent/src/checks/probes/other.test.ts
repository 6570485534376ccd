import { createSocket, type Socket as UdpSocket } from 'node:dgram';
import { createServer as createHttpServer } from 'node:http';
import { createServer as createHttp2Server, type Http2Server } from 'node:http2';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { Server as GrpcServer, ServerCredentials, type UntypedHandleCall } from '@grpc/grpc-js';
import { parseHostPortOr } from '@lictor/base';
import { systemClock } from '@lictor/base/system';
import { createTestCa, leafExtKeyUsageExtension, subjectAltNameExtension } from '@lictor/pki/testing';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { NEVER, probeContext } from '../testing/definitions.ts';
import { forbidConnections } from '../testing/forbid-connections.ts';
import { createGrpcProbe } from './grpc.ts';
import { createH2PingProbe } from './h2ping.ts';
import { createUdpProbe } from './udp.ts';

const closers: (() => void)[] = [];
afterEach(() => {
  for (const close of closers.splice(0)) close();
});

async function portOf(server: Server | Http2Server): Promise<number> {
  closers.push(() => void server.close());
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const address = server.address();
  return typeof address === 'object' && address !== null ? address.port : 0;
}

describe('UDP checks', () => {
  async function bind(): Promise<{ readonly socket: UdpSocket; readonly target: string }> {
    const socket = createSocket('udp4');
    await new Promise<void>((resolve) => socket.bind(0, '127.0.0.1', resolve));
    return { socket, target: `127.0.0.1:${socket.address().port}` };
  }

  it('pass when the target answers, and when it does not', async () => {
    const { socket, target } = await bind();
    closers.push(() => void socket.close());
    const silent = await createUdpProbe(probeContext({ udp: target, interval: '1s', timeout: '50ms' }))(NEVER);
    expect(silent).toEqual({ status: 'passing', output: `UDP connect ${target}: Success` });
    socket.on('message', (_message, remote) => socket.send('x', remote.port, remote.address));
    expect((await createUdpProbe(probeContext({ udp: target, interval: '1s', timeout: '5s' }))(NEVER)).status).toBe('passing');
  });

  it.runIf(process.platform === 'linux')('are critical when the socket cannot be connected', async () => {
    // The system refuses the broadcast address of the loopback network, and sends nothing.
    const result = await createUdpProbe(probeContext({ udp: '127.255.255.255:9', interval: '1s', timeout: '2s' }))(NEVER);
    expect(result.status).toBe('critical');
  });

  it('are critical when the host refuses', async () => {
    const { socket, target } = await bind();
    await new Promise<void>((resolve) => socket.close(() => resolve()));
    const result = await createUdpProbe(probeContext({ udp: target, interval: '1s', timeout: '2s' }))(NEVER);
    expect(result).toEqual({ status: 'critical', output: `read udp ${target}: read: connection refused` });
  });
});

describe('h2ping checks', () => {
  it('pass when an HTTP/2 server answers the ping', async () => {
    const port = await portOf(createHttp2Server());
    const result = await createH2PingProbe(probeContext({ h2ping: `127.0.0.1:${port}`, h2ping_use_tls: false, interval: '1s' }))(NEVER);
    expect(result).toEqual({ status: 'passing', output: 'HTTP2 ping was successful' });
  });

  it('are critical when another protocol answers, and when nothing does', async () => {
    const port = await portOf(createServer((socket) => socket.on('error', () => undefined).end('HTTP/1.0 400 no\r\n\r\n')));
    const fields = { h2ping: `127.0.0.1:${port}`, h2ping_use_tls: false, interval: '1s', timeout: '2s' };
    const other = await createH2PingProbe(probeContext(fields))(NEVER);
    expect(other.status).toBe('critical');
    expect(other.output).toMatch(/^HTTP2 ping failed: /);
    for (const close of closers.splice(0)) close();
    const none = await createH2PingProbe(probeContext(fields))(NEVER);
    expect(none.output).toBe(`Failed to dial to 127.0.0.1:${port}: dial tcp 127.0.0.1:${port}: connect: connection refused`);
  });
});

describe('gRPC checks', () => {
  /** Serves grpc.health.v1 with the status of each service name. */
  async function serveHealth(statusOf: (service: string) => number, credentials = ServerCredentials.createInsecure()): Promise<string> {
    const server = new GrpcServer();
    const check: UntypedHandleCall = (call: { request: Buffer }, callback: (error: null, reply: Buffer) => void) => {
      callback(null, Buffer.from([0x08, statusOf(call.request.toString('latin1').replace(/^\n[\x80-\xff]*[^\x80-\xff]/, ''))]));
    };
    const identity = (bytes: Buffer): Buffer => bytes;
    const codec = { requestSerialize: identity, requestDeserialize: identity, responseSerialize: identity, responseDeserialize: identity };
    server.addService(
      { Check: { path: '/grpc.health.v1.Health/Check', requestStream: false, responseStream: false, ...codec } },
      { Check: check },
    );
    const port = await new Promise<number>((resolve, reject) => {
      server.bindAsync('127.0.0.1:0', credentials, (error, bound) => (error ? reject(error) : resolve(bound)));
    });
    closers.push(() => server.forceShutdown());
    return `127.0.0.1:${port}`;
  }

  it('pass when the service is serving, also for a named service', async () => {
    const target = await serveHealth((service) => (service === 'web' ? 1 : 2));
    const named = await createGrpcProbe(probeContext({ grpc: `${target}/web`, interval: '1s' }))(NEVER);
    expect(named).toEqual({ status: 'passing', output: `gRPC check ${target}/web: success` });
    const whole = await createGrpcProbe(probeContext({ grpc: target, interval: '1s' }))(NEVER);
    expect(whole).toEqual({ status: 'critical', output: `gRPC ${target} serving status: NOT_SERVING` });
  });

  it('support services with long names, and use this machine when the address has no host', async () => {
    const name = 'a'.repeat(200);
    const target = await serveHealth((service) => (service === name ? 1 : 2));
    const grpc = `${target.replace('127.0.0.1', '')}/${name}`;
    expect(await createGrpcProbe(probeContext({ grpc, interval: '1s' }))(NEVER)).toMatchObject({ status: 'passing' });
  });

  it('use TLS with an IP address, for which no server name is sent', async () => {
    const ca = await createTestCa({ nowMs: systemClock.now() - 60_000 });
    const leaf = await ca.craft([
      leafExtKeyUsageExtension(),
      subjectAltNameExtension({ dnsNames: ['grpc.test'], ips: ['127.0.0.1'] }, true),
    ]);
    const pair = { private_key: Buffer.from(leaf.keyPem), cert_chain: Buffer.from(leaf.certPem) };
    const target = await serveHealth(() => 1, ServerCredentials.createSsl(null, [pair]));
    const probe = (fields: object) => createGrpcProbe(probeContext({ grpc: target, grpc_use_tls: true, interval: '1s', ...fields }))(NEVER);
    const passing = { status: 'passing', output: `gRPC check ${target}: success` };
    expect(await probe({ tls_skip_verify: true })).toEqual(passing);
    expect(await probe({ tls_skip_verify: true, tls_server_name: 'grpc.test' })).toEqual(passing);
    expect(await probe({})).toEqual({ status: 'critical', output: expect.stringContaining('certificate') });
  });

  it("use the machine's HTTPS_PROXY as Go's gRPC clients do, except for targets on this machine", async () => {
    const target = await serveHealth(() => 1);
    const asked: unknown[] = [];
    const proxy = createHttpServer().on('connect', (request, socket: Socket) => {
      asked.push([request.url, request.headers['proxy-authorization']]);
      const { host, port } = parseHostPortOr(target, 0);
      const tunnel = connect(port, host, () => {
        socket.write('HTTP/1.1 200 OK\r\n\r\n');
        tunnel.pipe(socket).pipe(tunnel);
      });
      for (const end of [socket, tunnel]) end.on('error', () => undefined);
    });
    const port = await portOf(proxy);
    vi.stubEnv('HTTPS_PROXY', `http://user:pass@127.0.0.1:${port}`);
    vi.stubEnv('NO_PROXY', '');
    const outside = await createGrpcProbe(probeContext({ grpc: 'grpc.test:50051', interval: '1s' }))(NEVER);
    expect(outside).toEqual({ status: 'passing', output: 'gRPC check grpc.test:50051: success' });
    expect((await createGrpcProbe(probeContext({ grpc: target, interval: '1s' }))(NEVER)).status).toBe('passing');
    vi.unstubAllEnvs();
    expect(asked).toEqual([['grpc.test:50051', `Basic ${Buffer.from('user:pass').toString('base64')}`]]);
  });

  it('are critical when nothing answers in time', async () => {
    const port = await portOf(createServer((socket) => socket.on('error', () => undefined)));
    const result = await createGrpcProbe(probeContext({ grpc: `127.0.0.1:${port}`, interval: '1s', timeout: '200ms' }))(NEVER);
    expect(result).toEqual({ status: 'critical', output: 'rpc error: code = DeadlineExceeded desc = context deadline exceeded' });
  });
});

describe('CVE-2022-29153: check_refuse_link_local refuses link-local targets', () => {
  const refuse = { refuseLinkLocal: true };

  it.each(['169.254.169.254:80', '[fe80::1]:80', '[::ffff:169.254.1.1]:80'])('%s', async (target) => {
    forbidConnections();
    const udp = await createUdpProbe(probeContext({ udp: target, interval: '1s' }, refuse))(NEVER);
    const grpc = await createGrpcProbe(probeContext({ grpc: target, interval: '1s' }, refuse))(NEVER);
    expect([udp.output, grpc.output]).toEqual([expect.stringContaining('link-local'), expect.stringContaining('link-local')]);
  });

  it.each(['169.254.1.1', '[fe80::1]/web'])('%s, a gRPC target without a port', async (grpc) => {
    forbidConnections();
    const { output } = await createGrpcProbe(probeContext({ grpc, interval: '1s', timeout: '200ms' }, refuse))(NEVER);
    expect(output).toContain('link-local');
  });

  it('other targets are allowed, also by name', async () => {
    const port = await portOf(createServer((socket) => socket.on('error', () => undefined)));
    const result = await createGrpcProbe(probeContext({ grpc: `localhost:${port}`, interval: '1s', timeout: '200ms' }, refuse))(NEVER);
    expect(result.output).toContain('DeadlineExceeded');
  });
});
