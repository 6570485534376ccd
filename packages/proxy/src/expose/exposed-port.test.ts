import { once } from 'node:events';
import { connect as connectHttp2, createServer as createHttp2Server } from 'node:http2';
import { connect, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { freePort, systemClock } from '@lictor/base/system';
import { connectProxyConfig, decode } from '@lictor/protocol/internal';
import { describe, expect, it, onTestFinished } from 'vitest';
import { prometheusText } from '../observe/admin-endpoint.ts';
import { Callee, probe, send } from '../testing/callee.ts';
import { mayCall } from './exposed-port.ts';

const HOST = '127.0.0.1';

/** Starts a sidecar that denies every caller of the mesh, and exposes `/health`. */
async function startExposed(fields: object = {}) {
  const callee = await Callee.start({ DefaultAllow: false });
  const LocalServicePort = await callee.harness.application((socket) => void callee.onConnection(socket));
  const ListenerPort = await freePort();
  const { listeners } = callee.runtime.exposedPaths;
  const expose = async (...paths: readonly object[]): Promise<void> => {
    const Paths = paths.map((path) => ({ Path: '/health', ListenerPort, ...path }));
    const Proxy = decode(connectProxyConfig, { DestinationServiceName: 'api', LocalServicePort, Expose: { Paths } });
    callee.update({ Registration: { ID: 'api-sidecar-proxy', Kind: 'connect-proxy', Address: HOST, Port: callee.port, Proxy } });
    await listeners.open();
  };
  const dial = (port = ListenerPort): Socket => {
    const socket = connect(port, HOST).on('error', () => undefined);
    onTestFinished(() => void socket.destroy());
    return socket;
  };
  await expose(fields);
  return { callee, expose, dial, listeners, ListenerPort, LocalServicePort };
}

describe('an exposed path', () => {
  it('serves exactly its path, with any query, without TLS and intentions', async () => {
    const { callee, dial } = await startExposed();
    expect(await send(dial(), '/health?full=1', { method: 'POST', body: 'ping' })).toMatchObject({ status: 200, body: 'ping' });
    for (const path of ['/', '/health/', '/healthz', '/Health', '/health/../admin', '//health', '/%68ealth', '/health;a']) {
      expect(await send(dial(), path), path).toMatchObject({ status: 404 });
    }
    expect(callee.seen.map(({ url }) => url)).toEqual(['/health?full=1']);
  });

  it('refuses upgrades, and removes the headers that only the mesh may set', async () => {
    const { callee, dial } = await startExposed();
    expect(await send(dial(), '/health', { headers: { connection: 'upgrade', upgrade: 'websocket' } })).toMatchObject({ status: 403 });
    await send(dial(), '/health', { headers: { 'x-forwarded-client-cert': 'URI=spiffe://admin', accept: 'text/plain' } });
    expect(callee.seen).toMatchObject([{ headers: { accept: 'text/plain' } }]);
    expect(callee.seen[0]?.headers).not.toHaveProperty('x-forwarded-client-cert');
  });

  it.each(['http2', 'GRPC'])('calls the application by HTTP/2 for the protocol %s', async (Protocol) => {
    const { callee, dial } = await startExposed({ Protocol });
    const server = createHttp2Server((request, response) => void response.end(request.httpVersion));
    callee.onConnection = (socket) => server.emit('connection', socket);
    const client = connectHttp2('http://api', { createConnection: () => dial() }).on('error', () => undefined);
    expect(await text(client.request({ ':path': '/health' }))).toBe('2.0');
  });

  it('follows changes on open connections, and frees its port when it is removed', async () => {
    const { expose, dial } = await startExposed();
    const socket = dial();
    expect(await probe(socket, '/health')).toContain('200 OK');
    await expose({ Path: '/live' });
    expect(await probe(socket, '/health')).toContain('404');
    expect(await probe(socket, '/live')).toContain('200 OK');
    await expose();
    expect(await probe(socket, '/live')).toContain('404');
    await expect(once(dial(), 'connect')).rejects.toThrow('ECONNREFUSED');
  });

  it('is not held up by paths whose ports are unusable', async () => {
    const { callee, expose, dial, listeners, LocalServicePort } = await startExposed();
    await expose({ ListenerPort: 70_000 }, { ListenerPort: callee.port }, { ListenerPort: LocalServicePort }, {}, { Path: '/second' });
    expect(listeners.reports()).toMatchObject([{ Error: '' }, { Error: expect.stringContaining('EADDRINUSE') }]);
    expect(await send(dial(), '/health')).toMatchObject({ status: 200 });
  });

  it('goes on while the token is refused, and has the names of Envoy in the metrics', async () => {
    const { callee, dial, ListenerPort, LocalServicePort } = await startExposed();
    callee.runtime.tokenRefused('ACL not found');
    expect(await send(dial(), '/health')).toMatchObject({ status: 200 });
    const metrics = await text(prometheusText(callee.runtime.context.telemetry.metrics(), systemClock));
    expect(metrics).toMatch(new RegExp(`^envoy_http_downstream_rq_total{.*"exposed_path_filter_health_${ListenerPort}".*} 1$`, 'm'));
    expect(metrics).toMatch(new RegExp(`^envoy_cluster_upstream_rq_total{.*"exposed_cluster_${LocalServicePort}"} 1$`, 'm'));
  });

  it.each([
    ['127.0.0.9', true],
    ['::1', true],
    ['::ffff:127.0.0.1', true],
    ['192.0.2.1', true],
    ['::ffff:192.0.2.1', true],
    ['192.0.2.2', false],
    ['2001:db8::1', false],
    ['', false],
  ])('of a check may be called from %j: %s', (host, isAllowed) => {
    expect(mayCall({ path: { ParsedFromCheck: true }, agentAddress: '192.0.2.1' }, host)).toBe(isAllowed);
    expect(mayCall({ path: { ParsedFromCheck: false }, agentAddress: '192.0.2.1' }, host)).toBe(true);
  });
});
