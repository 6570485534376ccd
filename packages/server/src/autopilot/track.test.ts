import { describe, expect, it } from 'vitest';
import { END, observe, type ServerScenario } from './testing/observation.ts';
import { SAMPLE_MAX_AGE_MS, toState, trackServers } from './track.ts';

const LEADER: ServerScenario = { role: 'leader' };
const healthOf = (server: ServerScenario, nowMs = 0): boolean | undefined =>
  trackServers([], observe({ a: LEADER, b: server }, nowMs, { MaxTrailingLogs: 100 })).find(({ id }) => id === 'b')?.isHealthy;

describe('the health of a server', () => {
  it.each<[string, ServerScenario, boolean]>([
    ['in contact, of the leader’s term and near the end of its log', {}, true],
    ['just within the contact threshold', { stats: { lastContactMs: 200 } }, true],
    ['longer without contact than the threshold', { stats: { lastContactMs: 201 } }, false],
    ['never in contact with the leader', { stats: { lastContactMs: undefined } }, false],
    ['with a last entry of another term', { stats: { lastLogTerm: 2 } }, false],
    ['behind by max_trailing_logs', { stats: { lastLogIndex: END.index - 100 } }, true],
    ['one entry further behind', { stats: { lastLogIndex: END.index - 101 } }, false],
    ['failed, although its last status was healthy', { status: 'failed', stats: {} }, false],
    ['unknown to the directory', { status: null, stats: {} }, false],
    ['without an answer', { stats: null }, false],
    ['with the log of another cluster', { clusterId: 'c2' }, false],
    ['without a cluster yet', { clusterId: '' }, true],
  ])('%s', (_name, server, isHealthy) => {
    expect(healthOf(server)).toBe(isHealthy);
  });

  it('requires an answer to one of the last three probes', () => {
    expect(healthOf({ takenMs: 0 }, SAMPLE_MAX_AGE_MS)).toBe(true);
    expect(healthOf({ takenMs: 0 }, SAMPLE_MAX_AGE_MS + 1)).toBe(false);
  });

  it('allows two heartbeats without contact, even with a lower threshold', () => {
    const observation = observe({ a: LEADER, b: { stats: { lastContactMs: 1000 } }, c: { stats: { lastContactMs: 1001 } } });
    expect(trackServers([], { ...observation, heartbeatMs: 500 }).map(({ isHealthy }) => isHealthy)).toEqual([true, true, false]);
  });

  it('is always good for the leader', () => {
    const [leader] = trackServers([], observe({ a: { role: 'leader', status: 'failed', stats: null } }));
    expect(leader?.isHealthy).toBe(true);
  });

  it('is bad while the end of the leader’s log is unknown', () => {
    const observation = observe({ a: LEADER, b: {} });
    const samples = new Map([...observation.samples].map(([id, sample]) => [id, { ...sample, leaderEnd: undefined }]));
    expect(trackServers([], { ...observation, samples }).map(({ isHealthy }) => isHealthy)).toEqual([true, false]);
  });
});

describe('the stable time', () => {
  it('starts with the last change of health', () => {
    let tracked = trackServers([], observe({ a: LEADER, b: {} }, 0));
    tracked = trackServers(tracked, observe({ a: LEADER, b: {} }, 1000));
    expect(tracked[1]).toMatchObject({ isHealthy: true, stableSinceMs: 0, stableSinceWallMs: 1_000_000 });
    tracked = trackServers(tracked, observe({ a: LEADER, b: { stats: { lastContactMs: 900 } } }, 2000));
    expect(tracked[1]).toMatchObject({ isHealthy: false, stableSinceMs: 2000, stableSinceWallMs: 1_002_000 });
    tracked = trackServers(tracked, observe({ a: LEADER, b: {} }, 3000));
    expect(tracked[1]).toMatchObject({ isHealthy: true, stableSinceMs: 3000 });
  });

  it('starts again when the server was gone', () => {
    let tracked = trackServers([], observe({ a: LEADER, b: {} }, 0));
    tracked = trackServers(tracked, observe({ a: LEADER }, 1000));
    tracked = trackServers(tracked, observe({ a: LEADER, b: {} }, 2000));
    expect(tracked[1]?.stableSinceMs).toBe(2000);
  });
});

describe('the state in the API', () => {
  const stateOf = (servers: Readonly<Record<string, ServerScenario>>) => toState(trackServers([], observe(servers)));

  it('has a failure tolerance of the healthy voters beyond a quorum', () => {
    const silent: ServerScenario = { stats: null };
    const tolerances = [
      { a: LEADER },
      { a: LEADER, b: {} },
      { a: LEADER, b: {}, c: {} },
      { a: LEADER, b: {}, c: silent },
      { a: LEADER, b: silent, c: silent },
      { a: LEADER, b: {}, c: {}, d: {}, e: {} },
      { a: LEADER, b: {}, c: {}, d: {}, e: silent },
      { a: LEADER, b: {}, c: {}, d: { role: 'non-voter' as const } },
    ].map((servers) => stateOf(servers).FailureTolerance);
    expect(tolerances).toEqual([0, 0, 1, 0, 0, 2, 1, 1]);
  });

  it('is healthy when all servers are, including those without a vote', () => {
    expect(stateOf({ a: LEADER, b: { role: 'non-voter' } }).Healthy).toBe(true);
    expect(stateOf({ a: LEADER, b: { role: 'non-voter', stats: null } }).Healthy).toBe(false);
    expect(stateOf({}).Healthy).toBe(false);
  });

  it('names the leader and the voters, and shows each server', () => {
    const state = stateOf({ a: LEADER, b: { stats: { lastContactMs: 12.5 } }, c: { role: 'non-voter', stats: null }, d: { role: 'none' } });
    expect(state).toMatchObject({ Leader: 'a', Voters: ['a', 'b'], OptimisticFailureTolerance: state.FailureTolerance });
    const { a, b, c, d } = state.Servers;
    expect(a).toMatchObject({ ID: 'a', Name: 'node-a', Status: 'leader', NodeStatus: 'alive', LastContact: 0, Version: '1.21.0' });
    expect(b).toMatchObject({ Status: 'voter', LastContact: 12.5, LastTerm: 3, LastIndex: 1000, StableSince: 1_000_000 });
    expect(c).toMatchObject({ Status: 'non-voter', LastContact: -1, LastTerm: 0, LastIndex: 0, Healthy: false });
    expect(d).toMatchObject({ Status: 'none' });
  });

  it('shows a server that only Raft has, and none that is gone from both', () => {
    const { Servers } = stateOf({
      a: LEADER,
      b: { status: null },
      c: { role: 'none', status: 'left' },
      d: { role: 'none', status: 'failed' },
    });
    expect(Object.keys(Servers)).toEqual(['a', 'b']);
    expect(Servers['b']).toMatchObject({ NodeStatus: 'unknown', Address: 'b:1', Version: '', Healthy: false });
  });
});
