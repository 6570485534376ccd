import { seededRandom, silentLogger, silentMetrics } from '@lictor/base';
import { FakeClock } from '@lictor/base/testing';
import { describe, expect, it } from 'vitest';
import { EMPTY_MEMBERSHIP } from '../core/membership.ts';
import { MemoryLogStore } from '../storage/memory-log-store.ts';
import { MemorySnapshotStore } from '../storage/memory-snapshot-store.ts';
import { NodeMetrics } from './node-metrics.ts';
import type { SnapshotReceiver } from './ports.ts';
import { SnapshotExchange } from './snapshot-exchange.ts';

const META = { index: 77, term: 6, membership: EMPTY_MEMBERSHIP };
const REQUEST = { type: 'snapshot', from: 'a', to: 'b', term: 6, snapshot: META } as const;

// Two leaders once sent the same snapshot at the same time, and the second download removed the file that the first had completed.
describe('two downloads of one snapshot', () => {
  it('cancel each other: once the second begins, the first can no longer be installed', async () => {
    const clock = new FakeClock();
    let begin = (): void => undefined;
    const finished = { meta: META, sizeBytes: 0, read: () => empty(), state: () => empty() };
    const receiver: SnapshotReceiver = {
      offset: 0,
      append: () => Promise.resolve(),
      finish: () => Promise.resolve(finished),
      close: () => Promise.resolve(),
    };
    const snapshots = new MemorySnapshotStore();
    let begun = 0;
    snapshots.receive = () => (++begun === 1 ? Promise.resolve(receiver) : new Promise((resolve) => (begin = () => resolve(receiver))));
    const transport = {
      start: () => Promise.resolve(),
      setPeers: () => undefined,
      send: () => undefined,
      sendSnapshot: () => Promise.resolve(false),
      stop: () => Promise.resolve(),
    };
    const machine = { apply: () => [], snapshot: () => empty(), restore: () => Promise.resolve() };
    const deps = {
      clock,
      random: seededRandom(1),
      logger: silentLogger,
      metrics: silentMetrics,
      log: new MemoryLogStore(),
      snapshots,
      transport,
      machine,
      onFailure: () => undefined,
    };
    const exchange = new SnapshotExchange(deps, new NodeMetrics(clock, silentMetrics, 100));
    const first = await exchange.receive(META);
    const second = exchange.receive(META);
    await expect(first.finish()).rejects.toMatchObject({ code: 'stopped' });
    expect(exchange.has(REQUEST)).toBe(false);
    begin();
    await (await second).finish();
    expect(exchange.has(REQUEST)).toBe(true);
  });
});

async function* empty(): AsyncGenerator<Uint8Array> {
  // Yields nothing.
}
