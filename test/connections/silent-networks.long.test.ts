import * as http from 'node:http';
import * as http2 from 'node:http2';
import { connect, createServer, type Server } from 'node:net';
import { text } from 'node:stream/consumers';
import { sampleOf, until } from '@lictor/test-kit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { freePorts } from '../support/process.ts';
import { TestMesh } from '../traffic/support/mesh.ts';
import { Firewall } from './support/firewall.ts';
import { WatchedProxies, type WatchedProxy } from './support/proxies.ts';

type Protocol = 'tcp' | 'http' | 'http2';

interface Instance {
  readonly firewall: Firewall;
  readonly sidecar: WatchedProxy;
}

/** Each fault silences an instance, which stays healthy in the catalog. */
const FAULTS: Readonly<Record<string, (instance: Instance) => void>> = {
  'loses its answers': ({ firewall }) => firewall.lose('answers'),
  'loses its requests': ({ firewall }) => firewall.lose('requests'),
  vanishes: ({ firewall }) => firewall.lose('requests', 'answers'),
  freezes: ({ sidecar }) => void process.kill(sidecar.process.pid, 'SIGSTOP'),
};
/** HTTP callers give up before any timeout of the mesh, so outlier detection sees no failure. */
const DEADLINE_MS = 2000;
/** Failed dials can eject an instance after each fault, and each ejection lasts 30 s longer than the one before. */
const PATIENCE = { timeoutMs: 180_000 };

let mesh: TestMesh;
beforeAll(async () => void (mesh = await TestMesh.start()));
afterAll(() => mesh.stop());

function createApplication(protocol: Protocol, execute: (command: string) => string): Server {
  if (protocol === 'tcp') return createServer((socket) => socket.once('data', (command) => socket.end(execute(String(command)))));
  const respond = ({ url = '' }, response: { end(body: string): unknown }): unknown => response.end(execute(url));
  return protocol === 'http' ? http.createServer({ keepAliveTimeout: 0 }, respond) : http2.createServer(respond);
}

/** Starts a caller and the instances `a` and `b`, each behind a firewall. */
async function startService(Name: Protocol) {
  const proxies = new WatchedProxies();
  const executed: string[] = [];
  await mesh.write({ Kind: 'service-defaults', Name, Protocol: Name });
  const startInstance = async (id: string): Promise<Instance> => {
    const [bind_port = 0] = await freePorts(1);
    const firewall = new Firewall(bind_port);
    const LocalServicePort = await mesh.listen(createApplication(Name, (command) => (executed.push(command), id)));
    const Proxy = { DestinationServiceName: Name, LocalServicePort, Config: { bind_port } };
    return { firewall, sidecar: await proxies.start(mesh, { Name: `${Name}-${id}`, Port: await mesh.listen(firewall.server), Proxy }) };
  };
  const [a, b, [port = 0]] = await Promise.all([startInstance('a'), startInstance('b'), freePorts(1)]);
  const Proxy = { DestinationServiceName: 'web', LocalServicePort: 1, Upstreams: [{ DestinationName: Name, LocalBindPort: port }] };
  await proxies.start(mesh, { Name: `${Name}-caller`, Proxy });

  let commands = 0;
  const call = async (command: string): Promise<string> => {
    if (Name === 'tcp') return text(connect(port, '127.0.0.1').end(command));
    return (await fetch(`http://127.0.0.1:${port}${command}`, { method: 'PUT', signal: AbortSignal.timeout(DEADLINE_MS) })).text();
  };
  /** Sends several commands at once, and returns the distinct answers and errors. */
  const burst = async (): Promise<string> => {
    const answers = await Promise.all(Array.from({ length: 12 }, () => call(`/pay-${++commands}`).catch(String)));
    return [...new Set(answers)].sort().join();
  };
  const untilServedBy = (ids: string) => until(async () => (await burst()) === ids, `all calls are served by ${ids}`, PATIENCE);
  const heal = (): void => {
    process.kill(a.sidecar.process.pid, 'SIGCONT');
    for (const { firewall } of [a, b]) firewall.heal();
  };
  await untilServedBy('a,b');
  return { a, b, burst, untilServedBy, heal, repeated: () => executed.filter((command, at) => executed.indexOf(command) !== at) };
}

describe.concurrent.each(['tcp', 'http', 'http2'] as const)('calls by %s', (protocol) => {
  let service: Awaited<ReturnType<typeof startService>>;
  beforeAll(async () => void (service = await startService(protocol)));
  afterAll(() => service.heal());

  it('get new connections when a firewall has forgotten the pooled ones', { concurrent: false }, async () => {
    for (const { firewall } of [service.a, service.b]) firewall.forget();
    // A TCP stream has sent nothing when its tunnel turns out to be dead, so not one fails.
    if (protocol === 'tcp') expect(await service.burst()).toMatch(/^(?:a|b|a,b)$/);
    await service.untilServedBy('a,b');
    expect(service.repeated()).toEqual([]);
  });

  const [always, ...others] = Object.entries(FAULTS);
  it.each([always!, ...sampleOf(others, 1)])(
    'avoid an instance that %s, return to it, and arrive once',
    { concurrent: false },
    async (_, silence) => {
      silence(service.a);
      if (protocol === 'tcp') expect(await service.burst()).toBe('b');
      await service.untilServedBy('b');
      service.heal();
      await service.untilServedBy('a,b');
      expect(service.repeated()).toEqual([]);
    },
  );
});
