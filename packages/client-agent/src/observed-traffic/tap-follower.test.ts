import { seededRandom, silentLogger } from '@lictor/base';
import { FakeClock } from '@lictor/base/testing';
import { tapMarkOf } from '@lictor/mesh/internal';
import { type CallOptions, LictorError, type ProxySnapshot, Secret, type ServerRpc, UnknownMethodError } from '@lictor/protocol/internal';
import { describe, expect, it, onTestFinished } from 'vitest';
import { TapFollower } from './tap-follower.ts';

const ORDER = { ID: '1', Filter: {}, PerSecond: 100 };

/** Every call to the servers waits until the test answers it. */
function start() {
  const clock = new FakeClock();
  const calls = new Set<{ readonly text: string; readonly reply: PromiseWithResolvers<unknown> }>();
  let index = 0;
  const call = (method: string, { destination }: { destination?: string }, { token, signal }: CallOptions): Promise<unknown> => {
    const open = { text: [method, destination, token?.reveal()].join(' ').trim(), reply: Promise.withResolvers<unknown>() };
    calls.add(open);
    signal?.addEventListener('abort', () => open.reply.reject(new Error('aborted')));
    return open.reply.promise.finally(() => calls.delete(open));
  };
  const follower = new TapFollower({ server: { call } as ServerRpc, clock, random: seededRandom(1), logger: silentLogger });
  onTestFinished(() => follower.stop());
  const addProxy = (Service: string, fields: object = {}) => {
    const snapshot = {
      Service,
      Registration: { ID: 'proxy', Proxy: { DestinationServiceID: `${Service}-1` } },
      ...fields,
    } as ProxySnapshot;
    const ended = new AbortController();
    const changes: unknown[] = [];
    const proxy = { token: new Secret(`${Service}-token`), node: 'n1', onChange: () => void changes.push(read(snapshot)) };
    const read = follower.subscribe(proxy, ended.signal);
    expect(read(snapshot)).toBeUndefined();
    return { changes, end: () => ended.abort() };
  };
  const openCalls = () => clock.advance(0).then(() => [...calls].map(({ text }) => text).sort());
  const answer = async (method: string, value: unknown): Promise<void> => {
    const { reply } = calls.values().find(({ text }) => text.startsWith(method))!;
    if (value instanceof Error) reply.reject(value);
    else reply.resolve({ value, meta: { index: ++index } });
    await clock.advance(0);
  };
  return { clock, addProxy, openCalls, answer };
}

describe('TapFollower', () => {
  it('has one call and no timer for any number of proxies that are not tapped, and none without proxies', async () => {
    const { clock, addProxy, openCalls, answer } = start();
    expect(await openCalls()).toEqual([]);
    const proxies = Array.from({ length: 100 }, (_, at) => addProxy(`service-${at}`));
    await answer('Tap.Marks', [tapMarkOf('elsewhere')]);
    expect([await openCalls(), clock.pendingTimers]).toEqual([['Tap.Marks'], 0]);
    expect(proxies.flatMap(({ changes }) => changes)).toEqual([]);
    for (const proxy of proxies) proxy.end();
    expect(await openCalls()).toEqual([]);
  });

  it('follows the orders of a tapped proxy with its token, for as long as the leader confirms them', async () => {
    const { clock, addProxy, openCalls, answer } = start();
    const [api, web] = [addProxy('api'), addProxy('web')];
    await answer('Tap.Marks', [tapMarkOf('api')]);
    expect(await openCalls()).toEqual(['Tap.Marks', 'Tap.Orders api api-token']);
    await answer('Tap.Orders', [ORDER]);
    await answer('Tap.Orders', new LictorError('no-leader', 'No cluster leader'));
    await clock.advance(1000);
    await answer('Tap.Orders', [ORDER]);
    await answer('Tap.Marks', []);
    const tapped = [{ ...ORDER, Destination: 'api', Node: 'n1', Instance: 'api-1' }];
    expect([api.changes, web.changes, await openCalls()]).toEqual([[tapped, [], tapped, []], [], ['Tap.Marks']]);
  });

  it('taps the services behind a terminating gateway', async () => {
    const { addProxy, answer } = start();
    const Gateway = { Terminated: [{ Service: 'db' }, { Service: 'db' }, { Service: 'mail' }] };
    const gateway = addProxy('gateway', { Gateway, Registration: { ID: 'gateway-1', Proxy: { DestinationServiceID: '' } } });
    await answer('Tap.Marks', [tapMarkOf('gateway'), tapMarkOf('db')]);
    await answer('Tap.Orders', [ORDER]);
    expect(gateway.changes).toEqual([[{ ...ORDER, Destination: 'db', Node: 'n1', Instance: 'gateway-1' }]]);
  });

  it('asks a server that cannot tap once a minute', async () => {
    const { clock, addProxy, openCalls, answer } = start();
    addProxy('api');
    await answer('Tap.Marks', new UnknownMethodError('Tap.Marks'));
    await clock.advance(59_999);
    expect(await openCalls()).toEqual([]);
    await clock.advance(1);
    expect(await openCalls()).toEqual(['Tap.Marks']);
  });
});
