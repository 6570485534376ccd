import { createServer } from 'node:net';
import { silentLogger } from '@lictor/base';
import { systemClock } from '@lictor/base/system';
import { createTestConfig } from '@lictor/config/internal/testing';
import { describe, expect, it } from 'vitest';
import { testMember, testPool } from '../testing/pool.ts';
import { AgentMembership } from './membership.ts';

const config = createTestConfig({ nodeName: 'obs' });
const deps = { config: () => config, clock: systemClock, logger: silentLogger, buildTag: '1.21.0dev:', pools: {} };
const membership = new AgentMembership(deps);

describe('membership without gossip', () => {
  it('shows this server as Serf does, on the LAN and on the WAN', () => {
    const [lan] = membership.members(false);
    expect(lan).toEqual({
      Name: 'obs',
      Addr: '127.0.0.1',
      Port: 8301,
      Tags: {
        acls: '0',
        build: '1.21.0dev:',
        dc: 'dc1',
        ft_fs: '1',
        ft_si: '1',
        grpc_port: '8502',
        grpc_tls_port: '8503',
        id: 'b7954a44-6b47-d167-ce15-bd81dcdc2d54',
        port: '8300',
        raft_vsn: '3',
        role: 'consul',
        segment: '',
        vsn: '2',
        vsn_max: '3',
        vsn_min: '2',
        wan_join_port: '8302',
      },
      Status: 1,
      ProtocolMin: 1,
      ProtocolMax: 5,
      ProtocolCur: 2,
      DelegateMin: 2,
      DelegateMax: 5,
      DelegateCur: 4,
    });
    const [wan] = membership.members(true);
    expect(wan).toMatchObject({ Name: 'obs.dc1', Port: 8302 });
    expect(wan?.Tags).not.toHaveProperty('wan_join_port');
  });

  it('shows the port 0 when gossip is switched off', () => {
    const silent = new AgentMembership({ ...deps, config: () => ({ ...config, ports: { ...config.ports, serfLan: -1, serfWan: -1 } }) });
    expect([...silent.members(false), ...silent.members(true)].map(({ Port }) => Port)).toEqual([0, 0]);
  });

  it('has no other member', async () => {
    await expect(membership.forceLeave('nope', { prune: false, wan: false })).rejects.toThrow("agent: No node found with name 'nope'");
    await membership.forceLeave('obs', { prune: false, wan: false });
  });

  it('allows the agent to join itself, and explains why it cannot join others', async () => {
    await membership.join('127.0.0.1', false);
    const server = createServer((socket) => socket.on('error', () => undefined));
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const address = server.address();
    const port = typeof address === 'object' && address !== null ? address.port : 0;
    await expect(membership.join(`127.0.0.1:${port}`, false)).rejects.toThrow(
      'it answers, but this agent runs by itself and cannot join others',
    );
    await new Promise((resolve) => server.close(resolve));
    await expect(membership.join(`127.0.0.1:${port}`, false)).rejects.toMatchObject({
      httpStatus: 500,
      message: `1 error occurred:\n\t* Failed to join 127.0.0.1:${port}: dial tcp 127.0.0.1:${port}: connect: connection refused\n\n`,
    });
  });
});

describe('membership of a pool', () => {
  const members = [
    testMember({ name: 'obs', tags: { role: 'consul' } }),
    testMember({ name: 'gone', address: '[::2]:8301', status: 'failed' }),
  ];
  const left: string[] = [];
  const pool = testPool({
    members: () => members,
    join: ([address = '']) =>
      Promise.resolve(
        address.endsWith(':1') ? { joined: 0, failures: [{ address, error: new Error('wrong datacenter') }] } : { joined: 1, failures: [] },
      ),
    forceLeave: (name) => void left.push(name),
    coordinate: () => ({ vec: [0.1], error: 0.2, adjustment: 0, height: 0.001 }),
    stats: () => ({ members: 9, failed: 9, left: 9, health_score: 2, event_time: 5, encrypted: 1 }),
  });
  const pooled = new AgentMembership({
    config: () => createTestConfig({ nodeName: 'obs' }),
    clock: systemClock,
    logger: silentLogger,
    buildTag: '1.21.0:',
    pools: { lan: pool },
  });

  it('has the members of the pool', () => {
    expect(pooled.members(false)).toMatchObject([
      { Name: 'obs', Addr: '127.0.0.1', Port: 8301, Status: 1 },
      { Name: 'gone', Addr: '::2', Status: 4, Tags: { role: 'node' } },
    ]);
    expect(pooled.members(true)).toMatchObject([{ Name: 'obs.dc1' }]);
  });

  it('has the pool’s coordinate and counters, and zero for unknown ones', () => {
    expect(pooled.coordinate()).toEqual({ Vec: [0.1], Error: 0.2, Adjustment: 0, Height: 0.001 });
    expect(pooled.stats(false)).toMatchObject({ members: 2, failed: 1, left: 0, health_score: 2, event_time: 5, query_queue: 0 });
    expect(pooled.stats(true)).toMatchObject({ members: 1, failed: 0, event_time: 1, coordinate_resets: 0 });
  });

  it('changes with join and force-leave', async () => {
    await pooled.join('127.0.0.9', false);
    await expect(pooled.join('127.0.0.1:1', false)).rejects.toThrow(/^1 error occurred:\n\t\* Failed to join 127.0.0.1:1: dial tcp/);
    await pooled.forceLeave('GONE', { prune: false, wan: false });
    expect(left).toEqual(['gone']);
    await expect(pooled.forceLeave('nope', { prune: false, wan: false })).rejects.toThrow("agent: No node found with name 'nope'");
  });

  it('removes a server from both pools, or from the WAN pool alone', async () => {
    const removed: string[] = [];
    const poolOf = (label: string, ...names: readonly string[]) =>
      testPool({
        members: () => names.map((name) => testMember({ name })),
        forceLeave: (name, { prune }) => void removed.push(`${label} ${name} ${prune}`),
      });
    const both = new AgentMembership({
      config: () => createTestConfig({ nodeName: 'obs' }),
      clock: systemClock,
      logger: silentLogger,
      buildTag: '1.21.0:',
      pools: { lan: poolOf('lan', 's2'), wan: poolOf('wan', 's2.dc1', 'other.dc2') },
    });
    await both.forceLeave('s2', { prune: true, wan: false });
    await both.forceLeave('other.dc2', { prune: false, wan: true });
    expect(removed).toEqual(['lan s2 true', 'wan s2.dc1 true', 'wan other.dc2 false']);
    await expect(both.forceLeave('s2', { prune: false, wan: true })).rejects.toThrow("agent: No node found with name 's2'");
  });

  it('has no WAN pool on a client', async () => {
    const client = new AgentMembership({
      config: () => createTestConfig({ nodeName: 'c', server: false }),
      clock: systemClock,
      logger: silentLogger,
      buildTag: '1.21.0:',
      pools: { lan: pool },
    });
    expect(client.members(true)).toEqual([]);
    await expect(client.join('127.0.0.1', true)).rejects.toThrow('Must be a server to join WAN cluster');
    await expect(client.forceLeave('s2.dc1', { prune: false, wan: true })).rejects.toThrow('Must be a server to force-leave a node');
  });
});
