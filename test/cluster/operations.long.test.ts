import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { until, freePorts } from '../support/process.ts';
import { STEADY_TIMING, TestCluster } from './support/cluster.ts';
import { listPeers, readKey, writeKey } from './support/operator.ts';
import { ClusterServer } from './support/server.ts';

/** Operations on three servers by the command line and HTTP: `operator raft`, autopilot, snapshots and peers.json. */
const STEP_MS = 60_000;

describe('three servers', () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await TestCluster.create({ spare: 2, args: [STEADY_TIMING, '-hcl=autopilot { server_stabilization_time = "1s" }'] });
    await cluster.start();
  });
  afterAll(async () => cluster.stop());

  it('bootstrap and elect a leader among three voters', async () => {
    for (const server of cluster.servers) {
      const peers = await listPeers(server);
      expect(peers.map(({ node }) => node).toSorted()).toEqual(['s1', 's2', 's3']);
      expect(peers.every(({ voter }) => voter)).toBe(true);
      expect(peers.filter(({ state }) => state === 'leader')).toHaveLength(1);
    }
    const addresses = cluster.servers.map(({ rpcAddress }) => rpcAddress).toSorted();
    for (const server of cluster.servers) {
      expect((await server.json<string[]>('/v1/status/peers')).toSorted()).toEqual(addresses);
    }
    const nodes = async () => cluster.servers[0]?.json<{ Node: string }[]>('/v1/catalog/nodes');
    await expect.poll(async () => (await nodes())?.map(({ Node }) => Node).toSorted()).toEqual(['s1', 's2', 's3']);
  });

  it('accept writes through each server and return them through each', async () => {
    for (const [position, server] of cluster.servers.entries()) {
      await writeKey(server, `through/${server.name}`, `value ${position}`);
      for (const reader of cluster.servers) expect(await readKey(reader, `through/${server.name}`)).toBe(`value ${position}`);
    }
  });

  it('report in the headers how a read was done', async () => {
    const [follower] = await cluster.followers();
    const leader = await cluster.agreed();
    for (const server of [leader, follower]) {
      if (server === undefined) throw new Error('there is a follower');
      const reads = ['', '?consistent', '?stale'].map((mode) => server.fetch(`/v1/catalog/nodes${mode}`));
      const [usual, consistent, stale] = await Promise.all(reads);
      expect(headersOf(usual)).toEqual({ known: 'true', contactMs: 0, mode: 'leader' });
      expect(headersOf(consistent)).toEqual({ known: 'true', contactMs: 0, mode: 'consistent' });
      const { contactMs, ...rest } = headersOf(stale);
      expect(rest).toEqual({ known: 'true', mode: 'stale' });
      expect(contactMs).toBeLessThan(server === leader ? 1 : 5000);
    }
  });

  it('transfer leadership on request', async () => {
    const leader = await cluster.agreed();
    const [target] = await cluster.followers();
    const targetId = (await listPeers(leader)).find(({ node }) => node === target?.name)?.id ?? '';
    const asked = await leader.lictor('operator', 'raft', 'transfer-leader', `-id=${targetId}`);
    expect(asked).toMatchObject({ code: 0, stdout: expect.stringContaining('Success') as unknown });
    await until(async () => (await cluster.agreed()) === target, `${target?.name} leads`);
  });

  it('save a snapshot through a follower, and restore it on all servers', async () => {
    const [follower, other] = await cluster.followers();
    if (follower === undefined || other === undefined) throw new Error('there are two');
    await writeKey(follower, 'snapshot/kept', 'then');
    const file = join(cluster.folder, 'backup.snap');
    expect(await follower.lictor('snapshot', 'save', file)).toMatchObject({ code: 0 });
    expect(await follower.lictor('snapshot', 'inspect', file)).toMatchObject({ code: 0 });
    await writeKey(follower, 'snapshot/kept', 'now');
    await writeKey(follower, 'snapshot/late', 'now');
    expect(await other.lictor('snapshot', 'restore', file)).toMatchObject({ code: 0 });
    for (const server of cluster.servers) {
      await until(async () => (await readKey(server, 'snapshot/kept', 'stale')) === 'then', `${server.name} shows what was restored`);
      expect(await readKey(server, 'snapshot/late', 'stale')).toBeUndefined();
    }
    await writeKey(other, 'snapshot/after', 'goes on');
  });

  it('add a fourth server as non-voter, and promote it when it is stable', async () => {
    const fourth = cluster.spares[0] as ClusterServer;
    const leader = await cluster.agreed();
    // The command can take longer to start than the server stays without a vote, so the first look uses HTTP.
    const findFourth = async () => {
      const { Servers } = await leader.json<{ Servers: { Node: string; Voter: boolean }[] }>('/v1/operator/raft/configuration');
      return Servers.find(({ Node }) => Node === fourth.name);
    };
    const [added] = await Promise.all([until(findFourth, 'the fourth is a peer'), fourth.start()]);
    expect(added.Voter).toBe(false);
    await until(async () => (await listPeers(leader)).find(({ node }) => node === fourth.name)?.voter, 'the fourth votes');
    expect(await readKey(fourth, 'through/s1')).toBe('value 0');
    const health = () => leader.json<{ Healthy: boolean; Servers: { Name: string }[] }>('/v1/operator/autopilot/health');
    await expect.poll(async () => (await health()).Servers.map(({ Name }) => Name).toSorted()).toEqual(['s1', 's2', 's3', 's4']);
  });

  it('remove a server that leaves from the peers, after it has transferred leadership', async () => {
    const leader = await cluster.agreed();
    const left = await leader.lictor('leave');
    expect(left).toMatchObject({ code: 0 });
    expect(await leader.exited()).toBe(0);
    const next = await cluster.agreed([...cluster.servers, ...cluster.spares].filter(({ running }) => running));
    await until(async () => !(await listPeers(next)).some(({ node }) => node === leader.name), 'it is gone from the peers');
    await writeKey(next, 'left', 'three remain');
  });

  it('remove a failed server when a new one has joined', async () => {
    const running = [...cluster.servers, ...cluster.spares].filter((server) => server.running);
    const leader = await cluster.agreed(running);
    const dead = running.find((server) => server !== leader && server !== cluster.spares[0]);
    await dead?.kill();
    await writeKey(leader, 'died', 'two of three go on');
    await cluster.spares[1]?.start();
    expect(
      await until(
        async () => {
          const peers = await listPeers(leader);
          return peers.length === 3 && peers.every(({ voter, node }) => voter && node !== dead?.name);
        },
        'only the living are peers, and vote',
        { timeoutMs: STEP_MS },
      ),
    ).toBe(true);
  });

  it('keep all data when all servers are restarted', async () => {
    const running = [...cluster.servers, ...cluster.spares].filter((server) => server.running);
    await Promise.all(running.map((server) => server.kill()));
    await Promise.all(running.map((server) => server.start()));
    await cluster.agreed(running);
    for (const server of running) expect(await readKey(server, 'died')).toBe('two of three go on');
  });
});

