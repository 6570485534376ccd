import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { readProcessStats } from '@lictor/test-kit';
import { describe, expect, it, onTestFinished } from 'vitest';
import { TestCluster } from '../cluster/support/cluster.ts';
import { missingPrograms, run } from '../support/process.ts';
import { underLoad } from './support/recorded-load.ts';

const LIMIT = 200;

describe.skipIf(missingPrograms('prlimit').length > 0)('callers that open more connections than a server has descriptors', () => {
  it.each(['http', 'dns', 'grpc', 'server'] as const)('leave it enough for its log and its snapshots, at the port %s', async (name) => {
    const cluster = await TestCluster.create({ servers: 1, args: ['-hcl=raft_snapshot_threshold = 10 raft_snapshot_interval = "1s"'] });
    onTestFinished(() => cluster.stop());
    const server = await (await cluster.start()).agreed();
    const pid = server.pid ?? 0;
    const snapshots = (): number => server.output.split('snapshot taken').length;
    await run('prlimit', [`--pid=${pid}`, `--nofile=${LIMIT}:${LIMIT}`]);
    await underLoad([server], async () => {
      // The server reads its limit again within the time between two snapshots.
      const before = snapshots();
      await expect.poll(snapshots).toBeGreaterThan(before + 1);
      const sockets: Socket[] = [];
      onTestFinished(() => sockets.forEach((socket) => socket.destroy()));
      for (let count = 0; count < 2 * LIMIT; count++) {
        const socket = connect({ host: server.place.host, port: server.place.ports[name], localAddress: `127.0.0.${2 + (count % 50)}` });
        sockets.push(socket.on('error', () => undefined).resume());
        await once(socket, 'connect');
      }
      await expect.poll(() => sockets.filter(({ destroyed }) => destroyed).length).toBeGreaterThan(LIMIT);
      expect(readProcessStats(pid).handles).toBeLessThan(LIMIT - 5);
      const during = snapshots();
      await expect.poll(snapshots).toBeGreaterThan(during + 1);
      for (const socket of sockets) socket.destroy();
      await expect.poll(() => readProcessStats(pid).handles).toBeLessThan(LIMIT / 2);
    });
    expect(server.output).not.toMatch(/EMFILE|too many open files/i);
  });
});

it.runIf(process.platform === 'linux')('800 callers that connect to a busy server at once all get their connection', async () => {
  const cluster = await TestCluster.create({ servers: 1 });
  onTestFinished(() => cluster.stop());
  const server = await (await cluster.start()).agreed();
  server.pause();
  onTestFinished(() => server.resume());
  for (const name of ['http', 'dns', 'grpc', 'server'] as const) {
    const sockets = Array.from({ length: 800 }, () => connect(server.place.ports[name], server.place.host));
    await expect.poll(() => sockets.filter(({ connecting }) => connecting).length, { message: name }).toBe(0);
    for (const socket of sockets) socket.destroy();
  }
});
