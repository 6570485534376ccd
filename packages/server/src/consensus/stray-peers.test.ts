import { silentLogger } from '@lictor/base';
import { FakeClock } from '@lictor/base/testing';
import { describe, expect, it } from 'vitest';
import { STRAY_CHECK_MS, watchStrayPeers } from './stray-peers.ts';

describe('a peers.json on a running server', () => {
  it.each([
    [[true], 'peers.json'],
    [[false, false], 'peers.json'],
    [[true, false, true], 'peers.json'],
    [[false, true, true], 'peers.json.ignored'],
  ])('whose cluster has a quorum at the checks %j ends as %s', async (quorums, expected) => {
    const [clock, stopped] = [new FakeClock(), new AbortController()];
    let name = 'peers.json';
    const directory = {
      read: async (wanted: string) => (wanted === name ? '[]' : undefined),
      rename: async (_from: string, to: string) => void (name = to),
    };
    let check = 0;
    const hasQuorum = async (): Promise<boolean> => quorums[check] === true;
    const watching = watchStrayPeers({ clock, directory, logger: silentLogger, hasQuorum }, stopped.signal);
    for (; check < quorums.length; check++) await clock.advance(STRAY_CHECK_MS);
    stopped.abort();
    await watching;
    expect([name, clock.pendingTimers]).toEqual([expected, 0]);
  });
});