describe('a server that has lost all others', () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await TestCluster.create();
    await cluster.start();
  });
  afterAll(async () => cluster.stop());

  it('continues alone with peers.json and has all acknowledged writes', async () => {
    const [survivor, ...lost] = cluster.servers as [ClusterServer, ...ClusterServer[]];
    await writeKey(survivor, 'kept', 'yes');
    await until(async () => (await readKey(survivor, 'kept', 'stale')) === 'yes', 'the survivor has it');
    await Promise.all(lost.map((server) => server.kill()));
    const refused = await survivor.fetch('/v1/kv/lost', { method: 'PUT', body: 'x', signal: AbortSignal.timeout(20_000) });
    expect(refused.status).toBe(500);
    await survivor.kill();
    const recovered = await survivor.lictor('operator', 'recover', '-yes', survivor.dataDir);
    expect(recovered).toMatchObject({ code: 0, stdout: expect.stringContaining('peers.json') as unknown });
    await survivor.start();
    await cluster.agreed([survivor]);
    expect(await readKey(survivor, 'kept')).toBe('yes');
    await writeKey(survivor, 'after', 'goes on');
    expect((await listPeers(survivor)).map(({ node }) => node)).toEqual([survivor.name]);
  });

  it('accepts the others again with empty data directories', async () => {
    const [survivor, ...lost] = cluster.servers as [ClusterServer, ...ClusterServer[]];
    for (const server of lost) {
      server.forget();
      await server.start();
    }
    expect(await until(async () => (await listPeers(survivor)).length === 3, 'three peers')).toBe(true);
    for (const server of lost) await until(async () => (await readKey(server, 'kept', 'stale')) === 'yes', `${server.name} has it all`);
  });

  it('continues alone a second time, with the same peers.json', async () => {
    const [survivor] = cluster.servers as [ClusterServer];
    await Promise.all(cluster.servers.map((server) => server.kill()));
    expect(await survivor.lictor('operator', 'recover', '-yes', survivor.dataDir)).toMatchObject({ code: 0 });
    await survivor.start();
    await cluster.agreed([survivor]);
    expect((await listPeers(survivor)).map(({ node }) => node)).toEqual([survivor.name]);
    expect(await readKey(survivor, 'after')).toBe('goes on');
  });
});

describe('a server of another cluster', () => {
  let cluster: TestCluster;
  let foreignServer: ClusterServer;
  beforeAll(async () => {
    cluster = await TestCluster.create({ args: [STEADY_TIMING] });
    await cluster.start();
    const [http = 0, dns = 0, grpc = 0, server = 0, serfLan = 0, serfWan = 0] = await freePorts(6);
    const ports = { http, dns, grpc, server, 'serf-lan': serfLan, 'serf-wan': serfWan };
    foreignServer = new ClusterServer(8, { host: '127.0.0.1', ports, prefix: [] }, join(cluster.folder, 'foreign-server'), [
      '-server',
      '-bootstrap-expect=1',
    ]);
  });
  afterAll(async () => {
    await foreignServer.kill();
    await cluster.stop();
  });

  it('is refused, logs why, and does not disturb the cluster', async () => {
    await foreignServer.start();
    await until(
      async () => (await foreignServer.json<string>('/v1/status/leader')) === foreignServer.rpcAddress,
      'the foreign server leads itself',
    );
    await writeKey(foreignServer, 'mine', 'of the other cluster');
    await foreignServer.end('SIGTERM');
    const leader = await cluster.agreed();
    await foreignServer.start(...cluster.servers.map(({ joinAddress }) => `-retry-join=${joinAddress}`));
    await until(
      async () => /(another|different|other) cluster/i.test(`${cluster.output}${foreignServer.output}`),
      'a server logs the reason',
    ).catch((error: Error) => {
      throw new Error(`${error.message}\n${cluster.output}\n${foreignServer.output}`);
    });
    expect((await listPeers(leader)).map(({ node }) => node).toSorted()).toEqual(['s1', 's2', 's3']);
    expect(await readKey(leader, 'mine')).toBeUndefined();
    expect(await cluster.agreed()).toBe(leader);
  });
});

function headersOf(response: Response | undefined): { known: string | null; contactMs: number; mode: string | null } {
  const header = (name: string): string | null => response?.headers.get(name) ?? null;
  return {
    known: header('X-Consul-KnownLeader'),
    contactMs: Number(header('X-Consul-LastContact')),
    mode: header('X-Consul-Effective-Consistency'),
  };
}
