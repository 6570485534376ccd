import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { type Metrics, seededRandom, silentLogger, silentMetrics } from '@lictor/base';
import { canMoveSockets, THREAD_CALM_MS, THREAD_SAMPLE_MS } from '@lictor/base/system';
import { FakeClock, FakeThreads } from '@lictor/base/testing';
import { createTestConfig } from '@lictor/config/internal/testing';
import * as dnsPacket from 'dns-packet';
import { describe, expect, it, onTestFinished } from 'vitest';
import { SharedDns } from './dns/threads/shared-dns.ts';
import { runListenerThread } from './listener-thread.ts';
import { dnsInstance, dnsNode } from './testing/dns.ts';
import { testDeps } from './testing/http.ts';
import { FakeServerRpc, readReply } from './testing/server-rpc.ts';
import { ListenerThreads } from './threads/listener-threads.ts';

/** An agent's listeners on a server with one service, whose answers are valid until the next write. */
async function startAgent({ min = 2 } = {}) {
  const [clock, threadClock] = [new FakeClock(), new FakeClock()];
  const state = { hosts: [1, 2, 3], writes: 0 };
  const valid = <Value>(value: Value) => {
    const { writes } = state;
    return { ...readReply(value), validity: { holds: () => writes === state.writes, lastContactMs: () => 0 } };
  };
  const server = new FakeServerRpc({
    'Health.ServiceNodes': () => valid(state.hosts.map((host) => dnsInstance(dnsNode(`n${host}`, `10.0.0.${host}`), 'web'))),
  });
  const counts: Record<string, number> = {};
  const count = (name: string, value = 1): void => void (counts[name] = (counts[name] ?? 0) + value);
  const metrics: Metrics = { ...silentMetrics, incrCounter: count, addSample: (name) => count(name) };
  const logger = { ...silentLogger, isEnabled: () => false };
  const deps = { ...testDeps(createTestConfig({ datacenter: 'dc1' }), server), clock, metrics, logger };
  const threads = new FakeThreads(clock, { min, max: 2 }, (port) => runListenerThread(port, threadClock, seededRandom(1)));
  const shared = new ListenerThreads({ ...deps, threads });
  const dns = await new SharedDns(deps, shared).listen({ host: '127.0.0.1', port: 0 });
  shared.start();
  const stop = async (): Promise<void> => {
    await shared.stop();
    await dns.stop();
  };
  onTestFinished(stop);
  return { dnsPort: dns.port, state, counts, clock, threadClock, threads, shared };
}

describe.runIf(process.platform === 'linux' && canMoveSockets())('DNS over UDP', () => {
  /** Asks from a new socket, so that the kernel chooses any of the agent's. */
  async function lookUp(port: number, id: number): Promise<string> {
    await using socket = createSocket('udp4');
    socket.send(dnsPacket.encode({ type: 'query', id, questions: [{ name: 'web.service.consul', type: 'A' }] }), port, '127.0.0.1');
    const answer = dnsPacket.decode((await once(socket, 'message'))[0] as Buffer);
    expect(answer.id).toBe(id);
    return (answer.answers as dnsPacket.StringAnswer[]).map(({ data }) => data.at(-1)).join('');
  }

  it('starts threads when it keeps the main thread busy, and outlives them', async () => {
    const agent = await startAgent({ min: 1 });
    agent.threads.load = 1;
    await agent.clock.advance(10 * THREAD_SAMPLE_MS);
    expect(agent.threads.running).toHaveLength(0);
    for (let sample = 0; sample < 2; sample++) {
      for (let id = 0; id < THREAD_SAMPLE_MS; id++) await lookUp(agent.dnsPort, id);
      await agent.clock.advance(THREAD_SAMPLE_MS);
    }
    expect(agent.threads.running).toHaveLength(2);
    await agent.clock.advance(THREAD_CALM_MS);
    await expect.poll(async () => agent.clock.advance(THREAD_SAMPLE_MS).then(() => agent.threads.running)).toHaveLength(0);
    expect(await lookUp(agent.dnsPort, 1)).toHaveLength(3);
  });

  it('is answered by all threads, shuffled, current and counted', async () => {
    const agent = await startAgent();
    const orders = new Set<string>();
    let asked = 0;
    while ((agent.counts['runtime.worker_answers'] ?? 0) < 200) {
      orders.add(await lookUp(agent.dnsPort, ++asked));
      await agent.threadClock.advance(1_000);
    }
    expect([...orders].sort()).toEqual(['123', '132', '213', '231', '312', '321']);
    for (let host = 4; host < 44; host++) {
      Object.assign(agent.state, { hosts: [host], writes: host });
      expect(await lookUp(agent.dnsPort, ++asked)).toBe(String(host % 10));
    }
    await agent.shared.stop();
    expect(agent.counts['dns.domain_query']).toBe(asked);
    expect(await lookUp(agent.dnsPort, 1)).toBe('3');
  });
});
