import { canonicaliseRequest } from '@lictor/mesh';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { getHeader } from '../http/headers.ts';
import { Harness, MIRROR_PORT } from './testing/harness.ts';

describe('routes', () => {
  const routes = [
    { Match: { HTTP: { PathPrefix: '/v2/' } }, Destination: { Service: 'other', PrefixRewrite: '/' } },
    { Match: { HTTP: { Header: [{ Name: 'Host', Exact: 'beta' }] } }, Destination: { Service: 'other' } },
  ];

  it('rewrite the canonical path, keep the query and fill the notes', () => {
    const mesh = new Harness({ routes });
    const { notes } = mesh.call({ target: '/x/../v2/users?a=1', authority: 'beta' });
    expect(mesh.last.request).toMatchObject({ target: '/users?a=1', headers: ['x-envoy-original-path', '/x/../v2/users?a=1'] });
    expect(notes).toMatchObject({ route: 0, service: 'other', datacenter: 'dc1', upstreamAddress: '127.0.0.1:9' });
    expect(notes.cluster).toBe('other.default.dc1.internal.test.consul');
  });

  it('see the same path as intentions in every spelling (Envoy CVE-2019-9901, CVE-2021-29492)', () => {
    const mesh = new Harness({ routes });
    const segment = fc.constantFrom('v2', '%76%32', 'V2', 'v2;a', 'a', '', '.', '..', '%2e', '%2E%2e', '%252e', 'a?/v2');
    const routed = new Set<boolean>();
    fc.assert(
      fc.property(fc.array(segment, { maxLength: 6 }), (segments) => {
        const target = `/${segments.join('/')}`;
        const judged = canonicaliseRequest({ method: 'GET', target, headers: [] });
        const isRouted = mesh.call({ target }).notes.route === 0;
        routed.add(isRouted);
        expect(isRouted).toBe(judged.ok && judged.request.path.startsWith('/v2/'));
      }),
      { numRuns: 1000 },
    );
    expect(routed.size).toBe(2);
  });

  it('match the host', () => {
    expect(new Harness({ routes }).call({ authority: 'beta' }).notes.route).toBe(1);
  });

  it.each(['/a//b', '/%zz', '*'])('pass %s on unchanged by the default route', (target) => {
    const mesh = new Harness({ routes });
    mesh.call({ target });
    expect(mesh.last).toMatchObject({ port: 1, request: { target } });
  });
});

describe('splits and hashes', () => {
  const splits = [{ Weight: 75 }, { Weight: 25, Service: 'other' }];
  const hashed = (...HashPolicies: object[]): Harness =>
    new Harness({ splits, resolver: { LoadBalancer: { Policy: 'ring_hash', HashPolicies } }, endpoints: { api: [1, 2, 3], other: [9] } });

  it('follow the weights, of which zero gets nothing', () => {
    expect((new Harness({ splits }).spread(2000)[9] ?? 0) / 2000).toBeCloseTo(0.25, 1);
    expect(new Harness({ splits: [{ Weight: 0 }, { Weight: 100, Service: 'other' }] }).spread(100)).toEqual({ 9: 100 });
  });

  it.each([
    [{ Field: 'header', FieldValue: 'X-User' }, (key: string) => ({ headers: ['x-user', key] })],
    [{ Field: 'cookie', FieldValue: 'user' }, (key: string) => ({ headers: ['cookie', 'a=b', 'cookie', `c=d; user=${key}`] })],
    [{ Field: 'query_parameter', FieldValue: 'user' }, (key: string) => ({ target: `/?a&user=${key}` })],
    [{ SourceIP: true }, (key: string) => ({ caller: { host: `127.0.0.${key}`, port: 1, peer: undefined } })],
  ])('keep a key on one split and instance: %j', (policy, requestOf) => {
    const mesh = hashed(policy);
    const ports = Array.from({ length: 50 }, (_, key) => Object.keys(mesh.spread(8, requestOf(String(key)))).join());
    expect(new Set(ports)).toEqual(new Set(['1', '2', '3', '9']));
  });

  it('stop at a terminal policy that has found a value', () => {
    const mesh = hashed({ Field: 'header', FieldValue: 'a', Terminal: true }, { Field: 'header', FieldValue: 'b' });
    const hashOf = (...headers: string[]): number | undefined => mesh.call({ headers }).notes.hash;
    expect(hashOf('a', '1', 'b', '1')).toBe(hashOf('a', '1', 'b', '2'));
    expect(hashOf('b', '1')).not.toBe(hashOf('b', '2'));
  });

  it('generate a cookie that leads to the same instance', () => {
    const mesh = hashed({ Field: 'cookie', FieldValue: 'id', CookieConfig: { TTL: '1m', Path: '/' } });
    const first = mesh.call();
    const cookie = getHeader(first.headers, 'set-cookie') ?? '';
    expect(cookie).toMatch(/^id="[0-9a-f]{16}"; Max-Age=60; Path=\/; HttpOnly$/);
    expect(mesh.call({ headers: ['cookie', cookie.slice(0, cookie.indexOf(';'))] })).toMatchObject({ headers: [], notes: first.notes });
  });
});

