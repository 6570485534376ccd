import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { startServer } from '@lictor/test-kit';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { freePorts, run } from '../support/process.ts';
import { ask, createEchoApp } from '../traffic/support/apps.ts';
import { ENVOY, HTTP_EVERYWHERE, TestMesh } from '../traffic/support/mesh.ts';
import { GrpcMock, SERVING } from './support/grpc-mock.ts';

const OFTEN = { envoy_stats_flush_interval: '200ms' };

describe.skipIf(ENVOY === undefined)('connect envoy', () => {
  let mesh: TestMesh;
  beforeAll(async () => {
    mesh = await TestMesh.startWith('Envoy');
    await mesh.write(HTTP_EVERYWHERE);
    await mesh.service('api');
  });
  afterAll(() => mesh.stop());

  /** Starts a sidecar with this `config`, calls api through it, and returns the upstream's port. */
  async function callWith(name: string, Config: object): Promise<number> {
    const [port = 0] = await freePorts(1);
    const sidecar = await mesh.service(name, { proxy: { Config, Upstreams: [{ DestinationName: 'api', LocalBindPort: port }] } });
    onTestFinished(async () => void (await sidecar.stop('SIGTERM')));
    expect(await ask(port)).toMatchObject({ app: 'api' });
    return port;
  }

  /** Registers a mesh gateway and runs it. */
  async function gateway(name: string, ...flags: readonly string[]) {
    const [port, admin, ready = 0] = await freePorts(3);
    const registration = ['-gateway=mesh', '-register', `-service=${name}`, `-address=127.0.0.1:${port}`];
    const launch = [
      `-envoy-binary=${ENVOY}`,
      `-admin-bind=localhost:${admin}`,
      '-envoy-ready-bind-address=127.0.0.1',
      `-envoy-ready-bind-port=${ready}`,
    ];
    const envoy = mesh.agent.spawn('lictor', 'connect', 'envoy', ...registration, ...launch, ...flags, '--', '--concurrency', '1');
    await envoy.waitFor(/starting workers/);
    await expect.poll(() => ask(ready, '/ready')).toMatchObject({ text: 'LIVE\n' });
    return envoy;
  }

  it('case-consul-exec: becomes Envoy, and leaves no token on its command line, no pipe and no child', async () => {
    const envoy = await gateway('exec', '-token=the-token');
    const [binary, , pipe = '', ...rest] = readFileSync(`/proc/${envoy.pid}/cmdline`, 'utf8').split('\0');
    expect([binary, ...rest]).toEqual([ENVOY, '--disable-hot-restart', '--concurrency', '1', '']);
    await expect.poll(() => existsSync(pipe)).toBe(false);
    expect((await run('pgrep', ['-P', String(envoy.pid)])).stdout).toBe('');
    expect(envoy.output).not.toMatch(/the-token|Warning:/);
    expect(await envoy.stop('SIGTERM')).toBe(0);
  });

  it('runs an unknown newer version with a warning, hands over a bootstrap larger than a pipe, and has its exit code', async () => {
    const binary = join(mesh.agent.folder, 'future-envoy');
    writeFileSync(binary, '#!/bin/sh\n[ "$1" = --version ] && exec echo "envoy  version: abc/1.99.0/Clean"\ncat "$2"; exit 7', {
      mode: 0o755,
    });
    const value = 'x'.repeat(400_000);
    await mesh.put('/v1/agent/service/register', {
      Kind: 'api-gateway',
      Name: 'large',
      Proxy: { Config: { envoy_stats_tags: [`a=${value}`] } },
    });
    const { code, stdout, stderr } = await mesh.agent.lictor('connect', 'envoy', '-proxy-id=large', `-envoy-binary=${binary}`);
    expect([code, stdout.includes(value)]).toEqual([7, true]);
    expect(stderr).toContain('Warning: Envoy 1.99.0');
  });

  it('names -admin-bind when the admin port is in use, before Envoy fails on it', async () => {
    const [taken = 0] = await freePorts(1);
    const holder = createServer().listen(taken, '127.0.0.1');
    onTestFinished(() => void holder.close());
    await once(holder, 'listening');
    await mesh.put('/v1/agent/service/register', { Kind: 'api-gateway', Name: 'second' });
    const flags = ['-proxy-id=second', `-envoy-binary=${ENVOY}`, `-admin-bind=localhost:${taken}`];
    const { code, stderr } = await mesh.agent.lictor('connect', 'envoy', ...flags);
    expect(code).toBe(1);
    expect(stderr).toMatch(new RegExp(`^Warning: 127.0.0.1:${taken} is in use.*-admin-bind.*Address already in use`, 's'));
  });

  it('case-statsd-udp: sends metrics to statsd', async () => {
    const { url, lines } = await startStatsd();
    await callWith('statsd', { ...OFTEN, envoy_statsd_url: url });
    await expect.poll(() => lines).toContainEqual(expect.stringMatching(/^envoy\.cluster\.api\..*membership_healthy:1\|g$/));
  });

  it("case-dogstatsd-udp: sends them with the mesh's tags and the user's, at the given interval", async () => {
    const { url, lines } = await startStatsd();
    await callWith('dog', { ...OFTEN, envoy_dogstatsd_url: url, envoy_stats_tags: ['team=blue'] });
    const tags = [
      'local_cluster:dog',
      'team:blue',
      'envoy.cluster_name:api',
      'consul.destination.service:api',
      'consul.source.datacenter:dc1',
    ];
    await expect.poll(() => lines.map((line) => line.split(/[#,]/))).toContainEqual(expect.arrayContaining(tags));
    expect(await mesh.admin('dog-sidecar-proxy', '/config_dump')).toContain('"stats_flush_interval": "0.200s"');
  });

  it('case-grpc: counts the calls of each method in statsd', async () => {
    const { url, lines } = await startStatsd();
    const [port] = await freePorts(1);
    await mesh.write({ Kind: 'service-defaults', Name: 'rpc', Protocol: 'grpc' });
    const proxy = { Config: { ...OFTEN, envoy_dogstatsd_url: url }, Upstreams: [{ DestinationName: 'rpc', LocalBindPort: port }] };
    const sidecar = await mesh.service('rpc', { app: new GrpcMock(() => SERVING).server, proxy });
    // The check is the gRPC client.
    await mesh.put('/v1/agent/check/register', {
      Name: 'client',
      GRPC: `127.0.0.1:${port}`,
      Interval: '1s',
      Status: 'passing',
      FailuresBeforeCritical: 60,
    });
    await expect
      .poll(() => lines)
      .toContainEqual(expect.stringMatching(/^envoy\.cluster\.grpc\.(?=.*Check)(?=.*success).*local_cluster:rpc/));
    await mesh.put('/v1/agent/check/deregister/client');
    await sidecar.stop('SIGTERM');
  });

  it('case-prometheus, case-stats-proxy: serves metrics, and nothing else of the admin interface', async () => {
    const [prometheus = 0, stats = 0] = await freePorts(2);
    await callWith('scraped', { envoy_prometheus_bind_addr: `127.0.0.1:${prometheus}`, envoy_stats_bind_addr: `127.0.0.1:${stats}` });
    const requests = /^envoy_cluster_upstream_rq_total(?=.*consul_source_service="scraped").*consul_destination_service="api".* 1$/m;
    expect((await ask(prometheus, '/metrics')).text).toMatch(requests);
    expect((await ask(stats, '/stats/prometheus')).text).toMatch(requests);
    expect((await ask(stats, '/stats')).text).toMatch(/^cluster\.local_agent\..*^http\.envoy_metrics\..*^http\.public_listener\./ms);
    const refused = [
      ask(prometheus, '/stats'),
      ask(stats, '/stats/../config_dump'),
      ask(stats, '/stats/recentlookups/enable', { method: 'POST' }),
    ];
    expect((await Promise.all(refused)).map(({ status }) => status)).toEqual([404, 404, 404]);
  });

  it('case-centralconf: takes the listener for metrics and the protocol from config entries', async () => {
    const [port = 0] = await freePorts(1);
    await mesh.write({ ...HTTP_EVERYWHERE, Config: { protocol: 'http', envoy_prometheus_bind_addr: `127.0.0.1:${port}` } });
    onTestFinished(() => mesh.write(HTTP_EVERYWHERE));
    await callWith('central', {});
    expect((await ask(port, '/metrics')).text).toMatch(
      /^envoy_http_downstream_rq_total(?=.*local_cluster="central").*consul_upstream_service="api"/m,
    );
  });

  it('serves the metrics of another port by TLS, at the given path', async () => {
    const [port] = await freePorts(1);
    const leaf = await mesh.agent.json<{ CertPEM: string; PrivateKeyPEM: string }>('/v1/agent/connect/ca/leaf/metrics');
    const { Roots } = await mesh.agent.json<{ Roots: [{ RootCert: string }] }>('/v1/agent/connect/ca/roots');
    const files = Object.entries({ cert: leaf.CertPEM, key: leaf.PrivateKeyPEM, ca: Roots[0].RootCert });
    for (const [name, pem] of files) writeFileSync(join(mesh.agent.folder, name), pem);
    await mesh.write({ ...HTTP_EVERYWHERE, Config: { protocol: 'http', envoy_prometheus_bind_addr: `127.0.0.1:${port}` } });
    onTestFinished(() => mesh.write(HTTP_EVERYWHERE));
    const backend = `-prometheus-backend-port=${await mesh.listen(createEchoApp('merged'))}`;
    await gateway('secured', backend, '-prometheus-scrape-path=/scrape', ...files.map(([name]) => `-prometheus-${name}-file=${name}`));
    const { stdout } = await run('curl', ['-sk', '--noproxy', '*', `https://127.0.0.1:${port}/scrape`]);
    expect(JSON.parse(stdout)).toMatchObject({ app: 'merged', target: '/stats/prometheus' });
  });

  it('logs requests to the admin interface as AccessLogs says', async () => {
    await mesh.write({ ...HTTP_EVERYWHERE, AccessLogs: { Enabled: true, TextFormat: 'asked for %REQ(:PATH)%' } });
    onTestFinished(() => mesh.write(HTTP_EVERYWHERE));
    const envoy = await gateway('logged');
    await envoy.stop('SIGTERM');
    await expect.poll(() => envoy.output).toContain('asked for /ready');
  });

  it('case-zipkin: sends spans to the collector of envoy_tracing_json', async () => {
    const zipkin = await startServer((_, response) => response.writeHead(202).end());
    onTestFinished(() => zipkin.close());
    const [address, port_value] = zipkin.address.split(':');
    const endpoints = [{ lb_endpoints: [{ endpoint: { address: { socket_address: { address, port_value } } } }] }];
    const typedConfig = {
      '@type': 'type.googleapis.com/envoy.config.trace.v3.ZipkinConfig',
      collector_cluster: 'zipkin',
      collector_endpoint: '/api/v2/spans',
      collector_endpoint_version: 'HTTP_JSON',
    };
    const port = await callWith('traced', {
      envoy_tracing_json: JSON.stringify({ http: { name: 'zipkin', typedConfig } }),
      envoy_extra_static_clusters_json: JSON.stringify({ name: 'zipkin', load_assignment: { cluster_name: 'zipkin', endpoints } }),
    });
    // Envoy sends its spans when it has five.
    const [first] = await Promise.all(Array.from({ length: 5 }, () => ask(port, '/', { headers: { 'x-client-trace-id': 'wanted' } })));
    await expect
      .poll(() => zipkin.requests.map(({ body }) => body).join())
      .toContain(`"traceId":"${String(first?.received?.['x-b3-traceid'])}"`);
  });

  it('streams metrics through the mesh to the telemetry collector', async () => {
    const collector = new GrpcMock();
    await mesh.write({ Kind: 'service-defaults', Name: 'consul-telemetry-collector', Protocol: 'grpc' });
    await mesh.service('consul-telemetry-collector', { app: collector.server });
    await callWith('streamed', { ...OFTEN, envoy_telemetry_collector_bind_socket_dir: mesh.agent.folder });
    await expect.poll(() => collector.calls.some((call) => /StreamMetrics.*streamed-sidecar-proxy/s.test(call))).toBe(true);
  });
});

async function startStatsd(): Promise<{ url: string; lines: readonly string[] }> {
  const lines: string[] = [];
  const socket = createSocket({ type: 'udp4', recvBufferSize: 4 << 20 }, (message) => void lines.push(message.toString()));
  await once(socket.bind(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void socket.close());
  return { url: `udp://127.0.0.1:${socket.address().port}`, lines };
}
