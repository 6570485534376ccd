import { type Metrics, type ServerRpc, silentMetrics } from '@lictor/protocol';
import { FakeClock } from '@lictor/protocol/testing';
import { describe, expect, it } from 'vitest';
import { withQueryMetrics } from './query-metrics.ts';

/** A server on which only `web` has instances, and whose answers can be kept for good. */
function setUp() {
  const counts = new Map<string, number>();
  const metrics: Metrics = {
    ...silentMetrics,
    incrCounter: (name, value = 1, labels = {}) => {
      const key = [name, ...Object.values(labels)].join(' ');
      counts.set(key, (counts.get(key) ?? 0) + value);
    },
  };
  const validity = { holds: () => true, lastContactMs: () => 0 };
  const call = (_: string, { service }: { service: string }) => Promise.resolve({ value: /^web$/i.test(service) ? [{}] : [], validity });
  return { counts, server: withQueryMetrics({ call } as unknown as ServerRpc, { clock: new FakeClock(), metrics }) };
}

describe('the metrics of queries for services', () => {
  it('count each use of a kept answer, and every spelling of a name in one series', async () => {
    const { counts, server } = setUp();
    const { validity } = await server.call('Health.ServiceNodes', { service: 'web', tags: ['v2', 'blue'] });
    validity?.holds(false, 5);
    await server.call('Health.ServiceNodes', { service: 'wEb' });
    await server.call('Catalog.ServiceNodes', { service: 'db', connect: true });
    expect(Object.fromEntries(counts)).toEqual({
      'health.service.query web': 7,
      'health.service.query-tags web blue,v2': 6,
      'catalog.connect.query db': 1,
      'catalog.connect.not-found db': 1,
    });
  });

  it('have a limited number of series for made-up names, which leave room for real services', async () => {
    const { counts, server } = setUp();
    for (let number = 0; number < 2000; number++) await server.call('Health.ServiceNodes', { service: `none-${number}` });
    await server.call('Health.ServiceNodes', { service: 'web' });
    expect(counts.size).toBe(1024 + 3);
    expect([counts.get('health.service.not-found (other)'), counts.get('health.service.query web')]).toEqual([2000 - 512, 1]);
  });
});
