import { seededRandom, silentLogger, silentMetrics } from '@lictor/base';
import { FakeClock } from '@lictor/base/testing';
import { NO_TOKEN, type ServerRpc } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import type { LocalState } from '../local/index.ts';
import { Syncer } from './syncer.ts';

/** A syncer with a state that reports changes, and with servers that answer on request. */
function create(clock = new FakeClock()): { readonly syncer: Syncer; readonly change: () => void; readonly answer: () => Promise<void> } {
  let onDirty = (): void => undefined;
  const pending: (() => void)[] = [];
  const state = {
    onDirty: (listener: () => void) => {
      onDirty = listener;
      return () => undefined;
    },
    services: new Map(),
    checks: new Map(),
    isNodeInSync: false,
  } as unknown as LocalState;
  const server: ServerRpc = {
    call: (method) => {
      const value = method === 'Health.NodeChecks' ? [] : null;
      return new Promise((resolve) => pending.push(() => resolve({ index: 1, meta: {}, value } as never)));
    },
  };
  const info = { id: '', name: 'n', address: '', datacenter: 'dc1', taggedAddresses: {}, meta: {} };
  const tokens = { agentToken: () => NO_TOKEN, defaultToken: () => NO_TOKEN };
  const deps = { state, server, clock, random: seededRandom(1), metrics: silentMetrics, logger: silentLogger };
  const syncer = new Syncer({ ...deps, ...tokens, node: () => info, clusterSize: () => 1 });
  return {
    syncer,
    change: () => {
      state.isNodeInSync = false;
      onDirty();
    },
    answer: async () => {
      for (const release of pending.splice(0)) release();
      await new Promise((resolve) => setImmediate(resolve));
    },
  };
}

async function isDone(promise: Promise<void>): Promise<boolean> {
  return Promise.race([promise.then(() => true), new Promise<boolean>((resolve) => setImmediate(() => resolve(false)))]);
}

describe('waiting for a change to be in the catalog', () => {
  it('ends with the sync that included it, regardless of later changes', async () => {
    const { syncer, change, answer } = create();
    syncer.start();
    while (!(await isDone(syncer.settled()))) await answer();
    change();
    const first = syncer.settled();
    await Promise.resolve();
    change();
    const second = syncer.settled();
    expect(await isDone(first)).toBe(false);
    await answer();
    expect(await isDone(first)).toBe(true);
    expect(await isDone(second)).toBe(false);
    while (!(await isDone(second))) await answer();
    syncer.stop();
  });

  it('ends at once without a change while a periodic sync waits for the servers, so that an outage delays no TTL report', async () => {
    const clock = new FakeClock();
    const { syncer, change, answer } = create(clock);
    syncer.start();
    while (!(await isDone(syncer.settled()))) await answer();
    await clock.advance(121_000);
    expect(await isDone(syncer.settled())).toBe(true);
    change();
    expect(await isDone(syncer.settled())).toBe(false);
    syncer.stop();
  });

  it('ends at once without a change, and when the agent stops', async () => {
    const { syncer, change, answer } = create();
    syncer.start();
    while (!(await isDone(syncer.settled()))) await answer();
    expect(await isDone(syncer.settled())).toBe(true);
    change();
    const waiting = syncer.settled();
    await Promise.resolve();
    syncer.stop();
    expect(await isDone(waiting)).toBe(true);
  });
});
