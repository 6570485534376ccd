import { describe, expect, it } from 'vitest';
import { decideChanges, REMOVED_HOLD_MS } from './changes.ts';
import { assessmentAfter, observe, type ServerScenario } from './testing/observation.ts';
import type { Change, Assessment } from './types.ts';

const LEADER: ServerScenario = { role: 'leader' };
type Servers = Readonly<Record<string, ServerScenario>>;

const decide = (servers: Servers, more: Partial<Assessment> = {}): readonly Change[] =>
  decideChanges(assessmentAfter([observe(servers)], more));

describe('new servers', () => {
  it('are added without a vote when the directory has them as alive', () => {
    expect(decide({ a: LEADER, b: { role: 'none' } })).toEqual([{ kind: 'add', id: 'b', name: 'node-b', address: 'b:1' }]);
    expect(decide({ a: LEADER, b: { role: 'none', clusterId: '' } })).toMatchObject([{ kind: 'add', id: 'b' }]);
  });

  it.each<[string, ServerScenario]>([
    ['failed', { role: 'none', status: 'failed' }],
    ['left', { role: 'none', status: 'left' }],
    ['of another cluster', { role: 'none', clusterId: 'c2' }],
  ])('are not added when they are %s', (_name, server) => {
    expect(decide({ a: LEADER, b: server })).toEqual([]);
  });

  it('are added only after the removal of the server that had their address', () => {
    const newcomer: ServerScenario = { role: 'none', address: 'b:1' };
    expect(decide({ a: LEADER, b: {}, z: newcomer })).toEqual([]);
    const replaced = decide({ a: LEADER, b: { status: 'failed' }, c: {}, z: newcomer });
    expect(replaced).toMatchObject([
      { kind: 'remove', id: 'b', reason: 'replaced' },
      { kind: 'add', id: 'z', address: 'b:1' },
    ]);
  });

  it('replace a dead server at their address regardless of min_quorum and cleanup_dead_servers', () => {
    const servers: Servers = { a: LEADER, b: { status: 'failed' }, c: {}, z: { role: 'none', address: 'b:1' } };
    const assessment = assessmentAfter([observe(servers, 0, { MinQuorum: 3, CleanupDeadServers: false })]);
    expect(decideChanges(assessment).map(({ kind }) => kind)).toEqual(['remove', 'add']);
  });

  it('are not added for a minute after an operator has removed them', () => {
    const removedAtMs = new Map([['b', 0]]);
    const at = (nowMs: number) => decideChanges(assessmentAfter([observe({ a: LEADER, b: { role: 'none' } }, nowMs)], { removedAtMs }));
    expect(at(REMOVED_HOLD_MS - 1)).toEqual([]);
    expect(at(REMOVED_HOLD_MS)).toMatchObject([{ kind: 'add' }]);
  });
});

describe('promotion', () => {
  const learner: ServerScenario = { role: 'non-voter' };
  const kinds = (times: readonly number[], last: ServerScenario = learner, more: Partial<Assessment> = {}) => {
    const observations = times.map((nowMs, at) => observe({ a: LEADER, b: at === times.length - 1 ? last : learner }, nowMs));
    return decideChanges(assessmentAfter(observations, more)).map(({ kind }) => kind);
  };

  it('follows once the server has been healthy for the stabilization time', () => {
    expect(kinds([0, 9999])).toEqual([]);
    expect(kinds([0, 10_000])).toEqual(['promote']);
  });

  it('never follows for a server that is not healthy', () => {
    expect(kinds([0, 10_000], { ...learner, stats: null })).toEqual([]);
    const sick = { ...learner, stats: { lastContactMs: 900 } };
    const observations = [0, 10_000, 20_000].map((nowMs) => observe({ a: LEADER, b: sick }, nowMs));
    expect(decideChanges(assessmentAfter(observations))).toEqual([]);
  });

  it('does not wait while autopilot has watched for less than the stabilization time', () => {
    expect(kinds([0, 1000], learner, { watchingSinceMs: 0 })).toEqual(['promote']);
    expect(kinds([11_000, 11_001], learner, { watchingSinceMs: 0 })).toEqual([]);
  });

  it('does not concern voters', () => {
    expect(kinds([0, 60_000], { role: 'voter' })).toEqual([]);
  });
});

describe('a server that returns at another address', () => {
  it('gets its new address in Raft, and keeps its vote if it had one', () => {
    const changes = decide({
      a: LEADER,
      b: { address: 'b:2', raftAddress: 'b:1' },
      c: { role: 'non-voter', address: 'c:2', raftAddress: 'c:1', stats: null },
    });
    expect(changes).toEqual([
      { kind: 'move', id: 'b', name: 'node-b', address: 'b:2', isVoter: true },
      { kind: 'move', id: 'c', name: 'node-c', address: 'c:2', isVoter: false },
    ]);
  });

  it('keeps its address in Raft while it is not alive', () => {
    const assessment = assessmentAfter([observe({ a: LEADER, b: { address: 'b:2', raftAddress: 'b:1', status: 'failed' } })]);
    expect(decideChanges(assessment)).toEqual([]);
  });
});
