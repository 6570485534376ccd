import { EMPTY_MEMBERSHIP } from '@lictor/raft/internal';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { encodePeers } from '../peers-file.ts';
import type { Survivor } from './inspect.ts';
import { planRecovery } from './plan.ts';

const ADDRESSES = { a: 'a:1', b: 'b:1', c: 'c:1', d: 'd:1', e: 'e:1' };

/** `terms[i]` is the term of entry i + 1. */
function survivor(nodeId: string, terms: readonly number[], more: Partial<Survivor> = {}): Survivor {
  return {
    dataDir: `/${nodeId}`,
    nodeId,
    clusterId: 'cluster',
    term: terms.at(-1) ?? 0,
    last: { index: terms.length, term: terms.at(-1) ?? 0 },
    commit: 0,
    snapshot: { index: 0, term: 0 },
    membership: { ...EMPTY_MEMBERSHIP, voters: ['a', 'b', 'c'], addresses: ADDRESSES },
    hasPeersFile: false,
    termAt: (index) => terms[index - 1],
    ...more,
  };
}

const ids = (survivors: readonly Survivor[]): string[] => survivors.map(({ nodeId }) => nodeId);

describe('the best log (Raft paper, section 5.4.1)', () => {
  it('has the latest last term, then the highest last index', () => {
    expect(planRecovery([survivor('a', [1, 1, 1, 1]), survivor('b', [1, 1, 2])]).best.nodeId).toBe('b');
    expect(planRecovery([survivor('a', [1, 1]), survivor('b', [1, 1, 1])]).best.nodeId).toBe('b');
  });

  it('reports its entries that no survivor knows to be committed', () => {
    expect(planRecovery([survivor('a', [1, 1, 1], { commit: 1 }), survivor('b', [1, 1, 1], { commit: 2 })]).uncertain).toEqual({
      from: 3,
      through: 3,
    });
    expect(planRecovery([survivor('a', [1, 1, 1], { commit: 3 })]).uncertain).toBeUndefined();
  });
});

describe('the servers that are kept', () => {
  it('have a log that is a prefix of the best one', () => {
    const plan = planRecovery([survivor('a', [1, 1, 2]), survivor('b', [1, 1])]);
    expect([ids(plan.kept), plan.dropped, plan.peers]).toEqual([
      ['a', 'b'],
      [],
      [
        { id: 'a', address: 'a:1' },
        { id: 'b', address: 'b:1' },
      ],
    ]);
  });

  it('do not have a log that contradicts the best one', () => {
    const plan = planRecovery([survivor('a', [1, 2]), survivor('b', [1, 1, 1])]);
    expect([ids(plan.kept), plan.dropped]).toMatchObject([['a'], [{ survivor: { nodeId: 'b' }, reason: 'diverged' }]]);
    expect(plan.peers).toEqual([{ id: 'a', address: 'a:1' }]);
  });

  it('may end before the snapshot of the best one, when all their entries are committed', () => {
    const compacted = survivor('a', [], {
      last: { index: 90, term: 3 },
      snapshot: { index: 80, term: 3 },
      commit: 90,
      termAt: (index) => (index >= 80 ? 3 : undefined),
    });
    const committed = survivor('b', [], { last: { index: 40, term: 2 }, commit: 40 });
    const unknown = survivor('c', [], { last: { index: 41, term: 2 }, commit: 40 });
    expect(ids(planRecovery([compacted, committed]).kept)).toEqual(['a', 'b']);
    expect(planRecovery([compacted, unknown]).dropped).toMatchObject([{ reason: 'diverged' }]);
  });

  it('never include so many shorter logs that these could elect a leader', () => {
    const plan = planRecovery([survivor('a', [1, 1, 1]), survivor('b', [1, 1]), survivor('c', [1])]);
    expect([ids(plan.kept), plan.dropped]).toMatchObject([['a', 'b'], [{ survivor: { nodeId: 'c' }, reason: 'behind' }]]);
    const log = fc.array(fc.constantFrom(0, 1, 2), { minLength: 1, maxLength: 5 });
    fc.assert(
      fc.property(fc.array(log, { minLength: 1, maxLength: 5 }), (logs) => {
        const { kept, best } = planRecovery(
          logs.map((steps, at) =>
            survivor(
              'abcde'[at] ?? '',
              steps.toSorted((left, right) => left - right),
            ),
          ),
        );
        const behind = kept.filter(({ last }) => last.index !== best.last.index || last.term !== best.last.term);
        expect(behind.length).toBeLessThan(Math.floor(kept.length / 2) + 1);
        for (const { last } of kept) expect(best.termAt(last.index)).toBe(last.term);
      }),
    );
  });

  it('get the addresses that the operator gives', () => {
    const addresses = new Map([
      ['a', '10.0.0.1:8300'],
      ['z', '10.0.0.9:8300'],
    ]);
    expect(planRecovery([survivor('a', [1])], addresses).peers).toEqual([
      { id: 'a', address: '10.0.0.1:8300' },
      { id: 'z', address: '10.0.0.9:8300' },
    ]);
    expect(() => planRecovery([survivor('a', [1]), survivor('b', [1])], addresses)).toThrow('server b of /b is not among those given');
    const lost = survivor('x', [1]);
    expect(() => planRecovery([lost])).toThrow('the log has no address for server x');
  });
});

describe('the loss of acknowledged writes', () => {
  const plan = (...nodeIds: string[]) => {
    const membership = { ...EMPTY_MEMBERSHIP, voters: ['a', 'b', 'c', 'd', 'e'], addresses: ADDRESSES };
    const { missing, hasQuorum, mayLoseAcknowledged } = planRecovery(nodeIds.map((id) => survivor(id, [1], { membership })));
    return [missing.length, hasQuorum, mayLoseAcknowledged];
  };

  it('is possible only when a majority is missing', () => {
    expect(plan('a', 'b', 'c')).toEqual([2, true, false]);
    expect(plan('a', 'b')).toEqual([3, false, true]);
    const four = { ...EMPTY_MEMBERSHIP, voters: ['a', 'b', 'c', 'd'], addresses: ADDRESSES };
    const half = planRecovery(['a', 'b'].map((id) => survivor(id, [1], { membership: four })));
    expect([half.hasQuorum, half.mayLoseAcknowledged]).toEqual([false, false]);
  });
});

describe('planRecovery', () => {
  it('refuses survivors of two clusters, one server twice, and no survivor', () => {
    expect(() => planRecovery([survivor('a', [1]), survivor('b', [1], { clusterId: 'other' })])).toThrow(
      'different clusters: cluster, other',
    );
    expect(() => planRecovery([survivor('a', [1]), survivor('a', [1], { dataDir: '/copy' })])).toThrow(
      '/a and /copy belong to the same server, a',
    );
    expect(() => planRecovery([])).toThrow('no data directory');
  });
});

describe('peers.json', () => {
  it('has the same bytes for the same servers in any order', () => {
    const peers = [
      { id: 'b', address: 'b:1' },
      { id: 'a', address: 'a:1' },
    ];
    expect(encodePeers(peers)).toBe(encodePeers(peers.toReversed()));
    expect(JSON.parse(encodePeers(peers))).toEqual([
      { id: 'a', address: 'a:1', non_voter: false },
      { id: 'b', address: 'b:1', non_voter: false },
    ]);
  });
});
