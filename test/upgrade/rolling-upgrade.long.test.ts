import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { TestCluster } from '../cluster/support/cluster.ts';
import { readKey, writeKey } from '../cluster/support/operator.ts';
import type { ClusterServer } from '../cluster/support/server.ts';
import { KEY_WRITES, SteadyLoad, type SteadyRequest } from '../cluster/support/steady-load.ts';
import { LICTOR, ROOT, run, until } from '../support/process.ts';
import { ANY_AGE } from '../stored/flags.ts';
import { earlierProgram } from './support/earlier-program.ts';
import { readEveryKind } from './support/reads.ts';
import { restoreSnapshot, saveSnapshot, statesAtOneIndex } from './support/replicated-state.ts';
import { writeEveryKind } from './support/writes.ts';

const COMMIT = 'e472a30';
/** The build of the earlier program. */
const BUILD_MS = 600_000;
/** Agents hold calls during an election, so a request may take this long. */
const REQUEST_TIMEOUT_MS = 30_000;
const CLIENT = '-node=c1';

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

describe(`a cluster of ${COMMIT} that is upgraded server by server`, () => {
  const fixture = mkdtempSync(join(tmpdir(), 'lictor-upgrade-'));
  let old: string;
  let cluster: TestCluster;
  let client: ClusterServer;
  let step = 0;
  let restarts = 0;

  beforeAll(async () => {
    old = await earlierProgram(COMMIT);
    cluster = await TestCluster.create({ clients: 1, args: ['-retry-interval=1s', ANY_AGE] });
    expect(await run('tar', ['-xzf', join(ROOT, `test/stored/${COMMIT}.tgz`), '-C', fixture])).toMatchObject({ code: 0, stderr: '' });
    for (const server of cluster.servers) cpSync(join(fixture, server.name), server.dataDir, { recursive: true });
    const [first] = cluster.clients;
    if (first === undefined) throw new Error('one client');
    client = first;
    cpSync(join(fixture, 'c1'), client.dataDir, { recursive: true });
    await Promise.all([...cluster.servers.map((server) => server.startAs(old)), client.startAs(old, CLIENT)]);
    await cluster.agreed();
    await until(async () => (await client.fetch('/v1/kv/app/?keys')).ok, 'the client reaches a server');
  }, BUILD_MS);
  afterAll(async () => {
    await cluster?.stop();
    rmSync(fixture, { recursive: true, force: true });
  });

  /** Does something under steady reads and writes, none of which may fail, and compares the servers afterwards. */
  async function underLoad(change: () => Promise<void>): Promise<void> {
    const load = new SteadyLoad(client, REQUESTS);
    await change();
    await writeEveryKind(await cluster.agreed(), ++step);
    // The client agent has the earlier version until the end, and the new servers have to understand its calls.
    await writeEveryKind(client, ++step);
    await readEveryKind(client, step);
    const { counts, failures } = await load.stop();
    expect(failures).toEqual([]);
    await expectEqualStates(counts.put);
  }

  /** All servers have the same rows, and every acknowledged key is among them. */
  async function expectEqualStates(keys: number): Promise<void> {
    const [first, ...others] = await statesAtOneIndex(cluster.servers);
    for (const other of others) expect(other).toEqual(first);
    const stored = Object.keys(first?.tables['kv']?.rows ?? {});
    expect(stored).toEqual(expect.arrayContaining(Array.from({ length: keys }, (_, count) => `steady/${count}`)));
    expect(stored.filter((key) => key.startsWith('app/'))).toHaveLength(appKeys().length);
  }

  function appKeys(): readonly unknown[] {
    const expected = JSON.parse(readFileSync(join(fixture, 'expected.json'), 'utf8')) as { servers: Record<string, unknown[]> };
    return expected.servers['/v1/kv/app/?recurse'] ?? [];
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
        await writeEveryKind(leader, ++step);
        await expectEqualStates(0);
      }
    }
  });

  it('can go back to the earlier version as long as one server has it', async () => {
    await underLoad(() => restartAs(old, servers[1]));
    await underLoad(() => restartAs(LICTOR, servers[1]));
  });

  it('ignores the case of service names by itself once the last server is upgraded', async () => {
    const names = async (): Promise<readonly string[]> => {
      const intentions = await servers[1].json<{ SourceName: string; DestinationName: string }[]>('/v1/connect/intentions');
      return intentions.filter(({ DestinationName }) => /^billing$/i.test(DestinationName)).map(({ SourceName }) => SourceName);
    };
    await underLoad(() => restartAs(LICTOR, servers[2]));
    expect(await names()).toEqual(['Web', 'web']);
    await underLoad(() => restartAs(LICTOR, servers[0]));
    await until(async () => {
      await writeEveryKind(await cluster.agreed(), ++step);
      return (await names()).length === 1;
    }, 'one intention for both spellings');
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

  it('is then refused by the earlier version, which restores its backup in an empty folder', async () => {
    const backup = await saveSnapshot(servers[0]);
    const keys = await servers[0].json('/v1/kv/?keys');
    await servers[2].end('SIGTERM');
    await expect(servers[2].startAs(old)).rejects.toThrow('the data directory was written by a newer version of Lictor');
    for (const server of cluster.servers) {
      await server.end('SIGTERM');
      server.forget();
    }
    await Promise.all(cluster.servers.map((server) => server.startAs(old)));
    await restoreSnapshot(await cluster.agreed(), backup);
    expect(await servers[0].json('/v1/kv/?keys')).toEqual(keys);
    await expectEqualStates(0);
  });
});
