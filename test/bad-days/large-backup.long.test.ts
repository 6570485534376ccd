import { createHash, randomBytes } from 'node:crypto';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { IS_DEEP } from '@lictor/test-kit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { TestCluster } from '../cluster/support/cluster.ts';
import { createLoopback } from '../cluster/support/loopback.ts';
import type { ClusterServer } from '../cluster/support/server.ts';
import { KEY_WRITES, SteadyLoad } from '../cluster/support/steady-load.ts';
import { LICTOR, TestProcess, until } from '../support/process.ts';
import { underLoad } from './support/recorded-load.ts';

const MIB = 1024 ** 2;
/** The small state is just above the size up to which servers keep one in memory. */
const STATE_BYTES = IS_DEEP ? 2048 * MIB : 36 * MIB;
const VALUE_BYTES = 500_000;
const KEYS = Math.ceil(STATE_BYTES / VALUE_BYTES);
const TIMEOUT_MS = IS_DEEP ? 30 * 60_000 : 300_000;
/** What a process may use besides the state. It covers entries of the log that wait for Raft's next snapshot, and garbage. */
const ALLOWANCE_BYTES = 768 * MIB;
/** It is longer than gzip's window, so that the archive is as large as the state. */
const NOISE = randomBytes(VALUE_BYTES);

const pids = new Map<string, number>();
let source: TestCluster;
let target: TestCluster;
let file: string;

beforeAll(async () => {
  source = await (await createCluster('source', 1, 0)).start();
  file = join(source.folder, 'backup.snap');
  let next = 0;
  const fill = async (): Promise<void> => {
    for (let key = next++; key < KEYS; key = next++) {
      const init = { method: 'PUT', body: valueOf(key), signal: null };
      await until(
        () =>
          first(source.servers)
            .json<boolean>(`/v1/kv/large/${key}`, init)
            .catch(() => false),
        `key ${key} is written`,
      );
    }
  };
  await Promise.all([fill(), fill()]);
}, TIMEOUT_MS);
afterAll(() => Promise.all([source.stop(), target?.stop()]));

describe(`a state of ${STATE_BYTES / MIB} MiB`, { timeout: TIMEOUT_MS }, () => {
  it('is saved and verified by the schedule', async () => {
    const [server, folder] = [first(source.servers), join(source.folder, 'snapshots')];
    await server.end('SIGTERM');
    await server.start(`-hcl=snapshots { interval = "1h" local_storage { path = "${folder}" } }`);
    await source.agreed();
    const growth = await growthDuring('schedule', () =>
      until(
        () => server.output.includes('saved and verified a snapshot'),
        () => server.output,
        { timeoutMs: TIMEOUT_MS },
      ),
    );
    expect(statSync(join(folder, first(readdirSync(folder)))).size).toBeGreaterThan(STATE_BYTES);
    expect(growth.get('source s1')).toBeLessThan(ALLOWANCE_BYTES);
  });

  it('is saved by the command while writes go on', async () => {
    const server = first(source.servers);
    const load = new SteadyLoad(server, { writes: KEY_WRITES });
    const growth = await growthDuring('save', () => lictor(server, 'snapshot', 'save', file));
    expect((await load.stop()).failures).toEqual([]);
    expect(Math.max(...growth.values())).toBeLessThan(ALLOWANCE_BYTES);
    await server.kill();
  });

  it('is inspected', async () => {
    const growth = await growthDuring('inspect', () => lictor(first(source.servers), 'snapshot', 'inspect', file));
    expect(growth.get('command')).toBeLessThan(ALLOWANCE_BYTES);
  });

  it('is restored into another cluster through a client agent while writes go on', async () => {
    target = await createCluster('target', 3, 1);
    const client = first(target.clients);
    await Promise.all([target.start(), client.start('-retry-interval=1s')]);
    await until(() => client.json<boolean>('/v1/kv/replaced', { method: 'PUT' }).catch(() => false), 'the client agent writes');
    // Writes wait while the servers decode the new state, for a time that depends on the machine.
    const load = new SteadyLoad({ fetch: (path, init) => client.fetch(path, { ...init, signal: null }) }, { writes: KEY_WRITES });
    const growth = await growthDuring('restore', async () => {
      await lictor(client, 'snapshot', 'restore', file);
      for (const server of target.servers) {
        const isRestored = async (): Promise<boolean> => (await server.fetch('/v1/kv/replaced?stale', { signal: null })).status === 404;
        await until(isRestored, `${server.name} has the state`, { timeoutMs: TIMEOUT_MS });
      }
    });
    const writesBefore = load.counts.writes;
    await until(() => load.counts.writes > writesBefore + 1, 'a write follows the restore', { timeoutMs: TIMEOUT_MS });
    expect((await load.stop()).failures).toEqual([]);
    await client.json(`/v1/kv/steady/${load.counts.writes - 1}`);
    for (const [name, bytes] of growth)
      expect(bytes, name).toBeLessThan(ALLOWANCE_BYTES + (/^target s[123]$/.test(name) ? STATE_BYTES : 0));
    for (let key = 0; key < KEYS; key++) {
      const response = await target.servers[key % 3]?.fetch(`/v1/kv/large/${key}?raw&stale`);
      expect(digestOf(await response?.bytes()), `key ${key}`).toBe(digestOf(valueOf(key)));
    }
  });

  it('is saved through a follower while writes go on', async () => {
    const follower = first(await target.followers());
    await underLoad(target.servers, async () => {
      const growth = await growthDuring('save at a follower', () => lictor(follower, 'snapshot', 'save', file));
      expect(Math.max(...growth.values())).toBeLessThan(ALLOWANCE_BYTES);
    });
    expect(statSync(file).size).toBeGreaterThan(STATE_BYTES);
  });
});

