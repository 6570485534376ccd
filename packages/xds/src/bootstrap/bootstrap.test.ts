import { join } from 'node:path';
import { Secret } from '@lictor/protocol/internal';
import { findEnvoy, run } from '@lictor/test-kit';
import { describe, expect, it } from 'vitest';
import { buildBootstrap } from './bootstrap.ts';
import { fixedCluster } from './fixed-cluster.ts';
import type { Bootstrap, BootstrapOptions } from './options.ts';
import { buildStatsTags } from './stats-tags.ts';

const ENVOY = findEnvoy();
const WEB: BootstrapOptions = {
  proxyId: 'web-sidecar-proxy',
  service: 'web',
  datacenter: 'dc1',
  token: new Secret('the-token'),
  xdsAddress: { host: '127.0.0.1', port: 8502 },
  adminAddress: { host: '127.0.0.1', port: 19_000 },
  config: {},
  environment: { HOST_IP: '127.0.0.2', SINK: 'unix:///run/dogstatsd.sock', PASSWORD: 'hunter2' },
};
/** Keeps the long list of tags out of most golden files. */
const NO_TAGS = { envoy_stats_config_json: '{}' };
const clusterJson = (name: string): string => JSON.stringify(fixedCluster(name, { host: '127.0.0.1', port: 9411 }, 'http'));

const SCENARIOS: Readonly<Record<string, Partial<BootstrapOptions>>> = {
  defaults: {},
  'agentless-by-socket': { nodeName: 'pod-7', xdsAddress: { path: '/run/grpc.sock' }, adminAccessLogPath: '/dev/null', config: NO_TAGS },
  sinks: {
    config: { ...NO_TAGS, envoy_statsd_url: 'udp://${HOST_IP}:8125', envoy_dogstatsd_url: '$SINK', envoy_stats_flush_interval: '500ms' },
  },
  'telemetry-collector': { config: { ...NO_TAGS, envoy_telemetry_collector_bind_socket_dir: '/run/telemetry' } },
  listeners: {
    readyAddress: { host: '::1', port: 8443 },
    prometheus: { scrapePath: '/scrape', backendPort: 20_100 },
    config: { ...NO_TAGS, envoy_prometheus_bind_addr: ':9102', envoy_stats_bind_addr: '127.0.0.1:9103' },
  },
  'escape-hatches': {
    config: {
      ...NO_TAGS,
      envoy_extra_static_clusters_json: `${clusterJson('zipkin')}, ${clusterJson('statsd')}`,
      envoy_extra_static_listeners_json: '{"name": "own", "address": {"pipe": {"path": "/run/own.sock"}}, "filterChains": [{}]}',
      envoy_extra_stats_sinks_json:
        '{"name": "tcp", "typedConfig": {"@type": "type.googleapis.com/envoy.config.metrics.v3.StatsdSink", "tcpClusterName": "statsd"}}',
      envoy_tracing_json: `{"http": {"name": "zipkin", "typedConfig": {"@type": "type.googleapis.com/envoy.config.trace.v3.ZipkinConfig",
        "collector_cluster": "zipkin", "collector_endpoint": "/api/v2/spans", "collector_endpoint_version": "HTTP_JSON"}}}`,
    },
  },
  template: {
    service: 'a "quoted" name',
    config: {
      envoy_extra_static_clusters_json: clusterJson('own'),
      envoy_bootstrap_json_tpl: `{
        "node": {"id": "{{ .ProxyID }}", "cluster": "{{ .ProxyCluster }}", "metadata": {"token": "{{ .Token }}", "port": {{ .AgentPort }} }}
        {{- if .StaticClustersJSON }}, "static_resources": {"clusters": [{{ .StaticClustersJSON }}]}{{ end }}
        {{- if .TracingConfigJSON }}, "tracing": {{ .TracingConfigJSON }}{{ end }} }`,
    },
  },
};

