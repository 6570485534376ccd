import { silentMetrics } from '@lictor/base';
import { FakeClock } from '@lictor/base/testing';
import { expect, it } from 'vitest';
import { StreamCapacity } from './capacity.ts';

it('drains a server to its share, one stream a second, when another server joins', async () => {
  const clock = new FakeClock();
  let servers = 1;
  const capacity = new StreamCapacity({ clock, metrics: silentMetrics, countServers: () => servers, countProxies: () => 100 });
  const admit = (): AbortController => {
    const ended = new AbortController();
    capacity.admit({ signal: ended.signal, fail: (error) => ended.abort(error) });
    return ended;
  };
  const calls = Array.from({ length: 100 }, admit);
  const open = (): number => calls.filter(({ signal }) => !signal.aborted).length;
  servers = 2;
  await clock.advance(12_000);
  expect([open(), calls[0]?.signal.reason]).toMatchObject([97, { code: 'rate-limited' }]);
  await clock.advance(100_000);
  expect(open()).toBe(55);
  expect(admit).toThrow('use another server');
  servers = 1;
  for (const call of [...calls, admit()]) call.abort();
  expect(clock.pendingTimers).toBe(0);
});
