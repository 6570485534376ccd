import { Socket } from 'node:net';
import { hostname } from 'node:os';
import { describe, expect, it } from 'vitest';
import type { HttpRequest } from '../http/exchange.ts';
import { getHeader } from '../http/headers.ts';
import { headerLines } from '../http/read-request.ts';
import { type Call, Harness, MIRROR_PORT } from './testing/harness.ts';

/** A request with these headers is complete, so the proxy adds none of its own. */
const COMPLETE = ['x-request-id', '1', 'x-forwarded-proto', 'https'];

describe('a request of the application', () => {
  it('gets an id of its own and its scheme', () => {
    const mesh = new Harness();
    mesh.calls(300);
    mesh.call({ headers: ['x-request-id', ''] });
    const ids = mesh.arrivals.map(({ request }) => headerLines(request.headers, 'x-request-id').join());
    for (const id of ids) expect(id).toMatch(/^[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$/);
    expect(new Set(ids).size).toBe(301);
    expect(getHeader(mesh.last.request.headers, 'x-forwarded-proto')).toBe('http');
  });

  it("keeps those that it has, but not the mesh's own headers (CVE-2023-27487)", () => {
    const mesh = new Harness();
    mesh.call({ headers: [...COMPLETE, 'x-envoy-original-path', '/forged', 'x-envoy-external-address', '192.0.2.1'] });
    expect(mesh.last.request.headers).toEqual(COMPLETE);
  });
});

describe('routes', () => {
  const routes = [
    { Match: { HTTP: { PathPrefix: '/v2/' } }, Destination: { Service: 'other', PrefixRewrite: '/' } },
    { Match: { HTTP: { Header: [{ Name: 'Host', Exact: 'beta' }] } }, Destination: { Service: 'other' } },
  ];

  it('replace only the prefix, name the original target and fill the notes', () => {
    const mesh = new Harness({ routes });
    const rest = 'a%2Bb%2fc/https://example.com/../%7e?a=%41';
    const { notes } = mesh.call({ target: `/v2/${rest}`, authority: 'beta', headers: ['x-envoy-original-path', '/forged'] });
    expect(mesh.last.request.target).toBe(`/${rest}`);
    expect(headerLines(mesh.last.request.headers, 'x-envoy-original-path')).toEqual([`/v2/${rest}`]);
    expect(notes).toMatchObject({ route: 0, service: 'other', datacenter: 'dc1', upstreamAddress: '127.0.0.1:9' });
    expect(notes.cluster).toBe('other.default.dc1.internal.test.consul');
  });

  it.each(['/x/../v2/a', '//v2/a', '/%76%32/a'])('see %s as it was sent, as those of Envoy do', (target) => {
    const mesh = new Harness({ routes });
    mesh.call({ target });
    expect(mesh.last).toMatchObject({ port: 1, request: { target } });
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
  const planOf = (...HashPolicies: object[]) => ({
    resolver: { LoadBalancer: { Policy: 'ring_hash', HashPolicies } },
    endpoints: { api: [1, 2, 3], other: [9] },
  });
  const hashed = (...HashPolicies: object[]): Harness => new Harness(planOf(...HashPolicies));

  it('follow the weights, of which zero gets nothing', () => {
    expect((new Harness({ splits }).spread(2000)[9] ?? 0) / 2000).toBeCloseTo(0.25, 1);
    expect(new Harness({ splits: [{ Weight: 0 }, { Weight: 100, Service: 'other' }] }).spread(100)).toEqual({ 9: 100 });
  });

  it.each([
    [{ Field: 'header', FieldValue: 'X-User' }, (key: string) => ({ headers: ['x-user', key] })],
    [{ Field: 'cookie', FieldValue: 'user' }, (key: string) => ({ headers: ['cookie', 'a=b', 'cookie', `c=d; user=${key}`] })],
    [{ Field: 'query_parameter', FieldValue: 'user' }, (key: string) => ({ target: `/?a&user=${key}` })],
    [{ SourceIP: true }, (key: string) => ({ caller: { host: `127.0.0.${key}`, port: 1, peer: undefined } })],
    [{ SourceIP: true }, (key: string) => ({ headers: ['x-forwarded-for', `192.0.2.1, 198.51.100.${key}`] })],
    [{ Field: 'header', FieldValue: 'tag' }, (key: string) => ({ headers: ['tag', 'same', 'tag', key] })],
  ])('keep a key on one instance: %j', (policy, requestOf) => {
    const mesh = hashed(policy);
    const ports = Array.from({ length: 50 }, (_, key) => Object.keys(mesh.spread(8, requestOf(String(key)))).join());
    expect(new Set(ports)).toEqual(new Set(['1', '2', '3']));
  });

  it('divide the requests of one key by the weights, and hash within the split', () => {
    const counts = new Harness({ ...planOf({ SourceIP: true }), splits }).spread(2000);
    expect(Object.keys(counts)).toHaveLength(2);
    expect((counts[9] ?? 0) / 2000).toBeCloseTo(0.25, 1);
  });

  it('hash a header that the route or the split sets', () => {
    const RequestHeaders = { Set: { key: '%REQ(user)%' } };
    for (const entry of [{ routes: [{ Destination: { RequestHeaders } }] }, { splits: [{ Weight: 100, RequestHeaders }] }]) {
      const mesh = new Harness({ ...planOf({ Field: 'header', FieldValue: 'key' }), ...entry });
      expect(Object.keys(mesh.spread(20, { headers: ['user', 'ann'] }))).toHaveLength(1);
    }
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
      Remove: ['Gone'],
    };
    const mesh = new Harness({
      routes: [{ Destination: { RequestHeaders, ResponseHeaders: { Add: { via: '%UPSTREAM_REMOTE_ADDRESS%' } } } }],
      splits: [{ Weight: 100, RequestHeaders: { Set: { by: 'split', ip: 'first' } } }],
    });
    expect(mesh.call({ headers: [...COMPLETE, 'old', 'value', 'gone', '1'] }).headers).toEqual(['via', '127.0.0.1:1']);
    expect(mesh.last.request.headers).toEqual([
      ...COMPLETE,
      'old',
      'value',
      'ip',
      'first',
      'by',
      'route',
      'new',
      'value',
      'ip',
      '127.0.0.2:4000 5% \xc3\xa9',
    ]);
  });

  it.each([
    ['100% %UNKNOWN% caf%C3%A9', '100% %UNKNOWN% caf%C3%A9'],
    ['%REQ(:path)% %QUERY_PARAM(q)% %PATH(NQ):3%', '/old?q=a%20b%0A a b /ol'],
    ['%UPSTREAM_CLUSTER%', 'api.default.dc1.internal.test.consul'],
    ['%HOSTNAME%', hostname()],
    ['%REQ(none)%', 'sent'],
    ['%REQ(gone)%', 'sent'],
  ])('set %s to %s', (value, expected) => {
    const mesh = new Harness({
      routes: [
        {
          Match: { HTTP: { PathPrefix: '/old' } },
          Destination: { PrefixRewrite: '/new', RequestHeaders: { Set: { value }, Remove: ['gone'] } },
        },
      ],
    });
    mesh.call({ target: '/old?q=a%20b%0A', headers: ['value', 'sent', 'gone', '1'] });
    expect(headerLines(mesh.last.request.headers, 'value')).toEqual([expected]);
  });
});

it('logs each unusable setting once, and serves without it', () => {
  const RequestHeaders = { Set: { 'Content-Length': '5', a: 'x\r\ny: z', b: '%FILTER_STATE(a)%', c: 'fine' } };
  const routes = [{ Match: { HTTP: { PathPrefix: '/' } }, Destination: { RequestHeaders, PrefixRewrite: '/a b' } }];
  const plan = { routes, config: { fault_abort_percent: 101, limits: { max_connections: 'many' } } };
  const mesh = new Harness(plan);
  mesh.update(plan);
  expect(mesh.call({ headers: [...COMPLETE] }).status).toBe(200);
  expect(mesh.last.request).toMatchObject({ target: '/', headers: [...COMPLETE, 'c', 'fine'] });
  expect(mesh.logger.lines).toHaveLength(6);
});

describe('the bridge for gRPC over HTTP/1.1', () => {
  const caller = { host: '127.0.0.2', port: 4000, peer: undefined, socket: new Socket() };
  const answered = (fields: Partial<HttpRequest>, body: string, trailers: string[]): Call => {
    const mesh = new Harness({ protocol: 'grpc' }, () => 'hold');
    const call = mesh.call({ method: 'POST', headers: ['content-type', 'application/grpc+proto'], caller, ...fields });
    mesh.last.response.head(200, [], true);
    mesh.last.response.write(Buffer.from(body));
    mesh.last.response.end(trailers);
    expect(mesh.activeRequests).toBe(0);
    return call;
  };

  it.each([
    ['0', 200],
    ['5', 503],
  ])('turns the trailer grpc-status: %s into a header of the status %i', (code, status) => {
    const headers = ['grpc-status', code, 'grpc-message', 'why', 'content-length', '5'];
    expect(answered({}, 'hello', headers.slice(0, 4))).toMatchObject({
      status,
      headers,
      body: 'hello',
      trailers: undefined,
      isComplete: true,
    });
  });

  it.each<Partial<HttpRequest>>([
    { version: 'HTTP/2' },
    { headers: ['content-type', 'application/grpc-web'] },
    { caller: { host: '127.0.0.1', port: 0, peer: undefined } },
  ])('leaves the call %j alone', (fields) => {
    expect(answered(fields, 'hello', ['grpc-status', '5'])).toMatchObject({ status: 200, trailers: ['grpc-status', '5'] });
  });

  it('holds at most 1 MiB back', () => {
    const call = answered({}, 'x'.repeat(2 ** 20 + 1), ['grpc-status', '0']);
    expect(call).toMatchObject({ body: '', isComplete: true });
    expect(call.headers.slice(2, 4)).toEqual(['grpc-status', '14']);
  });

  it('keeps the status of a failure that has only headers, as Envoy does', () => {
    const mesh = new Harness({ protocol: 'grpc' }, () => 'hold');
    const call = mesh.call({ method: 'POST', headers: ['content-type', 'application/grpc'], caller });
    mesh.last.response.head(200, ['grpc-status', '7'], false);
    expect(call).toMatchObject({ status: 200, headers: ['grpc-status', '7'] });
  });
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
    mesh.last.isFull = true;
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
