import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { until } from '../support/process.ts';
import { appsBehind, ask, type Question } from './support/apps.ts';
import { HTTP_EVERYWHERE, PROXIES, SUBSETS, TestMesh } from './support/mesh.ts';

let mesh: TestMesh;
let port: number;

const edits = (leg: string) => ({
  RequestHeaders: { Set: { 'X-Leg': leg }, Remove: ['x-debug'] },
  ResponseHeaders: { Add: { 'X-Served-By': leg }, Remove: ['x-internal'] },
});

async function expectEdits(target: string): Promise<void> {
  const { app, received, headers } = await ask(port, target, { headers: { 'x-leg': 'mine', 'x-debug': '1' } });
  expect(app).toMatch(/^api-v[12]$/);
  expect([received?.['x-leg'], headers['x-served-by']]).toEqual([app, app]);
  expect([received?.['x-debug'], headers['x-internal']]).toEqual([undefined, undefined]);
}

describe.each(PROXIES)('with %s proxies', (kind) => {
  beforeAll(async () => {
    mesh = await TestMesh.startWith(kind);
    await mesh.write(HTTP_EVERYWHERE, { Kind: 'service-resolver', Name: 'api', DefaultSubset: 'v1', Subsets: SUBSETS });
    await Promise.all(['v1', 'v2'].map((version) => mesh.service('api', { version })));
    port = (await mesh.caller('api')).api;
  });
  afterAll(() => mesh.stop());

  describe('case-cfg-router-features: a router', () => {
    const tier = (value: string): Question => ({ headers: { 'x-tier': value } });
    const header = (match: object) => ({ Header: [{ Name: 'X-Tier', ...match }] });
    /** A match, a target that meets it and one that does not. */
    const BY_TARGET: [object, string, string][] = [
      [{ PathExact: '/exact' }, '/exact?a', '/exact/'],
      [{ PathPrefix: '/prefix/' }, '/prefix/a', '/PREFIX/a'],
      [{ PathPrefix: '/any-case', CaseInsensitive: true }, '/ANY-case/a', '/any'],
      [{ PathRegex: '/items/[0-9]+' }, '/items/12', '/items/12a'],
      [{ QueryParam: [{ Name: 'beta', Present: true }] }, '/?beta', '/?betas'],
      [{ QueryParam: [{ Name: 'env', Exact: 'test' }] }, '/?a=1&env=test', '/?env=tests'],
      [{ QueryParam: [{ Name: 'id', Regex: '[0-9]{2}' }] }, '/?id=12', '/?id=123'],
    ];
    const BY_REQUEST: [string, object, Question, Question][] = [
      ['/present', header({ Present: true }), tier('any'), {}],
      ['/absent', header({ Present: true, Invert: true }), {}, tier('any')],
      ['/equal', header({ Exact: 'gold' }), tier('gold'), tier('golden')],
      ['/unequal', header({ Exact: 'gold', Invert: true }), tier('iron'), tier('gold')],
      ['/begins', header({ Prefix: 'go' }), tier('gold'), tier('ago')],
      ['/ends', header({ Suffix: 'old' }), tier('gold'), tier('older')],
      ['/pattern', header({ Regex: 'g.ld' }), tier('gild'), tier('gilded')],
      ['/method', { Methods: ['GET', 'PUT'] }, { method: 'PUT' }, { method: 'POST' }],
    ];

    beforeAll(async () => {
      const route = (HTTP: object, rest: object = {}) => ({ Match: { HTTP }, Destination: { ServiceSubset: 'v2', ...rest } });
      const Routes = [
        ...BY_TARGET.map(([match]) => route(match)),
        ...BY_REQUEST.map(([PathExact, match]) => route({ PathExact, ...match })),
        route({ PathExact: '/old/start' }, { PrefixRewrite: '/home' }),
        route({ PathPrefix: '/old/' }, { PrefixRewrite: '/' }),
        route({ PathExact: '/edited' }, edits('api-v2')),
        route({ PathRegex: '/whole/.*' }, { PathRewrite: '/one', HostRewrite: 'inner.example' }),
        route(
          { PathExact: '/split' },
          {
            ServiceSubset: '',
            Splits: ['v1', 'v2'].map((ServiceSubset) => ({ ServiceSubset, Weight: 1, ...edits(`api-${ServiceSubset}`) })),
          },
        ),
        route({ PathPrefix: '/moved/' }, { ServiceSubset: '', PrefixRewrite: '/here/', Redirect: { StatusCode: 308 } }),
        route({ PathExact: '/secure' }, { ServiceSubset: '', Redirect: { Scheme: 'https', Hostname: 'example.org' } }),
        route({ PathExact: '/gone' }, { ServiceSubset: '', DirectResponse: { StatusCode: 410 } }),
      ];
      await mesh.write({ Kind: 'service-router', Name: 'api', Routes });
      await until(async () => (await ask(port, '/exact')).app === 'api-v2', 'the router applies');
    });

    it.each(BY_TARGET)('matches %j', async (_match, hit, miss) => {
      expect([(await ask(port, hit)).app, (await ask(port, miss)).app]).toEqual(['api-v2', 'api-v1']);
    });

    it.each(BY_REQUEST)('matches %s with %j', async (path, _match, hit, miss) => {
      expect([(await ask(port, path, hit)).app, (await ask(port, path, miss)).app]).toEqual(['api-v2', 'api-v1']);
    });

    it('rewrites the path by the first route that matches, and keeps the query', async () => {
      expect([(await ask(port, '/old/start?a=1')).target, (await ask(port, '/old/b?c')).target]).toEqual(['/home?a=1', '/b?c']);
    });

    it('edits the headers of request and response', () => expectEdits('/edited'));

    it('replaces the host, and the whole path after a regular expression', async () => {
      expect(await ask(port, '/whole/a/b?c')).toMatchObject({ target: '/one?c', received: { host: 'inner.example' } });
    });

    it('splits the requests of one route', async () => {
      for (const app of ['api-v1', 'api-v2']) await expect.poll(() => ask(port, '/split')).toMatchObject({ app });
      await expectEdits('/split');
    });

    it.each([
      ['/moved/a?b', 308, 'http://api:81/here/a?b'],
      ['/secure', 302, 'https://example.org/secure'],
      ['/gone', 410, undefined],
    ])('answers %s itself', async (target, status, location) => {
      const answer = await ask(port, target, { headers: { host: 'api:81' } });
      expect([answer.status, answer.headers.location]).toEqual([status, location]);
    });

    it.each([
      [{ Splits: [{ Weight: 1, ServiceSubset: 'v9' }] }, 'subset'],
      [{ Splits: [{ Weight: 0 }] }, 'Weight of at least 1'],
      [{ Service: 'api', Redirect: { Port: 81 } }, 'at most one of'],
      [{ Redirect: { Hostname: 'a\r\nb' } }, 'must be a DNS hostname'],
      [{ PathRewrite: '/a' }, 'without configuring PathRegex'],
      [{ DirectResponse: { StatusCode: 101 } }, 'from 400 to 599'],
    ])('is refused with the destination %j', async (Destination, problem) => {
      await expect(mesh.write({ Kind: 'service-router', Name: 'api', Routes: [{ Destination }] })).rejects.toThrow(problem);
    });

    it('goes on working when an entry that would break it is refused', async () => {
      await expect(mesh.write({ Kind: 'service-resolver', Name: 'api' })).rejects.toThrow('subset');
      expect(await ask(port, '/exact')).toMatchObject({ app: 'api-v2' });
    });
  });

  describe('case-cfg-splitter-features: a splitter', () => {
    function split(weights: Record<string, number>): Promise<void> {
      const Splits = Object.entries(weights).map(([ServiceSubset, Weight]) => ({
        ServiceSubset,
        Weight,
        ...edits(`api-${ServiceSubset}`),
      }));
      return mesh.write({ Kind: 'service-splitter', Name: 'api', Splits });
    }

    it('uses both legs, each with its own edits of headers', async () => {
      await split({ v1: 50, v2: 50 });
      await expect.poll(() => appsBehind(port)).toEqual(['api-v1', 'api-v2']);
      for (let round = 0; round < 20; round++) await expectEdits('/');
    });

    it('sends nothing to a leg without weight', async () => {
      await split({ v1: 0, v2: 100 });
      await expect.poll(() => appsBehind(port)).toEqual(['api-v2']);
    });
  });
});
