import { describe, expect, it } from 'vitest';
import { readEntry } from './entry-spec.ts';
import { ENTRY_KINDS } from './kinds.ts';
import { camelCase } from './open-api.ts';

type Fields = Record<string, unknown>;

function read(kind: string, spec: Fields, name?: string) {
  const type = ENTRY_KINDS.find((candidate) => candidate.kind === kind)!;
  return readEntry(type, { metadata: { name: name ?? type.fixedName ?? 'web' }, spec });
}

describe('the spec of a config entry', () => {
  it.each(['tlsMinVersion TLSMinVersion', 'externalSNI ExternalSNI', 'jwks JWKS', 'caFile CAFile', 'caCertificate CaCertificate'])(
    'spells %s',
    (pair) => {
      const [spelled, name = ''] = pair.split(' ');
      expect(camelCase(name)).toBe(spelled);
    },
  );

  it('leaves the keys of maps as they are', () => {
    const config = { Protocol: 'http', nested: { namespace: 'x' } };
    expect(read('ProxyDefaults', { config }).value).toEqual({ Kind: 'proxy-defaults', Name: 'global', Config: config });
  });

  it('accepts the default namespace and partition, and drops them', () => {
    const sources = [{ name: 'api', action: 'allow', namespace: 'default', partition: '' }];
    expect(read('ServiceIntentions', { destination: { name: 'db', namespace: 'default' }, sources }).value).toEqual({
      Kind: 'service-intentions',
      Name: 'db',
      Sources: [{ Name: 'api', Action: 'allow' }],
    });
    const redirect = { service: 'db', namespace: 'default', partition: 'default' };
    expect(read('ServiceResolver', { redirect }).value?.['Redirect']).toEqual({ Service: 'db' });
  });

  const destination = { name: 'db' };
  const http = (match: Fields): Fields => ({ routes: [{}, { match: { http: match } }] });
  it.each<[string, Fields, string]>([
    ['ServiceSplitter', { splits: [{ weight: 50 }, { weight: 'half', service: 'b' }] }, 'spec.splits[1].weight: '],
    [
      'ServiceSplitter',
      { splits: [{ weight: 50 }, { weight: 40, service: 'b' }] },
      'spec.splits[*].weight: the sum of all split weights must be 100',
    ],
    ['ServiceSplitter', { splits: [{ weight: 100, namespace: 'shop' }] }, 'spec.splits[0].namespace: must be "default"'],
    ['ServiceSplitter', {}, 'spec.splits: no splits'],
    ['ServiceSplitter', { splits: [{ weight: 100, wieght: 1 }] }, 'spec.splits[0].wieght: is not a field'],
    ['ServiceDefaults', { protocol: 'smtp' }, 'spec.protocol: invalid value for protocol: smtp'],
    ['ServiceDefaults', { mutualTLSMode: 'Name' }, 'spec.mutualTLSMode: Invalid mutualTLSMode "Name"'],
    ['ServiceDefaults', { destination: { addresses: ['a'] } }, 'spec.destination.port: '],
    ['ServiceDefaults', { upstreamConfig: { defaults: { limits: { maxConnections: -1 } } } }, 'spec.upstreamConfig.defaults: '],
    [
      'ServiceDefaults',
      { upstreamConfig: { overrides: [{ name: 'a', namespace: 'b' }] } },
      'spec.upstreamConfig.overrides[0].namespace: must be "default"',
    ],
    [
      'ServiceDefaults',
      { rateLimits: { instanceLevel: { requestsMaxBurst: 1 } } },
      'spec.rateLimits.instanceLevel.requestsPerSecond: must be greater',
    ],
    ['ServiceDefaults', { envoyExtensions: [{ name: 'builtin/lua' }] }, 'spec.envoyExtensions[0]: '],
    ['ServiceResolver', { connectTimeout: 'soon' }, 'spec.connectTimeout: '],
    ['ServiceResolver', { defaultSubset: 'v1' }, 'spec.defaultSubset: "v1" is not a valid subset'],
    ['ServiceResolver', { subsets: { v1: { filter: '((' } } }, 'spec.subsets[v1].filter: '],
    ['ServiceResolver', { redirect: { peer: 'a' } }, 'spec.redirect.peer: defined without redirect.service'],
    ['ServiceResolver', { failover: { '*': { targets: [{ peer: 'a', datacenter: 'b' }] } } }, 'spec.failover[*].targets[0]: '],
    ['ServiceResolver', { loadBalancer: { policy: 'best' } }, 'spec.loadBalancer: '],
    ['ServiceRouter', http({ pathPrefix: 'a' }), "spec.routes[1].match.http: Route[1] pathPrefix doesn't start with '/'"],
    ['ServiceRouter', http({ header: [{ exact: 'a' }] }), 'spec.routes[1].match.http.header[0]: '],
    ['ServiceIntentions', {}, 'spec.destination.name: is required'],
    ['ServiceIntentions', { destination: { name: 'a*' } }, 'spec.destination.name: '],
    ['ServiceIntentions', { destination }, 'spec.sources: '],
    ['ServiceIntentions', { destination: { name: 'db', namespace: 'a' } }, 'spec.destination.namespace: '],
    ['ServiceIntentions', { destination, sources: [{ name: '*', action: 'deny' }, { name: 'a' }] }, 'spec.sources[1].action: must be set'],
    [
      'ServiceIntentions',
      { destination, sources: [{ name: 'a', permissions: [{ action: 'deny', http: { pathExact: 'a' } }] }] },
      'spec.sources[0].permissions[0].http.pathExact: ',
    ],
    ['ProxyDefaults', { accessLogs: { type: 'file' } }, 'spec.accessLogs: '],
    ['Mesh', { tls: { incoming: { tlsMinVersion: 'SSL' } } }, 'spec.tls.incoming: '],
    [
      'ExportedServices',
      { services: [{ name: 'a', consumers: [{ samenessGroup: 'g' }] }] },
      'spec.services[0].consumers[0]: sameness-groups',
    ],
    ['IngressGateway', { listeners: [{ port: 80 }] }, 'spec.listeners: '],
    ['TerminatingGateway', { services: [{}] }, 'spec.services: '],
    ['ServiceDefaults', { balanceInboundConnections: 'MutualTLSMode' }, 'spec.balanceInboundConnections: '],
    ['JWTProvider', {}, 'spec.jsonWebKeySet: '],
  ])('names the field of a bad %s: %j', (kind, spec, start) => {
    expect(read(kind, spec).problems?.map((problem) => problem.slice(0, start.length))).toEqual([start]);
  });

  it('reports several problems apart', () => {
    const { problems = [] } = read('ServiceDefaults', { protocol: 'smtp', balanceInboundConnections: 'no' });
    expect(problems.map((problem) => problem.split(':')[0])).toEqual(['spec.balanceInboundConnections', 'spec.protocol']);
  });

  it.each([
    ['ProxyDefaults', 'global'],
    ['Mesh', 'mesh'],
    ['ExportedServices', 'default'],
  ])('demands that a %s is named %s', (kind, name) => {
    expect(read(kind, {}, 'mine').problems).toEqual([`metadata.name: must be "${name}"`]);
  });
});
