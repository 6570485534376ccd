import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createClient, type LictorClient } from '@lictor/sdk';
import type { ProtoMessage } from '@lictor/xds/internal';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { type RecordedResponse, startFakeAgent } from '../../../testing/fake-agent.ts';
import { type LiveAgent, startLiveAgent } from '../../../testing/live-agent.ts';
import { run, type RunOptions } from '../../../testing/run.ts';

const folder = mkdtempSync(join(tmpdir(), 'lictor-envoy-'));
const CA = join(folder, 'consul-agent-ca.pem');
let agent: LiveAgent;
let client: LictorClient;

const envoy = (flags: string, options: RunOptions = {}) =>
  run(`connect envoy -bootstrap ${flags}`, { agent: agent.address, env: { CONSUL_GRPC_ADDR: 'localhost:1' }, ...options });

async function bootstrap(flags: string, options?: RunOptions): Promise<ProtoMessage<'envoy.config.bootstrap.v3.Bootstrap'>> {
  const { exitCode, stdout, stderr } = await envoy(flags, options);
  expect(exitCode, stderr).toBe(0);
  return JSON.parse(stdout) as object;
}

beforeAll(async () => {
  agent = await startLiveAgent();
  client = createClient({ address: agent.address });
  await run('tls ca create', { cwd: folder });
  await run('config write -', {
    agent: agent.address,
    stdin: 'Kind = "proxy-defaults" Name = "global" Config { envoy_stats_flush_interval = "7s" }',
  });
  await client.agent.registerService({ Name: 'web', ID: 'web-1', Port: 80, Connect: { SidecarService: { Check: { TTL: '1h' } } } });
});

afterAll(async () => {
  await client.close();
  await agent.stop();
  rmSync(folder, { recursive: true });
});

describe('connect envoy -bootstrap', () => {
  it.each([
    ['-envoy-version=1.20.2', true],
    ['-envoy-version=v1.38.5', false],
    ['-envoy-version=1.20.2 -ignore-envoy-compatibility', false],
  ])('checks the version of %s, and prints the bootstrap in any case', async (flags, isWarned) => {
    const { exitCode, stderr } = await envoy(`-sidecar-for web-1 ${flags}`);
    expect([exitCode, stderr.includes('is not among the supported versions')]).toEqual([0, isWarned]);
  });

  it('finds the sidecar, and adds the token and central configuration', async () => {
    expect(await bootstrap('-sidecar-for web-1 -token abc')).toMatchObject({
      node: { id: 'web-1-sidecar-proxy', cluster: 'web' },
      stats_flush_interval: '7s',
      dynamic_resources: { ads_config: { grpc_services: [{ initial_metadata: [{ value: 'abc' }] }] } },
    });
    expect(await bootstrap('-sidecar-for web-1 -no-central-config')).not.toHaveProperty('stats_flush_interval');
  });

  it('finds a proxy in the catalog', async () => {
    const expected = { node: { cluster: 'web', metadata: { node_name: 'test' } }, stats_flush_interval: '7s' };
    await expect.poll(() => bootstrap('-node-name test -proxy-id web-1-sidecar-proxy')).toMatchObject(expected);
  });

  it('registers a gateway, and finds it again by its kind', async () => {
    const port = Number(agent.address.split(':')[1]);
    await bootstrap(
      `-mesh-gateway -register -expose-servers -address {{"127.0.0.1"}}:${port} -wan-address 192.0.2.1 -bind-address all=[::]:9`,
    );
    expect((await client.agent.service('mesh-gateway')).value).toMatchObject({
      Meta: { 'consul-wan-federation': '1' },
      TaggedAddresses: { lan: { Address: '127.0.0.1', Port: port }, wan: { Address: '192.0.2.1', Port: 8443 } },
      Proxy: { Config: { envoy_gateway_no_default_bind: true, envoy_gateway_bind_addresses: { all: { Address: '::', Port: 9 } } } },
    });
    expect(await bootstrap('-gateway mesh')).toMatchObject({ node: { id: 'mesh-gateway' } });
  });

  it('gives an ingress gateway a listener for its check', async () => {
    const { static_resources } = await bootstrap(`-gateway ingress -register -address ${agent.address}`);
    expect(static_resources?.listeners).toMatchObject([{ name: 'envoy_ready_listener' }]);
  });

  const BOTH = { body: { xDS: { Ports: { Plaintext: 11, TLS: 12 } } } };
  it.each<[string, RecordedResponse, string, RegExp]>([
    ['the plain port without a CA', BOTH, '', /"port_value":11(?!.*tls)/],
    ['the TLS port with a CA', BOTH, ` -grpc-ca-file ${CA}`, /"port_value":12.*BEGIN CERT/],
    ['the CA and the name of the HTTP API', BOTH, ` -ca-file ${CA} -tls-server-name agent.test`, /BEGIN CERT.*"exact":"agent.test"/],
    ['the default port without agent:read', { status: 403 }, '', /"port_value":8502/],
    ['a socket', { status: 500 }, ' -grpc-addr unix:///run/grpc', /"pipe":\{"path":"\/run\/grpc"/],
  ])('uses %s', async (_, self, flags, expected) => {
    const fake = await startFakeAgent({
      'GET /v1/agent/self': self,
      'GET /v1/agent/service/g': { body: { ID: 'g', Service: 'g', Kind: 'api-gateway' } },
    });
    onTestFinished(() => fake.close());
    const { static_resources } = await bootstrap(`-proxy-id g${flags}`, { agent: fake.address, env: {} });
    expect(JSON.stringify(static_resources?.clusters)).toMatch(expected);
  });

  it('says so when the agent has no gRPC port', async () => {
    expect((await envoy('-sidecar-for web-1', { env: {} })).stderr).toContain('agent has grpc disabled');
  });

  it.each([
    ['-token a', 'No proxy ID specified'],
    ['-node-name test', "requires '-proxy-id'"],
    ['-node-name other -proxy-id a', 'not found'],
    ['-sidecar-for db', 'No sidecar proxy registered for db'],
    ['-proxy-id web-1', 'is not a Connect proxy or gateway'],
    ['-sidecar-for web-1 -register', 'only be used for gateways'],
    ['-gateway exit', 'Gateway must be one of'],
    ['-gateway api', 'No api-gateway services registered'],
    ['-gateway api -register -address 192.0.2.1', 'will not be bindable'],
    ['-gateway api -address nowhere', 'Error parsing address'],
    ['-gateway api -admin-bind :19000', 'must have a host and a port'],
    ['-gateway api -grpc-addr https://localhost:1', 'Envoy needs a CA'],
    ['-gateway api -prometheus-key-file a', 'TLS for Prometheus needs'],
    ['-gateway api -bootstrap=false -envoy-binary ./absent', "Couldn't find envoy binary"],
    ['-gateway api -bootstrap=false -envoy-binary absent-envoy', 'get it from https://github.com/envoyproxy/envoy/releases'],
  ])('refuses %s', async (flags, message) => {
    expect(await envoy(flags)).toEqual({ exitCode: 1, stdout: '', stderr: expect.stringContaining(message) });
  });
});

it('pipe-bootstrap neither writes nor removes a regular file', async () => {
  const key = join(folder, 'consul-agent-ca-key.pem');
  const before = readFileSync(key, 'utf8');
  expect(await run(`connect envoy pipe-bootstrap ${key}`, { stdin: '{}' })).toMatchObject({ exitCode: 1 });
  expect(readFileSync(key, 'utf8')).toBe(before);
});
