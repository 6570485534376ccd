import { spawnSync } from 'node:child_process';
import { on, once } from 'node:events';
import { mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { type AddressInfo, connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { createServer as createTlsServer } from 'node:tls';
import { Worker } from 'node:worker_threads';
import { freePort } from '@lictor/base/system';
import { applyChange, changeBetween, type MeshEndpoint, type ProxySnapshot, type ProxySnapshotChange } from '@lictor/protocol/internal';
import { closed } from '@lictor/test-kit';
import { MeshRuntime, SnapshotFeed, upstreamOf } from '@lictor/traffic/internal';
import { describe, expect, it, onTestFinished } from 'vitest';
import { Callee, fromWeb } from '../testing/callee.ts';
import { TestClient } from '../testing/client.ts';
import { upstreamTo } from '../testing/harness.ts';
import { logged } from '../testing/logs.ts';

const endpointAt = (Port: number, Weight = 1): MeshEndpoint => ({
  ID: `api/${Port}`,
  Host: '127.0.0.1',
  Port,
  Service: 'api',
  Datacenter: 'dc1',
  Weight,
});

function upstreamsTo(endpoints: readonly MeshEndpoint[], Config = {}): ProxySnapshot['Upstreams'] {
  return { 'service//api': { ...upstreamOf({ name: 'api', protocol: 'tcp', endpoints, connectTimeoutMs: 5000 }), Config } };
}

/** A sidecar of the TCP service `api`, whose application speaks first and then echoes. */
async function startEcho(): Promise<Callee> {
  const callee = await Callee.start({ Protocol: 'tcp' });
  callee.onConnection = (socket) => socket.write('hello') && socket.pipe(socket);
  return callee;
}

async function snapshotFor(Service: string, callee: Callee, port = callee.port): Promise<ProxySnapshot> {
  const Leaf = await callee.harness.authority.issue({ service: Service });
  return { ...(callee.runtime.context.snapshot as ProxySnapshot), Service, Leaf, Upstreams: upstreamsTo([endpointAt(port)]) };
}

function runtimeBeside(callee: Callee, snapshot?: ProxySnapshot): MeshRuntime {
  const runtime = new MeshRuntime(callee.runtime.context.deps);
  onTestFinished(() => runtime.close('the test has ended'));
  if (snapshot !== undefined) runtime.update(snapshot);
  return runtime;
}

const apiOf = (runtime: MeshRuntime) => runtime.upstreams.get('service//api') ?? expect.unreachable();

describe('runtimes', () => {
  it('of 40 services share a process, are fed through another thread, and fail independently', async () => {
    const callee = await startEcho();
    const { deps } = callee.runtime.context;
    const relay =
      "const { parentPort } = require('node:worker_threads'); parentPort.on('message', (message) => parentPort.postMessage(message))";
    const thread = new Worker(relay, { eval: true }).setMaxListeners(0);
    onTestFinished(() => void thread.terminate());
    const open = async function* ({ Service }: { readonly Service: string }, signal: AbortSignal) {
      let snapshot: ProxySnapshot | undefined;
      for await (const [message] of on(thread, 'message', { signal })) {
        const [service, change] = message as [string, ProxySnapshotChange];
        if (service === Service) yield (snapshot = applyChange(snapshot, change));
      }
    };
    const snapshots = await Promise.all(Array.from({ length: 40 }, (_, at) => snapshotFor(`service-${at}`, callee)));
    const runtimes = snapshots.map((snapshot) => {
      const runtime = runtimeBeside(callee);
      const request = { ProxyID: '', Service: snapshot.Service, Upstreams: [] };
      const feed = new SnapshotFeed(
        { ...deps, source: { open, refusalOf: () => undefined } },
        { request: () => request, onSnapshot: (next) => runtime.update(next), onRefused: (reason) => runtime.suspend(reason) },
      );
      onTestFinished(() => feed.close());
      feed.open();
      thread.postMessage([snapshot.Service, changeBetween(undefined, snapshot)]);
      return runtime;
    });
    await expect.poll(() => runtimes.every(({ snapshot }) => snapshot !== undefined)).toBe(true);
    const sockets = await Promise.all(runtimes.map(async (runtime) => (await apiOf(runtime).connect()).on('error', () => undefined)));

    const [first, runtime] = [snapshots[0] as ProxySnapshot, runtimes[0] as MeshRuntime];
    const before = runtime.snapshot;
    thread.postMessage([first.Service, changeBetween(first, { ...first, Locality: { Region: 'eu', Zone: 'a' } })]);
    await expect.poll(() => runtime.snapshot?.Locality?.Region).toBe('eu');
    expect(runtime.snapshot?.Upstreams).toBe(before?.Upstreams);
    runtime.suspend('ACL not found');
    expect(sockets.map(({ destroyed }) => destroyed)).toEqual(sockets.map((_, at) => at === 0));
  });
});

describe("a sidecar's verdict", () => {
  it('leaves the bytes and the protocol to the application', async () => {
    const callee = await startEcho();
    const api = apiOf(runtimeBeside(callee, await snapshotFor('web', callee)));
    const [plain, h2] = [await api.connect(), await api.connect({ alpn: ['h2'] })];
    expect([plain.alpnProtocol, h2.alpnProtocol, await text(plain.end(' you'))]).toEqual([false, 'h2', 'hello you']);
    h2.destroy();
  });

  it('names the rule that denies, which is no failure of the instance', async () => {
    const callee = await startEcho();
    callee.set({ Intentions: fromWeb({ Action: 'deny' }) });
    const api = apiOf(runtimeBeside(callee, await snapshotFor('web', callee)));
    for (let call = 0; call < 6; call++)
      await expect(api.connect()).rejects.toMatchObject({
        code: 'permission-denied',
        message: expect.stringContaining('web => default/api'),
      });
    expect(api.status().targets).toMatchObject([{ ejected: 0, activeRequests: 0 }]);
  });

  it('is not awaited from a sidecar of an earlier release, which chooses the first protocol of an unknown offer', async () => {
    const callee = await startEcho();
    const { CertPEM: cert, PrivateKeyPEM: key = '' } = await callee.harness.authority.issue({ service: 'api' });
    const server = createTlsServer({ cert, key, ALPNCallback: ({ protocols }) => protocols[0] }, (socket) => socket.end('hello'));
    onTestFinished(() => void server.close());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const snapshot = await snapshotFor('web', callee, (server.address() as AddressInfo).port);
    expect(await text(await apiOf(runtimeBeside(callee, snapshot)).connect())).toBe('hello');
  });
});

describe("a sidecar's TCP upstream", () => {
  const roundTrip = async (port: number): Promise<string> => (await new TestClient(port).finish().closed()).text;

  it('obeys the passive health check', async () => {
    const callee = await startEcho();
    const { runtime, clock } = callee;
    let failures = 0;
    const broken = await callee.harness.application((socket) => ++failures && socket.destroy());
    callee.update({ Upstreams: upstreamsTo([endpointAt(callee.port), endpointAt(broken)], { passive_health_check: { max_failures: 2 } }) });
    const port = await freePort();
    await runtime.upstreamListeners.apply({ open: [upstreamTo('api', port)], update: [], close: [] });
    for (let second = 0; second < 20; second++) {
      expect(await roundTrip(port)).toBe('hello');
      await clock.advance(1000);
    }
    expect([failures, apiOf(runtime.context.mesh).status().targets[0]?.ejected]).toEqual([2, 1]);
  });

  it('divides connections that come one after another by weight', async () => {
    const callee = await startEcho();
    const { CertPEM: cert, PrivateKeyPEM: key = '' } = await callee.harness.authority.issue({ service: 'api' });
    const light = createTlsServer({ cert, key }, (socket) => socket.end('light'));
    onTestFinished(() => void light.close());
    await once(light.listen(0, '127.0.0.1'), 'listening');
    callee.update({ Upstreams: upstreamsTo([endpointAt(callee.port, 3), endpointAt((light.address() as AddressInfo).port)]) });
    const port = await freePort();
    await callee.runtime.upstreamListeners.apply({ open: [upstreamTo('api', port)], update: [], close: [] });
    const answers: string[] = [];
    while (answers.length < 40) answers.push(await roundTrip(port));
    expect(Math.abs(answers.filter((answer) => answer === 'light').length - 10)).toBeLessThanOrEqual(2);
  });

  it('listens on a Unix socket with its mode, in place of an abandoned socket but of no other file', async () => {
    const callee = await startEcho();
    const folder = mkdtempSync(join(tmpdir(), 'lictor-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const [socketPath, file] = [join(folder, 'api.sock'), join(folder, 'file')];
    spawnSync(process.execPath, [
      '-e',
      "net.createServer().listen(process.argv[1], () => process.kill(process.pid, 'SIGKILL'))",
      socketPath,
    ]);
    writeFileSync(file, 'data');
    expect(statSync(socketPath).isSocket()).toBe(true);
    callee.update({ Upstreams: upstreamsTo([endpointAt(callee.port)]) });
    const open = [socketPath, file].map((path) => ({ ...upstreamTo('api', 0), socketPath: path, socketMode: 0o660 }));
    await callee.runtime.upstreamListeners.apply({ open, update: [], close: [] });
    expect(await text(connect(socketPath).end(' you'))).toBe('hello you');
    expect([statSync(socketPath).mode & 0o777, statSync(file).size]).toEqual([0o660, 4]);
    await logged(callee.log, 'failed to start upstream', 'EADDRINUSE');
  });

  it('lets the streams of a removed listener run to their end', async () => {
    const callee = await startEcho();
    callee.update({ Upstreams: upstreamsTo([endpointAt(callee.port)]) });
    const config = upstreamTo('api', await freePort());
    await callee.runtime.upstreamListeners.apply({ open: [config], update: [], close: [] });
    const socket = connect(config.port, '127.0.0.1');
    await once(socket, 'data');
    await callee.runtime.upstreamListeners.apply({ open: [], update: [], close: [config] });
    expect(String(await once(socket.end('late'), 'data'))).toBe('late');
    await closed(socket);
  });
});

it('says once that its certificate is overdue, and once that it has expired', async () => {
  const callee = await Callee.start();
  const nowMs = callee.clock.now();
  callee.update({
    Leaf: await callee.harness.authority.issue({ service: 'api', notBeforeMs: nowMs - 1_000_000, notAfterMs: nowMs + 30_000 }),
  });
  await callee.clock.advance(60_000);
  expect(callee.log.lines.filter(({ message }) => message.startsWith('certificate '))).toMatchObject([
    { level: 'warn', message: 'certificate should have been renewed' },
    { level: 'error', message: 'certificate expired: refusing new connections' },
  ]);
});
