import { seededRandom } from '@lictor/base';
import { TEST_SEED, volume } from '@lictor/test-kit';
import { describe, expect, it } from 'vitest';
import { type MemberRecord, MemberTable } from './member-table.ts';

function record(id: string, fields: Partial<MemberRecord> = {}): MemberRecord {
  const addresses = { rpcAddress: `${id}:8300` };
  const rest = { datacenter: 'dc1', bootstrapExpect: 3, isBootstrap: false, version: '1.21.0', grpcPort: 0, grpcTlsPort: 0, clusterId: '' };
  return { id, name: id, ...addresses, ...rest, featureLevel: 1, incarnation: 1000, hasLeft: false, ...fields };
}

/** One heartbeat and its answer. */
function exchange(from: MemberTable, to: MemberTable): void {
  expect(to.receive(from.heartbeat(), 0)).toBeUndefined();
  expect(from.receive(to.heartbeat(), 0)).toBeUndefined();
}

describe('the feature level of a server', () => {
  const levelOf = (table: MemberTable, id: string): number | undefined => table.members(0).find((member) => member.id === id)?.featureLevel;

  it('is not lost when a server of the first release passes its record on', () => {
    const table = new MemberTable(record('a'));
    const known = record('b');
    table.receive({ from: known, known: [], alive: ['b'] }, 0);
    table.receive({ from: record('old', { featureLevel: 0 }), known: [{ ...known, featureLevel: 0 }], alive: ['old'] }, 0);
    expect([levelOf(table, 'b'), levelOf(table, 'old')]).toEqual([1, 0]);
    table.receive({ from: record('b', { featureLevel: 0, incarnation: 2000 }), known: [], alive: ['b'] }, 0);
    expect(levelOf(table, 'b')).toBe(0);
  });

  it('must be the cluster’s at least, or the server is refused', () => {
    const table = new MemberTable(record('a'));
    table.log = { ...table.log, requiredFeatureLevel: () => 1 };
    expect(table.receive({ from: record('old', { featureLevel: 0 }), known: [], alive: ['old'] }, 0)).toBe(
      'server old runs a version that is too old for this cluster: it knows feature level 0, and the cluster uses 1',
    );
    expect(table.receive({ from: record('b'), known: [], alive: ['b'] }, 0)).toBeUndefined();
  });
});

describe('a server that restarts with its clock set back', () => {
  it.each([{ clusterId: '' }, { clusterId: '', hasLeft: true }])('is alive for the others again when they knew it as %o', (before) => {
    const other = new MemberTable(record('a'));
    other.receive({ from: record('b', before), known: [], alive: ['b'] }, 0);
    const again = new MemberTable(record('b', { incarnation: 500 }));
    exchange(again, other);
    again.setSelf({ clusterId: 'c' });
    exchange(again, other);
    expect(other.members(0).find(({ id }) => id === 'b')).toMatchObject({ clusterId: 'c', status: 'alive' });
  });

  it('ignores the highest possible incarnation, above which there is none', () => {
    const table = new MemberTable(record('b'));
    table.receive({ from: record('a'), known: [record('b', { incarnation: Number.MAX_SAFE_INTEGER })], alive: ['a'] }, 0);
    expect(table.self.incarnation).toBe(1000);
  });
});

describe('years of replacing servers', () => {
  it('admit every new server, and leave no trace of the old ones', () => {
    const random = seededRandom(TEST_SEED);
    const running: MemberTable[] = [];
    let nowMs = 0;
    const pass = (elapsedMs: number): void => {
      nowMs += elapsedMs;
      for (const to of running) {
        to.updateStatuses(nowMs);
        for (const from of running) if (from !== to) expect(to.receive(from.heartbeat(), nowMs)).toBeUndefined();
      }
    };
    for (let count = 0; count < volume(200, 5000); count++) {
      if (running.length === 4) {
        const at = Math.floor(random.float() * running.length);
        running[at]?.setSelf({ hasLeft: random.float() < 0.5 });
        pass(1000);
        running.splice(at, 1);
      }
      const added = new MemberTable(record(`server-${count}`));
      running.push(added);
      pass(10_000 + random.float() * (count % 200 < 100 ? 60_000 : 86_400_000));
      added.setSelf({ clusterId: 'c' });
      for (const table of running) expect(table.aliveIds(), `seed ${TEST_SEED}`).toEqual(running.map(({ self }) => self.id).sort());
    }
    for (let hour = 0; hour < 73; hour++) pass(3_600_000);
    expect(running.map((table) => table.members(nowMs).length)).toEqual([4, 4, 4, 4]);
  });

  it('leave several failed servers with one name, all of which force-leave reaches', () => {
    const table = new MemberTable(record('a'));
    for (const id of ['b', 'c']) {
      exchange(new MemberTable(record(id, { name: 'reused' })), table);
      table.updateStatuses(10_000);
    }
    table.forceLeave('reused');
    expect(table.addresses()).toEqual([]);
  });
});

describe('a server that was forced to leave while it was cut off', () => {
  it('is alive again without a restart', () => {
    const [other, cutOff] = [new MemberTable(record('a')), new MemberTable(record('b'))];
    exchange(cutOff, other);
    other.updateStatuses(10_000);
    other.forceLeave('b');
    exchange(cutOff, other);
    exchange(cutOff, other);
    expect(other.aliveIds()).toEqual(['a', 'b']);
  });
});

describe('a forced leave that another server reports', () => {
  it('counts only once the heartbeats have stopped here too', () => {
    const [leader, follower, cutOff] = [new MemberTable(record('a')), new MemberTable(record('b')), new MemberTable(record('c'))];
    exchange(follower, leader);
    exchange(follower, cutOff);
    cutOff.updateStatuses(10_000);
    cutOff.forceLeave('b');
    const statuses = [0, 10_000].map((nowMs) => {
      leader.updateStatuses(nowMs);
      leader.receive(cutOff.heartbeat(), nowMs);
      leader.updateStatuses(nowMs);
      return leader.members(nowMs).find(({ id }) => id === 'b')?.status;
    });
    expect(statuses).toEqual(['alive', 'left']);
  });
});
