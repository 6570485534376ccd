import { canMoveSockets } from '@lictor/base/system';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ROOT_TOKEN, Users } from '../response-cache/trials.ts';
import { until } from '../support/process.ts';

const ELSEWHERE = '429 rate limit exceeded, try again later or against a different server';
const LATER = '503 rate limit exceeded for operation that can only be performed by the leader, try again later';

describe('a server with limits.request_limits', () => {
  let users: Users;
  beforeAll(async () => {
    users = await Users.start({ LICTOR_THREADS: '2-2' });
    await users.put('kv/key', 'value');
    await users.register('web', 1);
    await users.setAgentToken('dns', ROOT_TOKEN);
  });
  afterAll(() => users.agent.stop());

  const limit = (settings: string): Promise<void> => users.reload(`limits { request_limits { ${settings} } }`);
  const readMany = (): Promise<string[]> => Promise.all(Array.from({ length: 20 }, () => users.get('kv/key?raw')));

  async function metric(pattern: RegExp): Promise<number> {
    return Number(pattern.exec(await users.get('agent/metrics?format=prometheus'))?.[1] ?? 0);
  }

  it("refuses with Consul's statuses after a reload, also what it has kept, and lets operators in", async () => {
    for (let count = 0; count < 4; count++) {
      expect([await users.get('kv/key?raw'), await users.get('kv/key?raw&consistent')]).toEqual(['200 value', '200 value']);
      expect(await users.lookUp('web')).toBe('10.0.0.1');
    }
    const { token } = await users.createReader();
    await limit('mode = "enforcing" read_rate = 0 write_rate = 0');
    expect([await users.get('kv/key?raw'), await users.get('kv/key?raw&consistent')]).toEqual([ELSEWHERE, ELSEWHERE]);
    expect(await users.lookUp('web')).toBe('ESERVFAIL');
    expect(await users.get('agent/services', token)).toMatch(/^200/);
    await expect(users.put('kv/key', 'other')).rejects.toThrow(LATER);
    for (const path of ['status/leader', 'status/peers', 'operator/raft/configuration', 'operator/autopilot/configuration', 'snapshot']) {
      expect(await users.get(path)).toMatch(/^200/);
    }
    expect(await metric(/^consul_rpc_rate_limit_exceeded\{limit_type="global\/write",op="KVS.Apply",mode="enforcing"\} (\d+)/m)).toBe(1);
    await limit('mode = "disabled" read_rate = 0');
    expect(await users.get('kv/key?raw')).toBe('200 value');
  });

  it('answers no more reads than the limit allows, although it keeps their answer', async () => {
    const startMs = performance.now();
    await limit('mode = "enforcing" read_rate = 10');
    const answers: string[] = [];
    await until(async () => answers.push(...(await readMany())) > 0 && answers.includes(ELSEWHERE), 'a read is refused');
    const allowed = 100 + (10 * (performance.now() - startMs)) / 1000;
    expect(answers.filter((answer) => answer === '200 value').length).toBeLessThanOrEqual(allowed);
  });

  it.runIf(process.platform === 'linux' && canMoveSockets())('counts every answer of its worker threads', async () => {
    await limit('mode = "permissive" read_rate = 0');
    const answersOfThreads = (): Promise<number> => metric(/^consul_runtime_worker_answers (\d+)/m);
    const wanted = (await answersOfThreads()) + 100;
    let reads = 0;
    await until(async () => {
      for (let round = 0; round < 200; round++, reads++) expect(await users.lookUp('web')).toBe('10.0.0.1');
      return (await answersOfThreads()) >= wanted;
    }, 'threads answer');
    // A request that a thread hands back after its answer was vouched for counts twice.
    expect(await metric(/^consul_rpc_rate_limit_exceeded\{.*op="Health.ServiceNodes",mode="permissive"\} (\d+)/m)).toBeGreaterThanOrEqual(
      reads,
    );
  });
});
