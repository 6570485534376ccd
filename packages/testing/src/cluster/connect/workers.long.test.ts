import workers, { type Worker } from 'node:cluster';
import { once } from 'node:events';
import { join } from 'node:path';
import { freePort } from '@lictor/base/system';
import { describe, expect, it, onTestFinished } from 'vitest';
import { startCluster } from '../start-cluster.ts';

async function start() {
  const cluster = await startCluster();
  onTestFinished(() => cluster.stop());
  const PORT = await freePort();
  workers.setupPrimary({ exec: join(import.meta.dirname, 'testing/worker.ts'), execArgv: ['--conditions=lictor-source'] });
  const fork = async (environment: object = {}): Promise<Worker> => {
    const worker = workers.fork({ CONSUL_HTTP_ADDR: cluster.agent.httpAddress, PORT, ...environment });
    onTestFinished(() => void worker.process.kill('SIGKILL'));
    await once(worker, 'listening');
    return worker;
  };
  const registered = async () => Object.keys(await cluster.agent.client.agent.services()).sort();
  return { fork, registered, id: `pool-127.0.0.1-${PORT}` };
}

async function stop(worker: Worker): Promise<void> {
  worker.send('stop');
  await once(worker, 'exit');
}

describe('workers of node:cluster', () => {
  it('are one instance, which outlives closes, crashes and replacements, and goes with the last worker', async () => {
    const { fork, registered, id } = await start();
    const [closing, crashing, replaced] = await Promise.all([fork(), fork(), fork()]);
    await expect.poll(registered).toEqual([id]);
    await stop(closing);
    expect(await registered()).toEqual([id]);
    crashing.process.kill('SIGKILL');
    const last = await Promise.all([fork(), fork()]);
    await stop(replaced);
    expect(await registered()).toEqual([id]);
    await Promise.all(last.map(stop));
    expect(await registered()).toEqual([]);
  });

  it('each remove a registration that is their own', async () => {
    const { fork, registered } = await start();
    const [first] = await Promise.all([fork({ OWN_ID: 'first' }), fork({ OWN_ID: 'second' })]);
    await expect.poll(registered).toEqual(['first', 'second']);
    await stop(first);
    expect(await registered()).toEqual(['second']);
  });
});
