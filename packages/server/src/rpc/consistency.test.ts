import { seededRandom, silentMetrics } from '@lictor/base';
import { FakeClock } from '@lictor/base/testing';
import { describe, expect, it } from 'vitest';
import type { Consensus } from '../consensus/types.ts';
import { StateStore } from '../state/store.ts';
import { createScriptedConsensus } from '../testing/consensus.ts';
import { ConsistencyGate } from './consistency.ts';
import { ReadIndex } from './read-index.ts';

function follower(state: Partial<Consensus> = {}) {
  const consensus = { ...createScriptedConsensus(), mayAnswerReads: false, leaderId: 'b', leaderAddress: 'b:8300', ...state };
  const deps = { clock: new FakeClock(), random: seededRandom(1), metrics: silentMetrics, store: new StateStore(), consensus };
  const readIndex = new ReadIndex({ nodeId: 'a', settings: '' }, { ...deps, remote: { call: () => Promise.resolve(5) } });
  return { ...deps, readIndex, gate: new ConsistencyGate({ defaultWaitMs: 1000, maxWaitMs: 1000 }, { ...deps, readIndex }) };
}

describe('a follower', () => {
  it.each([
    [{ lastContactMs: 101 }, 'state is 101 ms old'],
    [{ isOutdated: true }, 'has not caught up'],
  ])('with %j refuses a stale read', async (state, reason) => {
    await expect(follower(state).gate.confirm({ consistency: 'stale', maxStaleMs: 100 })).rejects.toThrow(reason);
  });

  it("that misses the leader's index answers no default read until it has applied it", async () => {
    const { clock, store, gate, readIndex } = follower();
    await Promise.all([
      expect(gate.confirm({})).rejects.toMatchObject({ code: 'no-leader' }),
      clock.advance(0).then(() => clock.advance(1000)),
    ]);
    await expect(readIndex.wait()).rejects.toMatchObject({ code: 'no-leader' });
    store.replace(new Map(), 5);
    expect(readIndex.isUsable).toBe(true);
  });
});
