import { once } from 'node:events';
import { createServer, connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { freePorts } from '../support/process.ts';
import { appsBehind, ask } from './support/apps.ts';
import { sharedCaFlag } from './support/datacenters.ts';
import { HTTP_EVERYWHERE, PROXIES, SUBSETS, TestMesh } from './support/mesh.ts';

const UPSTREAMS = ['api', 'old', 'billing', 'search', 'old-db'] as const;

let mesh: TestMesh;
let ports: Record<(typeof UPSTREAMS)[number], number>;
let sharedCa: string;

const resolve = (Name: string, fields: object) => mesh.write({ Kind: 'service-resolver', Name, ...fields });

describe.each(PROXIES)('with %s proxies', (kind) => {
  beforeAll(async () => {
    sharedCa = await sharedCaFlag();
    mesh = await TestMesh.startWith(kind, sharedCa);
    await mesh.write(HTTP_EVERYWHERE, ...['db', 'old-db'].map((Name) => ({ Kind: 'service-defaults', Name, Protocol: 'tcp' })));
    await Promise.all([mesh.service('old'), ...['v1', 'v2'].map((version) => mesh.service('api', { version }))]);
    ports = await mesh.caller(...UPSTREAMS);
  });
  afterAll(() => mesh.stop());

  describe('a resolver', () => {
    it('case-cfg-resolver-defaultsubset: narrows a service to its default subset', async () => {
      await expect.poll(() => appsBehind(ports.api)).toEqual(['api-v1', 'api-v2']);
      await resolve('api', { Subsets: SUBSETS, DefaultSubset: 'v2' });
      await expect.poll(() => appsBehind(ports.api)).toEqual(['api-v2']);
    });

    it('case-cfg-resolver-features: takes a connect timeout, and balances by the hash of a header', async () => {
      const LoadBalancer = { Policy: 'ring_hash', HashPolicies: [{ Field: 'header', FieldValue: 'x-user' }] };
      await resolve('api', { ConnectTimeout: '30s', LoadBalancer });
      const users = Array.from({ length: 40 }, (_, user) => user);
      const appOf = async (user: number) => (await ask(ports.api, '/', { headers: { 'x-user': user } })).app;
      await expect.poll(async () => new Set(await Promise.all(users.map(appOf)))).toEqual(new Set(['api-v1', 'api-v2']));
      for (const user of users) expect(await appOf(user)).toBe(await appOf(user));
    });

    it('case-cfg-resolver-subset-onlypassing: leaves out an instance with a warning', async () => {
      await resolve('api', { DefaultSubset: 'well', Subsets: { well: { OnlyPassing: true } } });
      await mesh.put('/v1/agent/check/warn/service:api-v2');
      await expect.poll(() => appsBehind(ports.api)).toEqual(['api-v1']);
      await mesh.remove('service-resolver', 'api');
      await expect.poll(() => appsBehind(ports.api)).toEqual(['api-v1', 'api-v2']);
    });

    it('case-cfg-resolver-svc-redirect-http: redirects requests to another service', async () => {
      expect(await appsBehind(ports.old)).toEqual(['old']);
      await resolve('old', { Redirect: { Service: 'api' } });
      await expect.poll(() => appsBehind(ports.old)).toEqual(['api-v1', 'api-v2']);
    });

    it('case-cfg-resolver-subset-redirect: redirects to a subset of another service', async () => {
      await resolve('api', { Subsets: SUBSETS });
      await resolve('old', { Redirect: { Service: 'api', ServiceSubset: 'v2' } });
      await expect.poll(() => appsBehind(ports.old)).toEqual(['api-v2']);
    });

    it('case-cfg-resolver-svc-redirect-tcp: redirects connections to another service', async () => {
      await mesh.service('db', { app: createServer((socket) => socket.end('this is db')) });
      await resolve('old-db', { Redirect: { Service: 'db' } });
      await expect.poll(() => text(connect(ports['old-db'], '127.0.0.1'))).toBe('this is db');
    });

    it('case-cfg-resolver-svc-failover: fails over to a subset of another service, and back', async () => {
      const sidecar = await mesh.service('billing');
      await resolve('api', { Subsets: SUBSETS });
      await resolve('billing', { Failover: { '*': { Service: 'api', ServiceSubset: 'v1' } } });
      await expect.poll(() => appsBehind(ports.billing)).toEqual(['billing']);
      await sidecar.stop('SIGKILL');
      await expect.poll(() => appsBehind(ports.billing)).toEqual(['api-v1']);
      await mesh.service('billing', { version: 'new' });
      await expect.poll(() => appsBehind(ports.billing)).toEqual(['billing-new']);
    });

    it('case-cfg-resolver-dc-failover-gateways-none: fails over to another datacenter', async () => {
      const other = await TestMesh.startWith(kind, '-datacenter=dc2', sharedCa);
      onTestFinished(() => other.stop());
      await other.write(HTTP_EVERYWHERE);
      expect(await other.agent.lictor('join', '-wan', `127.0.0.1:${mesh.agent.ports['serf-wan']}`)).toMatchObject({ code: 0 });
      const [sidecar] = await Promise.all([mesh.service('search'), other.service('search', { version: 'dc2' })]);
      await mesh.write({ Kind: 'service-defaults', Name: 'search', Protocol: 'http', MeshGateway: { Mode: 'none' } });
      await resolve('search', { Failover: { '*': { Datacenters: ['dc2'] } } });
      await expect.poll(() => appsBehind(ports.search)).toEqual(['search']);
      await sidecar.stop('SIGKILL');
      await expect.poll(() => appsBehind(ports.search)).toEqual(['search-dc2']);
    });
  });
});

describe('a TCP upstream of the built-in proxy', () => {
  it('fails over from an instance that is healthy but does not answer', async () => {
    mesh = await TestMesh.start();
    onTestFinished(() => mesh.stop());
    const [admin] = await freePorts(1);
    mesh.flags.set('web-sidecar-proxy', [`-admin-addr=:${admin}`]);
    const Port = await mesh.listen(createServer((socket) => socket.resume()));
    await mesh.put('/v1/agent/service/register', { Name: 'db', Address: '127.0.0.1', Port, Connect: { Native: true } });
    await mesh.service('standby', { app: createServer((socket) => socket.write('this is standby')) });
    await resolve('db', { Failover: { '*': { Service: 'standby' } } });
    const socket = connect((await mesh.caller('db')).db, '127.0.0.1').on('error', () => undefined);
    onTestFinished(() => void socket.destroy());
    expect(String(await Promise.race([once(socket, 'data'), once(socket, 'close')]))).toBe('this is standby');
    const status = await mesh.agent.lictor('proxy', 'status', `-admin-addr=:${admin}`, '-format=json');
    expect(JSON.parse(status.stdout)).toMatchObject({ Upstreams: [{ Targets: [{ Active: 0 }, { Active: 1 }] }] });
  });
});
