import { silentMetrics } from '@lictor/base';
import { parseConfigEntry } from '@lictor/mesh/internal';
import type { Member } from '@lictor/protocol/internal';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { parseRaftStats } from '../autopilot/probes.ts';
import type { TrackedServer } from '../autopilot/types.ts';
import { CATALOG_REGISTER } from '../fsm/commands/catalog.ts';
import { CONFIG_ENTRY_APPLY } from '../fsm/commands/config-entry.ts';
import { SESSION_CREATE } from '../fsm/commands/session.ts';
import { serfHealth } from '../leader/reconcile-catalog.ts';
import { createTestServer, type TestServer } from '../testing/index.ts';
import { ResourceMonitor } from './monitor.ts';

const MIB = 2 ** 20;
const MEMBER: Member = { id: '', name: 'larger-server', address: '10.0.0.1:8301', tags: {}, status: 'failed', protocolVersion: 1 };

let server: TestServer;
let heap: { live: number; garbage: number; collections: number };

beforeEach(async () => {
  heap = { live: 10, garbage: 0, collections: 0 };
  const memory = {
    read: () => [{ kind: 'heap', usedBytes: (heap.live + heap.garbage) * MIB, limitBytes: 100 * MIB } as const],
    trim: () => undefined,
    collect: () => void Object.assign(heap, { garbage: 0, collections: heap.collections + 1 }),
  };
  server = await createTestServer(
    { nodeName: 'one', connectEnabled: false },
    { memory, pool: { members: () => [MEMBER], onChange: () => () => undefined } },
  );
});
afterEach(() => server.stop());

function kv(operation: 'set' | 'delete', Key: string, text = 'value'): Promise<unknown> {
  return server.port.call('KVS.Apply', { operation, entry: { Key, Value: Buffer.from(text), Flags: 0, Session: '', ModifyIndex: 0 } });
}

function register(Node: string, CheckID: string, status: 'passing' | 'critical'): Promise<unknown> {
  const node = { ID: '', Node, Address: '10.0.0.1', Datacenter: 'dc1', TaggedAddresses: null, Meta: null };
  const body = { node, skipNodeUpdate: false, checks: [{ ...serfHealth(Node, status), CheckID }] };
  return server.consensus.propose({ type: CATALOG_REGISTER, version: 1, timeMs: 0, body });
}

async function levelAt(live: number, garbage = 0): Promise<string | undefined> {
  Object.assign(heap, { live, garbage });
  await server.clock.advance(5000);
  return server.vitals().memory?.level;
}

describe('a server near its memory limit', () => {
  it('does not count garbage, and collects none while there is room', async () => {
    expect([await levelAt(30, 39), heap.collections]).toEqual(['enough', 0]);
    expect([await levelAt(30, 45), await levelAt(30, 65), heap.collections]).toEqual(['enough', 'enough', 2]);
    expect(server.logger.lines.filter(({ message }) => message.includes('memory'))).toEqual([]);
  });

  it('warns, then refuses, and accepts writes again only clearly below the limit', async () => {
    expect(await levelAt(71)).toBe('short');
    await kv('set', 'a');
    expect(await levelAt(80)).toBe('full');
    await expect(kv('set', 'b')).rejects.toMatchObject({
      httpStatus: 429,
      message: expect.stringContaining('server one (80 of 100 MiB of heap) is near its memory limit'),
    });
    expect([await levelAt(76), await levelAt(70, 10), await levelAt(60)]).toEqual(['full', 'short', 'enough']);
    await kv('set', 'b');
    const logged = server.logger.lines.filter(({ message }) => message.startsWith('memory'));
    expect(logged.map(({ level }) => level)).toEqual(['warn', 'error', 'info']);
  });

  it('makes its leader refuse, which has enough itself, unless it is a read replica', async () => {
    await levelAt(90);
    const stats = parseRaftStats(server.consensus.stats());
    let follower = { name: 'follower', stats } as TrackedServer;
    const deps = { ...server, metrics: silentMetrics, consensus: () => expect.unreachable(), measureDisk: undefined, memory: undefined };
    const leader = new ResourceMonitor('leader', { ...deps, others: () => [follower], isMember: () => false });
    const admit = (): void => leader.admit({ type: SESSION_CREATE, version: 1, timeMs: 0, body: {} });
    expect(admit).toThrow('server follower is near its memory limit');
    follower = { ...follower, role: 'non-voter', stats: { ...stats, isReadReplica: true } };
    expect(admit).not.toThrow();
  });

  it('takes a limited number of failing checks, and maintenance beyond that', async () => {
    await register('web', 'alive', 'passing');
    await levelAt(90);
    for (let count = 1; count < 16; count++) await register('web', `failing-${count}`, 'critical');
    await expect(register('web', 'one-more', 'critical')).rejects.toThrow('memory limit');
    await register('web', '_node_maintenance', 'critical');
  });

  it('takes intentions that deny, and no new ones that allow', async () => {
    const write = (Name: string, actions: Record<string, string>): Promise<unknown> => {
      const Sources = Object.entries(actions).map(([source, Action]) => ({ Name: source, Action }));
      const entry = parseConfigEntry({ Kind: 'service-intentions', Name, Sources });
      return server.consensus.propose({ type: CONFIG_ENTRY_APPLY, version: 1, timeMs: 0, body: { entry } });
    };
    await write('db', { web: 'allow' });
    await levelAt(90);
    await expect(write('db', { web: 'allow', api: 'allow' })).rejects.toThrow('memory limit');
    await write('db', { web: 'allow', api: 'deny' });
    await write('cache', { '*': 'deny' });
  });

  it('takes deletions, smaller values, changes of health and new members', async () => {
    await kv('set', 'a');
    await register('web', 'alive', 'passing');
    await levelAt(90);
    await kv('set', 'a', 'less');
    await register('web', 'alive', 'critical');
    await register('larger-server', 'serfHealth', 'passing');
    for (const adding of [
      () => kv('set', 'a', 'much more'),
      () => register('web', 'other', 'passing'),
      () => register('api', 'alive', 'passing'),
      () => register('no-member', 'serfHealth', 'passing'),
      () => register('api', 'alive', 'critical'),
    ])
      await expect(adding()).rejects.toThrow('memory limit');
    await kv('delete', 'a');
  });
});
