import { seededRandom, silentLogger, silentMetrics } from '@lictor/base';
import { FakeClock } from '@lictor/base/testing';
import { allowAll, type Authorizer } from '@lictor/mesh/internal';
import { type AutopilotState, METHODS, type RaftConfiguration } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import { assessmentAfter, observe } from '../../autopilot/testing/observation.ts';
import { toState } from '../../autopilot/track.ts';
import type { Consensus } from '../../consensus/types.ts';
import { createScriptedConsensus } from '../../testing/consensus.ts';
import { enforceAclRule } from '../method.ts';
import type { AsyncReadContext } from '../types.ts';
import { type AutopilotOperations, createOperatorRaftAsyncReads, createOperatorRaftWrites } from './operator.ts';

const denied: Authorizer = { ...allowAll, accessorId: 'x', allows: (_resource, _segment, access) => access === 'read' };

function setUp(configuration: RaftConfiguration['Servers'] = observe({ a: { role: 'leader' }, b: {}, c: { role: 'non-voter' } }).raft) {
  const calls: string[] = [];
  const removed: string[] = [];
  const consensus: Consensus = {
    ...createScriptedConsensus(),
    configuration: () => ({ Servers: configuration, Index: 0 }),
    removeServer: async (id) => void calls.push(`remove ${id}`),
    transferLeadership: async (id) => void calls.push(`transfer ${id ?? 'any'}`),
  };
  const state: AutopilotState = toState(
    assessmentAfter([observe({ a: { role: 'leader' }, b: { stats: { lastLogIndex: 40 } }, c: { status: null } })]).tracked,
  );
  const autopilot: AutopilotOperations = {
    state: () => state,
    noteRemoved: (id) => void removed.push(id),
  };
  const writes = createOperatorRaftWrites(consensus, autopilot);
  const asyncReads = createOperatorRaftAsyncReads(consensus, autopilot);
  const context = (authorizer: Authorizer): AsyncReadContext => ({
    options: {},
    noteFiltered: () => undefined,
    authorizer,
    authorizerOf: async () => authorizer,
    datacenter: 'dc1',
    clock: new FakeClock(),
    random: seededRandom(1),
    logger: silentLogger,
    metrics: silentMetrics,
    reader: () => {
      throw new Error('not needed');
    },
    propose: () => Promise.reject(new Error('not needed')),
  });
  return {
    calls,
    removed,
    remove: async (request: { id?: string; address?: string }, authorizer = allowAll) => {
      enforceAclRule(METHODS['Operator.RaftRemovePeer'].acl, request, { authorizer });
      return writes['Operator.RaftRemovePeer'](request, context(authorizer));
    },
    transfer: async (id: string, authorizer = allowAll) => {
      enforceAclRule(METHODS['Operator.RaftTransferLeader'].acl, { id }, { authorizer });
      return writes['Operator.RaftTransferLeader']({ id }, context(authorizer));
    },
    configuration: async () => (await asyncReads['Operator.RaftGetConfiguration']()).value.Servers,
  };
}

describe('Operator.RaftRemovePeer', () => {
  it('removes a server by id or address, and tells autopilot not to add it again at once', async () => {
    const { remove, calls, removed } = setUp();
    await remove({ id: 'b' });
    await remove({ address: 'c:1' });
    expect(calls).toEqual(['remove b', 'remove c']);
    expect(removed).toEqual(['b', 'c']);
  });

  it('fails for unknown servers with Consul’s message', async () => {
    const { remove, calls } = setUp();
    await expect(remove({ id: 'nope' })).rejects.toThrow('id "nope" was not found in the Raft configuration');
    await expect(remove({ address: '1.1.1.1:1' })).rejects.toThrow('address "1.1.1.1:1" was not found in the Raft configuration');
    expect(calls).toEqual([]);
  });

  it('requires operator:write', async () => {
    const { remove, calls } = setUp();
    await expect(remove({ id: 'b' }, denied)).rejects.toThrow("lacks permission 'operator:write'");
    expect(calls).toEqual([]);
  });
});

describe('Operator.RaftTransferLeader', () => {
  it('transfers leadership to the given server or to any', async () => {
    const { transfer, calls } = setUp();
    await transfer('b');
    await transfer('');
    expect(calls).toEqual(['transfer b', 'transfer any']);
  });

  it('fails without a server that can take over', async () => {
    const { transfer, calls } = setUp();
    await expect(transfer('nope')).rejects.toThrow('Could not find address for server id nope');
    await expect(transfer('a')).rejects.toThrow('cannot transfer leadership to itself');
    await expect(transfer('c')).rejects.toThrow('which has no vote');
    await expect(setUp(observe({ a: { role: 'leader' } }).raft).transfer('')).rejects.toThrow('cannot find peer');
    expect(calls).toEqual([]);
  });

  it('requires operator:write', async () => {
    await expect(setUp().transfer('b', denied)).rejects.toThrow("lacks permission 'operator:write'");
  });
});

describe('Operator.RaftGetConfiguration', () => {
  it('adds autopilot’s data where Raft has none, and marks unknown servers', async () => {
    const [a, b, c] = await setUp().configuration();
    expect(a).toMatchObject({ Node: 'node-a', Leader: true, ProtocolVersion: '3' });
    expect(b).toMatchObject({ Node: 'node-b', LastIndex: 40 });
    expect(c).toMatchObject({ Node: '(unknown)', ProtocolVersion: 'unknown', Voter: false });
  });
});
