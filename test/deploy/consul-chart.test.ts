import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Io } from '@lictor/cli';
import { createAgentFlags, dataplaneFlags, parseFlags, readSettings } from '@lictor/cli/internal/testing';
import { loadConfig } from '@lictor/config/internal';
import { testEnvironment } from '@lictor/config/internal/testing';
import { afterAll, assert, describe, expect, it } from 'vitest';
import { ROOT, run } from '../support/process.ts';

// The command lines and settings in this file are those with which the chart of consul-k8s 1.8.3 and its injector start containers.

const GOSSIP_KEY = Buffer.alloc(32, 1).toString('base64');
const TLS_FILES = { ca_file: '/consul/tls/ca/tls.crt', cert_file: '/consul/tls/own/tls.crt', key_file: '/consul/tls/own/tls.key' };
const ACL = { enabled: true, default_policy: 'deny', down_policy: 'extend-cache' };
const SERVER_FILES = {
  '/consul/config/server.json': {
    server: true,
    bootstrap_expect: 3,
    retry_join: ['consul-server.consul.svc:8301'],
    bind_addr: '0.0.0.0',
    client_addr: '0.0.0.0',
    data_dir: '/consul/data',
    leave_on_terminate: true,
    autopilot: { min_quorum: 2, disable_upgrade_migration: true },
    ports: { grpc: -1, grpc_tls: 8502, serf_lan: 8301 },
    limits: { request_limits: { mode: 'disabled', read_rate: -1, write_rate: -1 } },
    connect: { enabled: true },
    enable_central_service_config: true,
    enable_debug: false,
    recursors: [],
    acl: { ...ACL, enable_token_persistence: true },
    ui_config: { enabled: true, metrics_provider: 'prometheus', metrics_proxy: { base_url: 'http://prometheus-server' } },
    telemetry: { prometheus_retention_time: '1m', disable_hostname: false, enable_host_metrics: false },
  },
  '/consul/config/tls.json': {
    ports: { http: -1, https: 8501 },
    tls: {
      defaults: { ...TLS_FILES, verify_outgoing: true },
      internal_rpc: { verify_incoming: true, verify_server_hostname: true },
      grpc: { verify_incoming: false },
    },
  },
  '/consul/extra-config/locality.json': { locality: { region: '' } },
};
const CLIENT_FILES = {
  '/consul/config/client.json': { check_update_interval: '0s', enable_central_service_config: true },
  '/consul/aclconfig/acl.json': { acl: { ...ACL, tokens: { agent: 'a-token' } } },
};
const LOGIN = '-ca-certs=/consul/ca.pem -credential-type=login -login-auth-method=k8s -login-bearer-token-path=/token';
const COMMON = `-grpc-port=8502 ${LOGIN} -log-level=info -log-json=false`;
const SIDECAR = [
  `-addresses consul-server.consul.svc ${COMMON} -proxy-service-id-path=/consul/connect-inject/proxyid -tls-server-name=server.dc1.consul`,
  '-envoy-concurrency=2 -envoy-ready-bind-port=21000 -envoy-admin-bind-port=19001 -consul-dns-bind-port=8600 -server-watch-disabled=true',
  '-graceful-port=20600 -shutdown-drain-listeners -shutdown-grace-period-seconds=30 -graceful-shutdown-path=/graceful_shutdown',
  '-startup-grace-period-seconds=0 -graceful-startup-path=/graceful_startup -telemetry-prom-scrape-path=/metrics',
  '-telemetry-prom-merge-port=20100 -telemetry-prom-service-metrics-url=http://127.0.0.1:8080/metrics -- --base-id 1',
].join(' ');
const POD_VARIABLES = { DP_SERVICE_NODE_NAME: 'node-1-virtual', DP_CREDENTIAL_LOGIN_META1: 'pod=shop/web-1' };

/** The programs of the image, where all but the entrypoint only print how they were called. */
const bin = mkdtempSync(join(tmpdir(), 'lictor-entrypoint-'));
const entrypoint = readFileSync(join(ROOT, 'docker/entrypoint.sh'), 'utf8').replace('=/opt/lictor/bin/lictor', `=${bin}/lictor`);
writeFileSync(join(bin, 'docker-entrypoint.sh'), entrypoint);
symlinkSync('docker-entrypoint.sh', join(bin, 'consul-dataplane'));
writeFileSync(join(bin, 'lictor'), '#!/bin/sh\nprintf "%s\\n" "${0##*/}" "$@" >&3\n', { mode: 0o755 });
for (const name of ['consul', 'curl']) symlinkSync('lictor', join(bin, name));
afterAll(() => rmSync(bin, { recursive: true }));

/** Returns the words of all calls that the entrypoint makes. They are written to descriptor 3, which shows silenced calls too. */
async function callsOf(words: string | readonly string[], env: object = {}, program = 'docker-entrypoint.sh'): Promise<string[]> {
  const args = typeof words === 'string' ? words.split(' ').filter((word) => word !== '') : words;
  const options = { env: { PATH: `${bin}:/usr/bin:/bin`, ...env } };
  const { stdout } = await run('sh', ['-c', 'exec sh "$@" 3>&1', 'sh', join(bin, program), ...args], options);
  return stdout.trimEnd().split('\n');
}

