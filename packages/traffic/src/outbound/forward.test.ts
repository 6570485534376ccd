import { describe, expect, it } from 'vitest';
import { Harness } from './testing/harness.ts';

const endpoints = { api: [1, 2], other: [9] };
const failover = { Failover: { '*': { Service: 'other' } } };

describe('retries', () => {
  it.each([
    [{}, 'POST', 'connect', 6],
    [{}, 'POST', 'refused', 6],
    [{}, 'GET', 'stale', 6],
    [{}, 'POST', 'stale', 1],
    [{}, 'PUT', 'stale', 1],
    [{}, 'DELETE', 'stale', 1],
    [{}, 'GET', 'reset', 1],
    [{ NumRetries: 3 }, 'GET', 503, 1],
    [{ RetryOn: ['reset'] }, 'POST', 'reset', 2],
    [{ RetryOn: ['5xx'], NumRetries: 3 }, 'POST', 500, 4],
    [{ RetryOn: ['gateway-error'] }, 'GET', 500, 1],
    [{ RetryOn: ['retriable-4xx'] }, 'GET', 409, 2],
    [{ RetryOnStatusCodes: [429], NumRetries: 2 }, 'GET', 429, 3],
    [{ RetryOnConnectFailure: true, NumRetries: 2 }, 'GET', 'connect', 8],
  ] as const)('with %j, a %s that meets %s is sent %i times', async (Destination, method, answer, times) => {
    const mesh = new Harness({ routes: [{ Destination }], endpoints }, () => answer);
    const sent = mesh.call({ method });
    await mesh.clock.advance(2000);
    expect(sent).toMatchObject({ status: typeof answer === 'number' ? answer : 503, notes: { retries: times - 1 } });
    expect([mesh.arrivals.length, mesh.activeRequests, mesh.clock.pendingTimers]).toEqual([times, 0, 0]);
  });

  it('replay body and trailers to another instance, in spite of a hash', async () => {
    const resolver = { LoadBalancer: { Policy: 'maglev', HashPolicies: [{ SourceIP: true }] } };
    const mesh = new Harness({ routes: [{ Destination: { RetryOn: ['unavailable'] } }], resolver, endpoints }, () => 'hold');
    const sent = mesh.call({ hasBody: true });
    const first = mesh.last;
    const chunk = Buffer.from('aa');
    sent.sink.write(chunk);
    first.response.head(200, ['grpc-status', '14'], false);
    expect(sent.sink.write(chunk.fill('b'))).toBe(false);
    sent.sink.end(['sum', '1']);
    await mesh.clock.advance(25);
    expect(mesh.last).toMatchObject({ port: 3 - first.port, body: 'aabb', trailers: ['sum', '1'] });
    expect([sent.status, first.failure?.kind]).toEqual([0, 'cancelled']);
  });

  it('end when the body is too large, the response has begun or the client has left', async () => {
    const mesh = new Harness({ routes: [{ Destination: { RetryOn: ['reset'] } }] }, () => 'hold');
    const reset = (): void => mesh.last.response.abort({ kind: 'reset', reason: 'broken' });
    const large = mesh.call({ hasBody: true });
    large.sink.write(Buffer.alloc(256 * 1024 + 1));
    reset();
    const begun = mesh.call();
    mesh.last.response.head(200, [], true);
    reset();
    const left = mesh.call();
    reset();
    left.sink.abort({ kind: 'cancelled', reason: 'left' });
    await mesh.clock.advance(1000);
    expect([large.status, begun.failure?.kind, mesh.arrivals.length, mesh.activeRequests]).toEqual([503, 'reset', 3, 0]);
  });

  it('stay within a budget, which is given back', async () => {
    const mesh = new Harness({ routes: [{ Destination: { RetryOn: ['5xx'] } }] }, () => 500);
    for (const round of [1, 2]) {
      mesh.calls(100);
      await mesh.clock.advance(1000);
      expect(mesh.arrivals).toHaveLength(round * 132);
    }
  });

  it('reach an instance that has appeared in the meantime', async () => {
    const mesh = new Harness({}, (port) => (port === 1 ? 'connect' : 200));
    const calls = mesh.calls(100);
    mesh.update({ endpoints: { api: [2] } });
    await mesh.clock.advance(25);
    expect(calls.every(({ status }) => status === 200)).toBe(true);
  });
});

