import { once } from 'node:events';
import { createServer as createHttpServer } from 'node:http';
import { connect, createServer, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { silentMetrics } from '@lictor/base';
import { freePort, type OriginalDestination, type ReadOriginalDestination, systemRandom } from '@lictor/base/system';
import { FakeClock, MemoryLogger } from '@lictor/base/testing';
import { parseConfigEntry } from '@lictor/mesh/internal';
import { connectProxyConfig, decode, type ProxySnapshot, type SidecarSnapshot } from '@lictor/protocol/internal';
import { closed } from '@lictor/test-kit';
import { upstreamOf } from '@lictor/traffic/internal';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { configFromRegistration } from '../config/from-registration.ts';
import type { AccessRecord } from '../observe/access-log.ts';
import { proxyStatus } from '../observe/status.ts';
import { ServiceProxy } from '../service-proxy.ts';
import { Callee, probe, send } from '../testing/callee.ts';

const API = 'service//api';
const VIRTUAL = { host: '240.0.0.1', port: 80 };
const SIDECAR: SidecarSnapshot = {
  ExposedChecks: [],
  AgentAddress: '',
  Intercepted: [{ Upstream: API, IsDirect: false, Addresses: [VIRTUAL.host] }],
  InterceptedPorts: [],
  Destinations: [],
  TerminatedUpstreams: [],
};
const MESH_ONLY = parseConfigEntry({ Kind: 'mesh', TransparentProxy: { MeshDestinationsOnly: true } });

interface Plan {
  readonly port?: number;
  readonly load?: () => ReadOriginalDestination;
}

/** Starts the transparent sidecar of `web`, which may call a `Callee`. The test takes the place of the firewall. */
async function start({ port: wanted, load }: Plan = {}) {
  const callee = await Callee.start();
  const port = wanted ?? (await freePort());
  const [clock, log, records] = [new FakeClock(Date.now() + 10_000), new MemoryLogger('proxy'), [] as AccessRecord[]];
  const [dialled, accepted] = [[] as (OriginalDestination | undefined)[], [] as Socket[]];
  const read: ReadOriginalDestination = (socket) => dialled[accepted.push(socket) - 1];
  const ready = Promise.withResolvers<void>();
  const runtime = new ServiceProxy(
    'web',
    { source: { kind: 'agent', proxyId: 'web-proxy' } },
    {
      controlPlane: callee.harness.mesh.controlPlane(),
      clock,
      random: systemRandom,
      logger: log,
      metrics: silentMetrics,
      accessLog: (record) => void records.push(record),
      loadOriginalDestination: load ?? (() => read),
    },
    { onReady: ready.resolve, onFatal: ready.reject },
  );
  onTestFinished(() => runtime.close());
  const endpoints = [{ ID: 'api', Host: '127.0.0.1', Port: callee.port, Service: 'api', Datacenter: 'dc1', Weight: 1 }];
  const apiAs = (protocol: string) => ({ [API]: upstreamOf({ name: 'api', protocol, endpoints, connectTimeoutMs: 5000 }) });
  const proxy = decode(connectProxyConfig, {
    DestinationServiceName: 'web',
    Mode: 'transparent',
    TransparentProxy: { OutboundListenerPort: port },
    Upstreams: [{ DestinationName: 'api' }],
  });
  let snapshot: ProxySnapshot = {
    ...callee.runtime.context.snapshot!,
    Service: 'web',
    Leaf: await callee.harness.authority.issue({ service: 'web' }),
    Registration: { ID: 'web-proxy', Kind: 'connect-proxy', Address: '', Port: 0, Proxy: proxy },
    Upstreams: apiAs('http'),
    Sidecar: SIDECAR,
  };
  const update = (change: Partial<ProxySnapshot>): void => runtime.update((snapshot = { ...snapshot, ...change }));
  runtime.apply(configFromRegistration({ id: 'web-proxy', kind: 'connect-proxy', address: '', port: 0, proxy }));
  update({});
  await ready.promise;

  /** Resolves when the sidecar has accepted the connection. */
  const dial = async (destination: OriginalDestination | undefined): Promise<Socket> => {
    dialled.push(destination);
    const socket = connect(port, '127.0.0.1').on('error', () => undefined);
    onTestFinished(() => void socket.destroy());
    await expect.poll(() => accepted.length).toBe(dialled.length);
    return socket;
  };
  /** Starts a server outside the mesh, and returns its address. */
  const outside = async (serve: (socket: Socket) => void) => ({ host: '127.0.0.1', port: await callee.harness.application(serve) });
  const status = () => proxyStatus(runtime.context, clock.now());
  return { callee, runtime, clock, log, records, port, apiAs, update, dial, outside, status };
}

const withDestination = (Port: number): SidecarSnapshot => ({
  ...SIDECAR,
  Destinations: [{ Name: 'api', Destination: { Addresses: ['Shop.test'], Port } }],
});

describe('a connection to a virtual IP', () => {
  it('reaches an upstream that has had no listener, no counters and no error before', async () => {
    const { runtime, log, dial, status } = await start();
    expect(status().Upstreams).toMatchObject([{ Name: 'api', Addresses: [VIRTUAL.host], IsImplied: true, Targets: [{ Endpoints: 1 }] }]);
    expect(runtime.context.upstreamStats.has('service api')).toBe(false);
    expect(await send(await dial(VIRTUAL), '/', { method: 'POST', body: 'hello' })).toMatchObject({ status: 200, body: 'hello' });
    expect(runtime.context.upstreamStats.get('service api')?.totals().connections).toBe(1);
    expect(log.lines.filter(({ level }) => level === 'error')).toEqual([]);
  });

  it('is drained when its upstream becomes TCP, and the next one is relayed', async () => {
    const { clock, records, apiAs, update, dial } = await start();
    const socket = await dial(VIRTUAL);
    await probe(socket);
    update({ Upstreams: apiAs('tcp') });
    await clock.advance(1000);
    await closed(socket);
    expect(await send(await dial(VIRTUAL), '/')).toMatchObject({ status: 200 });
    await expect.poll(() => records.at(-1)).toMatchObject({ direction: 'upstream', transport: 'tunnel' });
  });

  it('is drained when the intentions no longer allow its upstream', async () => {
    const { clock, update, dial } = await start();
    const socket = await dial(VIRTUAL);
    await probe(socket);
    update({ Upstreams: {}, Sidecar: { ...SIDECAR, Intercepted: [] } });
    await clock.advance(1000);
    await closed(socket);
    expect(socket.destroyed).toBe(true);
  });

  it('is refused while the token is', async () => {
    const { runtime, dial } = await start();
    runtime.tokenRefused('ACL not found');
    expect(await send(await dial(VIRTUAL), '/')).toMatchObject({ status: 503 });
  });
});

describe('a connection to a service that the intentions deny', () => {
  const DB = { host: '240.0.0.2', port: 80 };
  const deniedAs = (IsHttp: boolean) => ({
    Services: [{ Name: 'db', IsHttp, VirtualIP: DB.host, ManualVirtualIPs: ['127.0.0.1'] }],
    Intentions: [],
  });

  async function startDenying(IsHttp: boolean, DefaultAllow = false) {
    const started = await start();
    started.update({ Denied: deniedAs(IsHttp), Inbound: { ...started.runtime.context.snapshot!.Inbound, DefaultAllow } });
    return { ...started, count: vi.spyOn(started.runtime.context.meter, 'count') };
  }

  it('gets 403 with the reason, is counted, and then ends', async () => {
    const { dial, count } = await startDenying(true);
    const socket = await dial(DB);
    socket.write('GET / HTTP/1.1\r\nhost: db\r\n\r\n');
    expect(await text(socket)).toMatch(/^HTTP\/1.1 403[^]*RBAC: access denied: Default behavior/);
    expect(count.mock.calls).toMatchObject([[{ verdict: 'deny', source: { name: 'web' }, destination: 'db' }, 'http']]);
  });

  it('is closed and counted without HTTP, and reaches nobody', async () => {
    const { dial, outside, count, log } = await startDenying(false);
    const accept = vi.fn();
    await closed(await dial(await outside(accept)));
    expect(count.mock.calls).toMatchObject([[{ verdict: 'deny', destination: 'db' }, 'tcp']]);
    expect(JSON.stringify(log.lines)).toContain('the intentions deny a call');
    expect(accept).not.toHaveBeenCalled();
  });

  it("is refused at its port of an upstream's address", async () => {
    const { dial, update } = await startDenying(true);
    update({ Sidecar: { ...SIDECAR, InterceptedPorts: [{ Upstream: 'service//db', Address: VIRTUAL.host, Port: 90 }] } });
    expect(await send(await dial({ ...VIRTUAL, port: 90 }), '/')).toMatchObject({ status: 403 });
    expect(await send(await dial(VIRTUAL), '/')).toMatchObject({ status: 200 });
  });

  it("is refused at an instance's address, which is looked up once and never holds a call for long", async () => {
    const { runtime, dial, outside, update, clock, count } = await startDenying(true);
    const { deps, snapshot } = runtime.context;
    update({
      Denied: { Services: [], Intentions: [], RefusesInstances: true },
      Registration: { ...snapshot!.Registration!, Address: '127.0.0.2' },
    });
    const target = await outside((socket) => socket.end('plain'));
    const lookUp = vi.fn<NonNullable<typeof deps.controlPlane.lookUpInstance>>().mockResolvedValue(deniedAs(true).Services);
    deps.controlPlane.lookUpInstance = lookUp;
    for (const _ of [1, 2]) expect(await send(await dial(target), '/')).toMatchObject({ status: 403 });
    expect([lookUp.mock.calls.length, count.mock.calls.length]).toEqual([1, 2]);

    lookUp.mockImplementation((_host, _port, signal) => once(signal, 'abort').then(() => Promise.reject(new Error('no server'))));
    await clock.advance(1000);
    const waiting = await dial(target);
    await clock.advance(1000);
    expect(await text(waiting)).toBe('plain');
    await clock.advance(30_000);
    expect([await text(await dial(target)), lookUp.mock.calls.length]).toEqual(['plain', 3]);
  });

  it('counts as no denial while the service is allowed, but no upstream yet', async () => {
    const { dial, count } = await startDenying(true, true);
    expect(await send(await dial(DB), '/')).toMatchObject({ status: 503 });
    expect(count).not.toHaveBeenCalled();
  });
});

describe('a connection out of the mesh', () => {
  it('passes with its half-close, is logged, and holds up a drain', async () => {
    const { runtime, records, dial, outside } = await start();
    const target = await outside((socket) => socket.pipe(socket));
    const socket = await dial(target);
    socket.write('hello');
    await once(socket, 'data');
    runtime.stopAccepting();
    expect(runtime.connections).toBe(1);
    socket.end('late');
    expect(String(await once(socket, 'data'))).toBe('late');
    await runtime.whenDrained();
    await expect
      .poll(() => records)
      .toMatchObject([{ direction: 'upstream', to: `127.0.0.1:${target.port}`, rxBytes: 9, outcome: 'closed' }]);
  });

  it("passes after 2 seconds at a destination's port when the server speaks first", async () => {
    const { clock, apiAs, update, dial, outside } = await start();
    const target = await outside((socket) => socket.write('welcome'));
    update({ Upstreams: apiAs('tcp'), Sidecar: withDestination(target.port) });
    const socket = await dial(target);
    await clock.advance(2000);
    expect(String(await once(socket, 'data'))).toBe('welcome');
  });

  it('has each request sent by its host at the port of an HTTP destination, by the newest rules', async () => {
    const { callee, update, dial, outside } = await start();
    const server = createHttpServer((_, response) => response.writeHead(204).end());
    const target = await outside((socket) => server.emit('connection', socket));
    update({ Sidecar: withDestination(target.port) });
    const socket = await dial(target);
    const statusOf = async (host: string): Promise<string | undefined> => {
      socket.write(`HEAD / HTTP/1.1\r\nhost: ${host}\r\n\r\n`);
      return String(await once(socket, 'data')).split(' ')[1];
    };
    expect([await statusOf('shop.TEST:80'), await statusOf('other.test')]).toEqual(['200', '204']);
    update({ Mesh: MESH_ONLY });
    expect([await statusOf('other.test'), await statusOf('shop.test')]).toEqual(['404', '200']);
    expect(callee.seen).toHaveLength(2);
  });
});

describe('the outbound listener', () => {
  it('closes a connection that the firewall has not redirected', async () => {
    const { runtime, log, port, dial } = await start();
    for (const destination of [{ host: '127.0.0.1', port }, undefined]) await closed((await dial(destination)).resume());
    expect(log.lines.filter(({ message }) => message === 'connection refused')).toHaveLength(2);
    expect(runtime.connections).toBe(0);
  });

  it('leaves the proxy running while its port is in use, and opens later', async () => {
    const port = await freePort();
    const other = createServer().listen(port, '127.0.0.1');
    await once(other, 'listening');
    const { clock, dial, status } = await start({ port });
    expect(status()).toMatchObject({ State: 'ready', Transparent: { Error: expect.stringContaining('EADDRINUSE') } });
    await once(other.close(), 'close');
    await clock.advance(5000);
    await expect.poll(() => status().Transparent).toEqual({ Error: '' });
    expect(await send(await dial(VIRTUAL), '/')).toMatchObject({ status: 200 });
  });

  it('says so when this Node cannot ask the firewall', async () => {
    const { log, status } = await start({
      load: () => {
        throw new Error('no ffi');
      },
    });
    expect(status()).toMatchObject({ State: 'ready', Transparent: { Error: 'no ffi' } });
    expect(log.lines).toContainEqual(expect.objectContaining({ level: 'error', message: 'transparent mode is not available' }));
  });

  it('says so when the agent is too old to send the addresses', async () => {
    const { log, update } = await start();
    const { InterceptedPorts: _, ...old } = SIDECAR;
    update({ Sidecar: { ...old, Intercepted: [] } });
    expect(log.lines.at(-1)?.message).toContain('the agent is too old');
  });

  it('closes when the mode becomes direct', async () => {
    const { runtime, port, update, status } = await start();
    const registration = runtime.context.snapshot!.Registration!;
    update({ Registration: { ...registration, Proxy: { ...registration.Proxy, Mode: 'direct' } } });
    expect(await once(connect(port, '127.0.0.1'), 'error')).toMatchObject([{ code: 'ECONNREFUSED' }]);
    expect(status()).not.toHaveProperty('Transparent');
  });
});
