import { FakeClock } from '@lictor/base/testing';
import { describe, expect, it, vi } from 'vitest';
import { LagWatch } from './lag-watch.ts';

function setUp(wait: () => Promise<void>) {
  const clock = new FakeClock();
  const consensus = { isLeader: false, leaderAddress: '', onLeaderChange: vi.fn((_listener: () => void) => () => undefined) };
  const onLag = vi.fn();
  const watch = new LagWatch({ clock, consensus, readIndex: { wait } }, onLag);
  const follow = (leader: string, forMs: number): Promise<void> => {
    consensus.leaderAddress = leader;
    consensus.onLeaderChange.mock.lastCall?.[0]();
    return clock.advance(forMs);
  };
  return { watch, follow, onLag };
}

describe('the watchers of a follower', () => {
  it('stay through an election and through single missed checks, and leave after 3 s without a leader', async () => {
    let checks = 0;
    const { follow, onLag } = setUp(() => (++checks % 3 === 0 ? Promise.resolve() : Promise.reject(new Error('late'))));
    await follow('a', 60_000);
    await follow('', 2000);
    await follow('b', 60_000);
    await follow('', 2000);
    expect(onLag).not.toHaveBeenCalled();
    await follow('', 1000);
    expect(onLag).toHaveBeenCalledOnce();
  });

  it.each([
    ['does not apply what the leader has', () => Promise.reject(new Error('late'))],
    ['gets no answer from the leader', () => new Promise<void>(() => undefined)],
  ])('leave within 20 s when it %s', async (_name, wait) => {
    const { follow, onLag } = setUp(wait);
    await follow('a', 20_000);
    expect(onLag).toHaveBeenCalledOnce();
  });
});
