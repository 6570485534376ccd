import { setImmediate as nextTurn } from 'node:timers/promises';
import { afterEach, describe, expect, it } from 'vitest';
import { Lag, MAX_LAG_ENTRIES } from './lag.ts';
import type { NodeOptions } from './options.ts';
import { Cluster } from './testing/cluster.ts';

const IDS = ['a', 'b', 'c'];
/** No snapshot becomes due by itself. */
const LIMITS = { snapshotEntries: 50, snapshotIntervalMs: Infinity, trailingEntries: 10 };
let cluster: Cluster;

/** Starts a cluster and kills one follower. */
async function startWithOutage(options: Partial<NodeOptions> = {}): Promise<{ leader: string; slow: string }> {
  cluster = await Cluster.start(IDS, { ...LIMITS, ...options });
  const leader = await cluster.leader();
  await write(leader, 1);
  await untilCurrent(leader);
  const slow = IDS.find((id) => id !== leader) ?? '';
  await cluster.kill(slow);
  return { leader, slow };
}

async function write(leader: string, count: number, command = 'c'): Promise<void> {
  await cluster.during(Promise.all(Array.from({ length: count }, () => cluster.propose(leader, command))));
}

function untilCurrent(leader: string): Promise<void> {
  return cluster.untilAllHave(cluster.member(leader).machine.commands);
}

describe('a follower that returns', () => {
  afterEach(() => cluster.stop());

  it.each([
    ['a new snapshot when that costs less than the entries that it lacks', { missed: 200, cost: 100, command: 'c' }, 1],
    ['the log when the state has too many rows', { missed: 200, cost: 300, command: 'c' }, 0],
    ['the log when the state may have too many bytes', { missed: 200, cost: 100, command: 'c'.repeat(2000) }, 0],
    ['the log when it lacks few entries', { missed: 40, cost: 0, command: 'c' }, 0],
  ])('gets %s', async (_name, { missed, cost, command }, snapshots) => {
    const { leader, slow } = await startWithOutage();
    cluster.member(leader).machine.cost = cost;
    await write(leader, missed, command);
    await cluster.startNode(slow);
    await untilCurrent(leader);
    expect(cluster.network.snapshotsSent).toBe(snapshots);
  });

  it.each([false, true])('gets a new snapshot when its entries have left the memory, with an older snapshot: %s', async (hasOlder) => {
    const { leader, slow } = await startWithOutage({ snapshotEntries: Infinity, trailingBytes: 40_000 });
    if (hasOlder) await cluster.node(leader).snapshot();
    await cluster.until(
      () =>
        cluster
          .node(leader)
          .status()
          .peers.some(({ lastContactMs }) => lastContactMs > 5000),
      'the follower is missed',
    );
    for (let round = 0; round < 40; round++) await write(leader, 1, 'c'.repeat(2000));
    const { firstIndex, lastIndex } = cluster.node(leader).status();
    expect(lastIndex - firstIndex).toBeLessThan(8);
    await cluster.startNode(slow);
    await untilCurrent(leader);
    expect(cluster.network.snapshotsSent).toBe(1);
  });

  it.each(['damaged', 'deleted'])('gets a new snapshot when the leader’s file was %s', async (fate) => {
    const { leader, slow } = await startWithOutage();
    for (let round = 0; round < 2; round++) {
      await write(leader, 20);
      await cluster.during(cluster.node(leader).snapshot());
    }
    const { files } = cluster.member(leader);
    if (fate === 'damaged') files.flip([...files.files.keys()].sort().at(-1) ?? '', 200);
    else files.files.clear();
    await cluster.startNode(slow);
    await untilCurrent(leader);
    expect(cluster.member(slow).machine.commands).toHaveLength(41);
  });

  it('gets the log when the leader has heard from it a moment ago', async () => {
    const { leader, slow } = await startWithOutage({ snapshotEntries: Infinity, trailingBytes: 40_000 });
    for (let round = 0; round < 2; round++) await write(leader, 20, 'c'.repeat(2000));
    await cluster.startNode(slow);
    await untilCurrent(leader);
    expect(cluster.network.snapshotsSent).toBe(0);
  });

  it('gets a new snapshot instead of an old one with a long log', async () => {
    const { leader, slow } = await startWithOutage();
    await write(leader, 100);
    await cluster.node(leader).snapshot();
    await write(leader, 200);
    cluster.member(leader).machine.cost = 100;
    await cluster.startNode(slow);
    await untilCurrent(leader);
    expect(cluster.member(slow).machine.restoredFrom?.index).toBe(cluster.node(leader).status().applied);
  });

  it('gets the log when the leader cannot write a snapshot', async () => {
    const { leader, slow } = await startWithOutage();
    await write(leader, 200);
    cluster.member(leader).machine.cost = 0;
    cluster.member(leader).files.failure = new Error('ENOSPC: no space left on device');
    await cluster.startNode(slow);
    await untilCurrent(leader);
    expect(cluster.network.snapshotsSent).toBe(0);
  });

  it('gets entries although a few large ones that were lost have filled its window', async () => {
    const { leader, slow } = await startWithOutage({ maxInflightBytes: 1000 });
    await write(leader, 3, 'c'.repeat(2000));
    await cluster.startNode(slow);
    await untilCurrent(leader);
    expect(cluster.member(slow).machine.commands).toHaveLength(4);
  });

  it.each([0, 200])('and lacks %i entries is catching up from its start, and current before the next heartbeat', async (missed) => {
    const { leader, slow } = await startWithOutage();
    await write(leader, missed);
    const held: (() => void)[] = [];
    const { carry } = cluster.network;
    cluster.network.carry = (_message, deliver) => void held.push(deliver);
    const node = await cluster.startNode(slow);
    await cluster.clock.advance(0);
    expect(node.isCatchingUp).toBe(true);
    cluster.network.carry = carry;
    for (const deliver of held) deliver();
    while (node.isCatchingUp) await nextTurn();
    expect(cluster.member(slow).machine.commands).toHaveLength(missed + 1);
  });

  it('asks an idle leader again when its first request was lost', async () => {
    const { slow } = await startWithOutage();
    cluster.network.cut(slow);
    const node = await cluster.startNode(slow);
    await cluster.clock.advance(100);
    expect(node.isCatchingUp).toBe(true);
    cluster.network.heal();
    await cluster.until(() => node.status().leader !== undefined && !node.isCatchingUp, 'the follower is current');
  });

  it.each([
    [MAX_LAG_ENTRIES + 100, true],
    [500, false],
  ])('without a restart and lacks %i entries is catching up: %s', async (missed, isCatchingUp) => {
    const { leader, slow } = await startWithOutage();
    const node = await cluster.startNode(slow);
    await cluster.until(() => !node.isCatchingUp, 'the follower is current');
    const gate = Promise.withResolvers<void>();
    cluster.member(slow).machine.gate = gate.promise;
    cluster.network.cut(slow);
    await write(leader, missed);
    cluster.network.heal();
    await cluster.until(() => node.status().committed > missed, 'the follower has the entries');
    expect([node.isCatchingUp, cluster.node(leader).isCatchingUp]).toEqual([isCatchingUp, false]);
    gate.resolve();
    await untilCurrent(leader);
    expect(node.isCatchingUp).toBe(false);
  });
});

