import { createServer } from 'node:net';
import { LictorError, Secret } from '@lictor/protocol/internal';
import { afterEach, describe, expect, it } from 'vitest';
import { type Peers, type PeersOptions, startPeers } from './testing/peers.ts';
import type { ServerRpcCall, ServerRpcHandler } from './protocol.ts';

const started: Peers[] = [];
afterEach(async () => {
  await Promise.all(started.splice(0).map((peers) => peers.stop()));
});

async function start(
  handler: ServerRpcHandler,
  options?: PeersOptions,
): Promise<Peers & { call: (request: unknown, signal?: AbortSignal) => Promise<unknown> }> {
  const peers = await startPeers(handler, options);
  started.push(peers);
  const call = (request: unknown, signal?: AbortSignal): Promise<unknown> =>
    peers.client.call(peers.address, 'KVS.Get', request, signal === undefined ? {} : { signal });
  return { ...peers, call };
}

/** Handlers that answer when the test says so. */
function gate(): {
  readonly calls: ServerRpcCall[];
  readonly handler: ServerRpcHandler;
  readonly arrived: (count: number) => Promise<void>;
  readonly answer: (at: number, value: unknown) => void;
} {
  const calls: ServerRpcCall[] = [];
  const answers: ((value: unknown) => void)[] = [];
  let wake = (): void => undefined;
  return {
    calls,
    handler: (call) => {
      calls.push(call);
      wake();
      return new Promise((resolve) => answers.push(resolve));
    },
    arrived: async (count) => {
      while (calls.length < count) await new Promise<void>((resolve) => (wake = resolve));
    },
    answer: (at, value) => answers[at]?.(value),
  };
}

const echo: ServerRpcHandler = ({ request }) => Promise.resolve(request);

describe('a call between servers', () => {
  it('carries method, request, token, datacenter and query, and returns the whole reply', async () => {
    let seen: ServerRpcCall | undefined;
    const { client, address } = await start((call) => {
      seen = call;
      return Promise.resolve({ index: 7, value: { Key: 'a', Value: Buffer.from([1, 2]), list: [1, null, 'x', true, 1.5] } });
    });
    const query = { consistency: 'stale', maxStaleMs: 5, minIndex: 9, maxWaitMs: 10, appliedIndex: 3 } as const;
    const reply = await client.call(address, 'KVS.List', { prefix: 'a/' }, { token: new Secret('root'), datacenter: 'dc1', query });
    expect(reply).toEqual({ index: 7, value: { Key: 'a', Value: Buffer.from([1, 2]), list: [1, null, 'x', true, 1.5] } });
    expect(seen?.method).toBe('KVS.List');
    expect(seen?.request).toEqual({ prefix: 'a/' });
    expect(seen?.options.token?.reveal()).toBe('root');
    expect(seen?.options.datacenter).toBe('dc1');
    expect(seen?.options.query).toEqual(query);
  });

  it('gets its own reply when many calls share a stream and are answered in any order', async () => {
    const { calls, handler, arrived, answer } = gate();
    const { call } = await start(handler);
    const replies = Promise.all(Array.from({ length: 100 }, (_, at) => call({ at })));
    await arrived(100);
    for (let at = 99; at >= 0; at--) answer(at, { reply: calls[at]?.request });
    expect(await replies).toEqual(Array.from({ length: 100 }, (_, at) => ({ reply: { at } })));
  });

  it('rejects with the code and message of the callee’s error', async () => {
    const { call } = await start(() => Promise.reject(new LictorError('permission-denied', 'Permission denied: no "key:read"')));
    await expect(call({})).rejects.toMatchObject({
      name: 'LictorError',
      code: 'permission-denied',
      message: 'Permission denied: no "key:read"',
    });
  });

  it('aborts the signal of the callee when the caller cancels it', async () => {
    const { calls, handler, arrived } = gate();
    const { call } = await start(handler);
    const controller = new AbortController();
    const reply = call({}, controller.signal);
    await arrived(1);
    const signal = calls[0]?.options.signal;
    const aborted = new Promise((resolve) => signal?.addEventListener('abort', resolve));
    controller.abort();
    await expect(reply).rejects.toMatchObject({ code: 'cancelled' });
    await aborted;
  });

  it('is not sent when it is cancelled before, even while the connection is being made', async () => {
    const { calls, handler, arrived, answer } = gate();
    const { call } = await start(handler);
    const controller = new AbortController();
    const early = call('early', controller.signal);
    controller.abort();
    await expect(early).rejects.toMatchObject({ code: 'cancelled' });
    await expect(call('never', AbortSignal.abort())).rejects.toMatchObject({ code: 'cancelled' });
    const later = call('later');
    await arrived(1);
    answer(0, 'answered');
    expect(await later).toBe('answered');
    expect(calls.map(({ request }) => request)).toEqual(['later']);
  });

  it('fails with a LictorError when the request or the reply cannot be encoded', async () => {
    const odd = {
      get field(): unknown {
        throw new TypeError('odd');
      },
    };
    const { call } = await start(({ request }) => Promise.resolve(request === 'odd' ? odd : request));
    await expect(call(odd)).rejects.toMatchObject({ name: 'LictorError', code: 'internal', message: 'odd' });
    await expect(call('odd')).rejects.toMatchObject({ name: 'LictorError', code: 'internal', message: 'odd' });
    expect(await call('fine')).toBe('fine');
  });

  it('aborts the signal of the callee when the caller disconnects', async () => {
    const { calls, handler, arrived } = gate();
    const { call, client } = await start(handler);
    const reply = call({});
    await arrived(1);
    const aborted = new Promise((resolve) => calls[0]?.options.signal?.addEventListener('abort', resolve));
    client.close();
    await expect(reply).rejects.toMatchObject({ code: 'outcome-unknown' });
    await aborted;
  });
});

