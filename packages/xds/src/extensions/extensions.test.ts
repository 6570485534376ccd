import { compileChain, parseConfigEntry } from '@lictor/mesh/internal';
import { connectProxyConfig, decode, type ProxySnapshot, upstreamId } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import { buildResources } from '../build.ts';
import type { Resources } from '../proto/index.ts';
import { insertFilter } from './filters.ts';
import { compilePatch } from './property-override.ts';

const LAMBDA = { Name: 'builtin/aws/lambda', Required: true, Arguments: { ARN: 'arn:aws:lambda:xx-test-1:1:function:f' } };
const authz = (service: string, Required = true): object => ({
  Name: 'builtin/ext-authz',
  Required,
  Arguments: { Config: { [service]: { Target: { URI: ':1' } } } },
});

/** The resources of a sidecar for the TCP service web, which calls api. */
function build(proxy: object, ...written: readonly Record<string, unknown>[]): Resources {
  const entries = written.map((entry) => parseConfigEntry(entry));
  const lookUp = (kind: string, name: string) => entries.find(({ Kind, Name }) => Kind === kind && Name === name);
  const Chain = compileChain({ service: 'api', datacenter: 'dc1', trustDomain: 'td.consul', lookUp });
  const Proxy = decode(connectProxyConfig, { LocalServicePort: 80, Upstreams: [{ DestinationName: 'api', LocalBindPort: 81 }], ...proxy });
  const snapshot: ProxySnapshot = {
    Service: 'web',
    Datacenter: 'dc1',
    Locality: null,
    Registration: { ID: 'web-proxy', Kind: 'connect-proxy', Address: '', Port: 21_000, Proxy },
    Roots: { ActiveRootID: '', TrustDomain: 'td.consul', Roots: [] },
    Leaf: { CertPEM: 'leaf' } as ProxySnapshot['Leaf'],
    Inbound: {
      Protocol: 'tcp',
      Config: Proxy.Config ?? {},
      IsPermissive: false,
      Intentions: [],
      DefaultAllow: false,
      JwtProviders: [],
      ServiceDefaults: null,
    },
    Mesh: null,
    ProxyDefaults: null,
    Upstreams: {
      [upstreamId({ Name: 'api', Datacenter: '', IsQuery: false })]: { Chain, Endpoints: {}, Config: {}, Mirror: '', Error: '' },
    },
  };
  return buildResources(snapshot, { publicRoots: () => ['root'] });
}

function filtersOf({ listeners }: Resources): unknown[] {
  return listeners.map(({ filter_chains }) => filter_chains?.[0]?.filters?.map(({ name }) => name?.split('.').at(-1)));
}

describe("an upstream's extension (CVE-2023-2816)", () => {
  it("cannot fail the caller's configuration", () => {
    const resources = build(
      {},
      { Kind: 'service-defaults', Name: 'api', EnvoyExtensions: [{ ...LAMBDA, Arguments: {} }, authz('GrpcService')] },
    );
    expect(resources).toEqual({ ...build({}), warnings: ['the extension builtin/aws/lambda of api is skipped: ARN is required'] });
  });

  it('cannot replace the cluster of another service that its routes lead to', () => {
    const { clusters } = build(
      {},
      { Kind: 'proxy-defaults', Name: 'global', Config: { protocol: 'http' } },
      { Kind: 'service-defaults', Name: 'api', Protocol: 'http', EnvoyExtensions: [LAMBDA] },
      { Kind: 'service-router', Name: 'api', Routes: [{ Match: { HTTP: { PathPrefix: '/db' } }, Destination: { Service: 'db' } }] },
    );
    expect(clusters.map(({ name, type }) => `${name?.split('.')[0]} ${type}`)).toEqual(['local_app STATIC', 'db EDS', 'api LOGICAL_DNS']);
  });
});

