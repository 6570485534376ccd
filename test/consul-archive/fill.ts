import { generateKeyPairSync } from 'node:crypto';
import type { Api } from './api.ts';

/** What `fill` has created, for the test to use afterwards. */
export interface Filled {
  /** The reads that show all of it. */
  readonly paths: readonly string[];
  readonly session: string;
  /** The secret of a token that may write the keys under `app/`. */
  readonly appToken: string;
  readonly intention: string;
}

const ODD_BYTES = Buffer.from(Array.from({ length: 256 }, (_, byte) => byte));
const CHECK = {
  Name: 'alive',
  Status: 'passing',
  Output: 'ünïcode',
  Definition: { HTTP: 'http://127.0.0.1:1/', Interval: '10s', Header: { A: ['b'] } },
};
const PROXY = {
  DestinationServiceName: 'web',
  DestinationServiceID: 'web1',
  LocalServicePort: 80,
  Config: { protocol: 'http', nested: { list: [1, 2.5, 'x', true] } },
  Upstreams: [{ DestinationName: 'api', LocalBindPort: 9191, Config: { limits: { max_connections: 3 } }, MeshGateway: { Mode: 'local' } }],
  Expose: { Paths: [{ Path: '/health', LocalPathPort: 80, ListenerPort: 21_500, Protocol: 'http' }] },
};
const ENTRIES = [
  { Kind: 'proxy-defaults', Name: 'global', Config: { protocol: 'http', local_connect_timeout_ms: 2500 }, MeshGateway: { Mode: 'remote' } },
  { Kind: 'service-defaults', Name: 'outside', Protocol: 'tcp', ExternalSNI: 'outside.example.com' },
  {
    Kind: 'service-resolver',
    Name: 'api',
    ConnectTimeout: '1.5s',
    Subsets: { v1: { Filter: 'Service.Meta.version == "1"' }, v2: { OnlyPassing: true } },
    Failover: { '*': { Datacenters: ['dc2'] } },
  },
  {
    Kind: 'service-splitter',
    Name: 'api',
    Splits: [
      { Weight: 33.33, ServiceSubset: 'v1' },
      { Weight: 66.67, ServiceSubset: 'v2' },
    ],
  },
  {
    Kind: 'service-router',
    Name: 'api',
    Routes: [
      {
        Match: { HTTP: { PathPrefix: '/a', Header: [{ Name: 'x', Exact: 'y' }], Methods: ['GET'] } },
        Destination: { ServiceSubset: 'v2', RequestTimeout: '15s', NumRetries: 2, RetryOnStatusCodes: [503] },
      },
    ],
  },
  {
    Kind: 'ingress-gateway',
    Name: 'edge',
    Listeners: [{ Port: 8080, Protocol: 'http', Services: [{ Name: 'api', Hosts: ['a.example.com'] }] }],
  },
  { Kind: 'terminating-gateway', Name: 'out', Services: [{ Name: 'billing', SNI: 'billing.example.com' }] },
];

/** Writes some of everything that Consul 1.8 can store. */
export async function fill(api: Api): Promise<Filled> {
  await fillCatalog(api);
  const session = await fillKeys(api);
  const { appToken, paths: aclPaths } = await fillAcls(api);
  for (const entry of ENTRIES) await api.write('/v1/config', entry);
  const intend = (body: object) => api.write('/v1/connect/intentions', body, 'POST');
  const { ID: intention } = await intend({
    SourceName: 'web',
    DestinationName: 'api',
    Action: 'allow',
    Description: 'why',
    Meta: { by: 'ops' },
  });
  await intend({ SourceName: '*', DestinationName: 'api', Action: 'deny' });
  await intend({ SourceName: 'admin', DestinationName: '*', Action: 'allow' });
  await api.write('/v1/query', { Name: 'near', Session: session, Service: { Service: 'web', Tags: ['v1'] }, DNS: { TTL: '5s' } }, 'POST');
  await api.write('/v1/query', { Name: 'geo-', Template: { Type: 'name_prefix_match' }, Service: { Service: '${name.suffix}' } }, 'POST');
  await api.write('/v1/operator/autopilot/configuration', {
    MaxTrailingLogs: 777,
    LastContactThreshold: '1s',
    ServerStabilizationTime: '3s',
  });
  await api.write('/v1/connect/ca/configuration', {
    Provider: 'consul',
    Config: { LeafCertTTL: '48h', RotationPeriod: '2160h', IntermediateCertTTL: '8760h', PrivateKeyType: 'ec', PrivateKeyBits: 384 },
  });
  const paths = [
    ...['app/?recurse', 'app/?keys', 'app/binary', 'lock', 'tree/?keys'].map((path) => `/v1/kv/${path}`),
    ...['node/Ext1', 'service/web', 'service/web-proxy', 'connect/web', 'gateway-services/edge'].map((path) => `/v1/catalog/${path}`),
    ...['service/web', 'node/Ext1', 'checks/web', 'state/warning', 'service/nothing'].map((path) => `/v1/health/${path}`),
    ...['session/list', `session/info/${session}`, 'query', 'operator/autopilot/configuration'].map((path) => `/v1/${path}`),
    ...['intentions', `intentions/${intention}`, 'ca/roots', 'ca/configuration'].map((path) => `/v1/connect/${path}`),
    ...ENTRIES.map(({ Kind, Name }) => `/v1/config/${Kind}/${Name}`),
    ...aclPaths,
  ];
  return { paths, session, appToken, intention };
}