describe('limits', () => {
  it('queue HTTP/1 requests over all instances, in order', async () => {
    const mesh = new Harness({ endpoints, config: { limits: [{ max_connections: 1, max_pending_requests: 2 }] } }, () => 'hold');
    expect(['/a', '/b', '/c', '/d'].map((target) => mesh.call({ target }).notes.flags)).toEqual(['', '', '', 'UO']);
    await mesh.clock.advance(5000);
    mesh.last.response.head(200, [], false);
    await mesh.clock.advance(0);
    expect(mesh.arrivals.map(({ request }) => request.target)).toEqual(['/a', '/b']);
  });

  it('refuse HTTP/2 requests beyond the concurrent ones', () => {
    const mesh = new Harness({ protocol: 'http2', config: { limits: { MaxConnections: 1, MaxConcurrentRequests: 2 } } }, () => 'hold');
    expect(mesh.calls(3).map(({ status }) => status)).toEqual([0, 0, 503]);
  });
});

describe('outliers', () => {
  it('are ejected for longer each time, also across updates', async () => {
    const plan = { endpoints, config: { passive_health_check: { MaxFailures: 2, BaseEjectionTime: 10e9 } } };
    const mesh = new Harness(plan, (port) => (port === 1 ? 500 : 200));
    for (const ejectionMs of [10_000, 20_000]) {
      expect(mesh.spread(20)).toEqual({ 1: 2, 2: 18 });
      mesh.update(plan);
      await mesh.clock.advance(ejectionMs - 1);
      expect(mesh.spread(20)).toEqual({ 2: 20 });
      await mesh.clock.advance(1);
    }
  });

  it.each([
    [{}, 1],
    [{ max_ejection_percent: 100 }, 2],
    [{ max_ejection_percent: 0 }, 0],
    [{ enforcing_consecutive_5xx: 0 }, 0],
    [{ enforcing_consecutive_5xx: 0, EnforcingConsecutiveGatewayFailure: 100 }, 1],
  ])('with %j, %i of two are ejected, and requests go on', (check, ejected) => {
    const mesh = new Harness({ endpoints, config: { passive_health_check: check } }, () => 502);
    expect(mesh.calls(40).every(({ status }) => status === 502)).toBe(true);
    expect(mesh.upstream.status().targets).toMatchObject([{ endpoints: 2, ejected }]);
  });
});

describe('targets', () => {
  it('fail over while the primary is empty or unreachable, and return', async () => {
    const mesh = new Harness({ resolver: failover, endpoints: { other: [9] } }, (port) => (port === 9 ? 200 : 'connect'));
    expect(mesh.call().notes.service).toBe('other');
    mesh.update({ resolver: failover, endpoints });
    const sent = mesh.call();
    await mesh.clock.advance(100);
    expect(sent).toMatchObject({ status: 200, notes: { service: 'other', retries: 2 } });
    await mesh.clock.advance(1000);
    expect(mesh.upstream.instances().map(({ port }) => port)).toEqual([1, 2]);
  });

  it.each(['resolver', 'proxyDefaults'])('prefer the zone, then the region, when the %s entry says so', (entry) => {
    const places = [
      ['eu', 'a'],
      ['eu', 'b'],
      ['us', 'a'],
    ] as const;
    const api = places.map(([Region, Zone], at) => ({ Port: at + 1, Locality: { Region, Zone } }));
    const spread = (Mode: string, from: number): object =>
      new Harness({ [entry]: { PrioritizeByLocality: { Mode } }, endpoints: { api: api.slice(from) } }).spread(6);
    expect([0, 1, 2].map((from) => spread('failover', from))).toEqual([{ 1: 6 }, { 2: 6 }, { 3: 6 }]);
    expect(spread('none', 0)).toEqual({ 1: 2, 2: 2, 3: 2 });
    expect(() => spread('near', 0)).toThrow('Bad PrioritizeByLocality mode');
  });

  it('are awaited for a second', async () => {
    const mesh = new Harness({ endpoints: {} });
    const sent = mesh.call();
    await mesh.clock.advance(999);
    mesh.update({});
    await mesh.clock.advance(0);
    expect([sent.status, mesh.clock.pendingTimers]).toEqual([200, 0]);
  });

  it('in other datacenters are called directly while no mesh gateway is registered', () => {
    const mesh = new Harness({ resolver: { Redirect: { Datacenter: 'dc2' } }, proxyDefaults: { MeshGateway: { Mode: 'local' } } });
    expect(mesh.call()).toMatchObject({ status: 200, notes: { datacenter: 'dc2' } });
  });

  it.each([
    [{ endpoints: {} }, 'has no healthy instances'],
    [{ resolver: { Redirect: { Service: 'other', Peer: 'far' } } }, 'is not exported by that peer'],
  ])('say why they are empty: %j', async (plan, reason) => {
    const mesh = new Harness(plan);
    const sent = mesh.call();
    await Promise.all([expect(mesh.upstream.connect()).rejects.toThrow(reason), mesh.clock.advance(1000)]);
    expect(sent).toMatchObject({ status: 503, notes: { flags: 'UH' } });
    expect(sent.body).toContain(reason);
  });
});
