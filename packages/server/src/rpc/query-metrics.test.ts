import { type Metrics, silentMetrics } from '@lictor/base';
import { FakeClock } from '@lictor/base/testing';
import type { ServerRpc } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import { withQueryMetrics } from './query-metrics.ts';

/** A server on which only `web` has instances, all without the tag `none`, and whose answers can be kept for good. */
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
  const call = (_: string, { service, tags = [] }: { service: string; tags?: string[] }) =>
    Promise.resolve({ value: /^web$/i.test(service) && !tags.includes('none') ? [{}] : [], validity });
  return { counts, server: withQueryMetrics({ call } as unknown as ServerRpc, { clock: new FakeClock(), metrics }) };
}

describe('the metrics of queries for services', () => {
  it('count each use of a cached response, and every spelling of a name in one series', async () => {
    const { counts, server } = setUp();
    const { validity } = await server.call('Health.ServiceNodes', { service: 'web', tags: ['v2', 'blue'] });
    validity?.holds(false, 5);
    await server.call('Health.ServiceNodes', { service: 'wEb' });
    await server.call('Catalog.ServiceNodes', { service: 'db', connect: true });
    expect(Object.fromEntries(counts)).toEqual({
      'health.service.query web': 7,
      'health.service.query-tags web blue,v2': 6,
      'catalog.connect.query (other)': 1,
      'catalog.connect.not-found (other)': 1,
    });
  });

  it('show no name or tag that only a caller has written', async () => {
    const { counts, server } = setUp();
    for (let number = 0; number < 40; number++) await server.call('Health.ServiceNodes', { service: `none-${number}` });
    await server.call('Health.ServiceNodes', { service: 'web' });
    await server.call('Health.ServiceNodes', { service: 'web', tags: ['none'] });
    expect(Object.fromEntries(counts)).toEqual({
      'health.service.query (other)': 40,
      'health.service.not-found (other)': 40,
      'health.service.query web': 2,
      'health.service.query-tags web (other)': 1,
      'health.service.not-found web': 1,
    });
  });

  it('have a limited number of series for tags, which leaves room for services', async () => {
    const { counts, server } = setUp();
    for (let number = 0; number < 2000; number++) await server.call('Health.ServiceNodes', { service: 'web', tags: [`v${number}`] });
    await server.call('Catalog.ServiceNodes', { service: 'web' });
    expect([counts.get('health.service.query-tags (other) (other)'), counts.get('catalog.service.query web')]).toEqual([2000 - 1024, 1]);
  });
});
