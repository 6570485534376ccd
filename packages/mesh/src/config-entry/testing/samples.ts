import type { schema } from '@lictor/protocol/internal';
import { KINDS } from '../kinds/index.ts';

export type Fields = Readonly<Record<string, unknown>>;
export type SampleEntry = Fields & { readonly Kind: string; readonly Name?: string };

const Parents = [{ Name: 'edge' }];
const JWT = { Providers: [{ Name: 'remote', VerifyClaims: [{ Path: ['role'], Value: 'admin' }] }] };

/**
 * The entries of a mesh, in an order in which they can be written. They set few fields, but their lists have items, so that tests reach
 * nested fields.
 */
export const SAMPLE_ENTRIES: readonly SampleEntry[] = [
  { Kind: 'proxy-defaults', Name: 'global', Config: { protocol: 'http' } },
  { Kind: 'mesh' },
  { Kind: 'service-defaults', Name: 'db', Protocol: 'tcp' },
  {
    Kind: 'service-defaults',
    Name: 'web',
    Protocol: 'http',
    UpstreamConfig: { Overrides: [{ Name: 'api' }], Defaults: { Limits: { MaxConnections: 7 } } },
  },
  { Kind: 'service-defaults', Name: 'outside', Destination: { Addresses: ['example.org'], Port: 80 } },
  {
    Kind: 'service-resolver',
    Name: 'api',
    Subsets: { v1: { OnlyPassing: true } },
    Failover: { '*': { Targets: [{ Service: 'spare' }] } },
    LoadBalancer: { Policy: 'maglev', HashPolicies: [{ Field: 'cookie', FieldValue: 'id' }, { SourceIP: true }] },
  },
  { Kind: 'service-resolver', Name: 'spare' },
  { Kind: 'service-resolver', Name: 'old', Redirect: { Service: 'spare' } },
  {
    Kind: 'service-splitter',
    Name: 'api',
    Splits: [
      { Weight: 60, ServiceSubset: 'v1' },
      { Weight: 40, Service: 'spare' },
    ],
  },
  {
    Kind: 'service-router',
    Name: 'api',
    Routes: [
      { Match: { HTTP: { Header: [{ Name: 'a', Present: true }], QueryParam: [{ Name: 'b', Exact: 'c' }] } } },
      { Destination: { Service: 'old' } },
    ],
  },
  { Kind: 'jwt-provider', Name: 'local', JSONWebKeySet: { Local: { JWKS: btoa('{"keys":[]}') } } },
  {
    Kind: 'jwt-provider',
    Name: 'remote',
    JSONWebKeySet: { Remote: { URI: 'https://keys.example.org/jwks' } },
    Locations: [{ Header: { Name: 'x-token' } }, { QueryParam: { Name: 'token' } }, { Cookie: { Name: 'token' } }],
  },
  {
    Kind: 'service-intentions',
    Name: 'web',
    Sources: [
      { Name: 'db', Action: 'allow' },
      {
        Name: 'api',
        Permissions: [
          { Action: 'deny', HTTP: { Header: [{ Name: 'a', Present: true }] } },
          { Action: 'allow', HTTP: { PathPrefix: '/' }, JWT },
        ],
      },
    ],
  },
  {
    Kind: 'ingress-gateway',
    Name: 'ingress',
    TLS: { Enabled: true },
    Defaults: { MaxConnections: 9, PassiveHealthCheck: { MaxFailures: 3 } },
    Listeners: [
      { Port: 8080, Protocol: 'tcp', Services: [{ Name: 'db' }] },
      { Port: 8081, Protocol: 'http', Services: [{ Name: 'api' }] },
    ],
  },
  { Kind: 'terminating-gateway', Name: 'egress', Services: [{ Name: 'spare' }] },
  { Kind: 'exported-services', Name: 'default', Services: [{ Name: 'db', Consumers: [{ Peer: 'east' }] }] },
  { Kind: 'file-system-certificate', Name: 'site', Certificate: '/site.pem', PrivateKey: '/site.key' },
  {
    Kind: 'api-gateway',
    Name: 'edge',
    Listeners: [
      { Name: 'tcp', Port: 9090, Protocol: 'tcp' },
      { Name: 'http', Port: 9091, Protocol: 'http', TLS: { Certificates: [{ Kind: 'file-system-certificate', Name: 'site' }] } },
    ],
  },
  { Kind: 'tcp-route', Name: 'db', Parents, Services: [{ Name: 'db' }] },
  { Kind: 'http-route', Name: 'api', Parents, Rules: [{ Matches: [{ Method: 'GET' }], Services: [{ Name: 'api' }] }] },
];

export function typeOfKind(kind: string): schema.SchemaType {
  return KINDS.get(kind)?.type ?? { kind: 'opaque' };
}
