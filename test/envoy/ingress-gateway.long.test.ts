import { once } from 'node:events';
import { connect } from 'node:net';
import { type HostCertificate, hostCertificate, probe } from '@lictor/proxy/internal/testing';
import { connectChat, serveChat } from '@lictor/traffic/internal/testing';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { freePorts, type TestProcess } from '../support/process.ts';
import { ask } from '../traffic/support/apps.ts';
import { HTTP_EVERYWHERE, PROXIES, TestMesh } from '../traffic/support/mesh.ts';
import { appAt, namesShown, secureAppAt } from './support/edge.ts';
import { createSdsServer, sdsCluster } from './support/sds-server.ts';

describe.each(PROXIES)('an ingress gateway with %s proxies', (kind) => {
  let mesh: TestMesh;
  let gateway: TestProcess;
  let port: number;
  let otherPort: number;
  let secrets: Record<'any' | 'shop' | 'blog', HostCertificate>;

  const configure = (Listeners: readonly object[], fields = {}) =>
    mesh.write({ Kind: 'ingress-gateway', Name: 'edge', Listeners, ...fields });
  const http = (Port: number, ...Services: readonly object[]) => ({ Port, Protocol: 'http', Services });
  const sds = (CertResource: string) => ({ SDS: { ClusterName: 'secrets', CertResource } });
  const envoyCluster = async (service: string): Promise<unknown> => {
    const dump = await mesh.admin('edge', `/config_dump?resource=dynamic_active_clusters&name_regex=${service}.*`);
    return (JSON.parse(dump) as { configs: { cluster: unknown }[] }).configs[0]?.cluster;
  };

  beforeAll(async () => {
    mesh = await TestMesh.startWith(kind);
    const protocols = Object.entries({ db: 'tcp', chat: 'grpc' }).map(([Name, Protocol]) => ({ Kind: 'service-defaults', Name, Protocol }));
    await mesh.write(HTTP_EVERYWHERE, ...protocols);
    await Promise.all(['shop', 'blog', 'db'].map((name) => mesh.service(name)));
    secrets = {
      any: await hostCertificate('*.ingress.consul'),
      shop: await hostCertificate('shop.test'),
      blog: await hostCertificate('blog.test'),
    };
    const Config = { envoy_extra_static_clusters_json: sdsCluster(await mesh.listen(createSdsServer(secrets))) };
    gateway = (await mesh.gateway('ingress-gateway', { Name: 'edge', Proxy: { Config } })).process;
  });
  beforeEach(async () => {
    [port = 0, otherPort = 0] = await freePorts(2);
  });
  afterAll(() => mesh.stop());

  it("case-ingress-gateway-simple: relays TCP within the service's limits, which beat the defaults", async () => {
    const Defaults = { MaxConnections: 1, MaxPendingRequests: 7, MaxConcurrentRequests: 9, PassiveHealthCheck: { Interval: '4s' } };
    await configure([{ Port: port, Services: [{ Name: 'db', MaxConnections: 3 }] }], { Defaults });
    await expect.poll(() => ask(port, '/', { method: 'POST', body: 'hello' })).toMatchObject({ app: 'db', body: 'hello' });
    const hold = (): Promise<unknown> => {
      const socket = connect(port, '127.0.0.1');
      onTestFinished(() => void socket.destroy());
      return Promise.race([probe(socket), once(socket, 'close')]);
    };
    for (let held = 0; held < 3; held++) await expect.poll(hold).toContain('200 OK');
    await expect(ask(port)).rejects.toThrow(/socket hang up|ECONNRESET/);
    if (kind !== 'Envoy') return;
    expect(await envoyCluster('db')).toMatchObject({
      circuit_breakers: { thresholds: [{ max_connections: 3, max_pending_requests: 7, max_requests: 9 }] },
      outlier_detection: { interval: '4s' },
    });
  });

  it("case-ingress-gateway-http: follows a service's router, and modifies headers", async () => {
    const route = (Service: string) => ({ Match: { HTTP: { PathPrefix: `/${Service}/` } }, Destination: { Service, PrefixRewrite: '/' } });
    await mesh.write({ Kind: 'service-router', Name: 'site', Routes: [route('shop'), route('blog')] });
    const RequestHeaders = {
      Add: { 'x-new': 'added', 'x-list': 'second' },
      Set: { 'x-one': 'ours', 'x-client': '%DOWNSTREAM_REMOTE_ADDRESS_WITHOUT_PORT%' },
      Remove: ['x-gone'],
    };
    const ResponseHeaders = { Add: { 'x-new': 'added', 'x-internal': 'too' }, Set: { 'content-type': 'text/plain' } };
    await configure([
      http(port, { Name: 'site', RequestHeaders, ResponseHeaders }, { Name: 'shop', ResponseHeaders: { Remove: ['x-internal'] } }),
    ]);
    await expect.poll(() => appAt(port, 'site.ingress.consul', '/shop/')).toBe('shop');
    const headers = { host: `site.ingress.consul:${port}`, 'x-list': 'first', 'x-one': 'theirs', 'x-gone': '1' };
    const answer = await ask(port, '/blog/post?id=1', { headers });
    expect(answer).toMatchObject({
      app: 'blog',
      target: '/post?id=1',
      received: { 'x-new': 'added', 'x-list': 'first, second', 'x-one': 'ours', 'x-client': '127.0.0.1' },
      headers: { 'x-new': 'added', 'x-internal': 'yes, too', 'content-type': 'text/plain' },
    });
    expect(answer.received).not.toHaveProperty('x-gone');
    const plain = await ask(port, '/', { headers: { host: 'shop.ingress.consul' } });
    expect([plain.app, plain.headers['x-internal']]).toEqual(['shop', undefined]);
  });

  it('case-ingress-gateway-grpc: carries streams and statuses', async () => {
    await mesh.service('chat', { app: await serveChat((served) => served.pipe(served)) });
    await configure([{ Port: port, Protocol: 'grpc', Services: [{ Name: 'chat', Hosts: [`127.0.0.1:${port}`] }] }]);
    await expect.poll(() => appAt(port, 'unknown')).toBe(404);
    const open = connectChat(port);
    await expect.poll(() => open().end('ping').toArray()).toEqual(['ping']);
    await expect(open('/test/Missing').toArray()).rejects.toThrow('UNIMPLEMENTED');
  });

  it('case-ingress-gateway-multiple-services: exposes all services of a protocol, and one by its host', async () => {
    const Defaults = { MaxConnections: 11, PassiveHealthCheck: { MaxFailures: 8, Interval: '4s' } };
    const shop = { Name: 'shop', Hosts: ['shop.test'], MaxConnections: 12, PassiveHealthCheck: { MaxFailures: 9 } };
    await configure([http(port, { Name: '*' }), http(otherPort, shop)], { Defaults });
    await expect
      .poll(() => Promise.all(['shop', 'blog', 'db'].map((name) => appAt(port, `${name}.ingress.consul`))))
      .toEqual(['shop', 'blog', 404]);
    await expect.poll(() => appAt(otherPort, 'SHOP.test')).toBe('shop');
    expect(await appAt(otherPort, 'shop.ingress.consul')).toBe(404);
    if (kind !== 'Envoy') return;
    const limited = (max_connections: number, consecutive_5xx: number) => ({
      circuit_breakers: { thresholds: [{ max_connections }] },
      outlier_detection: { consecutive_5xx, interval: '4s' },
    });
    expect([await envoyCluster('blog'), await envoyCluster('shop')]).toMatchObject([limited(11, 8), limited(12, 9)]);
  });

  it("case-ingress-gateway-tls: shows a leaf of the mesh's CA with its hosts, also with those that come later", async () => {
    const { Roots } = await mesh.agent.json<{ Roots: [{ RootCert: string }] }>('/v1/agent/connect/ca/roots');
    const ca = Roots[0].RootCert;
    await configure([http(port, { Name: 'shop' })], { TLS: { Enabled: true } });
    await expect.poll(() => secureAppAt(port, 'shop.ingress.consul', ca)).toBe('shop');
    const strict = { ...http(otherPort, { Name: 'shop', Hosts: ['shop.test'] }), TLS: { TLSMinVersion: 'TLSv1_3' } };
    await configure([http(port, { Name: 'shop' }), strict], { TLS: { Enabled: true } });
    await expect.poll(() => secureAppAt(otherPort, 'shop.test', ca)).toBe('shop');
    expect(await namesShown(port, undefined, { maxVersion: 'TLSv1.2' })).toContain('DNS:*.ingress.dc1.consul');
    await expect(namesShown(otherPort, 'shop.test', { maxVersion: 'TLSv1.2' })).rejects.toThrow(/protocol version|disconnected/);
    await expect(appAt(port, 'shop.ingress.consul')).rejects.toThrow(/socket hang up|ECONNRESET/);
  });

  it('changes the protocol of a port, and turns TLS on and off', async () => {
    for (const [listener, check, expected] of [
      [http(port, { Name: 'shop' }), appAt, /shop/],
      [{ Port: port, Services: [{ Name: 'db' }] }, appAt, /db/],
      [{ ...http(port, { Name: 'shop' }), TLS: { Enabled: true } }, namesShown, /ingress.consul/],
      [http(port, { Name: 'shop' }), appAt, /shop/],
    ] as const) {
      await configure([listener]);
      await expect.poll(async () => String(await check(port, 'shop.ingress.consul'))).toMatch(expected);
    }
  });

  it('carries a WebSocket to a service that `connect expose` has added', async () => {
    await mesh.remove('ingress-gateway', 'edge');
    await mesh.write({ Kind: 'service-intentions', Name: 'blog', Sources: [{ Name: '*', Action: 'deny' }] });
    await mesh.agent.lictor('connect', 'expose', '-ingress-gateway=edge', '-service=blog', `-port=${port}`, '-protocol=http', '-host=*');
    await expect.poll(() => ask(port)).toMatchObject({ app: 'blog' });
    const socket = new WebSocket(`ws://127.0.0.1:${port}/live`);
    await once(socket, 'open');
    socket.send('one');
    expect(await once(socket, 'message')).toMatchObject([{ data: 'one' }]);
    socket.close(1000);
    expect(await once(socket, 'close')).toMatchObject([{ wasClean: true }]);
  });

  if (kind === 'Envoy') {
    it('case-ingress-gateway-sds: takes the certificates of listeners and services from a secret discovery service', async () => {
      const services = ['shop', 'blog'].map((Name) => ({ Name, Hosts: [`${Name}.test`], TLS: sds(Name) }));
      await configure([{ ...http(port, { Name: '*' }), TLS: sds('any') }, http(otherPort, ...services)]);
      for (const name of ['shop', 'blog'] as const) {
        await expect.poll(() => secureAppAt(port, `${name}.ingress.consul`, secrets.any.ca)).toBe(name);
        await expect.poll(() => secureAppAt(otherPort, `${name}.test`, secrets[name].ca)).toBe(name);
      }
      expect(await secureAppAt(otherPort, 'shop.test', secrets.shop.ca, 'blog.test')).toBe(421);
      await expect(appAt(otherPort, 'shop.test')).rejects.toThrow(/socket hang up|ECONNRESET/);
    });
    return;
  }

  it('keeps a listener with SDS closed, says why, and serves the others', async () => {
    await configure([{ ...http(port, { Name: 'shop' }), TLS: sds('any') }, http(otherPort, { Name: 'shop' })]);
    await gateway.waitFor(new RegExp(`port ${port} stays closed: TLS.SDS needs Envoy`));
    await expect.poll(() => appAt(otherPort, 'shop.ingress.consul')).toBe('shop');
    await expect(ask(port)).rejects.toThrow('ECONNREFUSED');
  });

  it('registers itself with -gateway, passes its check and shows its listeners', async () => {
    const admin = `-admin-addr=127.0.0.1:${otherPort}`;
    mesh.agent.spawn('lictor', 'connect', 'proxy', '-gateway=ingress', '-register', '-service=second', `-address=127.0.0.1:${port}`, admin);
    await expect.poll(() => mesh.agent.json('/v1/health/service/second?passing')).toMatchObject([{ Service: { Kind: 'ingress-gateway' } }]);
    expect(await ask(port, '/ready')).toMatchObject({ status: 200 });
    const { stdout } = await mesh.agent.lictor('proxy', 'status', admin);
    expect(stdout).toMatch(new RegExp(`ready +127.0.0.1:${port} +\\d+ +open`));
    expect(stdout).toContain('there is no config entry ingress-gateway/second');
  });
});