/** Creates a cluster with the default timing of Raft, whose processes are measured. */
async function createCluster(name: string, servers: number, clients: number): Promise<TestCluster> {
  const loopback = await createLoopback(servers + clients);
  const placeOf = (number: number) => ({
    ...loopback.placeOf(number),
    onStart: (pid: number) => void pids.set(`${name} s${number + 1}`, pid),
  });
  return TestCluster.create({ servers, clients, network: { ...loopback, placeOf }, args: ['-hcl=performance { raft_multiplier = 5 }'] });
}

async function lictor(agent: ClusterServer, ...args: readonly string[]): Promise<void> {
  const command = new TestProcess(LICTOR, args, { env: { CONSUL_HTTP_ADDR: agent.httpAddress } });
  pids.set('command', command.pid);
  expect(await command.exited, command.output).toBe(0);
  pids.delete('command');
}

/** Returns how far the memory of each process has risen at its peak. */
async function growthDuring(title: string, work: () => Promise<unknown>): Promise<ReadonlyMap<string, number>> {
  const before = new Map([...pids].map(([name, pid]) => [name, memoryOf(pid)]));
  const peaks = new Map<string, number>();
  const sample = (): void => pids.forEach((pid, name) => peaks.set(name, Math.max(peaks.get(name) ?? 0, memoryOf(pid))));
  const timer = setInterval(sample, 20);
  await work().finally(() => clearInterval(timer));
  sample();
  const running = [...peaks].filter(([, peak]) => peak > 0);
  const figures = running.map(([name, peak]) => `${name} ${Math.round((before.get(name) ?? 0) / MIB)} to ${Math.round(peak / MIB)}`);
  if (IS_DEEP) process.stdout.write(`${title}, MiB: ${figures.join(', ')}\n`);
  return new Map(running.map(([name, peak]) => [name, peak - (before.get(name) ?? 0)]));
}

/** The resident memory without mapped files, which the system can take back. It is 0 for a process that has ended. */
function memoryOf(pid: number): number {
  try {
    return 1024 * Number(/^RssAnon:\s*(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1] ?? 0);
  } catch {
    return 0;
  }
}

/** Values differ, because a server keeps equal ones only once. */
function valueOf(key: number): Buffer<ArrayBuffer> {
  const value = Buffer.from(NOISE);
  value.writeUInt32BE(key);
  return value;
}

function digestOf(bytes: Uint8Array | undefined): string {
  return createHash('sha1')
    .update(bytes ?? '')
    .digest('hex');
}

function first<T>([item]: readonly T[]): T {
  if (item === undefined) throw new Error('the list is empty');
  return item;
}
