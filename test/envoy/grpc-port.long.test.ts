import { once } from 'node:events';
import type { ClientHttp2Session, OutgoingHttpHeaders } from 'node:http2';
import { connect } from 'node:net';
import { gzipSync } from 'node:zlib';
import {
  connectGrpc,
  DELTA_ADS,
  framed,
  GRPC_STATUS,
  HEALTH_CHECK,
  RawCall,
  SimulatedProxy,
  type SimulatedProxyOptions,
} from '@lictor/bench';
import type { ProxyReport } from '@lictor/protocol/internal';
import { encodeMessage, RESOURCE_TYPES } from '@lictor/xds/internal';
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { TestAgent } from '../support/agent.ts';
import { until } from '../support/process.ts';

const MIB = 2 ** 20;
const HEALTH_WATCH = '/grpc.health.v1.Health/Watch';
const EMPTY = framed(Buffer.alloc(0));

describe('the gRPC port', () => {
  let agent: TestAgent;
  let session: ClientHttp2Session;
  const api = <T>(method: string, path: string, body?: object) =>
    agent.json<T>(path, { method, headers: { 'x-consul-token': 'root' }, body: JSON.stringify(body) });
  const tokenFor = (ServiceName: string) =>
    api<{ AccessorID: string; SecretID: string }>('PUT', '/v1/acl/token', { ServiceIdentities: [{ ServiceName }] });
  const register = (Name: string, DestinationServiceName: string, Upstreams: readonly object[] = []) =>
    api('PUT', '/v1/agent/service/register', {
      Kind: 'connect-proxy',
      Name,
      Port: 1,
      Proxy: { DestinationServiceName, LocalServicePort: 2, Upstreams },
    });
  const reportsOf = async (id: string) =>
    (await api<ProxyReport[]>('GET', '/v1/agent/lictor/proxies')).filter(({ ProxyID }) => ProxyID === id);
  const current = (id: string) => until(async () => (await reportsOf(id)).find(({ State }) => State === 'current'));
  const simulate = (options: SimulatedProxyOptions): SimulatedProxy => {
    const proxy = new SimulatedProxy(agent.ports.grpc, options);
    onTestFinished(() => proxy.close());
    return proxy;
  };

  beforeAll(async () => {
    agent = await (await TestAgent.create()).start(
      '-dev',
      '-hcl=acl { enabled = true default_policy = "deny" tokens { initial_management = "root" } }',
    );
    await until(() => api('GET', '/v1/acl/token/self'), 'ACLs are ready', { retryErrors: true });
    session = connectGrpc(agent.ports.grpc);
  }, 120_000);
  afterEach(async () => expect(await new RawCall(session, HEALTH_CHECK).write(EMPTY).ended).toMatchObject({ code: GRPC_STATUS.ok }));
  afterAll(() => agent.stop());

  it("sends nothing without service:write for the proxy's service", async () => {
    await register('guarded', 'web');
    const { SecretID } = await tokenFor('guarded');
    for (const [token, code] of [
      ['', GRPC_STATUS.denied],
      ['unknown', GRPC_STATUS.unauthenticated],
      [SecretID, GRPC_STATUS.denied],
    ] as const) {
      const proxy = simulate({ id: 'guarded', token });
      expect([(await proxy.call.ended).code, proxy.responseCount]).toEqual([code, 0]);
    }
    expect((await simulate({ id: 'missing', token: 'root' }).call.ended).code).toBe(GRPC_STATUS.notFound);
  });

  it('tells the anonymous token no more about which IDs exist than the HTTP API does', async () => {
    await register('present', 'web');
    const answers = ['present', 'absent'].map(async (id) => [
      (await simulate({ id }).call.ended).code,
      (await fetch(`http://127.0.0.1:${agent.ports.http}/v1/agent/service/${id}`)).status,
    ]);
    expect(await Promise.all(answers)).toEqual([
      [GRPC_STATUS.denied, 403],
      [GRPC_STATUS.notFound, 404],
    ]);
  });

  it.each([
    ['is deleted', (id: string) => api('DELETE', `/v1/acl/token/${id}`), GRPC_STATUS.unauthenticated],
    ['loses its right', (id: string) => api('PUT', `/v1/acl/token/${id}`, {}), GRPC_STATUS.denied],
  ])('ends a stream without another response when its token %s', async (_, change, code) => {
    const { AccessorID, SecretID } = await tokenFor('web');
    await register('db-proxy', 'db');
    await register(`web-${code}`, 'web', [{ DestinationName: 'db', LocalBindPort: 3 }]);
    const proxy = simulate({ id: `web-${code}`, token: SecretID });
    await current(`web-${code}`);
    const { responseCount } = proxy;
    await change(AccessorID);
    expect([(await proxy.call.ended).code, proxy.responseCount]).toEqual([code, responseCount]);
  });

  it('warns of an unknown Envoy, and ends its stream when the proxy gets another service', async () => {
    await register('moving', 'web');
    const proxy = simulate({ id: 'moving', token: 'root', minorVersion: 99 });
    expect((await current('moving')).Warnings).toEqual([expect.stringContaining('Envoy 1.99.0 is not among')]);
    await register('moving', 'vault');
    expect((await proxy.call.ended).details).toBe('The proxy has another service now');
  });

  it('leaves a proxy that resumes what it has while an upstream has no answer, and starts a new one', async () => {
    await register('far', 'web', [{ DestinationName: 'db', Datacenter: 'dc2', LocalBindPort: 3 }]);
    const resuming = simulate({ id: 'far', token: 'root', clusterVersions: { db: '1' } });
    await until(async () => (await reportsOf('far'))[0]?.State === 'pending');
    simulate({ id: 'far', token: 'root' });
    expect((await current('far')).Warnings.join()).toContain('No path to datacenter');
    expect(resuming.responseCount).toBe(0);
    await register('far', 'web');
    await until(() => resuming.responseCount > 0);
  });

  it.each<[string, Buffer, number, OutgoingHttpHeaders?]>([
    ['announces more than the limit', framed(Buffer.alloc(8), { length: 4 * MIB + 1 }), GRPC_STATUS.exhausted],
    [
      'is compressed',
      framed(gzipSync(Buffer.alloc(16 * MIB)), { isCompressed: true }),
      GRPC_STATUS.unimplemented,
      { 'grpc-encoding': 'gzip' },
    ],
    ['is falsely marked as compressed', framed(Buffer.of(0xff), { isCompressed: true }), GRPC_STATUS.invalid],
    ['is no protobuf', framed(Buffer.alloc(100, 0xff)), GRPC_STATUS.invalid],
    ['has a million empty fields', framed(Buffer.alloc(2 * MIB, Buffer.of(0x1a, 0))), GRPC_STATUS.invalid],
    ['nests groups without end', framed(Buffer.alloc(MIB, 0x7b)), GRPC_STATUS.invalid],
    ['names no proxy', EMPTY, GRPC_STATUS.invalid],
    ['is never completed', framed(Buffer.alloc(8), { length: 9 }), GRPC_STATUS.deadline],
  ])('ends only the stream whose request %s', async (_, bytes, code, headers) => {
    expect(await new RawCall(session, DELTA_ADS, headers).write(bytes).ended).toMatchObject({ code });
  });

  it('ends a running stream at a malformed request', async () => {
    await register('broken', 'web');
    const proxy = simulate({ id: 'broken', token: 'root' });
    await current('broken');
    expect((await proxy.call.write(framed(Buffer.of(0xff))).ended).code).toBe(GRPC_STATUS.invalid);
    await until(async () => (await reportsOf('broken'))[0]?.State === 'disconnected');
  });

  it('resets a call when unfinished requests hold more than 128 MiB together, and goes on serving the others', async () => {
    await register('crowded', 'web');
    const proxies = Array.from({ length: 34 }, () => simulate({ id: 'crowded', token: 'root' }));
    await until(async () => (await reportsOf('crowded')).filter(({ State }) => State === 'current').length === proxies.length);
    const unfinished = framed(Buffer.alloc(4 * MIB - 100), { length: 4 * MIB });
    for (const { call } of proxies.slice(1)) call.write(unfinished);
    await expect.poll(() => reportsOf('crowded')).toHaveLength(proxies.length - 1);
    const { responseCount } = proxies[0]!;
    await register('crowded', 'web', [{ DestinationName: 'db', LocalBindPort: 3 }]);
    await until(() => proxies[0]!.responseCount > responseCount);
  });

  it('ends a stream when the unknown names of all streams exceed 512 MiB, and goes on serving the others', async () => {
    await register('naming', 'web');
    const proxies = Array.from({ length: 46 }, () => simulate({ id: 'naming', token: 'root' }));
    await until(async () => (await reportsOf('naming')).filter(({ State }) => State === 'current').length === proxies.length);
    const resource_names_subscribe = Array.from({ length: 4_000 }, (_, at) => String(at).padEnd(1_000, 'x'));
    const requests = (['endpoints', 'routes', 'secrets'] as const).map((kind) => {
      const type_url = `type.googleapis.com/${RESOURCE_TYPES[kind]}`;
      return framed(encodeMessage('envoy.service.discovery.v3.DeltaDiscoveryRequest', { type_url, resource_names_subscribe }));
    });
    const codes: number[] = [];
    for (const { call } of proxies) void call.ended.then(({ code }) => codes.push(code));
    for (const proxy of proxies.slice(1)) {
      for (const request of requests) {
        const { responseCount } = proxy;
        proxy.call.write(request);
        await until(() => proxy.responseCount > responseCount || proxy.call.stream.readableEnded);
      }
    }
    await expect.poll(() => new Set(codes)).toEqual(new Set([GRPC_STATUS.exhausted]));
    const { responseCount } = proxies[0]!;
    await register('naming', 'web', [{ DestinationName: 'db', LocalBindPort: 3 }]);
    await until(() => proxies[0]!.responseCount > responseCount);
  });

  it('resets the oldest calls without a token when they have sent 768 MiB together, and goes on serving proxies', async () => {
    await register('steady', 'web');
    const proxy = simulate({ id: 'steady', token: 'root' });
    await current('steady');
    const request = framed(encodeMessage('grpc.health.v1.HealthCheckRequest', { service: 'x'.repeat(120_000) }));
    const calls: RawCall[] = [];
    for (let connection = 0; connection < 52; connection++) {
      const crowded = connectGrpc(agent.ports.grpc);
      onTestFinished(() => crowded.destroy());
      // The requests alone stay below the limit.
      for (let at = 0; at < 128; at++) {
        calls.push(new RawCall(crowded, HEALTH_WATCH, { padding: 'x'.repeat(10_000) }).write(request));
        await once(calls.at(-1)!.stream, 'data');
      }
    }
    await expect.poll(() => calls[0]!.stream.closed).toBe(true);
    expect([calls[1_000]!.stream.closed, proxy.call.stream.closed]).toEqual([false, false]);
    await register('newcomer', 'web');
    simulate({ id: 'newcomer', token: 'root' });
    await current('newcomer');
  });

  it('closes a connection that does not speak HTTP/2', async () => {
    const socket = connect(agent.ports.grpc, '127.0.0.1').resume();
    socket.write('GET / HTTP/1.1\r\nHost: lictor\r\n\r\n');
    await once(socket, 'close').catch(() => undefined);
    expect(socket.destroyed).toBe(true);
  });

  it("names the HTTP route for a method of Consul's own agents", async () => {
    const call = new RawCall(session, '/hashicorp.consul.internal.operator.OperatorService/TransferLeader').write(EMPTY);
    expect(await call.ended).toEqual({
      code: GRPC_STATUS.unimplemented,
      details: expect.stringContaining('/v1/operator/raft/transfer-leader'),
    });
  });

  it.each(['Read', 'WatchList'])('says that %s of the resource service is absent', async (method) => {
    const call = new RawCall(session, `/hashicorp.consul.resource.ResourceService/${method}`).write(EMPTY);
    expect(await call.ended).toEqual({
      code: GRPC_STATUS.unimplemented,
      details: expect.stringContaining('v2 resource API is not part of Lictor'),
    });
  });

  it('matches paths exactly (CVE-2026-101914)', async () => {
    for (const path of [`${HEALTH_CHECK}x`, `${HEALTH_CHECK}/`, HEALTH_CHECK.slice(0, -1)]) {
      expect((await new RawCall(session, path).write(EMPTY).ended).code).toBe(GRPC_STATUS.unimplemented);
    }
  });
});
