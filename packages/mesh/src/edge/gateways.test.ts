import type { ConfigEntry } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import { parseConfigEntry } from '../config-entry/parse.ts';
import { apiGatewayConfig } from './api-gateway.ts';
import { createHostTable } from './hosts.ts';
import { ingressGatewayConfig } from './ingress-gateway.ts';

const WEB = { Name: 'web', Port: 80, Protocol: 'http' };
const Services = [{ Name: 'api' }];

const route = (fields: object = {}, rule: object = {}) => ({
  Kind: 'http-route',
  Name: 'r',
  Parents: [{ Name: 'edge' }],
  Rules: [{ Services, ...rule }],
  ...fields,
});

function resolve(gateway: object, ...others: readonly Record<string, unknown>[]) {
  const all: ConfigEntry[] = [{ Kind: 'service-defaults', Name: 'api', Protocol: 'http' }, ...others].map(parseConfigEntry);
  const list = (kind: string) => all.filter(({ Kind }) => Kind === kind);
  const entry = parseConfigEntry({ Kind: 'api-gateway', Name: 'edge', Listeners: [WEB], ...gateway });
  return apiGatewayConfig(entry, { list, lookUp: (kind, name) => list(kind).find(({ Name }) => Name === name) });
}

describe('an API gateway', () => {
  it.each([
    [{ Address: 'db.test' }, 'Address "db.test" must be a host with a port'],
    [{ Protocol: 'tcp' }, 'Protocol should be http, http2 or grpc'],
    [{ BackendTLS: { SubjectAltNames: ['db.test'] } }, 'BackendTLS needs a ServerName'],
    [{ BackendTLS: { ServerName: 'db.test', CA: '/etc/ca.pem' } }, 'CA: it has no PEM certificate'],
    [{ Percent: 101 }, 'Percent must be from 0 to 100'],
  ])('refuses a backend with %j', (fields, problem) => {
    expect(() => parseConfigEntry(route({}, { Filters: { Mirrors: [{ Name: 'api', ...fields }] } }))).toThrow(problem);
  });

  it.each([
    [{ ServerName: 'a.*' }, 'must be a DNS name'],
    [{ ServerName: 'a.test', Hostname: 'a.test' }, 'excludes a Hostname'],
    [{ ServerName: 'a.test', TLS: { ClientCA: '-----BEGIN CERTIFICATE-----' } }, 'failed to parse certificate'],
    [{ TLS: { ClientCA: 'another' } }, 'cannot be merged'],
  ])('refuses a second listener of a port with %j', (fields, problem) => {
    expect(() => resolve({ Listeners: [WEB, { ...WEB, Name: 'second', ...fields }] })).toThrow(problem);
  });

  it('gives a proxy that knows no server names and addresses nothing to serve or call', () => {
    const outside = route({}, { Services: [{ Name: 'api', Address: 'api.test:80' }] });
    const { Listeners, Upstreams } = resolve({ Listeners: [{ ...WEB, ServerName: 'a.test' }] }, outside);
    expect(Listeners).toMatchObject([{ Service: '', VirtualHosts: [], ByServerName: [{ Certificates: [{ Source: { Kind: 'leaf' } }] }] }]);
    expect(Upstreams).toMatchObject([{ Service: expect.stringMatching(/^api~\w+$/) }]);
  });

  it.each([
    [{ Services: [] }, 'at least one upstream service'],
    [{ Services: [{ Name: 'db' }, ...Services] }, 'route protocol does not match'],
    [{ Services: [{ Name: 'api', Filters: { JWT: { Providers: [{ Name: 'staff' }] } } }] }, 'JWT is not supported'],
    [{ Filters: { ExtAuthz: { Enabled: true } } }, 'ExtAuthz is not supported'],
    [{ Filters: { Headers: [{ Set: { Host: 'x' } }] } }, '"Host" cannot be modified'],
    [{ Filters: { URLRewrite: { Path: 'no slash' } } }, 'URLRewrite must be a path'],
    [{ Matches: [{ Path: { Match: 'regex', Value: '(' } }] }, 'missing closing )'],
    [{ Matches: [{ Headers: [{ Name: 'a', Match: 'prefix' }] }] }, 'needs a value'],
  ])('leaves out a route with the rule %j, and serves the others', (rule, problem) => {
    const { Listeners, Problems } = resolve({}, route({}, rule), route({ Name: 'good', Hostnames: ['good.test'] }));
    expect(Problems[0]).toContain(problem);
    expect(Listeners).toMatchObject([{ VirtualHosts: [{ Domains: ['good.test', 'good.test:80'] }] }]);
  });

  it.each([
    [{ StatusCode: 302 }, Services, 'cannot be combined with Services'],
    [{ Scheme: 'ftp' }, [], 'Scheme should be http or https'],
    [{ Hostname: 'a.test:1' }, [], 'must be a DNS hostname without a port'],
    [{ Port: 65_536 }, [], 'Port must be from 1 to 65535'],
    [{ Path: '/a\r\nb' }, [], 'Path must be a path in printable ASCII'],
    [{ StatusCode: 200 }, [], 'StatusCode should be one of 301, 302, 303, 307, 308'],
  ])('has no route with the redirect %j', (Redirect, services, problem) => {
    expect(() => parseConfigEntry(route({}, { Filters: { Redirect }, Services: services }))).toThrow(problem);
  });

  it.each([
    [{ URLRewrite: { Hostname: 'a\r\nb' } }, 'must be a DNS hostname without a port'],
    [{ CORS: { AllowOrigins: ['example.com'] } }, 'AllowOrigins, "example.com" must be * or an origin'],
    [{ CORS: { AllowOrigins: ['https://a*.test'] } }, 'must be * or an origin'],
    [{ CORS: { AllowOrigins: ['https://a.test|.*'] } }, 'must be * or an origin'],
    [{ CORS: { ExposeHeaders: ['%REQ(cookie)%'] } }, 'must be * or a name'],
    [{ CORS: { AllowHeaders: Array<string>(65).fill('a') } }, 'AllowHeaders can have at most 64 items'],
    [{ CORS: { MaxAge: -1 } }, 'MaxAge must not be negative'],
  ])('has no route with the filter %j', (Filters, problem) => {
    expect(() => parseConfigEntry(route({}, { Filters }))).toThrow(problem);
  });

  it('passes on durations with their unit, and a percentage of zero', () => {
    const TimeoutFilter = { RequestTimeout: '100ms', IdleTimeout: '10s' };
    const PassiveHealthCheck = { Interval: '4s', BaseEjectionTime: '9s', EnforcingConsecutive5xx: 0 };
    const { Listeners, Upstreams } = resolve({ Defaults: { PassiveHealthCheck } }, route({}, { Filters: { TimeoutFilter } }));
    expect(Listeners[0]?.VirtualHosts[0]?.Rules[0]?.Backends[0]?.Filters).toEqual(TimeoutFilter);
    expect(Upstreams).toEqual([{ Service: 'api', Config: { passive_health_check: PassiveHealthCheck } }]);
  });

  it('never serves without TLS because a certificate is missing', () => {
    const { Listeners, Problems } = resolve({ Listeners: [{ ...WEB, TLS: { Certificates: [{ Name: 'gone' }] } }] }, route());
    expect(Listeners).toEqual([]);
    expect(Problems).toContain('api-gateway/edge: certificate "gone" not found');
  });

  it('matches a wildcard only at the border of a label', () => {
    const Hostnames = ['A.site.test', 'a.b.site.test', 'site.test', 'othersite.test'];
    const { Listeners } = resolve({ Listeners: [{ ...WEB, Hostname: '*.site.test' }] }, route({ Hostnames }));
    expect(Listeners[0]?.VirtualHosts.map(({ Name }) => Name)).toEqual(['a.site.test', 'a.b.site.test', 'site.test']);
  });

  it('merges the listeners of one port, with TLS when one of them has it', () => {
    const { Listeners } = resolve({ Listeners: [WEB, { ...WEB, Name: 'too', TLS: { MinVersion: 'TLSv1_3' } }] }, route());
    expect(Listeners).toMatchObject([{ Certificates: [{ Source: { Kind: 'leaf' } }], VirtualHosts: [{ Rules: [{}] }] }]);
  });

  it("takes the secret of a route's service for its hostnames, and the gateway's for all others", () => {
    const own = route({ Hostnames: ['a.test'] }, { Services: [{ Name: 'api', TLS: { SDS: { CertResource: 'a' } } }] });
    expect(resolve({ TLS: { SDS: { ClusterName: 'sds', CertResource: 'any' } } }, own).Listeners[0]?.Certificates).toMatchObject([
      { ServerNames: ['a.test'], Source: { ClusterName: 'sds', CertResource: 'a' } },
      { ServerNames: [], Source: { CertResource: 'any' } },
    ]);
  });

  it("says which route of a service's router it skips", () => {
    const router = { Kind: 'service-router', Name: 'api', Routes: [{ Match: { HTTP: { PathRegex: '/x.*' } } }] };
    const { Listeners, Problems } = resolve({}, route({}, { Filters: { URLRewrite: { Path: '/x/' } } }), router);
    expect([Listeners.length, Problems]).toEqual([1, [expect.stringContaining('Routes[0] of service-router api is skipped')]]);
  });
});

describe('an ingress gateway', () => {
  it('gives no domain to two services', () => {
    const own = [
      { Name: 'a', Hosts: ['x.test', 'y.test'] },
      { Name: 'b', Hosts: ['x.test:80', 'Y.test'] },
    ];
    const entry = parseConfigEntry({ Kind: 'ingress-gateway', Name: 'edge', Listeners: [{ Port: 80, Protocol: 'http', Services: own }] });
    const { Listeners } = ingressGatewayConfig(
      entry,
      own.map((Service) => ({ Service, Port: 80 })),
      { datacenter: 'dc1' },
    );
    expect(Listeners[0]?.VirtualHosts.map(({ Domains }) => Domains)).toEqual([['x.test', 'y.test', 'y.test:80'], ['x.test:80']]);
  });

  it("finds hosts in Envoy's order", () => {
    const find = createHostTable(['*', 'a.*', '*.test', '*.b.test', 'a.b.test'].map((pattern) => [pattern, pattern]));
    expect(['A.b.test', 'a.a.b.test', 'a.test', 'a.org', '.test'].map(find)).toEqual(['a.b.test', '*.b.test', '*.test', 'a.*', '*']);
  });
});
