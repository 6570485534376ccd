import { cpSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { IssuedCert } from '@lictor/protocol/internal';
import { sampleOf } from '@lictor/test-kit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { STEADY_TIMING, TestCluster } from '../cluster/support/cluster.ts';
import { readKey, writeKey } from '../cluster/support/operator.ts';
import type { ClusterServer } from '../cluster/support/server.ts';
import { KEY_WRITES, SteadyLoad, type SteadyRequest } from '../cluster/support/steady-load.ts';
import { Sample } from '../stored/sample.ts';
import { LICTOR, until } from '../support/process.ts';
import { type Release, RELEASES } from '../surface/lists.ts';
import { expectDoctorCopesWith } from './support/doctor.ts';
import { earlierProgram, hasHistory } from './support/earlier-program.ts';
import { readEveryKind } from './support/reads.ts';
import { restoreSnapshot, saveSnapshot, statesAtOneIndex } from './support/replicated-state.ts';
import { writeEveryKind } from './support/writes.ts';

/** The build of the earlier program. */
const BUILD_MS = 600_000;
/** Agents hold calls during an election, so a request may take this long. */
const REQUEST_TIMEOUT_MS = 30_000;
const CLIENT = '-node=c1';
/** The paths of `expected.json` whose rows no write of this test changes. */
const UNCHANGED = /^\/v1\/(?:kv|acl|session|query|peerings|config\/(?:service-|api-gateway|http-route|jwt-provider))/;

/** What tells a release from today's version while both run in one cluster. */
interface Difference {
  /** Whether the cluster uses a feature that the release does not know. It is asked through an upgraded server. */
  readonly hasNewFeature: (server: ClusterServer) => Promise<boolean>;
  /** What the release says when it finds data of a higher feature level. */
  readonly refusal: string | RegExp;
}

/** A release with today's feature level has no difference. */
const DIFFERENCES: Readonly<Record<Release, Difference | undefined>> = {
  // From feature level 1 on, the two spellings that `writeEveryKind` uses for one intention are one.
  e472a30: {
    async hasNewFeature(server) {
      const intentions = await server.json<{ DestinationName: string }[]>('/v1/connect/intentions');
      return intentions.filter(({ DestinationName }) => /^billing$/i.test(DestinationName)).length === 1;
    },
    refusal: 'the data directory was written by a newer version of Lictor',
  },
  // From feature level 4 on, a policy with an unknown key can be stored.
  '59c8247d': {
    async hasNewFeature(server) {
      const body = JSON.stringify({ Name: 'tolerated', Rules: 'service "web" { policy = "read" colour = "blue" }' });
      const response = await server.fetch('/v1/acl/policy', { method: 'PUT', body });
      if (!response.ok) return false;
      return server.json(`/v1/acl/policy/${((await response.json()) as { ID: string }).ID}`, { method: 'DELETE' });
    },
    refusal: 'the log has feature level 5, which this version of Lictor does not know',
  },
  // From feature level 5 on, a large entry gets a file of its own.
  ade42bd3: {
    async hasNewFeature(server) {
      await writeKey(server, 'large', 'x'.repeat(200_000));
      return readdirSync(join(server.dataDir, 'raft/log')).some((name) => name.endsWith('.entries'));
    },
    refusal: /the raft log was written by a newer version \(format 2|the log has feature level 5, which/,
  },
  '8044f674': undefined,
};

const read = (path: string): SteadyRequest => ({
  make: () => [path, { signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS) }],
  isGood: (status) => status === 200,
});
const REQUESTS = {
  put: {
    make: (count) => [`/v1/kv/steady/${count}`, { method: 'PUT', body: 'x', signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS) }],
    isGood: KEY_WRITES.isGood,
  },
  get: read('/v1/kv/app/?keys'),
  consistent: read('/v1/catalog/nodes?consistent'),
} satisfies Record<string, SteadyRequest>;

describe('the program of an earlier commit', () => {
  it('needs a clone that has the commit', async () => {
    await expect(earlierProgram('0'.repeat(40))).rejects.toThrow(/^this clone does not have commit 0+, whose program this test runs/);
  });
});

