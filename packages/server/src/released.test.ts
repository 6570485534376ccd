import { seededRandom, silentLogger, silentMetrics } from '@lictor/base';
import { systemRandom } from '@lictor/base/system';
import { FakeClock, freePorts, SteadyClock } from '@lictor/base/testing';
import { allowAll } from '@lictor/mesh/internal';
import { until } from '@lictor/test-kit';
import { describe, expect, it, onTestFinished } from 'vitest';
import { DEFAULT_ACL_CONFIG } from './acl/config.ts';
import type { NodeMember } from './cluster/directory.ts';
import { createServer, createServerConfig, poolOfNodes } from './released.ts';

describe('a directory of nodes, as programs gave it to a server before there were pools', () => {
  it('is read as a pool with its members and changes', () => {
    const server: NodeMember = {
      id: 'b7954a44-6b47-d167-ce15-bd81dcdc2d54',
      name: 's1',
      datacenter: 'dc1',
      address: '::2',
      version: '1.21.0',
      status: 'alive',
      server: { rpcPort: 8300, grpcPort: 0, grpcTlsPort: 8503 },
    };
    const removed: (string | undefined)[] = [];
    const pool = poolOfNodes({
      members: () => [server, { ...server, name: 'c1', status: 'failed', server: null }],
      onChange: (listener) => {
        listener('gone');
        return () => undefined;
      },
    });
    pool.onChange((name) => removed.push(name));
    expect(removed).toEqual(['gone']);
    expect(pool.members()).toMatchObject([
      {
        id: server.id,
        name: 's1',
        address: '[::2]:0',
        status: 'alive',
        tags: { role: 'consul', dc: 'dc1', build: '1.21.0:', port: '8300' },
      },
      { name: 'c1', status: 'failed', tags: { role: 'node' } },
    ]);
  });
});

describe('createServerConfig', () => {
  it('makes servers that expect each other form one cluster', async () => {
    const ports = await freePorts(3);
    const candidates = { addresses: () => ports.map((port) => `127.0.0.1:${port}`), onChange: () => () => undefined };
    const deps = { clock: new SteadyClock(), random: systemRandom, logger: silentLogger, metrics: silentMetrics, candidates };
    const timing = { serverHeartbeatIntervalMs: 100, raftTiming: { heartbeatMs: 40, electionTimeoutMs: 400, leaseMs: 200 } };
    const servers = ports.map((rpcPort) => {
      const network = { rpcHost: '127.0.0.1', rpcPort, bootstrapExpect: 3, tls: null };
      const server = createServer(createServerConfig({ nodeName: `s${rpcPort}`, nodeId: `n${rpcPort}`, network, ...timing }), deps);
      onTestFinished(() => server.stop());
      return server;
    });
    await Promise.all(servers.map((server) => server.start()));
    await until(() => servers.every(({ consensus }) => consensus.leaderAddress !== ''));
    // A server that joins hears from the leader before it has the entry with the membership.
    await expect.poll(() => servers.map(({ consensus }) => consensus.configuration().Servers.length)).toEqual([3, 3, 3]);
  });

  it('takes the interval of heartbeats under its first name, too', () => {
    expect(createServerConfig({ greetEveryMs: 50 }).serverHeartbeatIntervalMs).toBe(50);
    expect(createServerConfig({ greetEveryMs: 50, serverHeartbeatIntervalMs: 70 }).serverHeartbeatIntervalMs).toBe(70);
  });
});

describe('the former option `resolveToken`', () => {
  it.each([
    ['decides without ACLs', {}, {}, 'rejected'],
    ['gives way to the ACL system', { acl: DEFAULT_ACL_CONFIG }, {}, 'fulfilled'],
    ['gives way to `tokens`', {}, { tokens: { resolve: () => allowAll } }, 'fulfilled'],
  ])('%s', async (_title, overrides, deps, status) => {
    // Programs for earlier releases build their settings without the later options.
    const { requestLimits: _limits, featureLevel: _level, ...settings } = createServerConfig({ nodeId: 'n1', ...overrides });
    const ports = { clock: new FakeClock(), random: seededRandom(1), logger: silentLogger, metrics: silentMetrics };
    const server = createServer(settings, { ...ports, ...deps, resolveToken: () => ({ ...allowAll, allows: () => false }) });
    onTestFinished(() => server.stop());
    await server.start();
    expect(await Promise.allSettled([server.port.call('KVS.Get', { key: 'a' })])).toMatchObject([{ status }]);
  });
});
