import { setImmediate } from 'node:timers/promises';
import { afterEach, describe, expect, it } from 'vitest';
import type { NodeStatus } from './options.ts';
import { Cluster } from './testing/cluster.ts';

const IDS = ['a', 'b', 'c'];
const running: Cluster[] = [];

afterEach(async () => {
  for (const cluster of running.splice(0)) await cluster.stop();
});

async function start(ids: readonly string[] = IDS): Promise<Cluster> {
  const cluster = await Cluster.start(ids);
  running.push(cluster);
  return cluster;
}

function gate(): { readonly opened: Promise<void>; readonly open: () => void } {
  const { promise, resolve } = Promise.withResolvers<void>();
  return { opened: promise, open: resolve };
}

describe('a sole voter', () => {
  it('leads and answers reads before any time has passed', async () => {
    const cluster = await start(['a']);
    await setImmediate();
    const node = cluster.node('a');
    expect(node.status().role).toBe('leader');
    expect(node.canAnswerReads()).toBe(true);
    const { result } = await node.propose(Buffer.from('x'));
    expect([result, cluster.clock.monotonic()]).toEqual([1, 0]);
  });

  it('keeps its lease without other servers', async () => {
    const cluster = await start(['a']);
    await setImmediate();
    await cluster.clock.advance(60_000);
    expect(cluster.node('a').canAnswerReads()).toBe(true);
  });

  it('that was one of several leads only after a change has made it the sole one', async () => {
    const cluster = await start(['a', 'b']);
    await setImmediate();
    expect(cluster.leaders()).toEqual([]);
    const leader = await cluster.leader();
    const other = leader === 'a' ? 'b' : 'a';
    await cluster.during(cluster.node(leader).changeMembership([{ id: other, to: 'none' }]));
    await cluster.kill(leader);
    await cluster.startNode(leader);
    await setImmediate();
    expect(cluster.leaders()).toEqual([leader]);
  });
});

describe('a read that is answered at once (thesis 6.4.1)', () => {
  it('is possible only for a leader with a lease', async () => {
    const cluster = await start();
    const leader = await cluster.leader();
    await cluster.during(cluster.propose(leader, 'x'));
    await cluster.until(() => cluster.node(leader).canAnswerReads(), 'the lease begins');
    for (const id of IDS) expect(cluster.node(id).canAnswerReads()).toBe(id === leader);
    cluster.network.cut(leader);
    await cluster.clock.advance(160);
    expect(cluster.node(leader).status().role).toBe('leader');
    expect(cluster.node(leader).canAnswerReads()).toBe(false);
  });

  it('waits until every write that former leaders may have acknowledged is applied', async () => {
    const cluster = await start(['a']);
    await setImmediate();
    await cluster.node('a').propose(Buffer.from('acknowledged'));
    await cluster.kill('a');
    const { opened, open } = gate();
    await cluster.startNode('a', (machine) => {
      machine.gate = opened;
    });
    await setImmediate();
    const { machine } = cluster.member('a');
    expect(cluster.node('a').status()).toMatchObject({ role: 'leader', committed: 4, applied: 2 });
    expect(cluster.node('a').canAnswerReads()).toBe(false);
    open();
    await setImmediate();
    expect(cluster.node('a').canAnswerReads()).toBe(true);
    expect(machine.commands).toEqual(['acknowledged']);
  });

  it('ends with a leadership transfer, with the loss of leadership, and with a stop', async () => {
    const cluster = await start();
    const leader = await cluster.leader();
    await cluster.until(() => cluster.node(leader).canAnswerReads(), 'the lease begins');
    const target = IDS.find((id) => id !== leader) ?? '';
    const given = cluster.node(leader).transferLeadership(target);
    expect(cluster.node(leader).canAnswerReads()).toBe(false);
    await cluster.during(given);
    await cluster.until(() => cluster.node(target).canAnswerReads(), 'the new leader has a lease');
    expect(cluster.node(leader).canAnswerReads()).toBe(false);
    const node = cluster.node(target);
    await cluster.kill(target);
    expect(node.canAnswerReads()).toBe(false);
  });

  it('stays impossible for the term after the transfer target was told to campaign and did not', async () => {
    const cluster = await start();
    const leader = await cluster.leader();
    await cluster.until(() => cluster.node(leader).canAnswerReads(), 'the lease begins');
    const target = IDS.find((id) => id !== leader) ?? '';
    cluster.network.cut(target);
    const given = cluster.node(leader).transferLeadership(target);
    await expect(cluster.during(given)).rejects.toMatchObject({ code: 'transferring' });
    cluster.network.heal();
    await cluster.clock.advance(1000);
    expect(cluster.node(leader).status().role).toBe('leader');
    expect(cluster.node(leader).canAnswerReads()).toBe(false);
    await cluster.during(cluster.node(leader).read());
  });
});