describe.runIf(hasHistory()).each(sampleOf(RELEASES, 1))('a cluster of release %s that is upgraded server by server', (release) => {
  const difference = DIFFERENCES[release];
  let sample: Sample;
  let old: string;
  let cluster: TestCluster;
  let client: ClusterServer;
  let step = 0;
  let restarts = 0;
  let lastPort = 0;

  beforeAll(async () => {
    old = await earlierProgram(release);
    sample = new Sample(release);
    cluster = await TestCluster.create({
      clients: 2,
      args: ['-retry-interval=1s', STEADY_TIMING, ...sample.flags, ...tokenFlags('default')],
    });
    for (const server of cluster.servers) cpSync(join(sample.folder, server.name), server.dataDir, { recursive: true });
    const [first] = cluster.clients;
    if (first === undefined) throw new Error('one client');
    client = first;
    cpSync(join(sample.folder, 'c1'), client.dataDir, { recursive: true });
    await Promise.all([...cluster.servers.map((server) => server.startAs(old)), client.startAs(old, CLIENT)]);
    await cluster.agreed();
    await until(async () => (await client.fetch('/v1/kv/app/?keys')).ok, 'the client reaches a server');
  }, BUILD_MS);
  afterAll(async () => {
    await cluster?.stop();
    sample?.remove();
  });

  /** Makes the sample's management token one of an agent's tokens, if the sample has ACLs. */
  function tokenFlags(kind: 'default' | 'initial_management'): readonly string[] {
    const { token } = sample.expected;
    return token === undefined ? [] : [`-hcl=acl { tokens { ${kind} = "${token}" } }`];
  }

  /** Does something under steady reads and writes, none of which may fail, and compares the servers afterwards. */
  async function underLoad(change: () => Promise<void>): Promise<void> {
    const load = new SteadyLoad(client, REQUESTS);
    await change();
    await writeEveryKind(await cluster.agreed(), ++step, release);
    // The client agent has the earlier version until the end, and the new servers have to understand its calls.
    await writeEveryKind(client, ++step, release);
    await readEveryKind(client, step, release);
    const { counts, failures } = await load.stop();
    expect(failures).toEqual([]);
    await expectEqualStates(counts.put);
    await expectSampleIsIntact();
    for (const agent of [...cluster.servers, ...cluster.clients].filter(({ running }) => running)) await expectCacheFollows(agent);
  }

  /** An agent's cache subscribes where both ends know how, and otherwise sends blocking queries. */
  async function expectCacheFollows(agent: ClusterServer): Promise<void> {
    const Port = ++lastPort;
    const body = JSON.stringify({ Node: 'watched', Address: '192.0.2.1', Service: { Service: 'watched', Port } });
    await client.json('/v1/catalog/register', { method: 'PUT', body });
    await expect
      .poll(() => agent.json('/v1/health/service/watched?cached'), { message: agent.name })
      .toMatchObject([{ Service: { Port } }]);
  }

  /** The rows of the sample are as they were stored, and its roots verify new certificates, although `writeEveryKind` rotates the CA. */
  async function expectSampleIsIntact(): Promise<void> {
    for (const [path, stored] of Object.entries(sample.expected.servers).filter(([path]) => UNCHANGED.test(path)))
      expect(await client.json(path), path).toEqual(Array.isArray(stored) ? expect.arrayContaining(stored) : stored);
    // The agent has no certificate for this name in its cache.
    const { CertPEM } = await client.json<IssuedCert>(`/v1/agent/connect/ca/leaf/new-${step}`);
    expect(sample.verifies(CertPEM)).toBe(true);
  }

  /** All servers have the same rows, and every acknowledged key is among them. */
  async function expectEqualStates(keys: number): Promise<void> {
    const [first, ...others] = await statesAtOneIndex(cluster.servers);
    for (const other of others) expect(other).toEqual(first);
    const stored = Object.keys(first?.tables['kv']?.rows ?? {});
    expect(stored).toEqual(expect.arrayContaining(Array.from({ length: keys }, (_, count) => `steady/${count}`)));
  }

  async function restartAs(program: string, server: ClusterServer): Promise<void> {
    await server.end('SIGTERM');
    await server.startAs(program);
    await writeKey(await cluster.agreed(), 'caught-up', `${++restarts}`);
    await until(async () => (await readKey(server, 'caught-up', 'stale')) === `${restarts}`, `${server.name} has caught up`);
  }

  async function lead(server: ClusterServer): Promise<void> {
    const leader = await cluster.agreed();
    if (leader === server) return;
    const { Servers } = await leader.json<{ Servers: { ID: string; Node: string }[] }>('/v1/operator/raft/configuration');
    const id = Servers.find(({ Node }) => Node === server.name)?.ID ?? '';
    await leader.json(`/v1/operator/raft/transfer-leader?id=${id}`, { method: 'POST' });
    await until(async () => (await cluster.agreed()) === server, `${server.name} leads`);
  }

  /** The three servers; the first one leads, and stays old for longest. */
  let servers: readonly [ClusterServer, ClusterServer, ClusterServer];

  it('serves a new client agent with its old servers', async () => {
    const early = cluster.clients[1]!;
    cpSync(join(sample.folder, 'c1/serf/local.keyring'), join(early.dataDir, 'serf/local.keyring'));
    await early.startAs(LICTOR);
    await until(async () => (await early.fetch('/v1/kv/app/?keys')).ok, 'the new client reaches a server');
    for (let change = 0; change < 3; change++) await expectCacheFollows(early);
  });

  it('keeps the same state with a new follower beside an old leader', async () => {
    const leader = await cluster.agreed();
    const [second, third] = await cluster.followers();
    if (second === undefined || third === undefined) throw new Error('two followers');
    servers = [leader, second, third];
    await underLoad(() => restartAs(LICTOR, second));
  });

  it('keeps the same state with old followers beside a new leader, and when leadership returns', async () => {
    await underLoad(() => lead(servers[1]));
    await underLoad(() => lead(servers[0]));
  });

  it('restores a backup of either version while both are running', async () => {
    const backups = [await saveSnapshot(servers[0]), await saveSnapshot(servers[1])];
    for (const leader of [servers[1], servers[0]]) {
      await lead(leader);
      for (const backup of backups) {
        await restoreSnapshot(leader, backup);
        await writeEveryKind(leader, ++step, release);
        await expectEqualStates(0);
      }
    }
  });

  it('passes backups to and from the leader through a server of the other version, and through the client agent', async () => {
    for (const [leader, follower] of [
      [servers[1], servers[0]],
      [servers[0], servers[1]],
    ] as const) {
      await lead(leader);
      for (const agent of [follower, client]) {
        const saved = `from ${leader.name} through ${agent.name}`;
        await writeKey(leader, 'backup', saved);
        const backup = await saveSnapshot(agent, 'leader');
        await writeKey(leader, 'backup', 'changed');
        await restoreSnapshot(agent, backup);
        expect(await readKey(leader, 'backup', 'consistent')).toBe(saved);
        await expectEqualStates(0);
      }
    }
  });

  it('can go back to the earlier version as long as one server has it', async () => {
    await underLoad(() => restartAs(old, servers[1]));
    await underLoad(() => restartAs(LICTOR, servers[1]));
  });

  it('upgrades its last server, and raises a lower feature level by itself then and not before', async () => {
    await underLoad(() => restartAs(LICTOR, servers[2]));
    // Only a leader of today's version could raise the level.
    await underLoad(() => lead(servers[1]));
    if (difference !== undefined) expect(await difference.hasNewFeature(servers[1])).toBe(false);
    await lead(servers[0]);
    await underLoad(() => restartAs(LICTOR, servers[0]));
    await until(async () => {
      await writeEveryKind(await cluster.agreed(), ++step, release);
      return difference?.hasNewFeature(servers[1]) ?? true;
    }, 'the new feature is switched on');
    await expectEqualStates(0);
  });

  it('keeps the services of its client agent, which is upgraded last', async () => {
    // Servers assign the virtual addresses anew, and the agent adopts them minutes later.
    const ownServices = async (): Promise<readonly unknown[]> =>
      Object.values(await client.json<Record<string, object>>('/v1/agent/services')).map((service) => ({
        ...service,
        TaggedAddresses: null,
      }));
    const services = await ownServices();
    await client.end('SIGTERM');
    await client.startAs(LICTOR, CLIENT);
    await until(async () => (await client.fetch('/v1/kv/app/?keys')).ok, 'the client reaches a server');
    expect(await ownServices()).toEqual(services);
    await underLoad(() => Promise.resolve());
  });

  it(`is then ${difference === undefined ? 'still joined' : 'refused'} by the earlier version, which restores its backup in an empty folder`, async () => {
    const backup = await saveSnapshot(servers[0]);
    const keys = await servers[0].json('/v1/kv/?keys');
    if (difference === undefined) await underLoad(() => restartAs(old, servers[2]));
    else {
      await servers[2].end('SIGTERM');
      // The first release ends before it has started. Later ones start, and stop taking part when they read the log.
      await servers[2].startAs(old).catch(() => undefined);
      await expect.poll(() => servers[2].output).toMatch(difference.refusal);
    }
    for (const server of cluster.servers) {
      await server.end('SIGTERM');
      server.forget();
    }
    await Promise.all(cluster.servers.map((server) => server.startAs(old, ...tokenFlags('initial_management'))));
    // A new leader writes the management token shortly after its election.
    await until(async () => (await servers[0].fetch('/v1/operator/raft/configuration')).ok, 'the empty cluster accepts the token');
    await restoreSnapshot(await cluster.agreed(), backup);
    expect(await servers[0].json('/v1/kv/?keys')).toEqual(keys);
    await expectEqualStates(0);
  });
});

// It is in this file because two files would build the same release at the same time.
describe.runIf(hasHistory())('lictor doctor beside a release that has no doctor', () => {
  it('finds the older version, and says what it cannot check', { timeout: BUILD_MS }, async () => {
    await expectDoctorCopesWith(await earlierProgram('59c8247d'));
  });
});
