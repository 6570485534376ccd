import { silentLogger, silentMetrics } from '@lictor/base';
import { FakeClock } from '@lictor/base/testing';
import type { LictorError, RequestLimits, RpcMethod, ServerRpc } from '@lictor/protocol/internal';
import { describe, expect, it, onTestFinished } from 'vitest';
import { put, TestCluster } from '../testing/cluster.ts';
import { createTestServer } from '../testing/index.ts';
import { RequestLimiter } from './request-limiter.ts';

const NOTHING: RequestLimits = { mode: 'enforcing', readRate: 0, writeRate: 0 };

function setUp(limits: RequestLimits, isLeader = true) {
  const clock = new FakeClock();
  const limiter = new RequestLimiter(limits, { clock, logger: silentLogger, metrics: silentMetrics, consensus: { isLeader } });
  const entry = limiter.guard({ call: () => Promise.resolve({}) } as ServerRpc);
  const outcome = (method: RpcMethod): Promise<string> =>
    entry.call(method, {} as never).then(
      () => 'ok',
      ({ code }: LictorError) => code,
    );
  const admitted = async (method: RpcMethod): Promise<number> =>
    (await Promise.all(Array.from({ length: 100 }, () => outcome(method)))).filter((each) => each === 'ok').length;
  return { clock, limiter, outcome, admitted };
}

describe('the request limits', () => {
  it('admit the calls of ten seconds at once and then the rate, for reads and writes apart', async () => {
    const { clock, admitted } = setUp({ mode: 'enforcing', readRate: 3, writeRate: 0.5 });
    expect([await admitted('KVS.Get'), await admitted('KVS.Apply')]).toEqual([30, 5]);
    await clock.advance(2000);
    expect([await admitted('Health.ServiceNodes'), await admitted('Event.Fire')]).toEqual([6, 1]);
  });

  it('grant no new burst for a reload that keeps the rate', async () => {
    const { limiter, admitted } = setUp({ mode: 'permissive', readRate: 3, writeRate: -1 });
    expect(await admitted('KVS.Get')).toBe(100);
    limiter.setLimits({ mode: 'enforcing', readRate: 3, writeRate: -1 });
    expect([await admitted('KVS.Get'), await admitted('KVS.Apply')]).toEqual([0, 100]);
  });

  it('send every caller elsewhere, except a writer at the leader', async () => {
    const [leader, follower] = [setUp(NOTHING), setUp(NOTHING, false)];
    expect([await leader.outcome('KVS.Get'), await leader.outcome('KVS.Apply')]).toEqual(['rate-limited', 'unavailable']);
    expect(await follower.outcome('KVS.Apply')).toBe('rate-limited');
  });

  it('do not keep an agent from learning that a token was revoked', async () => {
    const { outcome } = setUp(NOTHING);
    expect(await outcome('ACL.ResolveToken')).toBe('ok');
  });

  it('are charged for each request that gets a cached response, even one from before the limit', async () => {
    const server = await createTestServer();
    onTestFinished(() => server.stop());
    const { validity } = await server.port.call('Catalog.ListNodes', {}, { wantsValidity: true });
    server.setRequestLimits({ mode: 'enforcing', readRate: 1, writeRate: -1 });
    expect([validity?.holds(false, 8), validity?.holds(false, 3)]).toEqual([true, false]);
    expect([validity?.holds(), await validity?.confirm?.()]).toEqual([true, true]);
    expect([validity?.holds(), await validity?.confirm?.()]).toEqual([false, false]);
  });

  it('of the leader hold for forwarded calls', async () => {
    const cluster = new TestCluster({ rpcHoldMs: 400 });
    onTestFinished(() => cluster.stopAll());
    for (const name of ['a', 'b', 'c']) await cluster.add(name);
    const follower = await cluster.follower();
    (await cluster.leader()).server.setRequestLimits(NOTHING);
    await expect(follower.server.port.call('KVS.Get', { key: 'k' }, { query: { consistency: 'consistent' } })).rejects.toMatchObject({
      httpStatus: 429,
    });
    await expect(put(follower, 'k')).rejects.toMatchObject({
      httpStatus: 503,
      message: expect.stringContaining('try again later') as string,
    });
  });
});
