import { randomUUID } from 'node:crypto';
import { Resolver } from 'node:dns/promises';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { SimulatedProxy } from '@lictor/bench';
import type { ProxyReport } from '@lictor/protocol/internal';
import { type LocalCluster, startCluster, type TestAgent } from '@lictor/testing/cluster';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { freePorts, LICTOR, TestProcess, until } from '../support/process.ts';
import { ask } from '../traffic/support/apps.ts';
import { ENVOY } from '../traffic/support/mesh.ts';

const TOKEN = { AccessorID: randomUUID(), SecretID: randomUUID(), ServiceIdentities: [{ ServiceName: 'web' }] };
const BROKEN_HOST = '127.0.0.4';
const hostOf = (server: string): string => server.replace('server-', '127.0.0.');

// The tests follow one Envoy, in order. The dataplane reads its next server from a file, so they decide where it goes.
describe.skipIf(ENVOY === undefined || process.platform !== 'linux')('Envoy among servers with broken links', { timeout: 180_000 }, () => {
  let folder: string;
  let cluster: LocalCluster;
  let dataplane: TestProcess;
  let healthy: TestAgent;
  let cutOff: TestAgent;
  let [grpcPort, admin, dns, own, first, second] = [0, 0, 0, 0, 0, 0];

  const api = async <T>(method: string, path: string, body?: object, server = healthy): Promise<T> => {
    const headers = { 'x-consul-token': cluster.managementToken };
    const response = await fetch(server.httpAddress + path, { method, headers, body: JSON.stringify(body) });
    if (!response.ok) throw new Error(await response.text());
    return (await response.json()) as T;
  };
  const register = (ID: string, ...ports: readonly number[]) => {
    const Upstreams = ports.map((LocalBindPort, at) => ({ DestinationName: `api${at}`, LocalBindPort }));
    const Proxy = { DestinationServiceName: 'web', LocalServicePort: 1, Upstreams };
    const Service = { Kind: 'connect-proxy', ID, Service: 'web-sidecar-proxy', Address: '127.0.0.1', Port: own, Proxy };
    return api('PUT', '/v1/catalog/register', { Node: 'pods', Address: '127.0.0.1', Service });
  };
  const simulate = (id: string, { name }: TestAgent, token: string = TOKEN.SecretID): SimulatedProxy => {
    const proxy = new SimulatedProxy(grpcPort, { id, host: hostOf(name), node: 'pods', token });
    onTestFinished(() => proxy.close());
    return proxy;
  };
  const pointTo = (host: string): void => writeFileSync(join(folder, 'hosts'), host);
  const currentAt = async (server: TestAgent) =>
    (await api<ProxyReport[]>('GET', '/v1/agent/lictor/proxies', undefined, server)).filter(({ State }) => State === 'current');
  const log = (): string => dataplane.output.slice(-3000);
  const arrivesAt = (server: TestAgent) => until(async () => (await currentAt(server)).some(({ ProxyID }) => ProxyID === 'envoy'), log);
  const advanceUntilLogged = (text: string, from = dataplane.output.length) =>
    until(() => cluster.clock.advance(500).then(() => dataplane.output.includes(text, from)), log);
  const heal = async (): Promise<void> => {
    cluster.faults.heal();
    const { Member } = await api<{ Member: { Port: number } }>('GET', '/v1/agent/self');
    await cutOff.client.agent.join(`127.0.0.1:${Member.Port}`);
  };
  const expectListeners = async (count: number): Promise<void> => {
    const stats = async () => (await ask(admin, '/stats?filter=(_removed|total_listeners_active)$')).text;
    await expect.poll(stats).toContain(`total_listeners_active: ${count}\n`);
    expect(await stats()).toMatch(/cluster_removed: 0\n.*listener_removed: 0\n/s);
  };

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'lictor-servers-'));
    [grpcPort = 0, admin = 0, dns = 0, own = 0, first = 0, second = 0] = await freePorts(6);
    const hclOf = (name: string) =>
      `ports { grpc = ${grpcPort} } addresses { grpc = "${hostOf(name)}" } autopilot { cleanup_dead_servers = false }`;
    cluster = await startCluster({ servers: 3, acl: true, faults: true, clock: 'manual', hclOf });
    healthy = await cluster.leader();
    cutOff = cluster.servers.find((server) => server !== healthy)!;
    const credentials = { type: 'static', static: { token: TOKEN.SecretID } };
    const config = {
      consul: { addresses: `exec=cat ${folder}/hosts`, grpcPort, serverWatchDisabled: true, tls: { disabled: true }, credentials },
      proxy: { nodeName: 'pods', idPath: join(folder, 'id') },
      dnsServer: { bindPort: dns },
      envoy: { executablePath: ENVOY, adminBindPort: admin, concurrency: 1, gracefulPort: -1, dumpEnvoyConfigOnExitEnabled: true },
    };
    writeFileSync(join(folder, 'id'), 'envoy\n');
    writeFileSync(join(folder, 'dataplane.json'), JSON.stringify(config));
    cluster.faults.isolate(cutOff);
    await api('PUT', '/v1/acl/token', TOKEN);
    await register('envoy', first);
    pointTo(hostOf(healthy.name));
    dataplane = new TestProcess(LICTOR, ['dataplane', `-config-file=${folder}/dataplane.json`]);
    await arrivesAt(healthy);
  }, 180_000);
  afterAll(async () => {
    await dataplane.stop('SIGTERM');
    await cluster.stop();
    rmSync(folder, { recursive: true });
  }, 60_000);

  it('keeps its listeners at a server that has got neither its token nor its registration', async () => {
    await expectListeners(2);
    pointTo(hostOf(cutOff.name));
    // This ends the stream at the healthy server.
    await api('DELETE', `/v1/acl/token/${TOKEN.AccessorID}`);
    await advanceUntilLogged('UNAVAILABLE', 0);
    await expectListeners(2);
    await api('PUT', '/v1/acl/token', TOKEN);
    await heal();
    await arrivesAt(cutOff);
    await expectListeners(2);
  });

  it('is served at once by a follower whose log lacks the newest token', async () => {
    cluster.faults.delay(healthy, cutOff, 150);
    onTestFinished(() => cluster.faults.heal());
    await register('new');
    const { SecretID } = await api<typeof TOKEN>('PUT', '/v1/acl/token', { ServiceIdentities: TOKEN.ServiceIdentities });
    const proxy = simulate('new', cutOff, SecretID);
    expect(await Promise.race([proxy.call.ended, until(() => proxy.responseCount > 0)])).toBe(true);
  });

  it('leaves a server that has lost the leader, which answers DNS until another is found', async () => {
    const broken = createServer((socket) => socket.destroy()).listen(grpcPort, BROKEN_HOST);
    onTestFinished(() => void broken.close());
    pointTo(BROKEN_HOST);
    cluster.faults.isolate(cutOff);
    await register('envoy', first, second);
    await advanceUntilLogged('this server has lost the leader');
    const resolver = new Resolver();
    resolver.setServers([`127.0.0.1:${dns}`]);
    expect(await resolver.resolve4('pods.node.consul')).toEqual(['127.0.0.1']);
    await expectListeners(2);
    pointTo(hostOf(healthy.name));
    await arrivesAt(healthy);
    await expectListeners(3);
  });

  it('is drained to a server that comes back, while the streams within the share stay', async () => {
    // Of 30 proxies, a server's share is 17 while two are alive and 16 with three.
    const ids = Array.from({ length: 28 }, (_, at) => `other-${at}`);
    await Promise.all(ids.map((id) => register(id)));
    await cluster.clock.advance(1_000);
    for (const id of ids.slice(0, 16)) simulate(id, healthy);
    await until(async () => (await currentAt(healthy)).length === 17);
    pointTo(hostOf(cutOff.name));
    await heal();
    await advanceUntilLogged('too many xDS streams', 0);
    await arrivesAt(cutOff);
    await cluster.clock.advance(2_000);
    expect(await currentAt(healthy)).toHaveLength(16);
    await expectListeners(3);
  });

  it('shows its configuration at the end, without key or token', async () => {
    expect(await dataplane.stop('SIGTERM')).toBe(0);
    expect(dataplane.output).toContain('"dynamic_active_secrets"');
    expect(dataplane.output).not.toMatch(new RegExp(`PRIVATE KEY|${TOKEN.SecretID}`));
  });
});
