import { upstreamId } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import { MAX_UPSTREAMS, UpstreamSubscriptions } from './upstream-subscriptions.ts';

const named = (Name: string) => ({ Name, Datacenter: '', IsQuery: false });

describe('the upstreams of a program', () => {
  it('evict the least recently used name, and never one that is pinned or busy', () => {
    const wanted = new UpstreamSubscriptions((id) => id === upstreamId(named('busy')));
    wanted.add(named('kept'), { isPinned: true });
    for (const name of ['busy', 'used']) wanted.add(named(name), { isPinned: false });
    for (let typo = 0; typo < 2 * MAX_UPSTREAMS; typo++) {
      wanted.add(named(`typo-${typo}`), { isPinned: false });
      wanted.touch(upstreamId(named('used')));
    }
    const names = wanted.names().map(({ Name }) => Name);
    expect(names).toHaveLength(MAX_UPSTREAMS);
    expect(names).toEqual(expect.arrayContaining(['kept', 'busy', 'used', `typo-${2 * MAX_UPSTREAMS - 1}`]));
    expect(wanted.touch(upstreamId(named('typo-0')))).toBe(false);
  });

  it('refuse a further name while all are in use', () => {
    const wanted = new UpstreamSubscriptions(() => true);
    for (let at = 0; at < MAX_UPSTREAMS; at++) wanted.add(named(`service-${at}`), { isPinned: false });
    expect(wanted.add(named('service-0'), { isPinned: false })).toBe(false);
    expect(() => wanted.add(named('further'), { isPinned: false })).toThrow('at most 1024 upstreams at a time');
  });
});
