import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import * as tls from 'node:tls';
import { SteadyClock } from '@lictor/base/testing';
import type { IssuedCert } from '@lictor/protocol/internal';
import { createClient } from '@lictor/sdk';
import { join } from '@lictor/sdk/connect';
import { closed, print, until, volume } from '@lictor/test-kit';
import fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, it, onTestFailed } from 'vitest';
import { freePorts } from '../support/process.ts';
import { startDatacenters } from '../traffic/support/datacenters.ts';
import { scrape, WatchedProxies, type WatchedProxy } from './support/proxies.ts';
import { type Connection, Endpoint, play, scenarios, type Step } from './support/scenario.ts';

const PATHS = [
  'a direct connection',
  'a tunnel',
  'Unix sockets',
  'worker threads',
  'plain mutual TLS',
  'an ingress gateway with TLS',
  'an API gateway',
  'a terminating gateway',
  'a mesh gateway',
  "the SDK's client",
  "the SDK's local port",
  "the SDK's server",
] as const;
type Path = (typeof PATHS)[number];

const race = (side: Step['side'], action: Step['action']): Step => ({ side, action, settles: false });
const GREETING: Step = { side: 'server', action: 1, settles: true };
/** These orders are rare among the generated ones, and each is played on every path. */
const EXAMPLES: Step[][] = [
  [race('client', 'fin'), GREETING],
  [GREETING, race('server', 100), race('server', 5000), race('server', 'reset')],
  [GREETING, race('client', 100), race('client', 5000), race('client', 'reset')],
  [GREETING, race('server', 'close'), race('client', 700_000), race('client', 'fin')],
  [GREETING, race('client', 'close'), race('server', 700_000), race('server', 'fin')],
];
const RUNS = {
  numRuns: volume(40, 1000, 'LICTOR_SCENARIOS'),
  examples: EXAMPLES.map((example): [Step[]] => [example]),
  endOnFailure: true,
};

const stack = new AsyncDisposableStack();
const proxies = new WatchedProxies();
let dialers: Record<Path, () => Promise<Socket>>;
let web: WatchedProxy;
let baseline: Awaited<ReturnType<WatchedProxies['usage']>>;

/** All applications hand their connections to this function. */
let onConnection = echo;

function echo(socket: Socket): void {
  socket.on('error', () => undefined).pipe(socket);
}

async function whenConnected(socket: Socket): Promise<Socket> {
  await once(socket, socket instanceof tls.TLSSocket ? 'secureConnect' : 'connect');
  return socket;
}

async function startPaths(): Promise<void> {
  const [dc1, dc2] = await startDatacenters('built-in');
  stack.defer(async () => void (await Promise.all([dc1.stop(), dc2.stop()])));
  const options = { host: '127.0.0.1', allowHalfOpen: true };
  const application = (socket: Socket): void => onConnection(socket);
  const direct = await dc1.listen(createServer(options, application));
  const [unixIn, unixOut] = [`${dc1.agent.folder}/in.sock`, `${dc1.agent.folder}/out.sock`];
  stack.adopt(createServer(options, application).listen(unixOut), (server) => void server.close());
  const [tunnel = 0, threads = 0, plain = 0, ingress = 0, edge = 0, external = 0, far = 0, native = 0] = await freePorts(8);

  await dc1.put('/v1/agent/service/register', { Name: 'external', Address: '127.0.0.1', Port: direct });
  await dc2.put('/v1/agent/service/register', { Name: 'far', Port: direct });
  await dc1.write(
    { Kind: 'ingress-gateway', Name: 'ingress', TLS: { Enabled: true }, Listeners: [{ Port: ingress, Services: [{ Name: 'db' }] }] },
    { Kind: 'api-gateway', Name: 'api', Listeners: [{ Name: 'main', Port: edge, Protocol: 'tcp' }] },
    { Kind: 'tcp-route', Name: 'db', Parents: [{ Name: 'api' }], Services: [{ Name: 'db' }] },
    { Kind: 'terminating-gateway', Name: 'terminating', Services: [{ Name: 'external' }] },
  );
  const to = (DestinationName: string, LocalBindPort: number) => ({ DestinationName, LocalBindPort });
  const sidecar = (name: string, fields: object) => ({ Name: `${name}-proxy`, Proxy: { DestinationServiceName: name, ...fields } });
  const serving = { LocalServicePort: direct };
  const Upstreams = [
    to('db', tunnel),
    to('external', external),
    to('native', native),
    { DestinationName: 'unix', LocalBindSocketPath: unixIn },
  ];
  const remote = { ...to('far', far), Datacenter: 'dc2', MeshGateway: { Mode: 'remote' } };
  [web] = await Promise.all([
    proxies.start(dc1, sidecar('web', { ...serving, Upstreams })),
    proxies.start(dc1, { ...sidecar('db', serving), Port: plain }),
    proxies.start(dc1, sidecar('unix', { LocalServiceSocketPath: unixOut, Upstreams: [remote] }), { socketsPerTunnel: 4 }),
    proxies.start(dc1, sidecar('threads', { ...serving, Upstreams: [to('threads', threads)] }), { threads: '3-3' }),
    ...['ingress', 'api', 'terminating'].map((Name) => proxies.start(dc1, { Kind: `${Name}-gateway`, Name })),
    proxies.start(dc2, { Kind: 'mesh-gateway', Name: 'mesh' }),
    proxies.start(dc2, sidecar('far', serving)),
  ]);

  const client = createClient({ address: dc1.agent.address, clock: new SteadyClock() });
  const program = await join('native', { client });
  stack.defer(() => program.close({ drainMs: 0 }).then(() => client.close()));
  program.createTlsServer(application, options).listen(0, '127.0.0.1');
  const leaf = await dc1.agent.json<IssuedCert>('/v1/agent/connect/ca/leaf/web');
  const tcp = (port: number) => () => whenConnected(connect({ ...options, port }));
  const secure = (port: number) => () =>
    whenConnected(tls.connect({ ...options, port, rejectUnauthorized: false, cert: leaf.CertPEM, key: leaf.PrivateKeyPEM }));
  dialers = {
    'a direct connection': tcp(direct),
    'a tunnel': tcp(tunnel),
    'Unix sockets': () => whenConnected(connect({ path: unixIn, allowHalfOpen: true })),
    'worker threads': tcp(threads),
    'plain mutual TLS': secure(plain),
    'an ingress gateway with TLS': secure(ingress),
    'an API gateway': tcp(edge),
    'a terminating gateway': tcp(external),
    'a mesh gateway': tcp(far),
    "the SDK's client": () => program.connect('db', options),
    "the SDK's local port": tcp((await program.listenFor('db')).port),
    "the SDK's server": tcp(native),
  };
}