describe('header modifiers', () => {
  it('apply those of the split, then those of the route, with variables', () => {
    const RequestHeaders = {
      Set: { By: 'route', New: '%REQ(none?Old)%' },
      Add: { ip: '%DOWNSTREAM_REMOTE_ADDRESS% 5%% é' },
      Remove: ['Old'],
    };
    const mesh = new Harness({
      routes: [{ Destination: { RequestHeaders, ResponseHeaders: { Add: { via: '%UPSTREAM_REMOTE_ADDRESS%' } } } }],
      splits: [{ Weight: 100, RequestHeaders: { Set: { by: 'split', ip: 'first' } } }],
    });
    expect(mesh.call({ headers: ['old', 'value'] }).headers).toEqual(['via', '127.0.0.1:1']);
    expect(mesh.last.request.headers).toEqual(['ip', 'first', 'by', 'route', 'new', 'value', 'ip', '127.0.0.2:4000 5% \xc3\xa9']);
  });
});

it('logs each unusable setting once, and serves without it', () => {
  const RequestHeaders = { Set: { 'Content-Length': '5', a: 'x\r\ny: z', b: '%UNKNOWN%', c: 'fine' } };
  const routes = [{ Match: { HTTP: { PathPrefix: '/' } }, Destination: { RequestHeaders, PrefixRewrite: '/a b' } }];
  const plan = { routes, config: { fault_abort_percent: 101, limits: { max_connections: 'many' } } };
  const mesh = new Harness(plan);
  mesh.update(plan);
  expect(mesh.call().status).toBe(200);
  expect(mesh.last.request).toMatchObject({ target: '/', headers: ['c', 'fine'] });
  expect(mesh.logger.lines).toHaveLength(6);
});

describe('faults', () => {
  it('abort a share of the requests, and config beats meta', () => {
    const meta = { 'lictor-fault-abort-percent': '30', 'lictor-fault-abort-status': '418' };
    const aborted = new Harness({ meta }).calls(1000).filter(({ status, notes }) => status === 418 && notes.flags === 'FI');
    expect(aborted.length / 1000).toBeCloseTo(0.3, 1);
    expect(new Harness({ meta, config: { fault_abort_percent: 0 } }).spread(50)).toEqual({ 1: 50 });
  });

  it('delay a request with its body, unless its client leaves', async () => {
    const mesh = new Harness({ config: { fault_delay_ms: 500 } }, () => 'hold');
    const delayed = mesh.call({ hasBody: true });
    expect(delayed.sink.write(Buffer.from('early'))).toBe(false);
    mesh.call().sink.abort({ kind: 'cancelled', reason: 'left' });
    await mesh.clock.advance(499);
    expect(mesh.arrivals).toEqual([]);
    await mesh.clock.advance(1);
    expect(mesh.arrivals).toMatchObject([{ body: 'early' }]);
    expect(delayed.resumes).toBe(1);
  });
});

describe('mirroring', () => {
  const mirror = 'service//shadow';

  it('copies a share of the requests and hides the failures of the copies', () => {
    const mesh = new Harness({ mirror, config: { mirror_percent: 20 } }, (port) => (port === MIRROR_PORT ? 'reset' : 200));
    expect(mesh.calls(1000).every(({ status, failure }) => status === 200 && failure === undefined)).toBe(true);
    expect(mesh.arrivals.length / 1000).toBeCloseTo(1.2, 1);
    expect(mesh.clock.pendingTimers).toBe(0);
  });

  it('copies the body, and gives a slow copy up instead of waiting (CVE-2024-34364)', () => {
    const mesh = new Harness({ mirror }, () => 'hold');
    const { sink } = mesh.call({ hasBody: true });
    mesh.last.takesMore = false;
    expect(sink.write(Buffer.from('data'))).toBe(true);
    expect(mesh.last).toMatchObject({ body: 'data', failure: undefined, request: { authority: 'api-shadow:80' } });
    sink.write(Buffer.alloc(1024 * 1024));
    expect(mesh.arrivals.map(({ failure }) => failure?.kind)).toEqual([undefined, 'cancelled']);
  });

  it('limits the number and the duration of copies', async () => {
    const mesh = new Harness({ mirror }, (port) => (port === MIRROR_PORT ? 'hold' : 200));
    expect(mesh.spread(200)).toEqual({ 1: 200, [MIRROR_PORT]: 128 });
    await mesh.clock.advance(15_000);
    expect(mesh.spread(1)).toEqual({ 1: 1, [MIRROR_PORT]: 1 });
  });
});
