import { Agent, get } from 'node:http';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { canMoveSockets } from '../../packages/base/src/system/index.ts';
import { until } from '../support/process.ts';
import { Users } from './trials.ts';

const READERS = 8;

describe.runIf(canMoveSockets())('an agent with worker threads', () => {
  let users: Users;
  beforeAll(async () => {
    users = await Users.start({ LICTOR_THREADS: '2-2' });
  });
  afterAll(() => users.agent.stop());

  /** Returns a function that reads over one connection of its own. */
  function createReader(path: string, token: string): () => Promise<string> {
    const agent = new Agent({ keepAlive: true, maxSockets: 1 });
    onTestFinished(() => agent.destroy());
    const options = { agent, headers: { 'X-Consul-Token': token } };
    return () =>
      new Promise((resolve, reject) => {
        get(`http://${users.agent.address}/v1/${path}`, options, (response) => {
          resolve(text(response).then((body) => `${response.statusCode} ${body}`));
        }).on('error', reject);
      });
  }

  async function answersOfThreads(): Promise<number> {
    return Number(/^consul_runtime_worker_answers (\d+)/m.exec(await users.get('agent/metrics?format=prometheus'))?.[1]);
  }

  /** Repeats a question until the threads have answered it many times. */
  async function untilThreadsAnswer(ask: () => Promise<unknown>): Promise<void> {
    const wanted = (await answersOfThreads()) + 100;
    await until(async () => {
      for (let count = 0; count < 200; count++) await ask();
      return (await answersOfThreads()) >= wanted;
    }, 'threads answer');
  }

  it('gives no reader a value older than the last acknowledged write', async () => {
    const { token } = await users.createReader();
    let acknowledged = 0;
    let isOver = false;
    await users.put('kv/counter', '0');
    const readers = Array.from({ length: READERS }, async () => {
      const read = createReader('kv/counter?raw', token);
      while (!isOver) {
        const before = acknowledged;
        expect(Number(/^200 (\d+)$/.exec(await read())?.[1])).toBeGreaterThanOrEqual(before);
      }
    });
    const writer = async (): Promise<void> => {
      const read = createReader('kv/counter?raw', token);
      for (let value = 1; value <= 4; value++) {
        await untilThreadsAnswer(read);
        await users.put('kv/counter', String(value));
        acknowledged = value;
      }
    };
    await Promise.all([...readers, writer().finally(() => (isOver = true))]);
  });

  it('refuses the next read after a permission is gone', async () => {
    const { token, policy } = await users.createReader();
    await users.put('kv/permitted', 'x');
    const read = createReader('kv/permitted', token);
    await untilThreadsAnswer(read);
    await users.put(`acl/policy/${policy}`, '', 'DELETE');
    expect(await read()).toMatch(/^403/);
  });

  it('stops with a connection in a thread', async () => {
    const { token } = await users.createReader();
    await untilThreadsAnswer(createReader('catalog/nodes', token));
    await users.agent.process.stop();
    expect(users.agent.process.output).toMatch(/Exit code/);
    expect(users.agent.process.output).not.toMatch(/did not stop|thread has failed/);
  });
});
