import { silentLogger } from '@lictor/base';
import { FakeClock } from '@lictor/base/testing';
import { DEFAULT_AUTOPILOT, type Member } from '@lictor/protocol/internal';
import { until } from '@lictor/test-kit';
import { describe, it } from 'vitest';
import { createServerConfig } from '../config.ts';
import { TestCluster } from '../testing/cluster.ts';
import { type MemberPool, poolOfServers } from './directory.ts';
import { ServerDiscovery } from './discovery.ts';
import { followForcedLeaves } from './forced-leaves.ts';
import type { MemberRecord } from './member-table.ts';
import { selfRecord } from './self.ts';

describe('a dead server that autopilot may not remove', () => {
  it.concurrent.for(['force-leave', 'force-leave -prune'])('leaves Raft after %s', async (command, { expect, onTestFinished }) => {
    let members: readonly Member[] = [];
    const listeners = new Set<(removed?: string) => void>();
    const pool: MemberPool = {
      members: () => members,
      onChange: (listener) => {
        listeners.add(listener);
        return () => void listeners.delete(listener);
      },
    };
    const cluster = new TestCluster({ connectEnabled: false, autopilot: { ...DEFAULT_AUTOPILOT, MinQuorum: 3 } }, {}, { pool });
    onTestFinished(() => cluster.stopAll());
    for (const name of ['a', 'b', 'c']) await cluster.add(name);
    await cluster.leader();
    await cluster.stop('c');
    const { directory, consensus } = (await cluster.leader()).server;

    const isPruned = command.endsWith('-prune');
    members = poolOfServers(directory)
      .members()
      .map((member): Member => (member.name === 'c' ? { ...member, status: 'left' } : member));
    if (isPruned) members = members.filter(({ name }) => name !== 'c');
    for (const listener of listeners) listener(isPruned ? 'c' : undefined);

    await until(() => consensus.configuration().Servers.length < 3);
    expect(consensus.configuration().Servers.map(({ Node }) => Node)).toEqual(['a', 'b']);
  });
});

describe('a server that has left and started again', () => {
  it('stays a member when another server reports it before gossip does', async ({ expect }) => {
    const clock = new FakeClock();
    const record = (name: string, fields: Partial<MemberRecord> = {}): MemberRecord => ({
      ...selfRecord(createServerConfig({ nodeId: name, nodeName: name }), clock),
      ...fields,
    });
    const onChange = () => (): void => undefined;
    const transport = { exchange: () => Promise.reject(new Error('this server only answers')) };
    const candidates = { addresses: () => [], onChange };
    const discovery = new ServerDiscovery(record('a'), { clock, logger: silentLogger, transport, candidates });
    discovery.answer({ from: record('c', { hasLeft: true }), known: [], alive: ['c'] });
    const outdated = poolOfServers(discovery).members();
    followForcedLeaves({ members: () => outdated, onChange }, discovery);

    await clock.advance(60_000);
    const restarted = record('c');
    discovery.answer({ from: record('b'), known: [restarted], alive: ['b', 'c'] });
    expect(discovery.answer({ from: restarted, known: [], alive: ['c'] }).alive).toEqual(['a', 'b', 'c']);
  });
});