describe('a call to a lost peer', () => {
  it('fails with outcome-unknown when it was sent', async () => {
    const { handler, arrived } = gate();
    const { call, kill } = await start(handler);
    const reply = call({});
    const failed = expect(reply).rejects.toMatchObject({ code: 'outcome-unknown' });
    await arrived(1);
    await kill();
    await failed;
  });

  it('fails with unavailable when the peer was never reached', async () => {
    const { client } = await start(echo);
    await expect(client.call(await freeAddress(), 'KVS.Get', {}, {})).rejects.toMatchObject({ code: 'unavailable' });
  });
});

describe('a server that shuts down', () => {
  it('answers calls that may have changed something, and refuses all others', async () => {
    const { calls, handler, arrived, answer } = gate();
    const { client, address, drain } = await start(handler);
    const send = (method: string): Promise<unknown> => client.call(address, method, {}, {});
    const [write, read] = [send('KVS.Apply'), send('KVS.Get')];
    const turnedAway = expect(read).rejects.toMatchObject({ code: 'unavailable' });
    await arrived(2);
    let isDrained = false;
    const drained = drain().then(() => (isDrained = true));
    await turnedAway;
    await expect(send('KVS.Apply')).rejects.toMatchObject({ code: 'unavailable' });
    expect([calls.length, calls[1]?.options.signal?.aborted, isDrained]).toEqual([2, true, false]);
    answer(0, 'done');
    expect(await write).toBe('done');
    await drained;
  });

  it('does not wait for cancelled calls or disconnected callers', async () => {
    const { handler, arrived } = gate();
    const { client, address, drain } = await start(handler);
    const givesUp = new AbortController();
    const calls = [client.call(address, 'KVS.Apply', {}, { signal: givesUp.signal }), client.call(address, 'KVS.Apply', {}, {})];
    const failed = Promise.allSettled(calls);
    await arrived(2);
    const drained = drain();
    givesUp.abort();
    client.close();
    await Promise.all([failed, drained]);
  });
});

