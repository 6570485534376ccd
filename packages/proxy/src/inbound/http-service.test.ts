import { once } from 'node:events';
import type { ServerResponse } from 'node:http';
import { connect as connectHttp2, constants, type IncomingHttpHeaders, performServerHandshake } from 'node:http2';
import { connect, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { freePort } from '@lictor/base/system';
import { closed } from '@lictor/test-kit';
import { describe, expect, it } from 'vitest';
import { createAuthority } from '../testing/authority.ts';
import { Callee, denyWeb, fromWeb, probe, send } from '../testing/callee.ts';
import { rawClient } from '../testing/raw-client.ts';

const NO_ADMIN = denyWeb({ PathPrefix: '/admin' });
const LARGE = 'abcdefg'.repeat(500_000);

const plain = (port: number): Socket => connect(port, '127.0.0.1').on('error', () => undefined);

function nextResponse(callee: Callee): Promise<ServerResponse> {
  return new Promise((resolve) => {
    callee.respond = (_request, response) => resolve(response);
  });
}

async function tunnelTo({ harness, port }: Callee): Promise<number> {
  harness.addInstance('api', port);
  return (await harness.source('web', 'api')).upstreamPort;
}

describe('an HTTP service', () => {
  it.each([
    [['lictor-plain/1', 'lictor-verdict/1'], 'lictor-plain/1'],
    [['istio', 'lictor-verdict/1'], 'istio'],
    [['h2', 'http/1.1'], 'http/1.1'],
    [[], false],
  ])('answers the ALPN offer %j with %s, and then a request', async (ALPNProtocols, chosen) => {
    const socket = await (await Callee.start()).connect('web', { ALPNProtocols });
    expect(socket.alpnProtocol).toBe(chosen);
    expect((await send(socket, '/')).status).toBe(200);
  });

  it.each(['br', 'gzip', 'zstd'])('gets a body in %s without an attempt to inflate it (CVE-2024-32976, CVE-2026-48044)', async (coding) => {
    const callee = await Callee.start();
    const answer = await callee.call('/', { method: 'POST', headers: { 'content-encoding': coding }, body: 'not compressed' });
    expect([answer.body, callee.seen[0]?.headers['content-encoding']]).toEqual(['not compressed', coding]);
  });

  it.each([
    [undefined, 431],
    [70, 431],
    [96, 200],
  ])('answers a header of 80 KB, with max_request_headers_kb %s, by %d', async (kibibytes, status) => {
    const callee = await Callee.start({ Config: kibibytes === undefined ? {} : { max_request_headers_kb: kibibytes } });
    callee.onConnection = (socket) =>
      socket.on('error', () => undefined).once('data', () => socket.write('HTTP/1.1 200 OK\r\ncontent-length: 0\r\n\r\n'));
    expect((await callee.call('/', { headers: { 'x-roles': 'a'.repeat(80_000) } })).status).toBe(status);
  });

  it('gets the requests of many connections over a pooled one', async () => {
    const callee = await Callee.start();
    expect((await callee.call('/', { method: 'POST', body: LARGE })).body === LARGE).toBe(true);
    await callee.call('/');
    expect(callee.seen[1]?.socket).toBe(callee.seen[0]?.socket);
  });

  it.each(['tls', 'tunnel', 'plaintext'])('speaks HTTP/2 with trailers for gRPC, over %s', async (transport) => {
    const callee = await Callee.start({ Protocol: 'grpc', IsPermissive: true });
    callee.onConnection = (socket) =>
      performServerHandshake(socket)
        .on('error', () => undefined)
        .on('stream', (stream) => {
          stream.respond({ ':status': 200 }, { waitForTrailers: true });
          stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' })).pipe(stream);
        });
    const port = transport === 'tunnel' ? await tunnelTo(callee) : callee.port;
    const socket = transport === 'tls' ? await callee.connect('web', { ALPNProtocols: ['http/1.1', 'h2'] }) : plain(port);
    const session = connectHttp2('http://api', { createConnection: () => socket });
    const stream = session.request({ ':method': 'POST', 'content-type': 'application/grpc' }).end(LARGE);
    const trailers = new Promise<IncomingHttpHeaders>((resolve) => stream.on('trailers', resolve));
    expect((await text(stream)) === LARGE).toBe(true);
    expect(await trailers).toMatchObject({ 'grpc-status': '0' });
    session.destroy();
  });

  it('gets a request again that it has refused while it was closing its HTTP/2 connection', async () => {
    const callee = await Callee.start({ Protocol: 'http2' });
    let attempts = 0;
    callee.onConnection = (socket) => {
      const session = performServerHandshake(socket).on('error', () => undefined);
      session.on('stream', (stream) => {
        stream.on('error', () => undefined);
        if (++attempts === 1) {
          session.goaway(constants.NGHTTP2_NO_ERROR, 2 ** 31 - 1);
          stream.close(constants.NGHTTP2_REFUSED_STREAM);
        } else {
          stream.pipe(stream);
        }
      });
    };
    expect(await callee.call('/', { method: 'POST', body: 'hello' })).toMatchObject({ status: 200, body: 'hello' });
    expect(attempts).toBe(2);
  });

  it('answers 503 with the reason when the application is down', async () => {
    const callee = await Callee.start();
    await callee.call('/');
    callee.moveApplication(await freePort());
    const { status, body } = await callee.call('/');
    expect([status, body]).toEqual([503, expect.stringContaining('local application: connect ECONNREFUSED')]);
  });

  it.each([
    ['GET', 200],
    ['POST', 503],
  ])('answers a %s that meets a closing connection with %i', async (method, status) => {
    const callee = await Callee.start();
    await callee.call('/');
    callee.respond = ({ socket }, response) => void (socket === callee.seen[0]?.socket ? socket.destroy() : response.end());
    expect(await callee.call('/', { method })).toMatchObject({ status });
  });

  it.each([{}, { method: 'POST', body: 'x' }])('answers 504 after local_request_timeout_ms: %j', async (options) => {
    const callee = await Callee.start({ Config: { local_request_timeout_ms: 300 } });
    const answer = callee.call('/', options);
    const { req } = await nextResponse(callee);
    await text(req);
    await callee.clock.advance(300);
    expect(await answer).toMatchObject({ status: 504 });
  });

  it('answers 504 when the application is silent for local_idle_timeout_ms, and 408 when the caller is', async () => {
    const callee = await Callee.start({ Config: { local_idle_timeout_ms: 300 } });
    const complete = callee.call('/');
    await nextResponse(callee);
    const incomplete = callee.call('/', { method: 'POST', headers: { 'content-length': 2 }, body: 'x' });
    await nextResponse(callee);
    await callee.clock.advance(300);
    expect(await complete).toMatchObject({ status: 504, body: 'stream timeout\n' });
    expect(await incomplete).toMatchObject({ status: 408 });
  });

  it('lets a response outlast local_idle_timeout_ms while it carries data, and breaks it off afterwards', async () => {
    const callee = await Callee.start({ Config: { local_idle_timeout_ms: 300 } });
    const opened = callee.open('/');
    const response = await nextResponse(callee);
    response.flushHeaders();
    const incoming = await opened;
    for (const part of ['a', 'b', 'c']) {
      await callee.clock.advance(299);
      response.write(part);
      expect(String(await once(incoming, 'data'))).toBe(part);
    }
    const broken = once(incoming, 'error');
    await callee.clock.advance(300);
    expect(await broken).toMatchObject([{ code: 'ECONNRESET' }]);
  });

  it('does not apply local_idle_timeout_ms to TCP, as Consul does not', async () => {
    const callee = await Callee.start({ Protocol: 'tcp', Config: { local_idle_timeout_ms: 300 } });
    const socket = await callee.connect();
    await probe(socket);
    await callee.clock.advance(1000);
    expect(await probe(socket)).toContain('200 OK');
  });

  it('applies L7 rules inside a tunnel', async () => {
    const port = await tunnelTo(await Callee.start({ Intentions: NO_ADMIN }));
    expect((await send(plain(port), '/', { method: 'POST', body: LARGE })).body === LARGE).toBe(true);
    expect(await send(plain(port), '/admin')).toMatchObject({ status: 403 });
    expect(await send(plain(port), '/')).toMatchObject({ status: 200 });
  });

  it.each([
    ['tcp', 'http'],
    ['http', 'tcp'],
    ['http', 'http2'],
  ])('finishes a request while its protocol changes from %s to %s', async (before, after) => {
    const callee = await Callee.start({ Protocol: before });
    const answer = callee.call('/');
    const response = await nextResponse(callee);
    callee.set({ Protocol: after });
    await callee.clock.advance(3000);
    response.end('done');
    expect(await answer).toMatchObject({ body: 'done' });
  });

  it('ends a connection between 90 and 100 % of max_connection_age', async () => {
    const callee = await Callee.start();
    const socket = await callee.connect();
    await probe(socket);
    callee.set({ Config: { max_connection_age: '1s' } });
    await callee.clock.advance(899);
    expect(await probe(socket)).not.toContain('connection: close');
    await callee.clock.advance(101);
    expect(await probe(socket)).toMatch(/200 OK.*connection: close/s);
  });

  it("ends a connection when its caller's certificate has expired", async () => {
    const callee = await Callee.start();
    const socket = await rawClient(
      callee.port,
      await callee.harness.authority.issue({ service: 'web', notAfterMs: callee.clock.now() + 3000 }),
    );
    await probe(socket);
    await callee.clock.advance(5000);
    expect(await probe(socket)).toContain('connection: close');
  });

  it('drains: a request in progress finishes, and an idle connection ends', async () => {
    const callee = await Callee.start();
    const idle = await callee.connect();
    await probe(idle);
    const answer = callee.call('/');
    const response = await nextResponse(callee);
    callee.runtime.stopAccepting();
    await callee.clock.advance(2000);
    await closed(idle);
    response.end('done');
    expect(await answer).toMatchObject({ body: 'done' });
    await callee.runtime.context.registry.whenEmpty();
  });
});

describe('revocation', () => {
  it.each([
    ['live', 'aborted'],
    ['new-connections', 'ab'],
  ] as const)('in mode %s leaves a denied response as "%s", and others alone', async (revocation, outcome) => {
    const callee = await Callee.start({}, { revocation });
    const responses: ServerResponse[] = [];
    callee.respond = (_request, response) => {
      responses.push(response);
      response.write('a');
    };
    const bodies = [await callee.open('/admin'), await callee.open('/events')].map((response) => text(response).catch(() => 'aborted'));
    callee.set({ Intentions: NO_ADMIN });
    await callee.clock.advance(100);
    for (const response of responses) response.end('b');
    expect(await Promise.all(bodies)).toEqual([outcome, 'ab']);
  });

  it('closes an upgraded connection', async () => {
    const callee = await Callee.start();
    const upgrade = 'connection: upgrade\r\nupgrade: websocket\r\n\r\n';
    callee.server.on('upgrade', (_request, socket) => void socket.write(`HTTP/1.1 101 Switching Protocols\r\n${upgrade}`));
    const socket = await callee.connect();
    socket.write(`GET / HTTP/1.1\r\nhost: api\r\n${upgrade}`);
    expect(String(await once(socket, 'data'))).toContain('101');
    callee.set({ Intentions: fromWeb({ Action: 'deny' }) });
    await closed(socket);
  });

  it('closes a connection that was accepted as TCP when L7 rules are added, and keeps HTTP connections', async () => {
    const callee = await Callee.start({ Protocol: 'tcp' });
    const older = await callee.connect();
    await probe(older);
    callee.set({ Protocol: 'http' });
    const newer = await callee.connect();
    await probe(newer);
    callee.set({ Intentions: NO_ADMIN });
    await callee.clock.advance(100);
    await closed(older);
    expect(await probe(newer, '/admin')).toContain('403');
  });

  it.each(['token', 'root'])('closes HTTP connections when the %s is gone', async (what) => {
    const callee = await Callee.start();
    const socket = await callee.connect();
    await probe(socket);
    const { root, trustDomain } = await createAuthority();
    if (what === 'token') callee.runtime.tokenRefused('deleted');
    else callee.update({ Roots: { ActiveRootID: root.ID, TrustDomain: trustDomain, Roots: [root] } });
    await callee.clock.advance(100);
    await closed(socket);
    await expect(callee.call('/')).rejects.toThrow(/hang up|ECONNRESET|EPIPE/);
  });
});

describe('permissive mode', () => {
  it.each(['tcp', 'http'])('serves %s with and without TLS on one port, until it is strict again', async (Protocol) => {
    const callee = await Callee.start({ Protocol, IsPermissive: true });
    const [secure, insecure] = [await callee.connect(), plain(callee.port)];
    expect(await probe(insecure)).toContain('200 OK');
    expect(await probe(secure)).toContain('200 OK');
    expect((await send(plain(callee.port), '/', { method: 'POST', body: LARGE })).body === LARGE).toBe(true);
    expect(callee.runtime.context.telemetry.plaintextCallers.total).toBe(2);
    callee.set({ IsPermissive: false });
    await closed(insecure);
    expect(await probe(secure)).toContain('200 OK');
    await expect(send(plain(callee.port), '/')).rejects.toThrow(/hang up|ECONNRESET|Parse Error/);
  });

  it('lets a TCP server speak first', async () => {
    const callee = await Callee.start({ Protocol: 'tcp', IsPermissive: true });
    callee.onConnection = (socket) => socket.end('220 ready');
    const greeting = text(plain(callee.port));
    // Connections are accepted in order, so the first one has its timer when the second one has been served.
    await once(await callee.connect(), 'data');
    await callee.clock.advance(1000);
    expect(await greeting).toBe('220 ready');
  });

  it('gives a plaintext caller no identity', async () => {
    const callee = await Callee.start({ IsPermissive: true });
    await send(plain(callee.port), '/', { headers: { 'x-forwarded-client-cert': 'URI=admin' } });
    expect(callee.seen[0]?.headers).not.toHaveProperty('x-forwarded-client-cert');
  });
});
