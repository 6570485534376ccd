import { silentLogger, silentMetrics } from '@lictor/base';
import { FakeClock } from '@lictor/base/testing';
import { expect, it } from 'vitest';
import { EMPTY_MEMBERSHIP } from '../core/membership.ts';
import { MemorySnapshotStore } from '../storage/memory-snapshot-store.ts';
import { DEFAULT_NODE_LIMITS, type NodeDeps, type NodeOptions } from './options.ts';
import type { RecoveredNode } from './recover.ts';
import { Snapshotter } from './snapshotter.ts';

const ENTRY_BYTES = 100_000;

it.each([
  { state: 3, maxLog: 0, due: 10 },
  { state: 1, maxLog: 40, due: 10 },
  { state: 3, maxLog: 40, due: 24 },
  { state: 9, maxLog: 40, due: 40 },
])('takes a snapshot of a state as large as $state entries after $due, when the log may have $maxLog', async ({ state, maxLog, due }) => {
  const options = { ...DEFAULT_NODE_LIMITS, snapshotBytes: 10 * ENTRY_BYTES, maxLogBytes: maxLog * ENTRY_BYTES } as NodeOptions;
  const ports = { clock: new FakeClock(), logger: silentLogger, metrics: silentMetrics, snapshots: new MemorySnapshotStore() };
  const deps = { ...ports, machine: { snapshot: () => ReadableStream.from([]) } } as unknown as NodeDeps;
  const metaAt = (index: number) => ({ index, term: 1, membership: EMPTY_MEMBERSHIP });
  const recovered = { snapshot: metaAt(0), snapshotBytes: state * ENTRY_BYTES, trimmedThrough: 0 } as RecoveredNode;
  const snapshotter = new Snapshotter(options, deps, recovered, { metaAt, saved: () => undefined, evictable: () => undefined });
  const data = new Uint8Array(ENTRY_BYTES);
  for (let index = 1; index <= 50; index++) snapshotter.applied([{ index, term: 1, kind: 'command', data }]);
  await snapshotter.idle();
  expect(snapshotter.latest.index).toBe(due);
});
