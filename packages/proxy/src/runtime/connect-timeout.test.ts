import { freePort } from '@lictor/base/system';
import { compileChain, parseConfigEntry } from '@lictor/mesh/internal';
import { until } from '@lictor/test-kit';
import { describe, expect, it } from 'vitest';
import { Callee } from '../testing/callee.ts';
import { TestClient } from '../testing/client.ts';
import { upstreamTo } from '../testing/harness.ts';

describe('a TCP upstream waits for a silent instance', () => {
  const resolver = parseConfigEntry({ Kind: 'service-resolver', Name: 'db', ConnectTimeout: '30s' });

  it.each([
    ['for the default time without a resolver', undefined, {}, 10_000],
    ["for the resolver's ConnectTimeout", resolver, {}, 30_000],
    ['for its own connect_timeout_ms, whatever the resolver says', resolver, { connect_timeout_ms: 10_000 }, 10_000],
  ])('%s', async (_, entry, Config, timeoutMs) => {
    const callee = await Callee.start();
    const { harness, runtime, clock, log } = callee;
    const dialled = Promise.withResolvers<unknown>();
    const Port = await harness.application(dialled.resolve);
    const lookUp = (kind: string) => (kind === entry?.Kind ? entry : undefined);
    const Chain = compileChain({ service: 'db', datacenter: 'dc1', trustDomain: harness.authority.trustDomain, lookUp });
    const Endpoints = { 'db.default.default.dc1': [{ ID: 'db', Host: '127.0.0.1', Port, Service: 'db', Datacenter: 'dc1', Weight: 1 }] };
    callee.update({ Upstreams: { 'service//db': { Chain, Endpoints, Config, Mirror: '', Error: '' } } });
    const port = await freePort();
    await runtime.upstreamListeners.apply({ open: [upstreamTo('db', port)], update: [], close: [] });
    const client = new TestClient(port).send('x');
    await dialled.promise;

    const hasFailed = (): boolean => log.lines.some(({ message }) => message === 'failed to dial');
    await clock.advance(timeoutMs - 1);
    expect(hasFailed()).toBe(false);
    await clock.advance(1);
    await until(hasFailed);
    expect((await client.closed()).text).toBe('');
  });
});