describe('the entries that a snapshot has replaced', () => {
  afterEach(() => cluster.stop());

  it('leave the disk in steps between which new entries are written, also after a restart', async () => {
    cluster = await Cluster.start(['a'], LIMITS);
    await write(await cluster.leader(), 5000);
    await cluster.node('a').snapshot();
    await cluster.kill('a');
    const node = await cluster.startNode('a');
    await write(await cluster.leader(), 20);
    const { disk } = cluster.member('a');
    const removeRange = disk.removeRange.bind(disk);
    const storedAtEachStep: number[] = [];
    disk.removeRange = async (from, through) => {
      storedAtEachStep.push(Math.max(...disk.indexes));
      cluster.propose('a', 'meanwhile').catch(() => undefined);
      await nextTurn();
      await removeRange(from, through);
    };
    await node.snapshot();
    await cluster.until(() => disk.indexes.length < 100, 'the log is trimmed');
    expect(new Set(storedAtEachStep).size).toBeGreaterThanOrEqual(5);
  });
});

describe('a server that was far behind', () => {
  it('stays behind until it has applied the index that it lacked, however the leader goes on', () => {
    const lag = new Lag(false);
    lag.learn(20_000, 0);
    lag.learn(21_000, 19_000);
    expect([lag.isBehind(19_000), lag.isBehind(20_000)]).toEqual([true, false]);
  });

  it("does not take a snapshot's index for the leader's after a restart", () => {
    const lag = new Lag(true);
    lag.learn(20_000, 0);
    expect(lag.isBehind(20_000)).toBe(true);
    lag.learnFromLeader(20_100, 20_000);
    expect([lag.isBehind(20_000), lag.isBehind(20_100)]).toEqual([true, false]);
  });
});
