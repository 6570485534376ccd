import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { requires, volume } from '@lictor/test-kit';
import { describe, expect, it, onTestFinished } from 'vitest';
import { TestCluster } from '../cluster/support/cluster.ts';
import type { ClusterServer } from '../cluster/support/server.ts';
import { answerOf, findings, gauge, PROMETHEUS } from './support/observe.ts';
import { underLoad } from './support/recorded-load.ts';
import { CAN_MOUNT } from './support/small-disk.ts';

const PATIENT = { timeout: 40_000, interval: 100 };
const LIMIT_BYTES = 320 * 2 ** 20;
/** Shows the server the files of a limited control group, of either version, in a mount namespace. The test checks the limit in the kernel's place. */
const LIMITED = `mount -t tmpfs none /sys/fs/cgroup && (cd /sys/fs/cgroup && own=.$(sed -n 's/^0:://p' /proc/self/cgroup) && mkdir -p memory "$own" &&
  echo ${LIMIT_BYTES} | tee memory/memory.limit_in_bytes memory/memory.soft_limit_in_bytes "$own/memory.max" >"$own/memory.high") && exec "$@"`;

interface Filling {
  readonly add: (count: number) => Promise<string>;
  readonly removeAll: () => Promise<unknown>;
}

describe('a server near its memory limit', () => {
  it('of the heap warns, refuses new data, and takes it again after deletions', async () => {
    const server = await start({ NODE_OPTIONS: '--max-old-space-size=64' });
    const write = (path: string, body: object) => answerOf(server, `/v1/catalog/${path}`, { method: 'PUT', body: JSON.stringify(body) });
    await fillAndFree(server, {
      add: (count) => {
        const Tags = Array.from({ length: 200 }, () => randomBytes(250).toString('hex'));
        return write('register', { Node: 'large', Address: '10.0.0.1', Service: { Service: `service-${count}`, Tags } });
      },
      removeAll: () => write('deregister', { Node: 'large' }),
    });
  });

  const canLimit = requires('root, to mount a control group', CAN_MOUNT);

  it.runIf(canLimit)('of its control group does the same below the limit, and takes any number of replaced values', async () => {
    const server = await start({}, ['unshare', '-m', 'sh', '-c', LIMITED, 'sh']);
    let peakBytes = 0;
    const value = randomBytes(500_000);
    const add = (count: number): Promise<string> => {
      const status = readFileSync(`/proc/${server.pid}/status`, 'utf8');
      peakBytes = Math.max(peakBytes, 1024 * Number(/^RssAnon:\s*(\d+)/m.exec(status)?.[1]));
      return answerOf(server, `/v1/kv/large/${count}`, { method: 'PUT', body: value });
    };
    const replacements = volume(100, 3000);
    for (let count = 0; count < replacements; count++) expect(await add(0)).toBe('200 true');
    expect(server.output).not.toContain('writes that add data are refused');
    await fillAndFree(server, { add, removeAll: () => server.json('/v1/kv/large/?recurse', { method: 'DELETE' }) });
    expect(peakBytes).toBeLessThan(LIMIT_BYTES);
  });
});

async function start(environment: NodeJS.ProcessEnv, prefix: readonly string[] = []): Promise<ClusterServer> {
  const cluster = await TestCluster.create({ servers: 1, environment, args: [PROMETHEUS] });
  onTestFinished(() => cluster.stop());
  const [server = expect.unreachable()] = cluster.servers;
  Object.assign(server.place, { prefix });
  await cluster.start();
  return server;
}

function fillAndFree(server: ClusterServer, { add, removeAll }: Filling): Promise<void> {
  return underLoad([server], async () => {
    const session = await server.json<{ ID: string }>('/v1/session/create', { method: 'PUT', body: '{"TTL":"10m"}' });
    let count = 0;
    const fill = async (): Promise<string> => {
      for (;;) {
        const refusal = (await Promise.all([1, 2, 3, 4].map(() => add(count++)))).find((answer) => answer !== '200 true');
        if (refusal !== undefined) return refusal;
      }
    };
    expect(await fill()).toMatch(/^429 server s1 \(\d+ of \d+ MiB of \w+\) is near its memory limit/);
    expect(server.output).toMatch(/memory is short.*writes that add data are refused/s);
    // A snapshot may free some of the log, after which a few more writes fit.
    await expect.poll(() => fill().then(() => findings(server, 'memory')), PATIENT).toMatch(/^critical s1: It has little memory left/);
    expect(await gauge(server, 'server_memory_refused')).toBeGreaterThan(0);
    expect(await answerOf(server, `/v1/session/renew/${session.ID}`, { method: 'PUT' })).toMatch(/^200/);
    expect(await answerOf(server, '/v1/agent/connect/ca/leaf/web')).toMatch(/^200/);
    await removeAll();
    await expect.poll(() => gauge(server, 'server_memory_short'), PATIENT).toBe(0);
    for (const end = count + 20; count < end; count++) expect(await add(count)).toBe('200 true');
  });
}
