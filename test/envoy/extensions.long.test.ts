import { createHash } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { freePorts, until } from '../support/process.ts';
import { ask } from '../traffic/support/apps.ts';
import { ENVOY, TestMesh } from '../traffic/support/mesh.ts';
import { GrpcMock } from './support/grpc-mock.ts';
import { headerModule } from './support/wasm-module.ts';

const PROTOCOLS = { web: 'tcp', db: 'tcp', api: 'http', files: 'http' };
const REMOTE_MODULE = headerModule('x-wasm', 'remote');

const builtin = (name: string, Arguments: object, more = {}): object => ({ Name: `builtin/${name}`, Required: true, Arguments, ...more });
const luaHeader = (Listener: string, header: string, value = '"yes"', more = {}): object =>
  builtin('lua', { Listener, Script: `function envoy_on_request(r) r:headers():add("${header}", ${value}) end` }, more);
const patch = (ResourceType: string, TrafficDirection: string, Path: string, Value?: unknown, Services?: object): object => ({
  ResourceFilter: { ResourceType, TrafficDirection, Services },
  Op: Value === undefined ? 'remove' : 'add',
  Path,
  Value,
});

describe.skipIf(ENVOY === undefined)('Envoy extensions', () => {
  let mesh: TestMesh;
  let ports: Record<'api' | 'db' | 'files', number>;
  const setDefaults = (Name: keyof typeof PROTOCOLS, EnvoyExtensions: readonly object[] = []): Promise<void> =>
    mesh.write({ Kind: 'service-defaults', Name, Protocol: PROTOCOLS[Name], EnvoyExtensions });
  const extend = (name: keyof typeof PROTOCOLS, ...extensions: readonly object[]): Promise<void> => {
    onTestFinished(() => setDefaults(name));
    return setDefaults(name, extensions);
  };
  const statusOf = (port: number, path = '/'): Promise<number | string> =>
    ask(port, path).then(
      ({ status }) => status,
      () => 'closed',
    );

  beforeAll(async () => {
    mesh = await TestMesh.startWith('Envoy');
    await Promise.all([setDefaults('api'), setDefaults('files')]);
    const files = createServer((_, response) => response.end(REMOTE_MODULE));
    await Promise.all([mesh.service('api'), mesh.service('db'), mesh.service('files', { app: files })]);
    ports = await mesh.caller('api', 'db', 'files');
  });
  afterAll(() => mesh.stop());

  it("case-lua: runs in both directions, knows the caller, and leaves TCP and the caller's proxy alone (CVE-2023-2816)", async () => {
    await extend('db', luaHeader('inbound', 'x-db'));
    await extend(
      'api',
      luaHeader('inbound', 'x-caller', 'r:streamInfo():dynamicMetadata():get("consul")["service"]'),
      luaHeader('outbound', 'x-foreign'),
    );
    await extend('web', luaHeader('outbound', 'x-web'));
    // A listener that is being replaced may close a connection, so each question is repeated until it has an answer.
    const receivedAt = (port: number) => until(async () => (await ask(port)).received, 'the application answers', { retryErrors: true });
    await expect.poll(() => receivedAt(ports.api)).toMatchObject({ 'x-caller': 'web', 'x-web': 'yes' });
    expect(await receivedAt(ports.api)).not.toHaveProperty('x-foreign');
    expect(Object.keys(await receivedAt(ports.db))).toEqual(['host', 'connection']);
  });

  it('applies only those for the versions of Envoy and of the API', async () => {
    await extend(
      'api',
      luaHeader('inbound', 'x-version', '"old Envoy"', { EnvoyVersion: '< 1.30' }),
      luaHeader('inbound', 'x-version', '"old Consul"', { ConsulVersion: '~> 1.16.0' }),
      luaHeader('inbound', 'x-version', '"fits"', { EnvoyVersion: '>= 1.36, < 2', ConsulVersion: '~> 1.16' }),
    );
    await expect.poll(() => ask(ports.api)).toMatchObject({ received: { 'x-version': 'fits' } });
  });

  it('case-wasm: runs a module from a file, and one from a service of the mesh', async () => {
    const Filename = join(mesh.agent.folder, 'header.wasm');
    writeFileSync(Filename, headerModule('x-wasm', 'local'));
    const Remote = {
      HttpURI: { Service: { Name: 'files' }, URI: 'https://files/header.wasm', Timeout: '30s' },
      SHA256: createHash('sha256').update(REMOTE_MODULE).digest('hex'),
    };
    const wasm = (ListenerType: string, Code: object) =>
      builtin('wasm', { Protocol: 'http', ListenerType, PluginConfig: { VmConfig: { Code } } });
    await extend('api', wasm('inbound', { Local: { Filename } }));
    await extend('web', wasm('outbound', { Remote }));
    await expect.poll(() => ask(ports.api)).toMatchObject({ app: 'api', headers: { 'x-wasm': 'local, remote' } });
    await expect.poll(() => ask(ports.files)).toMatchObject({ status: 200, headers: { 'x-wasm': 'remote' } });
  });

  it('case-property-override: patches the resources of one direction and of one service', async () => {
    await extend('api', builtin('property-override', { Patches: [patch('listener', 'inbound', '/stat_prefix', 'own_prefix')] }));
    const Patches = [
      patch('cluster', 'outbound', '/upstream_connection_options/tcp_keepalive/keepalive_probes', 12),
      patch('cluster', 'outbound', '/outlier_detection/max_ejection_time/seconds', 120, [{ Name: 'api' }]),
      patch('cluster', 'outbound', '/outlier_detection', undefined, [{ Name: 'db' }]),
      patch('route', 'outbound', '/response_headers_to_remove', ['x-internal'], [{ Name: 'api' }]),
    ];
    await extend('web', builtin('property-override', { Patches }));
    await expect.poll(() => ask(ports.api).then(({ app, headers }) => [app, headers['x-internal']])).toEqual(['api', undefined]);
    await expect.poll(() => mesh.admin('api-sidecar-proxy', '/stats?filter=own_prefix')).toContain('listener.own_prefix.');
    const patched = async (): Promise<object> => {
      const dump = JSON.parse(await mesh.admin('web-sidecar-proxy', '/config_dump?resource=dynamic_active_clusters')) as {
        configs: { cluster: { name: string } }[];
      };
      const marks = /keepalive_probes|outlier_detection|120s/g;
      return Object.fromEntries(dump.configs.map(({ cluster }) => [cluster.name.split('.')[0], JSON.stringify(cluster).match(marks)]));
    };
    await expect.poll(patched).toEqual({
      api: ['outlier_detection', '120s', 'keepalive_probes'],
      db: ['keepalive_probes'],
      files: ['outlier_detection', 'keepalive_probes'],
      local_app: null,
    });
  });

  it('ext-authz: lets an HTTP server decide on requests, and add headers', async () => {
    const server = createServer(({ url, headers }, response) => {
      response.writeHead(url === '/check/open' ? 200 : 401, { 'x-user': headers['x-key'] ?? '' }).end();
    });
    const HttpService = {
      Target: { URI: `127.0.0.1:${await mesh.listen(server)}`, Timeout: '30s' },
      PathPrefix: '/check',
      AuthorizationRequest: { AllowedHeaders: [{ Prefix: 'x-k' }] },
      AuthorizationResponse: { AllowedUpstreamHeaders: [{ Exact: 'x-user' }] },
    };
    await extend('api', builtin('ext-authz', { Config: { HttpService } }));
    await expect.poll(() => statusOf(ports.api)).toBe(401);
    await expect.poll(() => ask(ports.api, '/open', { headers: { 'x-key': 'ada' } })).toMatchObject({ received: { 'x-user': 'ada' } });
  });

  it('ext-authz: lets a gRPC server decide on connections', async () => {
    let code = 7;
    const { server, calls } = new GrpcMock(() => [0x0a, 2, 0x08, code]);
    await extend(
      'db',
      builtin('ext-authz', { Config: { GrpcService: { Target: { URI: `127.0.0.1:${await mesh.listen(server)}`, Timeout: '30s' } } } }),
    );
    await expect.poll(async () => [await statusOf(ports.db), calls.join().includes('/svc/web')]).toEqual(['closed', true]);
    code = 0;
    await expect.poll(() => statusOf(ports.db)).toBe(200);
  });

  it('ext-authz: refuses requests while its server is down only when it is Required', async () => {
    const [port] = await freePorts(1);
    const Config = { GrpcService: { Target: { URI: `127.0.0.1:${port}` } }, StatusOnError: 511 };
    await extend('api', builtin('ext-authz', { Config }));
    await expect.poll(() => statusOf(ports.api)).toBe(511);
    await extend('api', builtin('ext-authz', { Config }, { Required: false }));
    await expect.poll(() => statusOf(ports.api)).toBe(200);
  });

  it('otel-access-logging: exports records of requests and of connections', async () => {
    const { server, calls } = new GrpcMock();
    const Config = {
      GrpcService: { Target: { URI: `127.0.0.1:${await mesh.listen(server)}` } },
      BufferFlushInterval: '50ms',
      Body: 'called %UPSTREAM_CLUSTER%',
      Attributes: { shard: 7 },
    };
    await extend('web', builtin('otel-access-logging', { ListenerType: 'outbound', Config }));
    for (const name of ['api', 'db'] as const) {
      await expect
        .poll(() => ask(ports[name]).then(() => calls.join()))
        .toMatch(new RegExp(`LogsService/Export.*called ${name}\\..*shard`, 's'));
    }
  });

  it('skips one that fails, and holds back all updates when that is Required', async () => {
    const Config = { GrpcService: { Target: { Service: { Name: 'absent' } } } };
    await extend('api', builtin('ext-authz', { Config }, { Required: false }), luaHeader('inbound', 'x-step', '"1"'));
    await expect.poll(() => ask(ports.api)).toMatchObject({ received: { 'x-step': '1' } });
    await extend('api', builtin('ext-authz', { Config }), luaHeader('inbound', 'x-step', '"2"'));
    await mesh.agent.process.waitFor(/the required extension builtin\/ext-authz of api has failed.*absent.* is not an upstream/);
    expect(await mesh.admin('api-sidecar-proxy', '/config_dump')).toContain(String.raw`\"x-step\", \"1\"`);
  });

  it('makes the built-in proxy warn that it runs none', async () => {
    await mesh.write({ Kind: 'service-defaults', Name: 'plain', EnvoyExtensions: [luaHeader('inbound', 'x-plain')] });
    const sidecar = await mesh.service('plain', { kind: 'built-in' });
    await expect.poll(() => sidecar.output).toContain('EnvoyExtensions are ignored');
  });

  it('reads arguments from blocks of HCL', async () => {
    const file = join(mesh.agent.folder, 'api.hcl');
    const filter = 'ResourceFilter { ResourceType = "route" TrafficDirection = "inbound" }';
    const patches = `Patches = [{ ${filter} Op = "add" Path = "/request_headers_to_remove" Value = ["x-drop"] }]`;
    writeFileSync(
      file,
      `Kind = "service-defaults" Name = "api" Protocol = "http" EnvoyExtensions { Name = "builtin/property-override" Arguments { ${patches} } }`,
    );
    expect(await mesh.agent.lictor('config', 'write', file)).toMatchObject({ code: 0 });
    await expect
      .poll(() => ask(ports.api, '/', { headers: { 'x-drop': '1' } }).then(({ app, received }) => [app, received?.['x-drop']]))
      .toEqual(['api', undefined]);
  });

  it.each([
    ['missing Script value', builtin('lua', {})],
    ['Did you mean "connect_timeout"?', builtin('property-override', { Patches: [patch('cluster', 'inbound', '/conect_timeout', '1s')] })],
    ['does not know the status 299', builtin('ext-authz', { Config: { GrpcService: { Target: { URI: ':1' } }, StatusOnError: 299 } })],
  ])('refuses an entry with: %s', async (message, extension) => {
    await expect(setDefaults('api', [extension])).rejects.toThrow(message);
  });
});
