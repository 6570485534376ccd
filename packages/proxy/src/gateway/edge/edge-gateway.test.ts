import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect as connectHttp2 } from 'node:http2';
import { hostname, tmpdir } from 'node:os';
import { join } from 'node:path';
import { Duplex } from 'node:stream';
import { buffer, text } from 'node:stream/consumers';
import { connect } from 'node:tls';
import { systemClock } from '@lictor/base/system';
import { closed } from '@lictor/test-kit';
import { describe, expect, it, onTestFinished } from 'vitest';
import { prometheusText } from '../../observe/admin-endpoint.ts';
import { probe, send } from '../../testing/callee.ts';
import { startEdge } from '../../testing/edge.ts';
import { hostCertificate } from '../../testing/host-certificate.ts';
import { logged } from '../../testing/logs.ts';

const [a, b] = await Promise.all([hostCertificate('a.test'), hostCertificate('b.test')]);
const Certificates = Object.entries({ a, b }).map(([Name, { pair }]) => ({
  Name,
  ServerNames: [`${Name}.test`],
  Source: { Kind: 'inline' as const, ...pair },
}));
const FOR_A = { servername: 'a.test', ca: a.ca };

describe('an edge gateway', () => {
  it('applies new routes to open connections, and counts requests by their service', async () => {
    const { setListeners, dial, runtime } = await startEdge();
    const socket = await dial();
    expect(await probe(socket)).toContain('200 OK');
    setListeners({ VirtualHosts: [] });
    expect(await probe(socket)).toContain('404');
    const metrics = await text(prometheusText(runtime.context.telemetry.metrics(), systemClock));
    expect(metrics).toMatch(/^envoy_cluster_upstream_rq_total{.*consul_destination_service="api".*} 1$/m);
    expect(metrics).toMatch(/^envoy_http_downstream_rq_xx{.*envoy_response_code_class="4".*} 1$/m);
  });

  it("fills Envoy's variables in request headers from the client's connection", async () => {
    const headers = {
      port: '%DOWNSTREAM_LOCAL_PORT%',
      ip: '%DOWNSTREAM_DIRECT_REMOTE_ADDRESS_WITHOUT_PORT%',
      start: 't=%START_TIME(%s.%3f)%',
      gateway: '%HOSTNAME%',
    };
    const Backends = [{ Service: 'api', Weight: 1, Filters: { RequestHeaders: { Add: {}, Set: headers, Remove: [] } } }];
    const { callee, dial } = await startEdge({ VirtualHosts: [{ Name: '*', Domains: ['*'], Rules: [{ Match: {}, Backends }] }] });
    const socket = await dial();
    await probe(socket);
    expect(callee.seen[0]?.headers).toMatchObject({
      port: String(socket.remotePort),
      ip: '127.0.0.1',
      start: expect.stringMatching(/^t=\d+\.\d{3}$/),
      gateway: hostname(),
    });
  });

  it('speaks HTTP/2 over TLS, and answers 421 for the host of another certificate', async () => {
    const { callee, dial } = await startEdge({ Protocol: 'http2', Certificates });
    const socket = connect({ socket: await dial(), ...FOR_A, ALPNProtocols: ['h2'] });
    const client = connectHttp2('https://a.test', { createConnection: () => socket });
    onTestFinished(() => client.destroy());
    const ask = (host: string) => once(client.request({ ':authority': host }).resume(), 'response').then(([head]) => head[':status']);
    expect([await ask('a.test'), await ask('B.test:443'), socket.alpnProtocol]).toEqual([200, 421, 'h2']);
    expect(callee.seen).toMatchObject([{ headers: { 'x-forwarded-proto': 'https' } }]);
  });

  it('logs why it refuses a client certificate, because Node sends no alert', async () => {
    const { callee, dial } = await startEdge({ Certificates, ClientCA: a.ca });
    await closed(connect({ socket: await dial(), ...FOR_A, cert: b.pair.Certificate, key: b.pair.PrivateKey }).resume());
    const { fields } = await logged(callee.log, 'TLS handshake failed');
    expect(fields).toEqual({ error: expect.stringMatching(/^failed to verify the client certificate: [A-Z_]+$/), from: '127.0.0.1' });
  });

  it('relays megabytes and a half-close over TLS, and lets the service speak first', async () => {
    const { callee, dial } = await startEdge({ Protocol: 'tcp', Service: 'api', Certificates });
    callee.set({ Protocol: 'tcp' });
    callee.onConnection = (socket) => socket.pipe(socket).write('hello');
    const socket = connect({ socket: await dial(), ...FOR_A });
    expect(String(await once(socket, 'data'))).toBe('hello');
    const bytes = randomBytes(4_000_000);
    expect((await buffer(socket.end(bytes))).equals(bytes)).toBe(true);
  });

  it('ends handshakes that stall, and forgets clients that leave in the middle of one', async () => {
    const { dial, clock, runtime } = await startEdge({ Certificates });
    const hello = await new Promise<Buffer>((write) => connect({ socket: new Duplex({ write, read: () => undefined }), ...FOR_A }));
    const [silent, stalled, leaving] = [await dial(), await dial(), await dial()];
    for (const socket of [stalled, leaving]) await Promise.all([once(socket, 'data'), Promise.resolve(socket.write(hello))]);
    leaving.end();
    await expect.poll(() => runtime.gatewayHost.listeners.connections).toBe(2);
    await Promise.all([closed(silent.resume()), closed(stalled), clock.advance(10_000)]);
    await expect.poll(() => runtime.gatewayHost.listeners.connections).toBe(0);
  });

  it('waits for the files of a certificate, and keeps the last pair that fits', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'lictor-edge-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const Source = { Kind: 'file', Certificate: join(folder, 'cert'), PrivateKey: join(folder, 'key') } as const;
    const { dial, clock, report } = await startEdge({ Certificates: [{ Name: 'site', ServerNames: [], Source }] });
    const call = async () => send(connect({ socket: await dial(), ...FOR_A }), '/');
    expect(report()?.Problems).toEqual([expect.stringMatching(/^file-system-certificate\/site: ENOENT/)]);
    await expect(call()).rejects.toThrow(/disconnected|ECONNRESET/);
    writeFileSync(Source.Certificate, a.pair.Certificate);
    for (const [{ pair }, problems] of [
      [a, []],
      [b, [expect.stringContaining('does not belong')]],
    ] as const) {
      writeFileSync(Source.PrivateKey, pair.PrivateKey);
      await clock.advance(5000);
      expect([(await call()).status, report()?.Problems]).toEqual([200, problems]);
    }
  });

  it('leaves the headers of a trusted load balancer as they are', async () => {
    const { callee, dial } = await startEdge({}, { trust_forwarded_headers: true });
    const headers = { 'x-forwarded-for': '192.0.2.1', 'x-forwarded-proto': 'https' };
    await send(await dial(), '/', { headers });
    expect(callee.seen).toMatchObject([{ headers }]);
  });

  it('tells a client no address of the mesh', async () => {
    const { callee, dial, clock } = await startEdge();
    callee.runtime.close();
    let answer: unknown;
    void send(await dial(), '/').then((received) => (answer = received));
    await expect.poll(() => clock.advance(250).then(() => answer)).toMatchObject({ status: 503, body: 'the service is unavailable\n' });
  });
});
