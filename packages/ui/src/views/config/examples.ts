import type { ConfigEntryKind } from '@lictor/protocol/internal';

/** The only name that an entry of these kinds can have. */
export const FIXED_NAMES: Partial<Record<ConfigEntryKind, string>> = {
  mesh: 'mesh',
  'proxy-defaults': 'global',
  'exported-services': 'default',
};

const subset = (version: string) => ({ Filter: `Service.Meta.version == ${version}` });

/** The fields that most entries of each kind have. Other services and certificates have invented names, which the user replaces. */
export const EXAMPLES: Partial<Record<ConfigEntryKind, object>> = {
  'service-defaults': { Protocol: 'http' },
  'service-router': {
    Routes: [{ Match: { HTTP: { PathPrefix: '/admin' } }, Destination: { Service: 'admin', RequestTimeout: '5s', NumRetries: 2 } }],
  },
  'service-splitter': {
    Splits: [
      { Weight: 90, ServiceSubset: 'v1' },
      { Weight: 10, ServiceSubset: 'v2' },
    ],
  },
  'service-resolver': { DefaultSubset: 'v1', Subsets: { v1: subset('v1'), v2: subset('v2') } },
  'service-intentions': { Sources: [{ Name: 'web', Action: 'allow' }] },
  'proxy-defaults': { Config: { protocol: 'http' } },
  mesh: { TLS: { Incoming: { TLSMinVersion: 'TLSv1_2' } } },
  'ingress-gateway': { Listeners: [{ Port: 8080, Protocol: 'http', Services: [{ Name: 'web', Hosts: ['www.example.com'] }] }] },
  'terminating-gateway': { Services: [{ Name: 'billing' }] },
  'api-gateway': { Listeners: [{ Name: 'http', Port: 8080, Protocol: 'http' }] },
  'http-route': {
    Parents: [{ Kind: 'api-gateway', Name: 'gateway' }],
    Rules: [{ Matches: [{ Path: { Match: 'prefix', Value: '/' } }], Services: [{ Name: 'web' }] }],
  },
  'tcp-route': { Parents: [{ Kind: 'api-gateway', Name: 'gateway' }], Services: [{ Name: 'db' }] },
  'file-system-certificate': { Certificate: '/etc/lictor/tls/gateway.crt', PrivateKey: '/etc/lictor/tls/gateway.key' },
  'exported-services': { Services: [{ Name: 'web', Consumers: [{ Peer: 'east' }] }] },
  'jwt-provider': {
    Issuer: 'https://login.example.com',
    Audiences: ['api'],
    JSONWebKeySet: { Remote: { URI: 'https://login.example.com/.well-known/jwks.json' } },
  },
};

/** The text that a new entry starts from. */
export function exampleEntry(Kind: ConfigEntryKind, Name: string): Readonly<Record<string, unknown>> {
  return { Kind, ...(Kind !== 'mesh' && { Name }), ...EXAMPLES[Kind] };
}
