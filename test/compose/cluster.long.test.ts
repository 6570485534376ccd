import type { LictorClient } from '@lictor/sdk';
import { LictorCluster, type StartedLictorCluster, type StartedLictorContainer } from '@lictor/testing/containers';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { until } from '../support/process.ts';
import { must, prepareImage } from './support/engine.ts';

/** All tests use the same cluster, and each test leaves all agents running. */
const TIMEOUT_MS = 120_000;
const skipped = prepareImage() !== undefined;

describe.skipIf(skipped)('three servers and a client in containers', () => {
  let cluster: StartedLictorCluster;
  let client: StartedLictorContainer;
  let api: LictorClient;

  beforeAll(async () => {
    cluster = await new LictorCluster({ servers: 3, clients: 1, config: { autopilot: { server_stabilization_time: '1s' } } }).start();
    client = cluster.clients[0] ?? expect.unreachable('no client');
    api = client.client();
  });
  afterAll(async () => {
    await api?.close();
    await cluster?.stop();
  });

  it('are members of an encrypted gossip pool', async () => {
    const members = await client.lictor('members', '-status=alive');
    expect(members.match(/^(?:server|client)-\d .* alive /gm)).toHaveLength(4);
    expect(await client.lictor('info')).toMatch(/encrypted = true/);
  });

  it.each([
    ['killed', (leader: StartedLictorContainer) => leader.kill(), (leader: StartedLictorContainer) => leader.revive()],
    ['paused', (leader: StartedLictorContainer) => leader.pause(), (leader: StartedLictorContainer) => leader.resume()],
  ])('accept writes when the leader is %s, and it follows when it is back', async (what, fail, mend) => {
    await mustWrite(`${what}/before`);
    const leader = await cluster.leader();
    await fail(leader);
    try {
      await mustWrite(`${what}/meanwhile`);
      expect(await cluster.leader(leader)).not.toBe(leader);
    } finally {
      await mend(leader);
    }
    // A stale read returns the missed write from the server's own state.
    const query = ['kv', 'get', '-stale', `${what}/meanwhile`];
    await until(() => leader.lictor(...query).catch(() => undefined), 'the old leader has caught up', { timeoutMs: TIMEOUT_MS });
    await until(threeVoters, 'three voters again', { timeoutMs: TIMEOUT_MS });
  });

  it('replace a leader that is cut off, which then serves neither reads nor writes', async () => {
    await mustWrite('cut/before');
    const leader = await cluster.leader();
    await cluster.cut(leader);
    try {
      await mustWrite('cut/meanwhile');
      expect(await cluster.leader(leader)).not.toBe(leader);
      const refused = /No cluster leader|timeout|leadership/i;
      const answers = [leader.lictor('kv', 'get', 'cut/before'), leader.lictor('kv', 'put', 'cut/lost', '1')];
      await Promise.all(answers.map((answer) => expect(answer).rejects.toThrow(refused)));
    } finally {
      await cluster.heal(leader);
    }
    await until(threeVoters, 'three voters again', { timeoutMs: TIMEOUT_MS });
    const keys = await until(() => api.kv.keys('cut/'), 'a read', { timeoutMs: TIMEOUT_MS, retryErrors: true });
    expect(keys.value).toEqual(['cut/before', 'cut/meanwhile']);
  });

  it('have a client agent that answers from its cache and authorises connections without any server', async () => {
    await api.agent.registerService({ Name: 'echo', Port: 9090 });
    await mustWrite('ready');
    await api.connect.createIntention({ SourceName: 'caller', DestinationName: 'echo', Action: 'allow' });
    await until(async () => (await api.health.service('echo')).value.length === 1, 'the service is in the catalog');
    const before = await ask();
    expect(before).toMatchObject({ instances: 1, Authorized: true });
    await Promise.all(cluster.servers.map((server) => server.kill()));
    await expect(api.kv.put('in-vain', 'value')).rejects.toThrow(Error);
    const after = await until(
      async () => {
        const answer = await ask();
        expect(answer).toMatchObject({ instances: 1, serial: before.serial, Authorized: true });
        return answer.ageS > before.ageS && answer;
      },
      'the age of what the cache has grows',
      { timeoutMs: TIMEOUT_MS },
    );
    expect(after.cache).toBe('HIT');
    // Without fixed addresses, servers that start in another order come back with each other's.
    const network = cluster.network.getName();
    const addresses = cluster.servers.map((server) => server.getIpAddress(network));
    for (const server of cluster.servers) {
      must('docker', ['network', 'disconnect', network, server.getId()]);
      must('docker', ['network', 'connect', `--ip=${addresses.pop()}`, network, server.getId()]);
    }
    await Promise.all(cluster.servers.toReversed().map((server) => server.revive()));
    await mustWrite('again');
    await cluster.leader();
    await until(threeVoters, 'three voters again', { timeoutMs: TIMEOUT_MS });
    // Gossip gives a name to another address 30 s after the member failed (`deadReclaimMs`).
    await until(async () => new Set(await aliveAddresses()).size === 4, 'gossip knows the new addresses', { timeoutMs: TIMEOUT_MS });
    await api.agent.registerService({ Name: 'echo', ID: 'echo-2', Port: 9091 });
    await until(async () => (await ask()).instances === 2, 'the cache follows again', { timeoutMs: TIMEOUT_MS });
  });

  /** Repeats a write until it is acknowledged, because connections to a server that has just returned may still fail. */
  async function mustWrite(key: string): Promise<void> {
    await until(() => api.kv.put(key, 'value'), `${key} is written`, { timeoutMs: TIMEOUT_MS, retryErrors: true });
  }

  async function threeVoters(): Promise<boolean> {
    const state = await api.operator.autopilotState().catch(() => undefined);
    return state?.Healthy === true && state.Voters?.length === 3;
  }

  async function aliveAddresses(): Promise<string[]> {
    return (await client.lictor('members', '-status=alive')).match(/\d+\.\d+\.\d+\.\d+/g) ?? [];
  }

  /** Reads everything that a client agent must answer without servers. */
  async function ask() {
    const path = (name: string): string => `http://${client.address}/v1/${name}`;
    const health = await fetch(path('health/service/echo?cached'));
    const leaf = (await (await fetch(path('agent/connect/ca/leaf/echo'))).json()) as { SerialNumber: string };
    const { TrustDomain } = (await (await fetch(path('agent/connect/ca/roots'))).json()) as { TrustDomain: string };
    const body = JSON.stringify({
      Target: 'echo',
      ClientCertURI: `spiffe://${TrustDomain}/ns/default/dc/dc1/svc/caller`,
      ClientCertSerial: '01',
    });
    const decision = (await (await fetch(path('agent/connect/authorize'), { method: 'POST', body })).json()) as { Authorized: boolean };
    const instances = ((await health.json()) as unknown[]).length;
    const ageS = Number(health.headers.get('age') ?? 0);
    return { instances, ageS, cache: health.headers.get('x-cache'), serial: leaf.SerialNumber, ...decision };
  }
});
