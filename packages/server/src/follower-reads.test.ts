import { silentLogger, silentMetrics } from '@lictor/base';
import { systemClock } from '@lictor/base/system';
import type { QueryOptions, RpcReply } from '@lictor/protocol/internal';
import { until } from '@lictor/test-kit';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createAgentCalls } from './agent-rpc.ts';
import type { ServerConfig } from './config.ts';
import { type Member, put, TestCluster } from './testing/cluster.ts';

const ALL_KEYS = { prefix: '', separator: '' };

async function startCluster() {
  const cluster = new TestCluster();
  onTestFinished(() => cluster.stopAll());
  for (const name of ['a', 'b', 'c']) await cluster.add(name);
  await put(await cluster.leader(), 'first');
  /** A read replica stays a follower whatever elections a busy machine causes. */
  const addReplica = async (name: string, config: Partial<ServerConfig> = {}): Promise<Member> => {
    const replica = await cluster.add(name, { isReadReplica: true, ...config }, { bootstrapExpect: 0 });
    await until(async () => (await replica.server.port.call('Status.RaftStats', {})).value.isReady);
    return replica;
  };
  return { cluster, addReplica };
}

/** Subscribes to the list of keys as a client agent does. */
async function subscribe({ config }: Member, query: QueryOptions = {}) {
  const calls = createAgentCalls(null, { clock: systemClock, logger: silentLogger, metrics: silentMetrics });
  onTestFinished(() => calls.close());
  const first = await until(async () => {
    const reply = (await calls.call(config.rpcAddress, 'KVS.ListKeys', ALL_KEYS, {
      wantsUpdates: true,
      query,
    })) as RpcReply<'KVS.ListKeys'>;
    return reply.updates !== undefined && reply;
  });
  const seen = { keys: first.value as unknown, index: first.meta.index, hasEnded: false };
  first.updates?.follow({
    onUpdate: ({ value, meta }) => Object.assign(seen, { keys: value, index: meta.index }),
    onEnd: () => (seen.hasEnded = true),
  });
  return { calls, seen };
}

describe('a server that does not lead', () => {
  it('answers default reads itself, with every acknowledged write, and asks the leader once for many', async () => {
    const { cluster, addReplica } = await startCluster();
    const replica = await addReplica('replica');
    const leader = await cluster.leader();
    for (let round = 0; round < 20; round++) {
      const { index } = await put(leader, 'key', String(round));
      const replies = await Promise.all(Array.from({ length: 100 }, () => replica.server.port.call('KVS.Get', { key: 'key' })));
      for (const { meta } of replies) expect(meta).toMatchObject({ index, lastContactMs: 0, consistency: 'default' });
    }
    expect(replica.metrics.get('rpc.forward') ?? 0).toBeLessThan(1000);
    expect(replica.metrics.get('rpc.read_index')).toBeLessThan(200);
  });

  it('lets the event loop turn between the answers to a thousand reads that have shared an inquiry', async () => {
    const { server, metrics } = await (await startCluster()).addReplica('replica');
    let answered = 0;
    const read = () => server.port.call('KVS.Get', { key: 'first' }).then(() => answered++);
    // A replica that lags forwards its reads, whose answers arrive in any grouping.
    const answeredAtFirst = await until(async () => {
      const forwarded = metrics.get('rpc.forward');
      answered = 0;
      const reads = Array.from({ length: 1000 }, read);
      const count = await Promise.race(reads).then(() => new Promise<number>((resolve) => process.nextTick(() => resolve(answered))));
      await Promise.all(reads);
      return metrics.get('rpc.forward') === forwarded && count;
    });
    expect(answeredAtFirst).toBeLessThanOrEqual(32);
  });

  it('leaves the reads to a leader with other settings', async () => {
    const { addReplica } = await startCluster();
    const { server } = await addReplica('replica', { defaultIntentionPolicy: 'deny' });
    const { value } = await server.port.call('Intention.Match', { by: 'destination', names: ['db'], withDefault: true });
    expect(value).toMatchObject([[{ Action: 'allow' }]]);
  });

  it('keeps its subscriptions through a change of the leader, and ends them when there is none', async () => {
    const { cluster, addReplica } = await startCluster();
    const { seen } = await subscribe(await addReplica('replica'));
    await cluster.stop((await cluster.leader()).name);
    await put(await cluster.leader(), 'second');
    await expect.poll(() => seen).toMatchObject({ keys: ['first', 'second'], hasEnded: false });
    await cluster.stop((await cluster.leader()).name);
    await expect.poll(() => seen.hasEnded).toBe(true);
  });

  it('gives an agent that moves to it no lower index, and its former server forgets it', async () => {
    const { cluster, addReplica } = await startCluster();
    const [former, next] = [await addReplica('former'), await addReplica('next')];
    const { calls, seen } = await subscribe(former);
    expect(former.metrics.get('rpc.queries_blocking')).toBe(1);
    const { index } = await put(await cluster.leader(), 'second');
    await expect.poll(() => seen.index).toBe(index);
    calls.keepSubscriptionsAt?.(next.config.rpcAddress);
    expect(seen.hasEnded).toBe(true);
    expect((await subscribe(next, { minIndex: index, maxWaitMs: 1 })).seen).toMatchObject({ keys: ['first', 'second'], index });
    await expect.poll(() => former.metrics.get('rpc.queries_blocking')).toBe(0);
  });

  it('gives a subscriber the same chain again when proxy-defaults have changed in a way that does not concern it', async () => {
    const { cluster, addReplica } = await startCluster();
    const { port } = (await addReplica('replica')).server;
    const first = await until(async () => {
      const reply = await port
        .call('DiscoveryChain.Get', { service: 'db', compileDatacenter: '' }, { wantsUpdates: true })
        .catch(() => undefined);
      return reply?.updates !== undefined && reply;
    });
    const chains: unknown[] = [];
    // A new cluster's own writes can cause further updates, so each chain is taken at the index of its write.
    const seen = { chain: first.value as unknown, index: first.meta.index };
    first.updates?.follow({
      onUpdate: ({ value, meta }) => Object.assign(seen, { chain: value, index: meta.index }),
      onEnd: () => undefined,
    });
    for (const Config of [{ protocol: 'http' }, { protocol: 'http', local_connect_timeout_ms: 1 }]) {
      const entry = { Kind: 'proxy-defaults', Name: 'global', Config };
      const { index } = await (await cluster.leader()).server.port.call('ConfigEntry.Apply', { entry });
      await expect.poll(() => seen.index).toBeGreaterThanOrEqual(index);
      chains.push(seen.chain);
    }
    expect(chains[0]).toMatchObject({ Protocol: 'http' });
    expect(chains[1]).toBe(chains[0]);
  });

  it('gets no vote as a read replica, while a server that joins later does', async () => {
    const { cluster, addReplica } = await startCluster();
    const { server, config } = await addReplica('replica');
    const late = await cluster.add('late', {}, { bootstrapExpect: 0 });
    const servers = async () => (await server.port.call('Operator.AutopilotState', {})).value.Servers;
    await expect.poll(servers).toMatchObject({
      [late.config.nodeId]: { Status: 'voter' },
      [config.nodeId]: { Status: 'non-voter', Healthy: true, ReadReplica: true },
    });
  });
});