describe('a read that begins before any entry of the term is committed', () => {
  it.each(['lease', 'quorum'] as const)('by %s, is answered at that commit, without waiting for a heartbeat', async (by) => {
    const cluster = await start();
    const asked = Promise.withResolvers<{ readonly atMs: number; readonly answered: Promise<number> }>();
    for (const id of IDS) {
      const node = cluster.node(id);
      node.onStatus(({ role, committed }) => {
        if (role !== 'leader' || committed >= 2) return;
        asked.resolve({ atMs: cluster.clock.monotonic(), answered: node.read(by).then(() => cluster.clock.monotonic()) });
      });
    }
    await cluster.leader();
    const { atMs, answered } = await asked.promise;
    expect(await answered).toBe(atMs);
  });
});

describe('reads by quorum', () => {
  it('do not share a round that began before them', async () => {
    const cluster = await start();
    const leader = await cluster.leader();
    const node = cluster.node(leader);
    await cluster.during(Promise.all([node.read('quorum'), node.read('quorum')]));
    cluster.network.cut(leader);
    const outcomes = await cluster.during(Promise.allSettled([node.read('quorum'), node.read('quorum')]));
    expect(outcomes).toMatchObject([{ reason: { code: 'not-leader' } }, { reason: { code: 'not-leader' } }]);
  });

  it('fail when the server stops before their round has begun', async () => {
    const cluster = await start();
    const leader = await cluster.leader();
    const [outcome] = await Promise.allSettled([cluster.node(leader).read('quorum'), cluster.kill(leader)]);
    expect(outcome).toMatchObject({ reason: { code: 'stopped' } });
  });
});

describe('a slow command', () => {
  it('delays only later commands and snapshots', async () => {
    const cluster = await start(['a']);
    await setImmediate();
    const node = cluster.node('a');
    const { machine } = cluster.member('a');
    const { opened, open } = gate();
    machine.gate = opened;
    const long = node.propose(Buffer.from('long'));
    await setImmediate();
    machine.gate = undefined;
    const next = node.propose(Buffer.from('next'));
    const saved = node.snapshot();
    await cluster.clock.advance(1000);
    expect(machine.commands).toEqual(['long']);
    expect(node.status()).toMatchObject({ role: 'leader', applied: 2, committed: 4, snapshotIndex: 0 });
    open();
    expect([(await long).result, (await next).result]).toEqual([1, 2]);
    await saved;
    await cluster.kill('a');
    await cluster.startNode('a');
    const { restoredFrom } = cluster.member('a').machine;
    expect(restoredFrom).toMatchObject({ term: 2, membership: { voters: ['a'] } });
    // The snapshot may contain `next` or not, but its content must match its index, or a command would now be lost or duplicated.
    await setImmediate();
    expect(cluster.member('a').machine.commands).toEqual(['long', 'next']);
    expect(cluster.node('a').status()).toMatchObject({ snapshotIndex: restoredFrom?.index, snapshotTerm: 2, lastTerm: 3 });
  });

  it('stops its server when it rejects, as one that throws does', async () => {
    const cluster = await start(['a']);
    await setImmediate();
    cluster.member('a').machine.gate = Promise.reject(new Error('not total'));
    await expect(cluster.propose('a', 'x')).rejects.toMatchObject({ code: 'outcome-unknown' });
    expect(cluster.member('a').failures).toMatchObject([{ message: 'not total' }]);
  });
});

describe('status listeners', () => {
  it('are called at each change of the membership', async () => {
    const cluster = await start(['a']);
    await setImmediate();
    const heard: NodeStatus['membership'][] = [];
    cluster.node('a').onStatus(({ membership }) => heard.push(membership));
    await cluster.node('a').changeMembership([{ id: 'z', to: 'learner', address: 'z:8300' }]);
    expect(heard).toMatchObject([{ voters: ['a'], learners: ['z'], addresses: { z: 'z:8300' } }]);
  });
});