async function agentConfigOf(args: readonly string[], files: object) {
  expect(await callsOf(['consul', 'agent', ...args])).toEqual(['consul', 'agent', ...args]);
  const { flags, request } = createAgentFlags();
  const parsed = parseFlags(flags, args);
  assert(parsed.kind === 'parsed');
  const texts = Object.entries(files).map(([path, content]) => [path, JSON.stringify(content)] as const);
  return loadConfig(request(parsed.values), testEnvironment(Object.fromEntries(texts)));
}

async function dataplaneSettingsOf(words: string, env: Io['env'], program?: string) {
  const [called, command, ...args] = await callsOf(words, env, program);
  expect([called, command]).toEqual(['lictor', 'dataplane']);
  const parsed = parseFlags(dataplaneFlags, args);
  assert(parsed.kind === 'parsed');
  return readSettings({ flags: parsed.values, given: parsed.given, io: { env } as Io });
}

describe("the image in HashiCorp's chart", () => {
  it('starts a server', async () => {
    const args = ['-advertise=10.0.0.5', '-config-dir=/consul/config', `-encrypt=${GOSSIP_KEY}`, '-config-dir=/consul/extra-config'];
    expect(await agentConfigOf(args, SERVER_FILES)).toMatchObject({ dataDir: '/consul/data' });
  });

  it('starts a client', async () => {
    const settings = [
      ...Object.entries(TLS_FILES).map(([key, path]) => `${key} = "${path}"`),
      ...['leave_on_terminate', 'verify_outgoing', 'verify_incoming_rpc', 'verify_server_hostname'].map((key) => `${key} = true`),
      ...['https = 8501', 'http = -1', 'grpc = -1, grpc_tls = 8502'].map((ports) => `ports { ${ports} }`),
    ];
    const flags = [
      '-node=node-1 -advertise=10.0.0.5 -bind=0.0.0.0 -client=0.0.0.0 -node-meta=host-ip:10.0.1.1 -node-meta=pod-name:consul-client-x',
      `-config-dir=/consul/config -config-dir=/consul/aclconfig -datacenter=dc1 -data-dir=/consul/data -encrypt=${GOSSIP_KEY}`,
      '-retry-join=consul-server-0.consul-server.consul.svc:8301 -domain=consul',
    ];
    const args = [...flags.join(' ').split(' '), ...settings.map((setting) => `-hcl=${setting}`)];
    expect(await agentConfigOf(args, CLIENT_FILES)).toMatchObject({ nodeName: 'node-1', dataDir: '/consul/data' });
  });

  it('starts a sidecar that has only arguments', async () => {
    expect(await dataplaneSettingsOf(SIDECAR, POD_VARIABLES)).toMatchObject({
      addresses: 'consul-server.consul.svc',
      'proxy-node-name': 'node-1-virtual',
      'login-meta': { pod: 'shop/web-1' },
    });
  });

  it.each(['', '-log-json'])('starts a dataplane that has its addresses in a variable, with the words "%s"', async (words) => {
    const env = { ...POD_VARIABLES, DP_CONSUL_ADDRESSES: 'servers', DP_PROXY_ID: 'web' };
    expect(await dataplaneSettingsOf(words, env)).toMatchObject({ addresses: 'servers', 'proxy-id': 'web' });
  });

  it.each([
    ['a gateway', `-envoy-ready-bind-port=21000 -addresses=servers ${COMMON} -proxy-service-id-path=/consul/service/proxy-id`],
    ['the DNS proxy', `-consul-dns-bind-addr=0.0.0.0 -consul-dns-bind-port=53 -addresses=servers ${COMMON} -mode=dns-proxy`],
  ])('starts %s by the name consul-dataplane', async (_, words) => {
    const settings = await dataplaneSettingsOf(words, POD_VARIABLES, 'consul-dataplane');
    expect(settings.addresses).toBe('servers');
    expect(await dataplaneSettingsOf(`consul-dataplane ${words}`, POD_VARIABLES)).toEqual(settings);
  });

  it('asks Envoy for the startup probe of a native sidecar', async () => {
    const words = await callsOf('-check-proxy-health', POD_VARIABLES, 'consul-dataplane');
    expect([words[0], words.at(-1)]).toEqual(['curl', 'http://127.0.0.1:19000/ready']);
  });

  it.each(['dataplane -addresses servers', 'kubernetes controller', 'connect redirect-traffic'])(
    'starts Node once for "%s"',
    async (words) => {
      const calls = ['lictor', ...words.split(' ')];
      expect([await callsOf(words, { DP_CONSUL_ADDRESSES: 'servers' }), await callsOf(`lictor ${words}`)]).toEqual([calls, calls]);
    },
  );

  it('takes other flags for those of an agent, also beside the variables of a Service that is named dp', async () => {
    const words = await callsOf('-server', { DP_SERVICE_HOST: '10.96.0.9', DP_PORT: 'tcp://10.96.0.9:80' });
    expect([...words.slice(0, 2), words.at(-1)]).toEqual(['lictor', 'agent', '-server']);
  });
});