describe('ext-authz', () => {
  it.each(['own', 'exposed_path_own'])('guards a public listener named %s from an escape hatch, and no exposed path', (name) => {
    const envoy_public_listener_json = JSON.stringify({
      name,
      traffic_direction: 'INBOUND',
      filter_chains: [{ filters: [{ name: 'last' }] }],
    });
    const resources = build({
      Config: { envoy_public_listener_json },
      Expose: { Paths: [{ Path: '/a', ListenerPort: 82 }] },
      EnvoyExtensions: [authz('GrpcService')],
    });
    expect(filtersOf(resources)[0]).toEqual(['rbac', 'ext_authz', 'last']);
    expect(JSON.stringify(resources.listeners.slice(1))).not.toContain('ext_authz');
  });

  it('closes TCP connections that a required HTTP server cannot judge', () => {
    expect(filtersOf(build({ EnvoyExtensions: [authz('HttpService')] }))).toEqual([[], ['tcp_proxy']]);
    expect(filtersOf(build({ EnvoyExtensions: [authz('HttpService', false)] }))).toEqual([['rbac', 'tcp_proxy'], ['tcp_proxy']]);
  });

  it('has a cluster for each use, also in a proxy that does not tell its version', () => {
    const { clusters } = build({ EnvoyExtensions: [authz('GrpcService'), { ...authz('GrpcService'), EnvoyVersion: '> 1.30' }] });
    expect(clusters.slice(-2).map(({ name }) => name)).toEqual(['local_ext_authz', 'local_ext_authz_2']);
  });

  it.each([
    ['First', '+abcbdz'],
    ['Last', 'abcbd+z'],
    ['BeforeFirstMatch', 'a+bcbdz'],
    ['AfterFirstMatch', 'ab+cbdz'],
    ['BeforeLastMatch', 'abc+bdz'],
    ['AfterLastMatch', 'abcb+dz'],
  ] as const)('can stand %s', (Location, expected) => {
    const filters = 'abcbdz'.split('').map((name) => ({ name }));
    const inserted = insertFilter(filters, { name: '+' }, { Location, FilterName: 'b' });
    expect(inserted.map(({ name }) => name).join('')).toBe(expected);
  });
});

describe('a patch', () => {
  const CLUSTER = Object.freeze({ connect_timeout: '1.5s', ring_hash_lb_config: Object.freeze({ minimum_ring_size: 8 }) });
  const ResourceFilter = { ResourceType: 'cluster', TrafficDirection: 'outbound' } as const;
  const patched = (Path: string, Value: unknown): object =>
    compilePatch({ ResourceFilter: { ...ResourceFilter, Services: [] }, Op: Value === undefined ? 'remove' : 'add', Path, Value }).edit(
      CLUSTER,
    );

  it.each<[string, unknown, object]>([
    ['/connect_timeout/seconds', 10, { connect_timeout: '10.5s' }],
    ['/connect_timeout', [{ seconds: 100 }], { connect_timeout: '100s' }],
    ['/connect_timeout', undefined, { connect_timeout: undefined }],
    ['/outlier_detection/interval', undefined, {}],
    ['/outlier_detection/consecutive_5xx/value', 0, { outlier_detection: { consecutive_5xx: 0 } }],
    ['/ring_hash_lb_config', {}, { ring_hash_lb_config: {} }],
    ['/maglev_lb_config/table_size', 7, { maglev_lb_config: { table_size: 7 }, ring_hash_lb_config: undefined }],
  ])('of %s with %j', (path, value, changes) => {
    expect(patched(path, value)).toEqual({ ...CLUSTER, ...changes });
  });

  it.each<[string, unknown, string]>([
    ['/name', 'other', 'cannot change the name'],
    ['/__proto__/a', 1, 'has no field'],
    ['/lb_policy', 'BEST', 'LbPolicy'],
    ['/connect_timeout/seconds', 'many', 'Duration'],
    ['/filters', [{ name: 'a' }], 'cannot set the parts of "filters"'],
    ['/transport_socket', { typed_config: {} }, 'cannot set the parts of "typed_config"'],
  ])('of %s with %j is refused', (path, value, message) => {
    expect(() => patched(path, value)).toThrow(message);
  });
});
