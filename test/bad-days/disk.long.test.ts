import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { Resolver } from 'node:dns/promises';
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { requires } from '@lictor/test-kit';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { TestCluster } from '../cluster/support/cluster.ts';
import type { ClusterServer } from '../cluster/support/server.ts';
import { until } from '../support/process.ts';
import { answerOf, findings, gauge, PROMETHEUS } from './support/observe.ts';
import { underLoad } from './support/recorded-load.ts';
import { CAN_MOUNT, SmallDisk } from './support/small-disk.ts';

const MANAGEMENT = { 'X-Consul-Token': 'management' };
const ACL = '-hcl=acl { enabled = true default_policy = "allow" tokens { initial_management = "management" } }';
const SNAPSHOTS = '-hcl=raft_snapshot_threshold = 100 raft_snapshot_interval = "1s" raft_trailing_logs = 10';
const FULL = 'cannot write its Raft log: its disk is full (ENOSPC)';
const PATIENT = { timeout: 40_000, interval: 100 };

describe.runIf(requires('root, to mount small disks', CAN_MOUNT))('three servers on small disks (needs root)', () => {
  let cluster: TestCluster;
  const disks = new Map<ClusterServer, SmallDisk>();
  const diskOf = (server: ClusterServer): SmallDisk => disks.get(server) ?? expect.unreachable();
  const put = (server: ClusterServer, key: string, body: string | Buffer) => answerOf(server, `/v1/kv/${key}`, { method: 'PUT', body });

  async function roles(): Promise<readonly [leader: ClusterServer, first: ClusterServer, second: ClusterServer]> {
    const [first = expect.unreachable(), second = expect.unreachable()] = await cluster.followers();
    return [await cluster.agreed(), first, second];
  }

  async function allTakePart(): Promise<void> {
    for (const server of cluster.servers) {
      const isReady = async (): Promise<boolean> => (await answerOf(server, '/v1/status/lictor/ready').catch(String)).startsWith('200');
      await until(isReady, `${server.name} is ready`, { timeoutMs: PATIENT.timeout });
    }
  }

  beforeAll(async () => {
    cluster = await TestCluster.create({ args: [ACL, SNAPSHOTS, PROMETHEUS] });
    for (const server of cluster.servers) disks.set(server, new SmallDisk(server.dataDir));
    await cluster.start();
    await allTakePart();
  });
  afterEach(() => {
    for (const disk of disks.values()) disk.free();
  });
  afterAll(async () => {
    for (const disk of disks.values()) disk.unmount();
    await cluster.stop();
  });

  it('have another leader before the disk of the first is full', () =>
    underLoad(cluster.servers, async () => {
      const [leader] = await roles();
      diskOf(leader).fill(8 * 2 ** 20);
      await expect.poll(async () => (await cluster.agreed()).name, PATIENT).not.toBe(leader.name);
      expect(leader.output).toContain('handing over leadership, because the disk is nearly full');
      expect([await gauge(leader, 'server_disk_low'), await gauge(leader, 'raft_log_failures')]).toEqual([1, 0]);
    }));

  it('answer nothing from the old state of a full one, say why, and regain their quorum without a restart', () =>
    underLoad(cluster.servers, async () => {
      const [leader, full, other] = await roles();
      const token = await leader.json<{ AccessorID: string; SecretID: string }>('/v1/acl/token', {
        method: 'PUT',
        headers: MANAGEMENT,
        body: '{}',
      });
      const read = (): Promise<string> => answerOf(full, '/v1/kv/color?stale&raw', { headers: { 'X-Consul-Token': token.SecretID } });
      await expect.poll(() => put(leader, 'color', 'old')).toBe('200 true');
      await expect.poll(read).toBe('200 old');
      const index = (await full.fetch('/v1/kv/color?stale')).headers.get('X-Consul-Index');
      const blocked = answerOf(full, `/v1/kv/color?stale&raw&index=${index}`, { signal: AbortSignal.timeout(60_000) });
      const dns = new Resolver();
      dns.setServers([`127.0.0.1:${full.place.ports.dns}`]);
      const moveTo = async (Address: string): Promise<void> => {
        await leader.json('/v1/catalog/register', { method: 'PUT', body: JSON.stringify({ Node: 'db', Address }) });
        await expect.poll(() => dns.resolve4('db.node.consul')).toEqual([Address]);
      };
      await moveTo('10.0.0.1');

      diskOf(full).fill();
      await expect.poll(() => answerOf(full, '/v1/status/leader'), PATIENT).toBe(`503 the server ${FULL}`);
      await moveTo('10.0.0.2');
      expect(await put(full, 'color', 'new')).toBe('200 true');
      expect(await blocked).toBe('200 new');
      await expect.poll(read).toBe('200 new');
      await leader.json(`/v1/acl/token/${token.AccessorID}`, { method: 'DELETE', headers: MANAGEMENT });
      await expect.poll(read).toMatch(/^403 .*ACL not found/);

      expect(await answerOf(full, '/v1/status/lictor/ready')).toBe(`503 This server ${FULL}`);
      expect(await gauge(full, 'raft_log_failed')).toBe(1);
      const health = () => leader.json(`/v1/health/node/${full.name}`);
      await expect.poll(health, PATIENT).toMatchObject([{ CheckID: 'serfHealth', Status: 'critical', Output: `Server ${FULL}` }]);
      await expect.poll(() => findings(full, 'quorum'), PATIENT).toContain(`${full.name}: The server ${FULL}`);
      const service = { method: 'PUT', body: '{"Name":"web"}' };
      expect(await answerOf(full, '/v1/agent/service/register', service)).toMatch(/^500 .*no space left/);

      diskOf(other).fill();
      await expect.poll(() => answerOf(leader, '/v1/status/leader'), PATIENT).toBe('200 ""');
      await expect.poll(() => findings(leader, 'quorum'), PATIENT).toContain(`${other.name} ${FULL}`);
      expect(await answerOf(full, '/v1/kv/color?stale&raw')).toBe('200 new');

      for (const disk of disks.values()) disk.free();
      await allTakePart();
      await expect.poll(health, PATIENT).toMatchObject([{ Status: 'passing' }]);
      expect(await gauge(full, 'raft_log_failed')).toBe(0);
    }));

  it("start on a full disk, and wait until the leader's snapshot fits", () =>
    underLoad(cluster.servers, async () => {
      const [leader, full] = await roles();
      await full.kill();
      diskOf(full).fill();
      for (let count = 0; count < 20; count++)
        await expect.poll(() => put(leader, `large/${count}`, randomBytes(400_000))).toBe('200 true');
      const snapshots = (): number => leader.output.split('snapshot taken').length;
      const before = snapshots();
      await full.start();
      expect(await answerOf(full, '/v1/status/leader')).toBe(`503 the server ${FULL}`);
      await expect.poll(snapshots, PATIENT).toBeGreaterThan(before);

      diskOf(full).free();
      diskOf(full).fill(4 * 2 ** 20);
      await expect.poll(() => gauge(full, 'raft_log_failures'), PATIENT).toBeGreaterThan(1);
      expect(await answerOf(full, '/v1/kv/large/19?stale&keys')).toMatch(/^200/);
      diskOf(full).free();
      await expect.poll(() => full.output, PATIENT).toContain("installed the leader's snapshot");
      await allTakePart();
    }));

  it.each([
    ['a limit of file sizes', '--fsize=1024:', '--fsize=unlimited:', 'EFBIG'],
    ['a lack of descriptors', '--nofile=3:', '--nofile=4096:', 'EMFILE'],
  ])('outlast %s on one of them', (_what, limit, lifted, code) =>
    underLoad(cluster.servers, async () => {
      const [leader, limited] = await roles();
      execFileSync('prlimit', ['--pid', String(limited.pid), limit]);
      // LevelDB opens a new file after 4 MiB.
      const hasFailed = async (): Promise<boolean> => {
        await put(leader, 'large/0', randomBytes(400_000));
        return new RegExp(`the log has failed.*\\(${code}\\)`).test(limited.output);
      };
      await expect.poll(hasFailed, { ...PATIENT, interval: 10 }).toBe(true);
      execFileSync('prlimit', ['--pid', String(limited.pid), lifted]);
      await allTakePart();
    }),
  );

  it('go on without one whose log is damaged, which ends with the file and the remedy', async () => {
    const [leader, damaged, other] = await roles();
    const folder = join(damaged.dataDir, 'raft/log');
    const newestLog = (): string =>
      join(
        folder,
        readdirSync(folder)
          .sort()
          .findLast((name) => name.endsWith('.log')) ?? '',
      );
    await underLoad([leader, other], async () => {
      // The newest file of the log must have several writes, or its damage would look like a write that was cut off.
      await expect.poll(() => statSync(newestLog()).size).toBeGreaterThan(2000);
      diskOf(damaged).fill();
      await expect.poll(() => answerOf(damaged, '/v1/status/leader'), PATIENT).toMatch(/^503/);
      const file = newestLog();
      writeFileSync(file, readFileSync(file).fill(0xff, 20, 24), { flag: 'r+' });
      diskOf(damaged).free();
      expect(await damaged.exited()).toBe(1);
      expect(damaged.output).toMatch(new RegExp(`cannot go on. Exiting.*${file} is damaged.*empty data directory`));
      await expect(damaged.start()).rejects.toThrow();
      expect(await damaged.exited()).toBe(1);
      expect(damaged.output).toMatch(new RegExp(`${file} is damaged.*empty data directory`));
    });
  });
});
