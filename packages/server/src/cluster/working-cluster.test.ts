import { mkdir, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { seededRandom, shuffled } from '@lictor/base';
import { TEST_SEED, until, volume } from '@lictor/test-kit';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { type Member, put, TestCluster } from '../testing/cluster.ts';

const random = seededRandom(TEST_SEED);
let folder: string;
let cluster: TestCluster;
let servers: Member[];

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'lictor-peers-'));
  cluster = new TestCluster({ connectEnabled: false });
  for (const name of ['a', 'b', 'c']) await cluster.add(name, { dataDir: join(folder, name) });
  servers = [...cluster.members.values()];
  await writeToAll();
});
afterEach(async () => {
  await cluster.stopAll();
  await rm(folder, { recursive: true });
});

const clusterIdOf = ({ server, name }: Member) => server.directory.members().find((member) => member.name === name)?.clusterId;
const clusterIds = () => [...new Set(Array.from(cluster.members.values(), clusterIdOf))];

async function writeToAll(): Promise<void> {
  const { index } = await put(await cluster.leader(), 'key');
  await until(() => [...cluster.members.values()].every(({ server }) => server.consensus.stats().appliedIndex >= index));
}

/** Each server gets the file with another order and indentation. */
async function startWithPeers(server: Member, peers: readonly Member[]): Promise<void> {
  const listed = shuffled(peers, random).map(({ config }) => ({ address: config.rpcAddress, id: config.nodeId }));
  await writeFile(join(folder, server.name, 'raft', 'peers.json'), JSON.stringify(listed, undefined, servers.indexOf(server)));
  await cluster.start(server.config);
}

describe('peers.json', { timeout: volume(120_000, 600_000) }, () => {
  it('never splits a working cluster, whichever servers it lists', async () => {
    const before = clusterIds();
    for (let round = 0; round < volume(3, 60); round++) {
      const listed = shuffled(servers, random).slice(0, 1 + (round % 3));
      const [server = expect.unreachable()] = listed;
      await cluster.stop(server.name);
      await startWithPeers(server, listed);
      expect(clusterIds()).toEqual(before);
      expect(await readdir(join(folder, server.name, 'raft'))).toContain('peers.json.ignored');
      await writeToAll();
    }
  });

  it('that a server had before it joined does not take effect when all servers restart', async () => {
    const before = clusterIds();
    await mkdir(join(folder, 'd', 'raft'), { recursive: true });
    await writeFile(join(folder, 'd', 'raft', 'peers.json'), JSON.stringify([{ id: 'd', address: '127.0.0.1:8300' }]));
    const { config } = await cluster.add('d', { nodeId: 'd', dataDir: join(folder, 'd') });
    await writeToAll();
    await cluster.stopAll();
    await cluster.start(config);
    expect(clusterIds()).toEqual(before);
  });

  it('gives stopped servers one new cluster, however it is spelled and however late a server starts', async () => {
    const before = clusterIds();
    await cluster.stopAll();
    for (const server of servers) {
      if (cluster.members.size === 2) await cluster.leader();
      await startWithPeers(server, servers);
      expect(clusterIds()).toHaveLength(1);
    }
    expect(clusterIds()).not.toEqual(before);
    await writeToAll();
  });
});
