import type { ProxyReport } from '@lictor/protocol/internal';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { freePorts } from '../support/process.ts';
import { ask, createEchoApp } from './support/apps.ts';
import { HTTP_EVERYWHERE, PROXIES, TestMesh } from './support/mesh.ts';

const router = (HTTP: object, Destination = {}) => ({ Kind: 'service-router', Routes: [{ Match: { HTTP }, Destination }] });
const hashing = (policy: object) => ({ Kind: 'service-resolver', LoadBalancer: { Policy: 'maglev', HashPolicies: [policy] } });
const ring = (RingHashConfig: object) => ({ Kind: 'service-resolver', LoadBalancer: { Policy: 'ring_hash', RingHashConfig } });
const denial = (Regex: string) => ({
  Kind: 'service-intentions',
  Sources: [{ Name: 'web', Permissions: [{ Action: 'deny', HTTP: { Header: [{ Name: 'x-user', Regex }] } }] }],
});
const limits = (InstanceLevel: object) => ({ Kind: 'service-defaults', Protocol: 'http', RateLimits: { InstanceLevel } });

/** The servers accept each of these from the owner of one service. */
const ENTRIES = {
  'an invalid expression for the path': router({ PathRegex: '/(?!admin).*' }),
  'an invalid expression for a header': router({ Header: [{ Name: 'x-user', Regex: '*' }] }),
  'a line break in the name of a header': router({ Header: [{ Name: 'x-user\n', Present: true }] }),
  'a long name of a parameter': router({ QueryParam: [{ Name: 'q'.repeat(1025), Present: true }] }),
  'a line break in a rewrite': router({ PathPrefix: '/old' }, { PrefixRewrite: '/new\n' }),
  'a negative number of retries': router({}, { NumRetries: -1 }),
  'a negative status to retry': router({}, { RetryOnStatusCodes: [-1] }),
  'a long name of an added header': router({}, { RequestHeaders: { Add: { ['x'.repeat(16_385)]: 'v' } } }),
  'huge weights': {
    Kind: 'service-splitter',
    Splits: [{ Weight: 2 ** 26 }, { Service: 'a', Weight: -(2 ** 26) }, { Service: 'b', Weight: 100 }],
  },
  'a hash policy without a field': hashing({ Terminal: true }),
  'a line break in a hash policy': hashing({ Field: 'header', FieldValue: 'x-user\n' }),
  'an intention with an open quotation in an expression': denial('\\Qa.b'),
  'an intention with a repeated anchor': denial('^*admin'),
  'a ring with only a minimum': ring({ MinimumRingSize: 64 }),
  'a ring below the default minimum': ring({ MaximumRingSize: 512 }),
  'a ring below its own minimum': ring({ MinimumRingSize: 9, MaximumRingSize: 1 }),
  'a huge rate limit': limits({ RequestsPerSecond: 9_999_999_999 }),
  'a burst below the rate': limits({ RequestsPerSecond: 10, RequestsMaxBurst: 1 }),
};

describe.each(PROXIES)('%s gateways that several services share', (kind) => {
  let mesh: TestMesh;
  let port = 0;
  const writeRoute = (Name: string, rule = {}) =>
    mesh.write({ Kind: 'http-route', Name, Parents: [{ Name: 'edge' }], Hostnames: [Name], Rules: [{ Services: [{ Name }], ...rule }] });
  const askShop = (path = '/', headers = {}) => ask(port, path, { headers: { host: 'shop', ...headers } });
  const expectUpdates = async (mark: string): Promise<void> => {
    await writeRoute('shop', { ResponseFilters: { Headers: [{ Set: { 'x-mark': mark } }] } });
    await expect.poll(() => askShop()).toMatchObject({ status: 200, headers: { 'x-mark': mark } });
    await expect
      .poll(() => mesh.agent.json<ProxyReport[]>('/v1/agent/lictor/proxies'))
      .toMatchObject(Array(3).fill({ State: 'current', Rejections: [] }));
  };

  beforeAll(async () => {
    mesh = await TestMesh.startWith(kind);
    [port = 0] = await freePorts(1);
    await mesh.write(
      HTTP_EVERYWHERE,
      { Kind: 'api-gateway', Name: 'edge', Listeners: [{ Name: 'main', Port: port, Protocol: 'http' }] },
      { Kind: 'terminating-gateway', Name: 'exit', Services: [{ Name: 'shop' }, { Name: 'untidy' }] },
    );
    await writeRoute('untidy');
    await mesh.put('/v1/agent/service/register', { Name: 'shop', Address: '127.0.0.1', Port: await mesh.listen(createEchoApp('shop')) });
    await Promise.all([
      mesh.gateway('api-gateway', { Name: 'edge' }),
      mesh.gateway('terminating-gateway', { Name: 'exit' }),
      mesh.gateway('mesh-gateway'),
    ]);
  });
  afterAll(() => mesh.stop());

  it.each(Object.entries(ENTRIES))('get updates while one service has %s', async (mark, entry) => {
    await mesh.write({ Name: 'untidy', ...entry });
    onTestFinished(() => mesh.remove(entry.Kind, 'untidy'));
    await expectUpdates(mark);
  });

  it('get new routes while one service has a new cluster that Envoy rejects', async () => {
    const LoadBalancer = { Policy: 'ring_hash', RingHashConfig: { MaximumRingSize: 2 ** 24 } };
    await mesh.write({ Kind: 'service-resolver', Name: 'newcomer', LoadBalancer });
    await writeRoute('newcomer');
    onTestFinished(() => mesh.remove('http-route', 'newcomer'));
    await expect.poll(() => ask(port, '/', { headers: { host: 'newcomer' } })).toMatchObject({ status: 503 });
    await writeRoute('shop', { ResponseFilters: { Headers: [{ Set: { 'x-mark': 'later' } }] } });
    await expect.poll(() => askShop()).toMatchObject({ status: 200, headers: { 'x-mark': 'later' } });
  });

  it('get updates while one service has a very long name', async () => {
    await mesh.put('/v1/catalog/register', {
      Node: 'other',
      Address: '127.0.0.1',
      Service: { Service: 'x'.repeat(1100), Port: 1, Connect: { Native: true } },
    });
    onTestFinished(() => mesh.put('/v1/catalog/deregister', { Node: 'other' }));
    if (kind === 'Envoy') await expect.poll(() => mesh.admin('mesh-gateway', '/clusters')).toContain('xxxxxxxx');
    await expectUpdates('a long name');
  });

  it('match a path that clients have to escape', async () => {
    const ResponseFilters = { Headers: [{ Set: { 'x-mark': 'escaped' } }] };
    await writeRoute('shop', { Matches: [{ Path: { Match: 'prefix', Value: '/café' } }], ResponseFilters });
    await expect.poll(() => askShop('/caf%C3%A9/menu')).toMatchObject({ status: 200, headers: { 'x-mark': 'escaped' } });
  });

  it('allow the longest list of CORS origins', async () => {
    const AllowOrigins = Array.from({ length: 64 }, (_, at) => `https://*.customer-${at}.storefront.eu-west-1.example.com`);
    await writeRoute('shop', { Filters: { CORS: { AllowOrigins } } });
    for (const origin of [0, 63].map((at) => AllowOrigins[at]!.replace('*', 'www')))
      await expect.poll(() => askShop('/', { origin })).toMatchObject({ headers: { 'access-control-allow-origin': origin } });
  });
});
