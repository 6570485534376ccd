import { DEFAULT_AUTOPILOT, type Member } from '@lictor/protocol/internal';
import { until } from '@lictor/test-kit';
import { describe, it } from 'vitest';
import { TestCluster } from '../testing/cluster.ts';
import { type MemberPool, poolOfServers } from './directory.ts';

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
