import { afterEach, describe, expect, it } from 'vitest';
import { type ClusterOptions, type LocalCluster, startCluster, type TestAgent } from '../index.ts';

/** Makes a server without a leader answer soon with an error. */
const IMPATIENT = 'performance { rpc_hold_timeout = "500ms" }';

const clusters: LocalCluster[] = [];
afterEach(async () => {
  await Promise.all(clusters.splice(0).map((cluster) => cluster.stop()));
});

async function start(options: ClusterOptions): Promise<LocalCluster> {
  const cluster = await startCluster({ faults: true, ...options });
  clusters.push(cluster);
  return cluster;
}

/** Some waits take half a minute of the cluster's clock, which stands still while the machine stalls. */
function poll<T>(look: () => Promise<T>) {
  return expect.poll(look, { interval: 20, timeout: 180_000 });
}

function others(cluster: LocalCluster, one: TestAgent): readonly [TestAgent, TestAgent] {
  const [first, second] = cluster.servers.filter((server) => server !== one);
  if (first === undefined || second === undefined) throw new Error('three servers');
  return [first, second];
}

/** Returns the leader's name; undefined when there is none. */
async function leaderSeenBy({ client }: TestAgent): Promise<string | undefined> {
  const { Servers } = await client.operator.raftConfiguration({ consistency: 'stale' });
  return Servers.find(({ Leader }) => Leader)?.Node;
}

async function value({ client }: TestAgent, key: string): Promise<string> {
  return Buffer.from((await client.kv.get(key, { consistency: 'stale' })).value?.Value ?? []).toString();
}

async function statusSeenBy({ client }: TestAgent, name: string): Promise<number | undefined> {
  return (await client.agent.members()).find(({ Name }) => Name === name)?.Status;
}

/** Serf's status of a member that is alive. */
const ALIVE = 1;
const FAILED = 4;

