import { type LogFields, seededRandom, silentLogger, silentMetrics } from '@lictor/base';
import { FakeClock } from '@lictor/base/testing';
import { allowAll, type Authorizer } from '@lictor/mesh/internal';
import { LictorError, Secret } from '@lictor/protocol/internal';
import { afterEach, describe, expect, it } from 'vitest';
import type { ServerConfig } from '../config.ts';
import type { ServerDeps } from '../server.ts';
import { StateStore } from '../state/store.ts';
import { createScriptedConsensus } from '../testing/consensus.ts';
import { createTestServer, type TestServer } from '../testing/index.ts';
import { Dispatcher } from './dispatcher.ts';

const servers: TestServer[] = [];

async function start(config: Partial<ServerConfig> = {}, deps: Partial<ServerDeps> = {}): Promise<TestServer> {
  const server = await createTestServer(config, deps);
  servers.push(server);
  return server;
}

afterEach(async () => {
  for (const server of servers.splice(0)) await server.stop();
});

function put(server: TestServer, key: string): Promise<{ readonly index: number }> {
  const entry = { Key: key, Value: Buffer.from('v'), Flags: 0, Session: '', ModifyIndex: 0 };
  return server.port.call('KVS.Apply', { operation: 'set', entry });
}

/** Measures how long a call blocks, in ms, by moving the clock in steps of one second. */
async function waitOf(server: TestServer, maxWaitMs: number | undefined): Promise<number> {
  const query = maxWaitMs === undefined ? { minIndex: 1000 } : { minIndex: 1000, maxWaitMs };
  let isAnswered = false;
  const call = server.port.call('KVS.Get', { key: 'a' }, { query }).then(() => {
    isAnswered = true;
  });
  let waitedMs = 0;
  for (; !isAnswered; waitedMs += 1000) await server.clock.advance(1000);
  await call;
  return waitedMs;
}

describe('the blocking time of a query', () => {
  it.each([
    ['300 s by default', undefined, 300_000],
    ['300 s for 0', 0, 300_000],
    ['what was asked', 60_000, 60_000],
    ['600 s at most', 3_600_000, 600_000],
  ])('is %s, plus up to a sixteenth', async (_name, asked, expected) => {
    const server = await start();
    const waits = new Set<number>();
    for (let round = 0; round < 3; round++) waits.add(await waitOf(server, asked));
    for (const waitedMs of waits) {
      expect(waitedMs).toBeGreaterThanOrEqual(expected);
      expect(waitedMs).toBeLessThanOrEqual(expected * (1 + 1 / 16) + 1000);
    }
    expect(waits.size).toBeGreaterThan(1);
  });
});

describe('shared answers', () => {
  /** Allows reading keys that begin with the token. */
  function authorizerOf(token: string): Authorizer {
    const allows = (_resource: string, segment: string): boolean => segment.startsWith(token);
    return { accessorId: token, allows, allowsPrefix: allows, allowsAny: () => true };
  }

  it('never reach a caller with other permissions', async () => {
    const byToken = new Map(['a', 'b'].map((token) => [token, authorizerOf(token)]));
    const resolveToken = (token: Secret): Authorizer => byToken.get(token.reveal()) ?? authorizerOf('');
    const server = await start({}, { tokens: { resolve: resolveToken } });
    for (const key of ['a1', 'b1']) await put(server, key);
    const list = async (token: string, minIndex = 0): Promise<unknown> => {
      const reply = await server.port.call('KVS.List', { prefix: '' }, { token: new Secret(token), query: { minIndex } });
      return [reply.value.map((entry) => entry.Key), reply.meta.resultsFilteredByAcls];
    };
    for (let round = 0; round < 4; round++) {
      expect(await list('a')).toEqual([['a1'], true]);
      expect(await list('b')).toEqual([['b1'], true]);
      expect(await list('')).toEqual([['a1', 'b1'], false]);
      expect(await list('a', 1)).toEqual([['a1'], true]);
    }
  });

  it('are denied with Consul’s message without read permission', async () => {
    const server = await start({}, { tokens: { resolve: () => authorizerOf('x') } });
    await expect(server.port.call('KVS.Get', { key: 'a' })).rejects.toMatchObject({
      code: 'permission-denied',
      message: `Permission denied: token with AccessorID 'x' lacks permission 'key:read' on "a"`,
    });
  });
});

