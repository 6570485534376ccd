import { once } from 'node:events';
import { Agent, createServer, request } from 'node:http';
import type { ProxyReport } from '@lictor/protocol/internal';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { freePorts } from '../support/process.ts';
import { appsBehind, ask } from '../traffic/support/apps.ts';
import { ENVOY, HTTP_EVERYWHERE, TestMesh } from '../traffic/support/mesh.ts';

const WEB = 'web-sidecar-proxy';
const SHOP = 'shop-sidecar-proxy';
/** Envoy has this extension, and Lictor has no descriptor for it. */
const SELECTOR = 'type.googleapis.com/envoy.config.upstream.local_address_selector.v3.DefaultLocalAddressSelector';

describe.skipIf(ENVOY === undefined)("Envoy's clusters and filters", () => {
  let mesh: TestMesh;
  let [api, front, shop, big] = [0, 0, 0, 0];
  const stat = async (id: string, filter: string) => Number((await mesh.admin(id, `/stats?filter=${filter}$`)).split(': ')[1]);
  const stateOf = async (id: string) =>
    (await mesh.agent.json<ProxyReport[]>('/v1/agent/lictor/proxies')).find(({ ProxyID }) => ProxyID === id)?.State;

  beforeAll(async () => {
    mesh = await TestMesh.startWith('Envoy');
    mesh.drainSeconds = 600;
    [api = 0, front = 0, shop = 0, big = 0] = await freePorts(4);
    await mesh.write(
      { ...HTTP_EVERYWHERE, Config: { protocol: 'http', max_request_headers_kb: 96 } },
      { Kind: 'service-router', Name: 'front', Routes: [{ Destination: { Service: 'api' } }] },
    );
    const Upstreams = [
      { DestinationName: 'front', LocalBindPort: front },
      {
        DestinationName: 'api',
        LocalBindPort: api,
        Config: { limits: { max_connections: 77 }, passive_health_check: { max_failures: 2 } },
      },
      { DestinationName: 'shop', LocalBindPort: shop },
      { DestinationName: 'big', LocalBindPort: big },
    ];
    const port = await mesh.listen(createServer({ maxHeaderSize: 200_000 }, (_request, response) => response.end('big')));
    const address = { socket_address: { address: '127.0.0.1', port_value: port } };
    const envoy_local_cluster_json = JSON.stringify({
      name: 'own',
      load_assignment: { cluster_name: 'own', endpoints: [{ lb_endpoints: [{ endpoint: { address } }] }] },
      upstream_bind_config: {
        source_address: { address: '127.0.0.1', port_value: 0 },
        local_address_selector: { name: 'selector', typed_config: { '@type': SELECTOR } },
      },
    });
    const failing = createServer((_request, response) => response.writeHead(500).end());
    await Promise.all([
      mesh.service('api', { version: 'v1' }),
      mesh.service('api', { version: 'v2', app: failing }),
      mesh.service('shop'),
      mesh.service('big', { app: 1, proxy: { Config: { envoy_local_cluster_json } } }),
      mesh.service('web', { proxy: { Upstreams } }),
    ]);
  }, 120_000);
  afterAll(() => mesh.stop());

  it('keeps the limits of an upstream to which a router of another one leads', async () => {
    expect(await mesh.admin(WEB, '/clusters')).toMatch(/^api\.default\S+::default_priority::max_connections::77$/m);
    await expect.poll(() => appsBehind(front)).toContain('api-v1');
  });

  it('ejects one failing instance of two, but not the last healthy one', async () => {
    await expect.poll(() => appsBehind(api)).toEqual(['api-v1']);
    await mesh.put('/v1/agent/check/fail/service:api-v1');
    await expect.poll(() => appsBehind(api)).toEqual(['500']);
    expect(await appsBehind(api)).toEqual(['500']);
  });

  it('counts critical instances, and calls none of them', async () => {
    await mesh.put('/v1/agent/check/fail/service:api-v2');
    await expect.poll(() => appsBehind(api)).toEqual(['503']);
    expect(await stat(WEB, '^cluster.api.*membership_total')).toBe(2);
  });

  it('carries large headers, through a cluster with a type that Lictor does not know', async () => {
    await expect.poll(() => ask(big, '/', { headers: { roles: 'a'.repeat(80_000) } })).toMatchObject({ status: 200, text: 'big' });
  });

  it('sends a percent sign that begins no variable as text, and skips a value with a line break', async () => {
    const RequestHeaders = { Set: { a: '50% of %NO_SUCH_THING% by %PROTOCOL%', b: 'two\nlines' } };
    await mesh.write({ Kind: 'service-router', Name: 'shop', Routes: [{ Destination: { RequestHeaders } }] });
    await expect.poll(async () => (await ask(shop)).received?.['a']).toBe('50% of %NO_SUCH_THING% by HTTP/1.1');
  });

  it('applies a changed intention to the next request of an open connection, and keeps the listener', async () => {
    const agent = new Agent({ keepAlive: true, maxSockets: 1 });
    onTestFinished(() => agent.destroy());
    const status = async (): Promise<unknown> => {
      const [response] = await once(request({ host: '127.0.0.1', port: shop, agent }).end(), 'response');
      await once(response.resume(), 'end');
      return response.statusCode;
    };
    const change = async (source: object, fields: object = {}): Promise<void> => {
      const reloads = () => stat(SHOP, 'envoy.filters.http.rbac.config_reload');
      const before = await reloads();
      await mesh.write({ Kind: 'service-intentions', Name: 'shop', Sources: [{ Name: 'web', ...source }], ...fields });
      await expect.poll(reloads, { interval: 10 }).toBeGreaterThan(before);
      await expect.poll(() => stateOf(SHOP), { interval: 10 }).toBe('current');
    };
    const connections = () => stat(WEB, '^cluster.shop.*upstream_cx_total');
    expect(await status()).toBe(200);
    const [opened, replaced] = [await connections(), await stat(SHOP, 'listener_modified')];

    const denial = { Permissions: [{ Action: 'deny', HTTP: { Methods: ['GET'] } }] };
    await change(denial);
    expect(await status()).toBe(403);
    await change(denial, { Audit: true });
    expect(await status()).toBe(200);
    const JWKS = btoa(JSON.stringify({ keys: [{ kty: 'oct', alg: 'HS256', k: 'c2VjcmV0' }] }));
    await mesh.write({ Kind: 'jwt-provider', Name: 'login', Issuer: 'login', JSONWebKeySet: { Local: { JWKS } } });
    await change({ Action: 'allow' }, { JWT: { Providers: [{ Name: 'login' }] } });
    expect(await status()).toBe(403);
    expect([await connections(), await stat(SHOP, 'listener_modified')]).toEqual([opened, replaced]);
  });
});
