import { once } from 'node:events';
import { createServer as createHttpServer } from 'node:http';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { until } from '@lictor/test-kit';
import { afterEach, describe, expect, it } from 'vitest';
import { type ClusterOptions, type LocalCluster, startCluster } from './index.ts';

const clusters: LocalCluster[] = [];
const servers: Server[] = [];
afterEach(async () => {
  await Promise.all(clusters.splice(0).map((cluster) => cluster.stop()));
  for (const server of servers.splice(0)) server.close();
});

async function start(options: ClusterOptions = {}): Promise<LocalCluster> {
  const cluster = await startCluster(options);
  clusters.push(cluster);
  return cluster;
}

/** Starts a program that returns everything twice. */
async function listen(): Promise<number> {
  const server = createServer((socket: Socket) => socket.on('data', (bytes: Buffer) => void socket.write(Buffer.concat([bytes, bytes]))));
  servers.push(server);
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = server.address();
  return typeof address === 'object' && address !== null ? address.port : 0;
}

/** Returns the answer, or an empty string when the connection is closed. */
function say(port: number, text: string): Promise<string> {
  const socket = connect(port, '127.0.0.1', () => void socket.write(text));
  return new Promise((resolve) => {
    socket.once('data', (bytes) => {
      resolve(bytes.toString());
      socket.destroy();
    });
    socket.once('close', () => resolve(''));
    socket.once('error', () => resolve(''));
  });
}

/** Starts a program that answers every request with the same text. */
async function answerWith(text: string): Promise<number> {
  const server = createHttpServer((_, response) => response.end(text));
  servers.push(server);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}

async function answersAt(port: number, count: number): Promise<string[]> {
  const answers = [];
  while (answers.length < count) answers.push(await (await fetch(`http://127.0.0.1:${port}/`)).text());
  return answers;
}

