import { randomUUID } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { Resolver } from 'node:dns/promises';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { GRPC_STATUS, SimulatedProxy } from '@lictor/bench';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { freePorts, LICTOR, missingPrograms, run, TestProcess, until } from '../support/process.ts';
import { ask } from '../traffic/support/apps.ts';
import { ENVOY, HTTP_EVERYWHERE } from '../traffic/support/mesh.ts';
import { DataplaneServers, HOSTS } from './support/dataplane-servers.ts';

const PORT_NAMES = ['app', 'api', 'web', 'upstream', 'apiAdmin', 'webAdmin', 'graceful', 'dns', 'scrape', 'merge'] as const;
const API_TOKEN = { AccessorID: randomUUID(), SecretID: randomUUID(), ServiceIdentities: [{ ServiceName: 'api' }] };

describe.skipIf(ENVOY === undefined || process.platform !== 'linux')('dataplanes at three servers', () => {
  const app = createServer({ keepAliveTimeout: 0 }, (_, response) => response.end('app_requests 7'));
  const statsd = createSocket('udp4');
  const statsdLines: string[] = [];
  const started: TestProcess[] = [];
  let cluster: DataplaneServers;
  let ports: Record<(typeof PORT_NAMES)[number], number>;
  let web: TestProcess;
  let api: TestProcess;

  const register = (name: string, Port: number, proxy: object = {}) => {
    const Proxy = { DestinationServiceName: name, LocalServicePort: ports.app, ...proxy };
    const Service = { Kind: 'connect-proxy', ID: `${name}-proxy`, Service: `${name}-sidecar-proxy`, Address: '127.0.0.1', Port, Proxy };
    return cluster.api('PUT', '/v1/catalog/register', { Node: 'pods', Address: '127.0.0.1', Service });
  };
  const start = (flags: string, variables: NodeJS.ProcessEnv = {}): TestProcess => {
    const env = {
      DP_CONSUL_ADDRESSES: HOSTS[0],
      DP_CONSUL_GRPC_PORT: String(cluster.ports.grpcTls),
      DP_CA_CERTS: cluster.caFile,
      DP_TLS_SERVER_NAME: 'server.dc1.consul',
      DP_SERVICE_NODE_NAME: 'pods',
      DP_ENVOY_EXECUTABLE_PATH: ENVOY,
      DP_GRACEFUL_PORT: '-1',
      ...variables,
    };
    started.push(new TestProcess(LICTOR, ['dataplane', ...flags.split(/\s+/), '--', '--concurrency', '1'], { env }));
    return started.at(-1)!;
  };
  const status = async () => (await ask(ports.upstream)).status;
  /** Shows that updates reach api's Envoy. */
  const denyAndAllow = async (): Promise<void> => {
    for (const [Action, expected] of [
      ['deny', 403],
      ['allow', 200],
    ] as const) {
      await cluster.api('PUT', '/v1/config', { Kind: 'service-intentions', Name: 'api', Sources: [{ Name: 'web', Action }] });
      await until(
        async () => (await status()) === expected,
        () => `${Action}\n${web.output.slice(-1500)}\n${api.output.slice(-1500)}`,
        { retryErrors: true },
      );
    }
  };
  /** A grace period is over when Envoy ends, so no test depends on its length. */
  const quitWebEnvoy = () => ask(ports.webAdmin, '/quitquitquit', { method: 'POST' }).catch(() => undefined);
  const loginTokens = () => cluster.api<{ AccessorID: string; Description: string }[]>('GET', '/v1/acl/tokens?authmethod=pods');

  beforeAll(async () => {
    cluster = new DataplaneServers();
    await cluster.start();
    const numbers = await freePorts(PORT_NAMES.length);
    ports = Object.fromEntries(PORT_NAMES.map((name, at) => [name, numbers[at]])) as typeof ports;
    statsd.on('message', (packet) => statsdLines.push(...(String(packet).match(/^consul_dataplane.*/gm) ?? [])));
    await once(statsd.bind(0, '127.0.0.1'), 'listening');
    app.listen(ports.app, '127.0.0.1');
    await cluster.api('PUT', '/v1/config', { ...HTTP_EVERYWHERE, AccessLogs: { Enabled: true, TextFormat: 'served %REQ(:PATH)%' } });
    web = start(
      `-proxy-service-id=web-proxy -credential-type=login -login-auth-method=pods -envoy-admin-bind-port=${ports.webAdmin}
      -graceful-port=${ports.graceful} -startup-grace-period-seconds=100 -shutdown-grace-period-seconds=3600 -shutdown-drain-listeners
      -consul-dns-bind-port=${ports.dns} -telemetry-prom-merge-port=${ports.merge} -telemetry-prom-service-metrics-url=http://127.0.0.1:${ports.app}`,
      { DP_CREDENTIAL_LOGIN_BEARER_TOKEN: cluster.bearerFor('web'), DP_CREDENTIAL_LOGIN_META1: 'pod=web-1' },
    );
    api = start(
      `-proxy-service-id=api-proxy -credential-type=static -envoy-admin-bind-port=${ports.apiAdmin} -xds-bind-addr=unix://${cluster.folder}/xds -log-json
      -shutdown-grace-period-seconds=1`,
      {
        DP_CREDENTIAL_STATIC_TOKEN: API_TOKEN.SecretID,
        DP_CONSUL_ADDRESSES: `exec=echo ${HOSTS.join(' ')}`,
      },
    );
  }, 180_000);
  afterAll(async () => {
    await quitWebEnvoy();
    await Promise.all(started.map((program) => program.stop('SIGTERM')));
    await cluster.stop();
    app.close();
    statsd.close();
  }, 60_000);

  it('wait for their token and registration, and then carry traffic', async () => {
    await Promise.all([web.waitFor(/waiting for the proxy's registration/), api.waitFor(/UNAUTHENTICATED/)]);
    const startup = ask(ports.graceful, '/graceful_startup');
    await cluster.api('PUT', '/v1/acl/token', API_TOKEN);
    await register('api', ports.api);
    await register('web', ports.web, {
      Upstreams: [{ DestinationName: 'api', LocalBindPort: ports.upstream }],
      Config: {
        envoy_prometheus_bind_addr: `127.0.0.1:${ports.scrape}`,
        envoy_dogstatsd_url: `udp://127.0.0.1:${statsd.address().port}`,
        envoy_stats_tags: ['team=a'],
      },
    });
    expect((await startup).text).toBe('ready\n');
    await denyAndAllow();
    await expect.poll(() => cluster.api('GET', '/v1/connect/traffic')).toMatchObject({ Edges: [{ Source: 'web', Destination: 'api' }] });
    expect(await loginTokens()).toMatchObject([{ Description: expect.stringContaining('web-1') }]);
    expect(api.output + (await ask(ports.apiAdmin, '/config_dump')).text).not.toContain(API_TOKEN.SecretID);
  });

  it('answer DNS, and merge metrics', async () => {
    const resolver = new Resolver();
    resolver.setServers([`127.0.0.1:${ports.dns}`]);
    expect(await resolver.resolveSrv('api.connect.consul')).toMatchObject([{ port: ports.api }]);
    const lines = (await ask(ports.scrape, '/metrics')).text.split('\n');
    expect(lines).toEqual(
      expect.arrayContaining(['consul_dataplane_envoy_connected 1', 'app_requests 7', '# TYPE envoy_server_live gauge']),
    );
  });

  it("send their metrics to Envoy's StatsD server, also those from before they knew it", async () => {
    await until(() => statsdLines.includes('consul_dataplane.connected:1|g|#team:a'));
    expect(statsdLines).toContainEqual(expect.stringMatching(/^consul_dataplane\.login_duration:[\d.]+\|ms/));
  });

  it('refuse a server whose certificate has another name', async () => {
    const other = start('-mode=dns-proxy -consul-dns-bind-port=0 -tls-server-name=server.dc2.consul');
    await other.waitFor(/certificate is valid for .*, not server.dc2.consul/);
    expect(await other.stop('SIGTERM')).toBe(0);
  });

  it.skipIf(missingPrograms('go').length > 0)("share the servers with Consul's published Go clients", async () => {
    // Without a cache Go downloads and compiles for minutes, so the bearer token is made afterwards.
    const client = join(cluster.folder, 'dataplane-client');
    const built = await run('go', ['build', '-buildvcs=false', '-o', client, '.'], { cwd: join(import.meta.dirname, 'dataplane-client') });
    expect(built.code, built.stderr).toBe(0);
    const { stdout, stderr } = await run(client, [`${HOSTS[1]}:${cluster.ports.grpcTls}`, cluster.caFile, cluster.bearerFor('web')]);
    expect(stdout, stderr).not.toBe('');
    const certificate = expect.stringContaining('BEGIN CERTIFICATE');
    expect(JSON.parse(stdout)).toMatchObject({
      badLogin: 'Unauthenticated',
      anonymous: {
        features: 'Unauthenticated',
        servers: 'Unauthenticated',
        roots: 'Unauthenticated',
        bootstrap: 'NotFound',
        signOwn: 'PermissionDenied',
        dnsAnswers: 0,
        health: { status: 'SERVING' },
        services: { service: { length: 10 } },
        files: 1,
      },
      loggedIn: {
        features: {
          supportedDataplaneFeatures: expect.arrayContaining([{ featureName: 'DATAPLANE_FEATURES_WATCH_SERVERS', supported: true }]),
        },
        bootstrap: {
          identity: 'web',
          nodeName: 'pods',
          datacenter: 'dc1',
          config: { protocol: 'http' },
          accessLogs: [expect.stringContaining('served')],
        },
        servers: { servers: expect.arrayContaining(HOSTS.map((address) => ({ address, id: expect.any(String), version: '1.21.0' }))) },
        roots: { roots: [{ active: true, rootCert: certificate }] },
        signOwn: { certPem: certificate },
        signOther: 'PermissionDenied',
        dnsAnswers: 3,
      },
      logout: expect.any(Object),
      secondLogout: expect.any(Object),
      watchAfterLogout: 'Unauthenticated',
    });
  });

  it('are turned away by a server that has its share', async () => {
    await register('many', 1);
    const proxies = Array.from(
      { length: 17 },
      () => new SimulatedProxy(cluster.ports.grpc, { id: 'many-proxy', node: 'pods', token: 'root' }),
    );
    onTestFinished(() => proxies.forEach((proxy) => proxy.close()));
    expect(await Promise.race(proxies.map(({ call }) => call.ended))).toMatchObject({ code: GRPC_STATUS.exhausted });
  });

  it('keep their listeners while their token is unknown, and log in again', async () => {
    const [fromApi, fromWeb] = [api.output.length, web.output.length];
    for (const { AccessorID } of [API_TOKEN, ...(await loginTokens())]) await cluster.api('DELETE', `/v1/acl/token/${AccessorID}`);
    await Promise.all([api.waitFor(/no connection to a server.*no connection to a server/s, fromApi), web.waitFor(/logged in/, fromWeb)]);
    expect(await status()).toBe(200);
    await cluster.api('PUT', '/v1/acl/token', API_TOKEN);
    await denyAndAllow();
  });

  it('resume at another server when theirs is killed, and get only a new leaf', async () => {
    const before = await cluster.serverOf('web-proxy');
    await before.server.kill();
    expect(await status()).toBe(200);
    const { report } = await cluster.serverOf('web-proxy');
    const versions = ({ Resources }: typeof report) => Resources.filter(({ Kind }) => Kind !== 'secrets').map(({ Version }) => Version);
    expect(versions(report)).toEqual(versions(before.report));
    expect(report.Resources.find(({ Kind }) => Kind === 'endpoints')).toMatchObject({ Count: 1, AcknowledgedAt: '' });
    await denyAndAllow();
  });

  it('keep their listeners when the only server has missed their last changes', async () => {
    const stale = cluster.servers.find(({ isRunning }) => !isRunning)!;
    const others = cluster.servers.filter((server) => server !== stale);
    const [added = 0] = await freePorts(1);
    await register('web', ports.web, { Upstreams: [{ DestinationName: 'api', LocalBindPort: added }] });
    ports.upstream = added;
    await denyAndAllow();
    await Promise.all(others.map((server) => server.kill()));
    const from = web.output.length;
    stale.start();
    await web.waitFor(/No cluster leader/, from);
    expect(await status()).toBe(200);
    for (const server of others) server.start();
    await cluster.serverOf('web-proxy');
    await denyAndAllow();
  });

  it('keep the upstreams during the grace period, and log out when Envoy has ended', async () => {
    await ask(ports.graceful, '/graceful_shutdown');
    await web.waitFor(/dataplane: shutting down/);
    expect(await status()).toBe(200);
    await quitWebEnvoy();
    expect(await web.exited).toBe(0);
    expect(web.output).not.toContain('Envoy does not drain');
    await expect(status()).rejects.toThrow('ECONNREFUSED');
    expect(await loginTokens()).toEqual([]);
  });

  it('end Envoy after the grace period', async () => {
    expect(await api.stop('SIGTERM')).toBe(0);
    await expect(ask(ports.apiAdmin, '/ready')).rejects.toThrow('ECONNREFUSED');
  });
});
