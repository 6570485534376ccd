import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { freePorts } from '../support/process.ts';
import { appsBehind, ask } from '../traffic/support/apps.ts';
import { ENVOY, TestMesh } from '../traffic/support/mesh.ts';

describe.skipIf(ENVOY === undefined)('Envoy sidecars', () => {
  const WEB = 'web-sidecar-proxy';
  const seen: string[] = [];
  let mesh: TestMesh;
  let [db, query, api, flaky, forged] = [0, 0, 0, 0, 0];

  const http = (Name: string, fields: object = {}) => mesh.write({ Kind: 'service-defaults', Name, Protocol: 'http', ...fields });
  const route = (Name: string, Destination: object) => mesh.write({ Kind: 'service-router', Name, Routes: [{ Destination }] });
  const status = async (id: string) => (await mesh.agent.lictor('proxy', 'status', id)).stdout;

  beforeAll(async () => {
    mesh = await TestMesh.startWith('Envoy');
    [db = 0, query = 0, api = 0, flaky = 0, forged = 0] = await freePorts(5);
    // It never answers /slow, and answers each other path with 503 for the first time.
    const app = createServer(({ url = '' }, response) => {
      if (url !== '/slow') response.writeHead(seen.includes(url) ? 200 : 503).end();
      seen.push(url);
    });
    await Promise.all([http('api'), http('flaky'), mesh.service('db'), mesh.service('api'), mesh.service('flaky', { app })]);
    await mesh.agent.json('/v1/query', { method: 'POST', body: JSON.stringify({ Name: 'nearest', Service: { Service: 'db' } }) });
    const Config = {
      limits: { max_connections: 30, max_pending_requests: 4, max_concurrent_requests: 5 },
      passive_health_check: {
        interval: '22s',
        max_failures: 4,
        enforcing_consecutive_5xx: 99,
        max_ejection_percent: 50,
        base_ejection_time: '1m',
      },
    };
    const Upstreams = [
      { DestinationName: 'db', LocalBindPort: db, Config },
      { DestinationName: 'nearest', DestinationType: 'prepared_query', LocalBindPort: query },
      ...Object.entries({ api, flaky, forged }).map(([DestinationName, LocalBindPort]) => ({ DestinationName, LocalBindPort })),
    ];
    await mesh.service('web', { proxy: { Upstreams } });
  });
  afterAll(() => mesh.stop());

  it('case-basic: carry TCP under the certificates of their services', async () => {
    await expect.poll(() => ask(db)).toMatchObject({ app: 'db' });
    expect(await mesh.admin('db-sidecar-proxy', '/certs')).toContain('/ns/default/dc/dc1/svc/db"');
    expect(await mesh.admin('db-sidecar-proxy', '/stats?filter=connect_authz.rbac.allowed')).toMatch(/: [1-9]/);
  });

  it('call the results of a prepared query', () => expect.poll(() => ask(query)).toMatchObject({ app: 'db' }));

  it('refuse an instance that proves another identity than that of the upstream (CVE-2021-32574)', async () => {
    const { Port } = await mesh.agent.json<{ Port: number }>('/v1/agent/service/db-sidecar-proxy');
    await mesh.put('/v1/agent/service/register', { Name: 'forged', Port, Connect: { Native: true } });
    await expect.poll(() => mesh.admin(WEB, '/clusters')).toMatch(/^forged\..*::healthy/m);
    await expect(ask(forged)).rejects.toMatchObject({ code: 'ECONNRESET' });
    expect(await mesh.admin(WEB, '/stats?filter=forged.*fail_verify_san')).toMatch(/: 1/);
  });

  it('case-badauthz: close the connections of a denied caller', async () => {
    await mesh.write({ Kind: 'service-intentions', Name: 'db', Sources: [{ Name: 'web', Action: 'deny' }] });
    await expect.poll(() => ask(db).catch((error: unknown) => error)).toMatchObject({ code: 'ECONNRESET' });
    // The listener's update can close a connection before its handshakes refuse the caller.
    const refusedHandshakes = async (): Promise<string> => {
      await ask(db).catch(String);
      return mesh.admin('db-sidecar-proxy', '/stats?filter=listener.*fail_verify_san');
    };
    await expect.poll(refusedHandshakes).toMatch(/: [1-9]/);
  });

  it('case-upstream-config: have the limits and the passive health check of an upstream', async () => {
    const cluster = {
      circuit_breakers: { thresholds: [{ max_connections: 30, max_pending_requests: 4, max_requests: 5 }] },
      outlier_detection: {
        interval: '22s',
        consecutive_5xx: 4,
        enforcing_consecutive_5xx: 99,
        max_ejection_percent: 50,
        base_ejection_time: '60s',
      },
    };
    expect(JSON.parse(await mesh.admin(WEB, '/config_dump?resource=dynamic_active_clusters&name_regex=db.*'))).toMatchObject({
      configs: [{ cluster }],
    });
  });

  it('tell the application who calls, whatever the caller claims', async () => {
    const { received } = await ask(api, '/', { headers: { 'x-forwarded-client-cert': 'URI=spiffe://x/svc/admin' } });
    expect(String(received?.['x-forwarded-client-cert']).match(/URI=[^;,]+/g)).toEqual([expect.stringMatching(/svc\/web$/)]);
  });

  it('retry and time out as a route says', async () => {
    expect(await ask(flaky, '/first')).toMatchObject({ status: 503 });
    await route('flaky', { RetryOnStatusCodes: [503], RequestTimeout: '500ms' });
    await expect.poll(() => ask(flaky, `/${seen.length}`)).toMatchObject({ status: 200 });
    await expect.poll(() => ask(flaky, '/slow')).toMatchObject({ status: 504 });
  });

  it('mirror requests, inject faults and limit rates', async () => {
    await http('api', { Meta: { 'lictor-mirror-service': 'flaky' } });
    await expect.poll(() => ask(api, '/copied').then(() => seen)).toContain('/copied');
    await http('api', { Meta: { 'lictor-fault-abort-percent': '100', 'lictor-fault-abort-status': '418' } });
    await expect.poll(() => appsBehind(api)).toEqual(['418']);
    await http('api', { RateLimits: { InstanceLevel: { RequestsPerSecond: 1 } } });
    await expect.poll(() => appsBehind(api)).toEqual(['429', 'api']);
    await http('api');
    await expect.poll(() => appsBehind(api)).toEqual(['api']);
  });

  it('keep their routes when they refuse new ones, and the status names the entry and the field', async () => {
    const Routes = [{ Match: { HTTP: { PathPrefix: '/old' } }, Destination: { PrefixRewrite: '/two\nlines' } }];
    await mesh.write({ Kind: 'service-router', Name: 'api', Routes });
    await expect.poll(() => status(WEB)).toContain('service-router/api: Routes[0].Destination.PrefixRewrite');
    await expect.poll(() => ask(api)).toMatchObject({ app: 'api' });
    await route('api', { RequestHeaders: { Set: { 'x-from': 'here' } } });
    await expect.poll(() => ask(api)).toMatchObject({ received: { 'x-from': 'here' } });
    await expect.poll(() => status(WEB)).not.toContain('service-router/api');
  });

  it('write access logs', async () => {
    const Path = join(mesh.agent.folder, 'access.log');
    await mesh.write({
      Kind: 'proxy-defaults',
      Name: 'global',
      AccessLogs: { Enabled: true, Type: 'file', Path, TextFormat: '%REQ(:PATH)% from %DYNAMIC_METADATA(consul:service)%' },
    });
    await expect.poll(() => ask(api, '/logged').then(() => readFileSync(Path, 'utf8'))).toContain('/logged from web\n');
  });

  it('name the field of a key set without a key, and let no request pass', async () => {
    await mesh.write(
      { Kind: 'jwt-provider', Name: 'staff', JSONWebKeySet: { Local: { JWKS: btoa('no keys') } } },
      { Kind: 'service-intentions', Name: 'api', JWT: { Providers: [{ Name: 'staff' }] }, Sources: [{ Name: 'web', Action: 'allow' }] },
    );
    await expect.poll(() => status('api-sidecar-proxy')).toContain('jwt-provider/staff: JSONWebKeySet.Local.JWKS');
    await expect.poll(() => ask(api)).toMatchObject({ status: 403 });
  });
});