async function echoes(path: Path): Promise<boolean> {
  const client = new Endpoint((await dialers[path]()).end('hello'));
  await closed(client.socket);
  return client.received.join('') === 'hello';
}

async function open(path: Path): Promise<Connection> {
  const server = new Promise<Endpoint>((resolve) => (onConnection = (socket) => resolve(new Endpoint(socket))));
  return { client: new Endpoint(await dialers[path]()), server, hidesResets: path === 'Unix sockets' };
}

const backAtBaseline = () => expect.poll(() => proxies.usage()).toEqual(baseline);

describe.runIf(process.platform === 'linux')('a TCP connection', () => {
  beforeAll(async () => {
    await startPaths();
    const problems = proxies.watchLogs();
    for (const path of PATHS)
      await until(
        () => echoes(path),
        () => `${path} works: ${problems().slice(-5).join('\n')}`,
        { retryErrors: true },
      );
    const isSteady = async (): Promise<boolean> => {
      const before = baseline;
      baseline = await proxies.usage();
      return baseline.streams === 0 && baseline.sockets === before?.sockets;
    };
    await until(isSteady, 'the first connections have closed', { retryErrors: true });
  }, 300_000);
  afterAll(() => stack.disposeAsync());

  it.each(PATHS)('through %s ends as TCP does, for any order of data, FIN and RST', async (path) => {
    const problems = proxies.watchLogs();
    onTestFailed(() => print(problems().join('\n')));
    await fc.assert(
      fc.asyncProperty(scenarios, async (scenario) => play(scenario, await open(path))),
      RUNS,
    );
    await backAtBaseline();
    // A server that resets a connection as soon as it has accepted it fails the dial.
    expect(problems().filter((line) => !/failed to dial.*(?:ECONNRESET|closed at once)|ejected|does not answer/.test(line))).toEqual([]);
  });

  it('through a lane ends as TCP does', async () => {
    onConnection = echo;
    const chatters = await Promise.all(Array.from({ length: 32 }, dialers['a tunnel']));
    for (const socket of chatters) socket.on('data', () => socket.writable && socket.write('x')).write('x');
    await Promise.all(chatters.map((socket) => once(socket, 'data')));
    await until(async () => (await scrape(web))('lictor_proxy_lanes') === 1, 'the busy streams share a lane');
    const problems = proxies.watchLogs();
    // Each direction enters the lane after a few small writes.
    const chat = Array.from({ length: 6 }, () => [race('client', 1), GREETING]).flat();
    await fc.assert(
      fc.asyncProperty(scenarios, async (scenario) => play([...chat, ...scenario], await open('a tunnel'))),
      RUNS,
    );
    for (const socket of chatters) socket.end();
    await backAtBaseline();
    expect(problems()).toEqual([]);
  });

  it.each(PATHS)('through %s leaves nothing behind when the server closes while its clients still send', async (path) => {
    onConnection = (socket) => void socket.on('error', () => undefined).once('data', () => socket.destroy());
    const sendUntilClosed = async (): Promise<void> => {
      const socket = (await dialers[path]()).setNoDelay().resume();
      const send = (): unknown => socket.write('line\n', (error) => error ?? setImmediate(send));
      send();
      await closed(socket);
    };
    for (let round = 0; round < volume(3, 100); round++) await Promise.all(Array.from({ length: 8 }, sendUntilClosed));
    await backAtBaseline();
  });

  it.each(PATHS)('through %s delivers the greeting of a server that closes at once', async (path) => {
    onConnection = (socket) => socket.write('busy') && socket.destroy();
    const client = new Endpoint(await dialers[path]());
    await client.when(() => client.ending !== undefined, 'the server closes');
    client.act('close');
    expect(client.received.join('')).toBe('busy');
    await backAtBaseline();
  });

  // Such a connection may or may not reach the application, and at any time, so these tests come last.
  it.each(PATHS)('through %s leaves nothing behind when the client leaves before the dial completes', async (path) => {
    onConnection = echo;
    for (const before of [[], [100], [700_000], ['fin'], [100, 'fin']] as const) {
      for (const end of ['reset', 'close'] as const) {
        const client = new Endpoint(await dialers[path]());
        for (const action of [...before, end]) client.act(action);
      }
    }
    expect(await echoes(path)).toBe(true);
    await backAtBaseline();
  });
});
