import { prometheusName } from '@lictor/base/telemetry';
import { FakeClock } from '@lictor/base/testing';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { quantileOf } from './prometheus.ts';
import { createPrefixFilter, MetricsRegistry, type RegistryOptions } from './registry.ts';
import { Aggregate } from './series.ts';

function createRegistry(clock: FakeClock, options: Partial<RegistryOptions> = {}): MetricsRegistry {
  const defaults = {
    prefix: 'consul',
    hostname: 'vm',
    disableHostname: false,
    prefixFilter: [],
    filterDefault: true,
    prometheusRetentionMs: 60_000,
  };
  return new MetricsRegistry({ ...defaults, clock, ...options });
}

describe('the metrics of an interval', () => {
  it('have no leading dot when the prefix is empty', () => {
    const registry = createRegistry(new FakeClock(), { prefix: '', prefixFilter: ['-raft'] });
    for (const name of ['rpc.request', 'raft.apply', 'rpc.server.call']) registry.incrCounter(name);
    registry.setGauge('runtime.alloc_bytes', 5);
    expect(registry.json()).toMatchObject({ Counters: [{ Name: 'rpc.request' }], Gauges: [{ Name: 'vm.runtime.alloc_bytes' }] });
  });

  it('have go-metrics’ form, with the last complete interval first', async () => {
    const clock = new FakeClock(Date.UTC(2026, 10, 21, 5, 49, 10));
    const registry = createRegistry(clock);
    registry.start();
    registry.setGauge('runtime.alloc_bytes', 5);
    registry.incrCounter('rpc.request', 3, { method: 'KVS.Get' });
    for (const value of [1, 2, 6]) registry.addSample('api.http', value, { method: 'GET', path: 'v1_kv_' });
    await clock.advance(10_000);
    registry.incrCounter('later');
    expect(registry.json()).toEqual({
      Timestamp: '2026-11-21 05:49:10 +0000 UTC',
      Gauges: [{ Name: 'consul.vm.runtime.alloc_bytes', Value: 5, Labels: {} }],
      Points: [],
      Counters: [
        { Name: 'consul.rpc.request', Count: 1, Rate: 0.3, Sum: 3, Min: 3, Max: 3, Mean: 3, Stddev: 0, Labels: { method: 'KVS.Get' } },
      ],
      Samples: [
        {
          Name: 'consul.api.http',
          Count: 3,
          Rate: 0.9,
          Sum: 9,
          Min: 1,
          Max: 6,
          Mean: 3,
          Stddev: Math.sqrt(7),
          Labels: { method: 'GET', path: 'v1_kv_' },
        },
      ],
    });
    registry.stop();
    expect(clock.pendingTimers).toBe(0);
  });

  it('are passed to listeners after each interval', async () => {
    const clock = new FakeClock();
    const registry = createRegistry(clock);
    registry.start();
    const seen: unknown[] = [];
    const leave = registry.onInterval((interval) => seen.push(interval));
    await clock.advance(20_000);
    leave();
    await clock.advance(20_000);
    expect(seen).toHaveLength(2);
  });

  it('follow the longest matching rule of the prefix filter', () => {
    const keep = createPrefixFilter(['-consul.rpc', '+consul.rpc.request', 'ignored'], true);
    expect([keep('consul.rpc.server'), keep('consul.rpc.request.x'), keep('consul.kvs')]).toEqual([false, true, true]);
    const registry = createRegistry(new FakeClock(), { prefixFilter: ['+consul.kept'], filterDefault: false });
    registry.incrCounter('dropped');
    registry.incrCounter('kept');
    expect(registry.json().Counters.map(({ Name }) => Name)).toEqual(['consul.kept']);
    registry.setFilter(['-consul.kept'], true);
    registry.incrCounter('kept');
    registry.incrCounter('dropped');
    expect(registry.json().Counters.map(({ Name, Count }) => [Name, Count])).toEqual([
      ['consul.dropped', 1],
      ['consul.kept', 1],
    ]);
  });

  it('are limited in number', () => {
    const registry = createRegistry(new FakeClock());
    for (let count = 0; count < 30_000; count++) registry.incrCounter('x', 1, { id: String(count) });
    expect(registry.json().Counters).toHaveLength(20_000);
  });
});

describe('an aggregate', () => {
  it('has the same results as a calculation with all values', () => {
    fc.assert(
      fc.property(fc.array(fc.integer({ min: -1_000, max: 1_000 }), { minLength: 2 }), (values) => {
        const aggregate = new Aggregate();
        for (const value of values) aggregate.add(value);
        const mean = values.reduce((sum, value) => sum + value, 0) / values.length;
        const variance = values.reduce((sum, value) => sum + (value - mean) ** 2, 0) / (values.length - 1);
        expect(aggregate.mean).toBeCloseTo(mean, 6);
        expect(aggregate.standardDeviation).toBeCloseTo(Math.sqrt(variance), 3);
        expect([aggregate.min, aggregate.max]).toEqual([Math.min(...values), Math.max(...values)]);
      }),
    );
  });
});

describe('Prometheus', () => {
  it('has totals, and quantiles of the last ten seconds', async () => {
    const clock = new FakeClock();
    const registry = createRegistry(clock, { disableHostname: true });
    registry.addSample('api.http', 100, { path: 'a"b' });
    await clock.advance(11_000);
    for (let value = 1; value <= 10; value++) registry.addSample('api.http', value, { path: 'a"b' });
    registry.incrCounter('rpc.request', 2);
    registry.incrCounter('rpc.request', 3);
    registry.setGauge('runtime.alloc_bytes', 7);
    expect(registry.prometheus()).toBe(
      [
        '# HELP consul_api_http consul_api_http',
        '# TYPE consul_api_http summary',
        'consul_api_http{path="a\\"b",quantile="0.5"} 5',
        'consul_api_http{path="a\\"b",quantile="0.9"} 9',
        'consul_api_http{path="a\\"b",quantile="0.99"} 10',
        'consul_api_http_sum{path="a\\"b"} 155',
        'consul_api_http_count{path="a\\"b"} 11',
        '# HELP consul_rpc_request consul_rpc_request',
        '# TYPE consul_rpc_request counter',
        'consul_rpc_request 5',
        '# HELP consul_runtime_alloc_bytes consul_runtime_alloc_bytes',
        '# TYPE consul_runtime_alloc_bytes gauge',
        'consul_runtime_alloc_bytes 7',
        '',
      ].join('\n'),
    );
  });

  it('drops series without an update during the retention time', async () => {
    const clock = new FakeClock();
    const registry = createRegistry(clock, { prometheusRetentionMs: 30_000 });
    registry.incrCounter('old');
    await clock.advance(31_000);
    registry.incrCounter('new');
    expect(registry.prometheus()).not.toContain('consul_old');
    expect(registry.prometheus()).toContain('consul_new');
  });

  it('keeps nothing when it is off', () => {
    const registry = createRegistry(new FakeClock(), { prometheusRetentionMs: 0 });
    registry.incrCounter('a');
    expect(registry.prometheus()).toBe('');
  });

  it('makes valid names', () => {
    expect(prometheusName('consul.raft.commitTime-x')).toBe('consul_raft_commitTime_x');
    expect(prometheusName('1a')).toBe('_1a');
  });

  it('has NaN where nothing was measured', () => {
    expect(quantileOf([], 0.5)).toBeNaN();
    expect([quantileOf([1], 0.99), quantileOf([1, 2], 0.5)]).toEqual([1, 1]);
  });
});
