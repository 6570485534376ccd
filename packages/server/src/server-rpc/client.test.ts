import * as grpc from '@grpc/grpc-js';
import type { Random } from '@lictor/base';
import { systemRandom } from '@lictor/base/system';
import { FakeClock, MemoryLogger } from '@lictor/base/testing';
import { afterEach, describe, expect, it } from 'vitest';
import { ServerRpcClient } from './client.ts';
import { CALLS, CLUSTER_METADATA } from './protocol.ts';
import { counters, type Peers, QUIET, startPeers } from './testing/peers.ts';

const started: Peers[] = [];
afterEach(async () => {
  await Promise.all(started.splice(0).map((peers) => peers.stop()));
});

/** A client with a fake clock, and the number of streams that its peer has seen. */
async function start(): Promise<{ clock: FakeClock; peers: Peers; get: () => Promise<unknown>; streams: () => number }> {
  const clock = new FakeClock();
  let count = 0;
  const authorize = (): undefined => {
    count++;
    return undefined;
  };
  const peers = await startPeers(({ method }) => (method === 'Hang' ? new Promise(() => undefined) : Promise.resolve(1)), {
    service: { authorize },
    deps: { ...QUIET, clock },
  });
  started.push(peers);
  return { clock, peers, get: () => peers.client.call(peers.address, 'KVS.Get', {}, {}), streams: () => count };
}

const NO_JITTER: Random = { ...systemRandom, float: () => 0 };

describe('a connection to a peer', () => {
  it('is kept between calls, and closed after 127 s without one', async () => {
    const { clock, get, streams } = await start();
    await get();
    await clock.advance(126_000);
    await get();
    await clock.advance(126_000);
    await get();
    expect(streams()).toBe(1);
    await clock.advance(127_000);
    expect(clock.pendingTimers).toBe(0);
    await get();
    expect(streams()).toBe(2);
  });

  it('is not idle while a call waits for its reply', async () => {
    const { clock, peers, get, streams } = await start();
    const waiting = peers.client.call(peers.address, 'Hang', {}, {});
    const failed = expect(waiting).rejects.toMatchObject({ code: 'outcome-unknown' });
    await get();
    await clock.advance(500_000);
    await get();
    expect(streams()).toBe(1);
    peers.client.close();
    await failed;
  });

  it('is retried after a pause that grows to a second when it fails, with one warning', async () => {
    const { clock, peers } = await start();
    await peers.kill();
    const { counting, dials } = countingCredentials();
    const logger = new MemoryLogger();
    const client = new ServerRpcClient({ credentials: counting }, { ...QUIET, clock, logger, random: NO_JITTER });
    for (const [pauseMs, expected] of [
      [0, 1],
      [49, 1],
      [1, 2],
      [99, 2],
      [1, 3],
      [10_000, 4],
      [999, 5],
    ] as const) {
      await clock.advance(pauseMs);
      await expect(client.call(peers.address, 'KVS.Get', {}, {})).rejects.toMatchObject({ code: 'unavailable' });
      expect(dials()).toBe(expected);
    }
    const warnings = logger.lines.filter(({ level }) => level === 'warn');
    expect(warnings.map(({ fields }) => fields)).toEqual([{ address: peers.address, error: expect.stringContaining('ECONNREFUSED') }]);
  });

  it('fails its calls as unavailable when it is not established within 5 s', async () => {
    const { clock } = await start();
    const silent = new grpc.Server();
    silent.addService({ calls: CALLS }, { calls: () => undefined });
    const port = await new Promise<number>((resolve, reject) =>
      silent.bindAsync('127.0.0.1:0', grpc.ServerCredentials.createInsecure(), (error, bound) =>
        error === null ? resolve(bound) : reject(error),
      ),
    );
    const client = new ServerRpcClient({ credentials: () => grpc.credentials.createInsecure() }, { ...QUIET, clock });
    const failed = expect(client.call(`127.0.0.1:${port}`, 'KVS.Get', {}, {})).rejects.toMatchObject({
      code: 'unavailable',
      message: expect.stringContaining('i/o timeout'),
    });
    await clock.advance(5_000);
    await failed;
    silent.forceShutdown();
  });

  it('is established again when the peer returns', async () => {
    const { clock, peers, get } = await start();
    await get();
    await peers.kill();
    await expect(get()).rejects.toMatchObject({ code: expect.stringMatching(/unavailable|outcome-unknown/) });
    started.push(await startPeers(() => Promise.resolve('back'), { port: Number(peers.address.split(':')[1]) }));
    await clock.advance(1_000);
    expect(await get()).toBe('back');
  });
});

describe('an unauthorised caller', () => {
  it('is refused when it expects the server to belong to another cluster', async () => {
    const { counts, metrics } = counters();
    const metadata = new grpc.Metadata();
    metadata.set(CLUSTER_METADATA, 'other');
    const peers = await startPeers(() => Promise.resolve(1), {
      service: { clusterId: () => 'own' },
      client: { metadata: () => metadata },
      deps: { ...QUIET, metrics },
    });
    started.push(peers);
    await expect(peers.client.call(peers.address, 'KVS.Get', {}, {})).rejects.toMatchObject({
      code: 'unavailable',
      message: expect.stringContaining('belongs to cluster own'),
    });
    expect(counts.get('rpc.peer.rejected')).toBe(1);
  });

  it.each([
    ['is refused', () => 'not a server', 'not a server'],
    [
      'is refused when its authorisation throws',
      () => {
        throw new Error('secret reason');
      },
      'not authorised',
    ],
  ])('%s', async (_what, authorize, message) => {
    const { counts, metrics } = counters();
    const peers = await startPeers(() => Promise.resolve(1), { service: { authorize }, deps: { ...QUIET, metrics } });
    started.push(peers);
    const error = await peers.client.call(peers.address, 'KVS.Get', {}, {}).catch((thrown: unknown) => thrown);
    expect(error).toMatchObject({ code: 'unavailable', message: expect.stringContaining(message) });
    expect(String(error)).not.toContain('secret');
    expect(counts.get('rpc.peer.denied')).toBe(1);
  });
});

function countingCredentials(): { readonly counting: () => grpc.ChannelCredentials; readonly dials: () => number } {
  let count = 0;
  return {
    counting: () => {
      count++;
      return grpc.credentials.createInsecure();
    },
    dials: () => count,
  };
}