async function fillCatalog(api: Api): Promise<void> {
  const node = { Node: 'Ext1', Address: '10.1.0.1', NodeMeta: { rack: 'a' }, TaggedAddresses: { wan: '192.0.2.1' } };
  const register = (parts: object) => api.write('/v1/catalog/register', { ...node, ...parts });
  const web = { Service: 'web', Port: 80, Tags: ['v1'], Meta: { version: '1' }, Weights: { Passing: 5, Warning: 2 } };
  await register({ Service: { ...web, ID: 'web1' }, Check: { ...CHECK, CheckID: 'Web1-alive', ServiceID: 'web1' } });
  await register({ Service: { ...web, ID: 'web2', TaggedAddresses: { lan: { Address: '10.1.0.9', Port: 81 } } } });
  await register({ Service: { Kind: 'connect-proxy', Service: 'web-proxy', Port: 21_000, Proxy: PROXY } });
  await register({ Service: { Service: 'native', Port: 90, Connect: { Native: true } } });
  await register({ Check: { CheckID: 'disk', Name: 'disk', Status: 'warning', Notes: 'kept' } });
}

async function fillKeys(api: Api): Promise<string> {
  const { ID } = await api.write('/v1/session/create', { Node: 'Ext1', Name: 'lock', NodeChecks: ['disk'], TTL: '1h', Behavior: 'delete' });
  await api.write(`/v1/kv/lock?acquire=${ID}`, 'holder');
  await api.write('/v1/kv/app/binary?flags=18446744073709551615', ODD_BYTES);
  await api.write('/v1/kv/app/big', Buffer.alloc(512 * 1024, ODD_BYTES));
  await api.write('/v1/kv/app/empty');
  for (const key of ['app/schlüssel', 'app/\u{1F511}', 'app/\uFF5E', 'app/again', 'app/gone', 'tree/a', 'tree/b'])
    await api.write(`/v1/kv/${key}`, key);
  for (const key of ['app/again', 'app/gone', 'tree/b']) await api.write(`/v1/kv/${key}`, undefined, 'DELETE');
  await api.write('/v1/kv/app/again', 2);
  await api.write('/v1/kv/app/\uFF5E', undefined, 'DELETE');
  return ID;
}

async function fillAcls(api: Api): Promise<Pick<Filled, 'appToken' | 'paths'>> {
  const policy = await api.write('/v1/acl/policy', { Name: 'app', Rules: 'key_prefix "app/" { policy = "write" }', Datacenters: ['dc1'] });
  const role = await api.write('/v1/acl/role', { Name: 'ops', Policies: [{ ID: policy.ID }], ServiceIdentities: [{ ServiceName: 'web' }] });
  const createToken = (body: object) => api.write<{ AccessorID: string; SecretID: string }>('/v1/acl/token', body);
  const app = await createToken({ Roles: [{ ID: role.ID }], Description: 'app' });
  const expiring = await createToken({ Local: true, ExpirationTTL: '12h', NodeIdentities: [{ NodeName: 'ext1', Datacenter: 'dc1' }] });
  const key = generateKeyPairSync('ec', { namedCurve: 'P-256' }).publicKey.export({ type: 'spki', format: 'pem' });
  const Config = { JWTValidationPubKeys: [key], JWTSupportedAlgs: ['ES256'], ClaimMappings: { job: 'job' } };
  await api.write('/v1/acl/auth-method', { Name: 'ci', Type: 'jwt', MaxTokenTTL: '1h', Config });
  await api.write('/v1/acl/binding-rule', { AuthMethod: 'ci', BindType: 'role', BindName: 'ops', Selector: 'value.job == "a"' });
  const reads = [
    'policies',
    `policy/${policy.ID}`,
    'roles',
    `token/${app.AccessorID}`,
    `token/${expiring.AccessorID}`,
    'auth-method/ci',
    'binding-rules',
  ];
  return { appToken: app.SecretID, paths: reads.map((path) => `/v1/acl/${path}`) };
}
