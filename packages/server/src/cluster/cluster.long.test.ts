import * as grpc from '@grpc/grpc-js';
import { silentLogger, silentMetrics } from '@lictor/base';
import { systemClock } from '@lictor/base/system';
import { until } from '@lictor/test-kit';
import { afterEach, describe, expect, it } from 'vitest';
import { AGENT_CALLS, ServerRpcClient } from '../server-rpc/index.ts';
import { type Member, put, TestCluster } from '../testing/cluster.ts';

let cluster = new TestCluster();
afterEach(() => cluster.stopAll());

async function three(): Promise<Member[]> {
  cluster = new TestCluster();
  for (const name of ['a', 'b', 'c']) await cluster.add(name);
  await cluster.leader();
  return [...cluster.members.values()];
}

function read(member: Member, key: string, query = {}) {
  return member.server.port.call('KVS.Get', { key }, { query });
}

describe('three servers', () => {
  it('form one cluster in which each answers writes and reads, with the right consistency and last contact', async () => {
    const members = await three();
    for (const [at, member] of members.entries()) expect((await put(member, `k${at}`)).value).toBe(true);
    for (const member of members) {
      for (const consistency of ['default', 'consistent'] as const) {
        const { value, meta } = await read(member, 'k2', { consistency });
        expect([value?.Key, meta]).toEqual(['k2', expect.objectContaining({ knownLeader: true, lastContactMs: 0, consistency })]);
      }
      const stale = async () => (await read(member, 'k2', { consistency: 'stale' })).meta;
      expect(await stale()).toMatchObject({ knownLeader: true, consistency: 'stale' });
      const contact = async (): Promise<number> => (await stale()).lastContactMs;
      // On a busy machine another server may lead by now.
      if (member === (await cluster.leader())) await expect.poll(async () => (member === (await cluster.leader()) ? contact() : 0)).toBe(0);
      // The last contact counts whole milliseconds, so it is 0 right after a heartbeat.
      else await expect.poll(contact, { interval: 1 }).toBeGreaterThan(0);
    }
    const shown = async (): Promise<unknown> => {
      const { value } = await members[0]!.server.port.call('Operator.RaftGetConfiguration', {});
      const { name } = await cluster.leader();
      return value.Servers.map(({ Node, Voter, Leader }) => [Node, Voter, Leader === (Node === name)]);
    };
    await expect.poll(shown).toEqual(['a', 'b', 'c'].map((name) => [name, true, true]));
  });

  it('show a write on every server to stale reads that carry its index', async () => {
    const members = await three();
    for (let round = 0; round < 20; round++) {
      const { index } = await put(members[round % 3] as Member, 'k', String(round));
      for (const member of members) {
        const { value } = await read(member, 'k', { consistency: 'stale', appliedIndex: index });
        expect(Buffer.from(value?.Value ?? []).toString()).toBe(String(round));
      }
    }
  });

  it('wake a blocking query on a follower after a write through another server', async () => {
    const members = await three();
    const follower = await cluster.follower();
    const { meta } = await read(follower, 'k');
    const waiting = [read(follower, 'k', { minIndex: meta.index }), read(follower, 'k', { minIndex: meta.index, consistency: 'stale' })];
    await put(members.find((member) => member !== follower) as Member, 'k');
    for (const { value } of await Promise.all(waiting)) expect(value?.Key).toBe('k');
  });

  it.each(['default', 'consistent'] as const)(
    'give blocking %s queries of a deposed leader the writes of the next one',
    async (consistency) => {
      await three();
      const deposed = await cluster.leader();
      await put(deposed, 'k', 'old');
      const { meta } = await read(deposed, 'k');
      const query = { minIndex: meta.index, consistency };
      // `direct` answers only in step with the new leader, and never a consistent read. `port` forwards what that refuses.
      const direct = deposed.server.direct.call('KVS.Get', { key: 'k' }, { query }).then(
        ({ value }) => Buffer.from(value?.Value ?? []).toString(),
        ({ code }: { readonly code: string }) => code,
      );
      const answered = read(deposed, 'k', query);
      await until(() => deposed.server.consensus.mayAnswerReads);
      await deposed.server.consensus.transferLeadership();
      await put(await cluster.leader(), 'k', 'new');
      expect(await direct).toBe(consistency === 'default' ? 'new' : 'no-leader');
      expect(Buffer.from((await answered).value?.Value ?? []).toString()).toBe('new');
    },
  );

  it('go on without their leader, and hold calls until the next one is elected', async () => {
    await three();
    const before = await cluster.leader();
    const other = await cluster.follower();
    await put(other, 'before');
    const stopped = cluster.stop(before.name);
    expect((await put(other, 'after')).value).toBe(true);
    await stopped;
    const after = await cluster.leader();
    expect(after.name).not.toBe(before.name);
    expect((await read(other, 'before')).value?.Key).toBe('before');
  });

  it('restore a snapshot on every server when a follower is asked', async () => {
    const members = await three();
    const follower = await cluster.follower();
    await put(follower, 'kept');
    const { value: archive } = await follower.server.port.call('Snapshot.Save', {});
    await put(follower, 'gone');
    const { index } = await follower.server.port.call('Snapshot.Restore', { archive });
    for (const member of members) {
      const { value } = await member.server.port.call(
        'KVS.ListKeys',
        { prefix: '', separator: '' },
        { query: { consistency: 'stale', appliedIndex: index } },
      );
      expect(value).toEqual(['kept']);
    }
    expect((await put(follower, 'later')).index).toBeGreaterThan(index);
  });

  it('elect a new leader and remove the old one when it leaves', async () => {
    const members = await three();
    const leader = await cluster.leader();
    await leader.server.leave();
    await cluster.stop(leader.name);
    const rest = members.filter((member) => member !== leader);
    await until(() => rest[0]!.server.consensus.configuration().Servers.length === 2);
    expect((await put(rest[1] as Member, 'after')).value).toBe(true);
  });

  it('make concurrent changes of the membership one after the other', async () => {
    const members = await three();
    const leader = await cluster.leader();
    const others = members.filter((member) => member !== leader);
    const { consensus } = leader.server;
    await Promise.all(others.map(({ config }) => consensus.setServer(config.nodeId, config.rpcAddress, false)));
    const voters = consensus.configuration().Servers.filter(({ Voter }) => Voter);
    expect(voters.map(({ ID }) => ID)).toEqual([leader.config.nodeId]);
    expect((await put(others[0] as Member, 'k')).value).toBe(true);
  });

  it('accept a fourth server, which gets the whole state', async () => {
    const [first] = await three();
    for (let at = 0; at < 50; at++) await put(first as Member, `k${at}`);
    const { index } = await put(first as Member, 'last');
    const fourth = await cluster.add('d');
    const { value } = await until(() => fourth.server.consensus.appliedIndex >= index).then(() =>
      read(fourth, 'last', { consistency: 'stale' }),
    );
    expect(value?.Key).toBe('last');
    const servers = (await cluster.leader()).server.consensus.configuration().Servers;
    expect(servers.find(({ Node }) => Node === 'd')).toMatchObject({ Voter: false });
  });

  it('fail a call after rpc_hold_timeout when there is no quorum', async () => {
    cluster = new TestCluster({ rpcHoldMs: 300 });
    for (const name of ['a', 'b', 'c']) await cluster.add(name);
    const leader = await cluster.leader();
    const [one, two] = [...cluster.members.values()].filter((member) => member !== leader) as [Member, Member];
    await Promise.all([cluster.stop(leader.name), cluster.stop(two.name)]);
    await until(() => one.server.consensus.leaderId === '');
    await expect(put(one, 'k')).rejects.toMatchObject({ code: 'no-leader', message: 'No cluster leader' });
    expect((await read(one, 'k', { consistency: 'stale' })).meta).toMatchObject({ knownLeader: false });
  });
});

describe('client agents', () => {
  it('are answered by a follower, which forwards their calls to the leader but refuses those of other servers', async () => {
    await three();
    const leader = await cluster.leader();
    const follower = await cluster.follower();
    await put(leader, 'k');
    const deps = { clock: systemClock, logger: silentLogger, metrics: silentMetrics };
    const credentials = () => grpc.credentials.createInsecure();
    const agent = new ServerRpcClient({ calls: AGENT_CALLS, credentials }, deps);
    const peer = new ServerRpcClient({ credentials }, deps);
    const { rpcAddress } = follower.config;
    const query = { consistency: 'consistent' } as const;
    expect(await agent.call(rpcAddress, 'KVS.Get', { key: 'k' }, { query })).toMatchObject({
      value: { Key: 'k' },
      meta: query,
    });
    await expect(peer.call(rpcAddress, 'KVS.Get', { key: 'k' }, { query })).rejects.toMatchObject({ code: 'no-leader' });
    agent.close();
    peer.close();
  });
});