describe.each(Object.entries(SCENARIOS))('the bootstrap for %s', (name, options) => {
  const json = buildBootstrap({ ...WEB, ...options });

  it('equals its golden file', async () => {
    await expect(`${json}\n`).toMatchFileSnapshot(join('testdata', `${name}.golden`));
  });

  it.skipIf(ENVOY === undefined)('is accepted by Envoy', async () => {
    const { code, stderr } = await run(ENVOY!, ['--mode', 'validate', '--log-level', 'error', '--config-yaml', json]);
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
  });
});

describe('buildBootstrap', () => {
  it("prefers the user's cluster to its own of the same name", () => {
    const config = { envoy_stats_bind_addr: ':9103', envoy_extra_static_clusters_json: '{"name": "self_admin"}' };
    const { static_resources } = JSON.parse(buildBootstrap({ ...WEB, config })) as Bootstrap;
    expect(static_resources?.clusters?.slice(1)).toEqual([{ name: 'self_admin' }]);
  });

  it('puts no other variable than HOST_IP into an address', () => {
    expect(buildBootstrap({ ...WEB, config: { envoy_statsd_url: 'unix:///${PASSWORD}' } })).not.toContain('hunter2');
  });

  it.each([
    ['envoy_statsd_url', 'tcp://127.0.0.1:8125'],
    ['envoy_statsd_url', '$PASSWORD'],
    ['envoy_dogstatsd_url', '$MISSING'],
    ['envoy_stats_flush_interval', 'often'],
    ['envoy_stats_tags', [{ a: 1 }]],
    ['envoy_prometheus_bind_addr', '9102'],
    ['envoy_extra_static_clusters_json', '[{}]'],
    ['envoy_tracing_json', '{'],
    ['envoy_bootstrap_json_tpl', '{{ .Unknown }}'],
    ['envoy_bootstrap_json_tpl', '{{ .Token }}'],
  ])('names %s, and no secret, when it is %j', (key, value) => {
    const build = (): string => buildBootstrap({ ...WEB, config: { [key]: value } });
    expect(build).toThrow(key);
    expect(build).not.toThrow(/hunter2|the-token/);
  });
});

describe('the tags of statistics', () => {
  const tagsOf = (statistic: string, options = WEB): object =>
    Object.fromEntries(
      buildStatsTags(options, []).map(({ tag_name, regex }) => [tag_name, regex && new RegExp(regex).exec(statistic)?.[2]]),
    );

  it("take a cluster's name apart", () => {
    expect(tagsOf('cluster.f8f8~v2.api.default.dc2.internal.e5b0.consul.upstream_cx_total', { ...WEB, omitsDeprecatedTags: true })).toEqual(
      {
        'consul.destination.custom_hash': 'f8f8',
        'consul.destination.service_subset': 'v2',
        'consul.destination.service': 'api',
        'consul.destination.namespace': 'default',
        'consul.destination.datacenter': 'dc2',
        'consul.destination.routing_type': 'internal',
        'consul.destination.trust_domain': 'e5b0',
        'consul.destination.target': 'f8f8~v2.api.default.dc2',
        'consul.destination.full_target': 'f8f8~v2.api.default.dc2.internal.e5b0',
      },
    );
  });

  it.each([
    ['cluster.api.default.dc1.internal.e5b0.consul.x', { 'consul.service': 'api', 'consul.datacenter': 'dc1' }],
    [
      'cluster.api.default.cloud.external.e5b0.consul.x',
      { 'consul.destination.peer': 'cloud', 'consul.destination.datacenter': undefined },
    ],
    ['tcp.upstream.db.default.default.dc1.x', { 'consul.upstream.service': 'db', 'consul.upstream.datacenter': 'dc1' }],
    ['http.upstream_peered.db.default.cloud.x', { 'consul.upstream.service': 'db', 'consul.upstream.peer': 'cloud' }],
  ])('are found in %s', (statistic, tags) => {
    expect(tagsOf(statistic)).toMatchObject(tags);
  });

  it("include the user's, which replace fixed ones", () => {
    const tags = buildStatsTags(WEB, ['Local_Cluster=a=b', 'canary']).filter(({ tag_name }) => !tag_name?.startsWith('consul.'));
    expect(tags).toEqual([
      { tag_name: 'local_cluster', fixed_value: 'a=b' },
      { tag_name: 'canary', fixed_value: '1' },
    ]);
  });
});