describe('a cluster in this process', () => {
  it.each(['system', 'manual'] as const)('has all its nodes in the catalog when it has started, with the %s clock', async (clock) => {
    await using cluster = await startCluster({ servers: 3, clients: 1, clock });
    const { value: checks } = await cluster.agent.client.health.state('passing');
    expect(checks.map(({ Node, CheckID }) => `${Node} ${CheckID}`).sort()).toEqual(
      ['client-1', 'server-1', 'server-2', 'server-3'].map((node) => `${node} serfHealth`),
    );
  });

  it('runs several instances of a service, for tests of balancing and of splits', async () => {
    const { agent } = await start();
    const add = async (version: string, more: object = {}) =>
      agent.addService({ name: 'api', port: await answerWith(version), protocol: 'http', meta: { version }, ...more });
    const [v1, v2] = [await add('v1'), await add('v2', { tags: ['canary'], weights: { passing: 3 } })];
    expect([v1.id, v2.id]).toEqual(['api', 'api-2']);
    expect((await agent.client.agent.services())['api-2-sidecar-proxy']).toMatchObject({ Tags: ['canary'], Weights: { Passing: 3 } });
    await expect(add('v3', { id: 'api-2' })).rejects.toThrow('server-1 has an instance with the ID api-2 already');
    const web = await agent.addService({ name: 'web', upstreams: ['api'] });
    const versions = async () => [...new Set(await answersAt(web.upstreamPort('api'), 30))].sort();
    await expect.poll(versions).toEqual(['v1', 'v2']);

    const Subsets = { v1: { Filter: 'Service.Meta.version == v1' }, v2: { Filter: 'canary in Service.Tags' } };
    await agent.client.config.set({ Kind: 'service-resolver', Name: 'api', Subsets });
    for (const ServiceSubset of ['v2', 'v1']) {
      await agent.client.config.set({ Kind: 'service-splitter', Name: 'api', Splits: [{ ServiceSubset, Weight: 100 }] });
      await expect.poll(versions).toEqual([ServiceSubset]);
    }
    await v2.stop();
    expect(Object.keys(await agent.client.agent.services()).sort()).toEqual(['api', 'api-sidecar-proxy', 'web', 'web-sidecar-proxy']);
  });

  it('connects programs through sidecars, as far as intentions allow', async () => {
    const { agent } = await start();
    await agent.addService({ name: 'echo', port: await listen() });
    const caller = await agent.addService({ name: 'caller', port: await listen(), upstreams: ['echo'] });
    expect(await say(caller.upstreamPort('echo'), 'hello')).toBe('hellohello');
    await agent.client.connect.upsertIntention({ SourceName: 'caller', DestinationName: 'echo', Action: 'deny' });
    await until(async () => (await say(caller.upstreamPort('echo'), 'hello')) === '');
    expect(() => caller.upstreamPort('db')).toThrow('caller has no upstream db');
  });

  it('elects a new leader when the leader is killed, and takes the old one back', async () => {
    const cluster = await start({ servers: 3, clients: 1 });
    const { agent } = cluster;
    const before = await cluster.leader();
    await agent.client.kv.put('k', 'before');
    await before.kill();
    await agent.client.kv.put('k', 'after');
    const after = await cluster.leader();
    expect(after.name).not.toBe(before.name);
    await before.start();
    await until(async () => (await cluster.leader()) === after);
    await until(
      async () => Buffer.from((await before.client.kv.get('k', { consistency: 'stale' })).value?.Value ?? []).toString() === 'after',
    );
  });

  it('finds the leader of the majority while the old one is isolated', async () => {
    const cluster = await start({ servers: 3, faults: true });
    const old = await cluster.leader();
    cluster.faults.isolate(old);
    expect((await cluster.leader()).name).not.toBe(old.name);
  });

  it('stops an agent that is still starting', async () => {
    const { agent } = await start();
    await agent.kill();
    await Promise.allSettled([agent.start(), agent.start(), agent.stop()]);
    expect(agent.isRunning).toBe(false);
    await expect(agent.start()).resolves.toBeUndefined();
  });

  it('fails a compare-and-set with the highest possible index', async () => {
    const { agent } = await start();
    const response = await fetch(`${agent.httpAddress}/v1/kv/a?cas=${2n ** 64n - 1n}`, { method: 'PUT' });
    expect(await response.text()).toBe('false');
  });

  it('reports why it cannot start', async () => {
    await expect(start({ servers: 0 })).rejects.toThrow('a cluster needs at least one server, not 0');
    await expect(start({ clients: 1, hclOf: (name) => (name === 'client-1' ? 'nonsense = 1' : '') })).rejects.toThrow('nonsense');
  });

  it('stops a sidecar that never becomes ready', async () => {
    const { agent } = await start({ hcl: 'connect { enabled = false }' });
    const outcome = agent.addService({ name: 'web' }).catch(String);
    await until(async () => 'web' in (await agent.client.agent.services()));
    await agent.stop();
    expect(await outcome).toContain('Error');
  });

  it('shows in the catalog which agents failed and which left', async () => {
    const cluster = await start({ clients: 2 });
    const [server] = cluster.servers;
    const [one, other] = cluster.clients;
    const checks = async (node: string): Promise<string[]> =>
      (await server?.client.health.node(node))?.value.map(({ Status }) => Status) ?? [];
    await until(async () => (await checks('client-1')).includes('passing') && (await checks('client-2')).includes('passing'));
    await one?.kill();
    await other?.leave();
    await until(async () => (await checks('client-1')).includes('critical'));
    await until(async () => (await checks('client-2')).length === 0);
  });

  it('stops at the end of `await using`', async () => {
    const agent = await (async () => {
      await using cluster = await startCluster();
      return cluster.agent;
    })();
    expect(agent.isRunning).toBe(false);
  });

  it('removes its files when it stops', async () => {
    const cluster = await startCluster({ servers: 1, clients: 1 });
    const { httpAddress } = cluster.agent;
    await cluster.stop();
    await expect(fetch(`${httpAddress}/v1/status/leader`)).rejects.toThrow();
    expect(() => cluster.agent.httpAddress).toThrow('client-1 does not run');
  });
});
