import { expect, it } from 'vitest';
import { formatInterval, Interval } from './interval.ts';

it('formatInterval prints an interval as go-metrics does on SIGUSR1', () => {
  const interval = new Interval(0);
  interval.setGauge('consul.runtime.alloc_bytes', 5, undefined);
  interval.count('consul.rpc.query', 1, undefined);
  interval.sample('consul.http.GET', 1, undefined);
  interval.sample('consul.http.GET', 3, undefined);
  const lines = formatInterval(interval.toJson(10_000)).replaceAll(/\[[^\]]*\](?=\[[GCS]\])/g, '');
  expect(lines).toBe(
    "[G] 'consul.runtime.alloc_bytes': 5.000\n" +
      "[C] 'consul.rpc.query': Count: 1 Sum: 1.000\n" +
      "[S] 'consul.http.GET': Count: 2 Min: 1.000 Mean: 2.000 Max: 3.000 Stddev: 1.414 Sum: 4.000\n",
  );
});