describe('a fault of the network', () => {
  it('that cuts off a leader leads to a new one, and the writes of the old one are undone', async () => {
    const cluster = await start({ servers: 3, clock: 'manual', hcl: IMPATIENT });
    const old = await cluster.leader();
    const [one, other] = others(cluster, old);
    await old.client.kv.put('k', 'before');
    cluster.faults.isolate(old);
    const stale = old.client.kv.put('k', 'stale').then(
      () => 'written',
      () => 'refused',
    );
    await poll(async () => [undefined, old.name].includes(await leaderSeenBy(one))).toBe(false);
    await poll(async () => (await leaderSeenBy(other)) === (await leaderSeenBy(one))).toBe(true);
    await poll(() => one.client.kv.put('k', 'after').catch(() => false)).toBe(true);
    await expect(old.client.kv.get('k')).rejects.toThrow();
    expect(await stale).toBe('refused');
    expect(await value(old, 'k')).toBe('before');
    cluster.faults.heal();
    await poll(() => value(old, 'k')).toBe('after');
    // Servers that consider each other failed try to reconnect every half minute.
    await poll(async () => {
      await cluster.clock.advance(5_000);
      return statusSeenBy(old, one.name);
    }).toBe(ALIVE);
  });

  it('that cuts off a client leaves it with its cache, whose age grows until the link heals', async () => {
    const cluster = await start({ servers: 1, clients: 1, clock: 'manual', hcl: IMPATIENT });
    const { agent: client, servers, faults, clock } = cluster;
    const [server] = servers;
    if (server === undefined) throw new Error('a server');
    const ask = () => client.client.health.service('web', { cached: true });
    await server.client.agent.registerService({ Name: 'web', Port: 80 });
    await poll(async () => (await ask()).value.length).toBe(1);
    faults.isolate(client);
    await poll(() => statusSeenBy(client, server.name)).toBe(FAILED);
    // The connection of its background query is half open. gRPC's keepalive detects that after 15 s of real time.
    await poll(async () => {
      await clock.advance(2_000);
      return (await ask()).meta.cacheAgeMs;
    }).toBeGreaterThan(60_000);
    const { value: cached, meta } = await ask();
    expect([cached.length, meta.cacheHit]).toEqual([1, true]);
    await expect(client.client.health.service('web')).rejects.toThrow();
    await server.client.agent.deregisterService('web');
    faults.heal();
    await poll(async () => (await ask()).value.length).toBe(0);
    await poll(async () => (await ask()).meta.cacheAgeMs).toBeLessThan(5_000);
  });

  it('in one direction ends the leadership of a server that the others cannot hear', async () => {
    const cluster = await start({ servers: 3 });
    const mute = await cluster.leader();
    const [one, other] = others(cluster, mute);
    cluster.faults.cutOneWay(mute, one);
    cluster.faults.cutOneWay(mute, other);
    await poll(async () => [undefined, mute.name].includes(await leaderSeenBy(one))).toBe(false);
    cluster.faults.heal();
    await cluster.leader();
  });

  it('that refuses connections makes a member failed, until it heals', async () => {
    const cluster = await start({ servers: 1, clients: 1, hcl: IMPATIENT });
    const [server] = cluster.servers;
    const { agent: client, faults } = cluster;
    if (server === undefined) throw new Error('a server');
    faults.refuse(client, server);
    await poll(() => statusSeenBy(server, client.name)).toBe(FAILED);
    await expect(client.client.kv.get('k', { waitMs: 1 })).rejects.toThrow();
    faults.heal();
    await poll(() => statusSeenBy(server, client.name)).toBe(ALIVE);
    await poll(() => client.client.kv.put('k', 'v').catch(() => false)).toBe(true);
  });

  it('that delays a link delays calls in both directions', async () => {
    const cluster = await start({ servers: 1, clients: 1, hcl: IMPATIENT });
    const [server] = cluster.servers;
    const { agent: client, faults } = cluster;
    if (server === undefined) throw new Error('a server');
    await client.client.kv.put('k', 'v');
    faults.delay(client, server, 40);
    const startedMs = performance.now();
    await client.client.kv.get('k');
    expect(performance.now() - startedMs).toBeGreaterThan(75);
    expect(await statusSeenBy(server, client.name)).toBe(ALIVE);
  });

  it('that loses half of the datagrams makes no member failed, because streams still arrive', async () => {
    const cluster = await start({ servers: 1, clients: 1, clock: 'manual' });
    const [server] = cluster.servers;
    if (server === undefined) throw new Error('a server');
    cluster.faults.lose(cluster.agent, server, 0.5);
    await cluster.clock.advance(10_000);
    expect(await statusSeenBy(server, cluster.agent.name)).toBe(ALIVE);
    cluster.faults.lose(cluster.agent, server, 1);
    cluster.faults.refuse(cluster.agent, server);
    await poll(() => statusSeenBy(server, cluster.agent.name)).toBe(FAILED);
  });

  it('cannot name an agent of another cluster', async () => {
    const cluster = await start({ servers: 1, clients: 1, hcl: IMPATIENT });
    expect(() => cluster.faults.cut(cluster.agent, { name: 'unknown' })).toThrow('there is no link from client-1 to unknown');
    expect(() => cluster.faults.failDisk(cluster.agent)).toThrow('client-1 is no server: it keeps no log');
  });
});

describe('a fault of the disk', () => {
  it.each(['full', 'failing'] as const)('ends leadership, and the server passes reads on and recovers: %s', async (fault) => {
    const cluster = await start({ servers: 3 });
    const old = await cluster.leader();
    const [one] = others(cluster, old);
    await old.client.kv.put('k', 'before');
    cluster.faults.failDisk(old, fault);
    // When another write meets the fault first, this one is passed on to the next leader at any time, so it has a key of its own.
    void old.client.kv.put('other', 'lost').catch(() => undefined);
    await poll(async () => [undefined, old.name].includes(await leaderSeenBy(one))).toBe(false);
    await poll(() => one.client.kv.put('k', 'after').catch(() => false)).toBe(true);
    await poll(() => value(old, 'k')).toBe('after');
    // The server opens its log again and again, and has no fault to report until the next write.
    await poll(() => old.client.status.leader().catch(String)).toMatch(/log/);
    cluster.faults.heal();
    await poll(() => old.client.status.leader().catch(() => '')).toMatch(/:\d+$/);
    await old.kill();
    await old.start();
    await poll(() => value(old, 'k')).toBe('after');
  });
});