describe('the consistency of a read', () => {
  it('is repeated in the answer’s metadata', async () => {
    const server = await start();
    for (const consistency of ['default', 'consistent', 'stale'] as const) {
      expect((await server.port.call('KVS.Get', { key: 'a' }, { query: { consistency } })).meta.consistency).toBe(consistency);
    }
  });

  it('must be stale when there is no leader, and writes fail then', async () => {
    const server = await start();
    await put(server, 'a');
    await server.consensus.stop();
    for (const consistency of ['default', 'consistent'] as const) {
      const call = server.direct.call('KVS.Get', { key: 'a' }, { query: { consistency } });
      await expect(call).rejects.toMatchObject({ code: 'no-leader', message: 'No cluster leader' });
    }
    const stale = await server.direct.call('KVS.Get', { key: 'a' }, { query: { consistency: 'stale' } });
    expect(stale).toMatchObject({ meta: { knownLeader: false }, value: { Key: 'a' } });
    const write = server.direct.call('KVS.Apply', {
      operation: 'set',
      entry: { Key: 'b', Value: Buffer.from('b'), Flags: 0, Session: '', ModifyIndex: 0 },
    });
    await expect(write).rejects.toMatchObject({ code: 'no-leader' });
  });

  it('includes a wait for the requested index, no longer than the given time', async () => {
    const server = await start();
    const appliedIndex = server.consensus.appliedIndex + 2;
    const waiting = server.port.call('KVS.Get', { key: 'b' }, { query: { appliedIndex } });
    await put(server, 'a');
    await put(server, 'b');
    expect((await waiting).value?.Key).toBe('b');
    const late = server.port.call('KVS.Get', { key: 'b' }, { query: { appliedIndex: 1e6, maxWaitMs: 1000 } });
    const refused = expect(late).rejects.toMatchObject({ code: 'deadline-exceeded' });
    await server.clock.advance(2000);
    await refused;
    const aborter = new AbortController();
    const gone = server.port.call('KVS.Get', { key: 'b' }, { query: { appliedIndex: 1e6 }, signal: aborter.signal });
    aborter.abort();
    await expect(gone).rejects.toMatchObject({ code: 'cancelled' });
  });
});

describe('errors of RPC calls', () => {
  it('are always LictorErrors, and unexpected ones are logged', async () => {
    const resolveToken = (): never => {
      throw new TypeError('a bug');
    };
    const server = await start({}, { tokens: { resolve: resolveToken } });
    await expect(server.port.call('KVS.Get', { key: 'a' })).rejects.toEqual(new LictorError('internal', 'a bug'));
    const logged = server.logger.lines.filter((line) => line.message === 'RPC failed').map((line): LogFields => line.fields);
    expect(logged).toMatchObject([{ method: 'KVS.Get' }]);
  });

  it('name an unknown method', async () => {
    const server = await start();
    const call = server.port.call('Nope.Nope' as 'KVS.Get', { key: 'a' });
    await expect(call).rejects.toMatchObject({ code: 'invalid-argument', message: 'unknown RPC method: Nope.Nope' });
  });

  it('are returned to blocked callers when the server stops', async () => {
    const server = await start();
    const blocked = server.port.call('KVS.Get', { key: 'a' }, { query: { minIndex: 1000 } });
    const refused = expect(blocked).rejects.toMatchObject({ code: 'unavailable' });
    await server.stop();
    servers.length = 0;
    await refused;
    expect(server.clock.pendingTimers).toBe(0);
  });
});

// A deposed leader acknowledged the removal of a session that it did not know. The simulator finds this with seed 131272.
describe('a write on a leader without a valid lease', () => {
  it('waits until leadership is confirmed, and fails when it is not', async () => {
    const consensus = createScriptedConsensus();
    consensus.lead(true);
    const world = Object.assign(consensus, { mayAnswerReads: false, leaseBarrier: (): Promise<void> => Promise.reject(NO_LEADER) });
    let writes = 0;
    const destroy = async (): Promise<{ index: number; value: undefined }> => ({ index: ++writes, value: undefined });
    const endpoints = {
      reads: {},
      asyncReads: {},
      writes: { 'Session.Destroy': destroy },
    };
    const ports = {
      clock: new FakeClock(),
      random: seededRandom(1),
      logger: silentLogger,
      metrics: silentMetrics,
      store: new StateStore(),
    };
    const limits = { datacenter: 'dc1', defaultWaitMs: 1000, maxWaitMs: 1000 };
    const dispatcher = new Dispatcher(limits, endpoints, { ...ports, consensus: world, tokens: { resolve: () => allowAll } });
    const call = (): Promise<unknown> => dispatcher.call('Session.Destroy', { id: 'x' });
    await expect(call()).rejects.toMatchObject({ code: 'no-leader' });
    expect(writes).toBe(0);
    world.leaseBarrier = () => Promise.resolve();
    expect(await call()).toMatchObject({ index: 1 });
    world.mayAnswerReads = true;
    world.leaseBarrier = () => Promise.reject(NO_LEADER);
    expect(await call()).toMatchObject({ index: 2 });
  });
});

it('makes a default read on the leader wait for committed entries, which a follower may have shown already', async () => {
  const [store, applied] = [new StateStore(), Promise.withResolvers<void>()];
  const consensus = { ...createScriptedConsensus(), isLeader: true, isApplying: true, leaseBarrier: () => applied.promise };
  const endpoints = { reads: { 'KVS.ListKeys': () => [String(store.appliedIndex)] }, asyncReads: {}, writes: {} };
  const ports = { clock: new FakeClock(), random: seededRandom(1), logger: silentLogger, metrics: silentMetrics, store, consensus };
  const limits = { datacenter: 'dc1', defaultWaitMs: 1000, maxWaitMs: 1000 };
  const dispatcher = new Dispatcher(limits, endpoints, { ...ports, tokens: { resolve: () => allowAll } });
  const reading = dispatcher.call('KVS.ListKeys', { prefix: '', separator: '' });
  store.apply(1, 0, () => true);
  applied.resolve();
  expect((await reading).value).toEqual(['1']);
});

const NO_LEADER = new LictorError('no-leader', 'No cluster leader');