describe('long values', () => {
  it('arrive whole, and do not delay small calls', async () => {
    const order: string[] = [];
    const { client, address } = await start(({ method, request }) =>
      Promise.resolve(method === 'Snapshot.Restore' ? (request as Uint8Array).length : request),
    );
    const archive = Buffer.alloc(64 * 1024 * 1024, 'x');
    const long = client.call(address, 'Snapshot.Restore', archive, {}).then((length) => order.push(`long ${String(length)}`));
    const small = client.call(address, 'KVS.Get', 'small', {}).then((value) => order.push(String(value)));
    await Promise.all([long, small]);
    expect(order).toEqual(['small', `long ${archive.length}`]);
  });

  it('of many rows arrive whole in both directions, and do not delay small calls while they are encoded and decoded', async () => {
    const rows = Array.from({ length: 50_000 }, (_, at) => ({ Key: `key/${at}`, Value: Buffer.from(`value ${at}`), Flags: at }));
    const order: string[] = [];
    const { client, address } = await start(({ method, request }) => Promise.resolve(method === 'KVS.List' ? { value: rows } : request));
    const long = client.call(address, 'KVS.List', {}, {}).then((reply) => {
      order.push('long');
      return reply;
    });
    for (let count = 1; count <= 5; count++) {
      await client.call(address, 'KVS.Get', count, {});
      order.push('small');
    }
    const { value } = (await long) as { value: typeof rows };
    expect(value).toHaveLength(rows.length);
    expect(value.every((row, at) => row.Key === rows[at]?.Key && row.Value.equals(rows[at].Value) && row.Flags === at)).toBe(true);
    expect(order).toEqual([...Array.from({ length: 5 }, () => 'small'), 'long']);
    const echoed = (await client.call(address, 'KVS.Get', rows.slice(0, 20_000), {})) as typeof rows;
    expect(echoed.at(-1)).toEqual(rows[19_999]);
  });

  it('are not encoded any further when the call is cancelled', async () => {
    let isServed = (): void => undefined;
    const served = new Promise<void>((resolve) => (isServed = resolve));
    const aborted: Promise<unknown>[] = [];
    const { client, address } = await start(({ method, request, options: { signal } }) => {
      if (method !== 'KVS.List') return Promise.resolve(request);
      aborted.push(new Promise((resolve) => signal?.addEventListener('abort', resolve)));
      isServed();
      return Promise.resolve(Array.from({ length: 500_000 }, (_, at) => ({ Key: `key/${at}` })));
    });
    const controller = new AbortController();
    const failed = expect(client.call(address, 'KVS.List', {}, { signal: controller.signal })).rejects.toMatchObject({ code: 'cancelled' });
    await served;
    controller.abort();
    await failed;
    await Promise.all(aborted);
    expect(await client.call(address, 'KVS.Get', 'still here', {})).toBe('still here');
  });
});

/** An address where no server listens. */
async function freeAddress(): Promise<string> {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const address = server.address();
  await new Promise((resolve) => server.close(resolve));
  if (address === null || typeof address === 'string') throw new Error('no address');
  return `127.0.0.1:${address.port}`;
}

describe('an unusual name', () => {
  const keyedBy = (name: string): unknown => Object.setPrototypeOf({ web: [1], [name]: [2] }, null);

  it.each(['toJSON', 'constructor', `\ufeff${'x'.repeat(70)}`])('%j crosses the stream in both directions', async (name) => {
    const { call } = await start(async ({ request }) => [request, keyedBy(name)]);
    expect(await call(keyedBy(name))).toEqual([keyedBy(name), keyedBy(name)]);
  });

  it('__proto__ fails only its own request, and is left out of a reply', async () => {
    const { handler, arrived, answer } = gate();
    const { call } = await start(handler);
    const other = call({});
    await arrived(1);
    await expect(call({ nodeMeta: keyedBy('__proto__') })).rejects.toMatchObject({ code: 'invalid-argument' });
    answer(0, { value: [keyedBy('__proto__')] });
    expect(await other).toEqual({ value: [{ web: [1] }] });
  });
});
