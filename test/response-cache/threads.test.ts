import { canMoveSockets } from '@lictor/base/system';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { until } from '../support/process.ts';
import { Users } from './trials.ts';

describe.runIf(process.platform === 'linux' && canMoveSockets())('an agent with worker threads', () => {
  let users: Users;
  beforeAll(async () => {
    users = await Users.start({ LICTOR_THREADS: '2-2' });
  });
  afterAll(() => users.agent.stop());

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

  /** Registers a service that DNS may read, and looks it up until the threads answer for it. */
  async function serveInThreads(service: string): Promise<{ readonly policy: string }> {
    const { token, policy } = await users.createReader();
    await users.setAgentToken('dns', token);
    await users.register(service, 1);
    await untilThreadsAnswer(() => users.lookUp(service));
    return { policy };
  }

  const answersFor = async (service: string) => new Set(await Array.fromAsync({ length: 20 }, () => users.lookUp(service)));

  it('gives no resolver an answer older than the last acknowledged write', async () => {
    await serveInThreads('failing');
    await users.register('failing', 1, 'critical');
    expect(await answersFor('failing')).toEqual(new Set(['ENOTFOUND']));
  });

  it('refuses the next question after a permission is gone', async () => {
    const { policy } = await serveInThreads('permitted');
    await users.put(`acl/policy/${policy}`, '', 'DELETE');
    expect(await answersFor('permitted')).toEqual(new Set(['ENOTFOUND']));
  });

  it('stops while its threads answer', async () => {
    await serveInThreads('last');
    await users.agent.process.stop();
    expect(users.agent.process.output).toMatch(/Exit code/);
    expect(users.agent.process.output).not.toMatch(/did not stop|thread has failed/);
  });
});
