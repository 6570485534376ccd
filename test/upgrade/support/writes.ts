import type { ClusterServer } from '../../cluster/support/server.ts';
import type { Release } from '../../surface/lists.ts';

type Write = readonly [method: 'PUT' | 'POST' | 'DELETE', path: string, body?: unknown];

/** Writes of every kind with most of their fields. The names contain `step`, so that each step adds, changes and removes something. */
function writesOf(step: number): readonly Write[] {
  return [...keyWrites(step), ...catalogWrites(step), ...configWrites(step), ...intentionWrites(step), ...operatorWrites(step)];
}

function keyWrites(step: number): readonly Write[] {
  const set = { KV: { Verb: 'set', Key: `kinds/txn-${step}`, Value: 'dg==', Flags: 7 } };
  const remove = { KV: { Verb: 'delete', Key: `kinds/txn-${step - 1}` } };
  return [
    ['PUT', `/v1/kv/kinds/${step}?flags=${step}`, 'value'],
    ['PUT', '/v1/txn', [set, remove, { KV: { Verb: 'get-tree', Key: 'kinds/' } }]],
    ['DELETE', `/v1/kv/kinds/${step - 1}?recurse`],
  ];
}

function catalogWrites(step: number): readonly Write[] {
  const node = `external-${step}`;
  const address = { Address: '10.0.0.2', TaggedAddresses: { lan: '10.0.0.2', wan: '198.51.100.2' }, NodeMeta: { 'external-node': 'true' } };
  const service = {
    ID: `db-${step}`,
    Service: 'DB',
    Port: 5432,
    Address: '10.0.0.9',
    TaggedAddresses: { lan: { Address: '10.0.0.9', Port: 5432 } },
    Tags: ['primary', 'b', 'a'],
    Meta: { step: String(step) },
    Weights: { Passing: 3, Warning: 1 },
    EnableTagOverride: true,
    Locality: { Region: 'r', Zone: 'z' },
  };
  const upstream = { DestinationName: 'Cache', LocalBindPort: 9000, Config: { connect_timeout_ms: 5 }, MeshGateway: { Mode: 'local' } };
  const proxy = {
    Service: 'db-proxy',
    Kind: 'connect-proxy',
    Port: 1,
    Proxy: {
      DestinationServiceName: 'db',
      DestinationServiceID: service.ID,
      LocalServicePort: 5432,
      Mode: 'transparent',
      Config: { protocol: 'tcp', nested: { list: [1, 'two', null, 1.5] } },
      Upstreams: [upstream, { ...upstream, DestinationType: 'prepared_query', LocalBindPort: 9001 }],
      Expose: { Checks: true, Paths: [{ ListenerPort: 1, Path: '/health', LocalPathPort: 2, Protocol: 'http' }] },
      TransparentProxy: { OutboundListenerPort: 15001 },
    },
  };
  const check = {
    CheckID: `c-${step}`,
    Name: 'c',
    Notes: 'n',
    Status: 'passing',
    Output: 'fine',
    ServiceID: service.ID,
    Type: 'http',
    Definition: {
      HTTP: 'https://db/health',
      Header: { Host: ['db'] },
      Method: 'PUT',
      Body: 'b',
      Interval: '10s',
      Timeout: '5s',
      DeregisterCriticalServiceAfter: '1h',
    },
  };
  return [
    ['PUT', '/v1/catalog/register', { Node: node, ...address, Service: service, Check: check }],
    [
      'PUT',
      '/v1/catalog/register',
      { Node: node, ...address, Service: proxy, Checks: [{ Name: 'of the node' }, { ...check, CheckID: 'second' }] },
    ],
    // The same node in another spelling.
    ['PUT', '/v1/catalog/register', { Node: node.toUpperCase(), ...address, Service: { ...service, Port: 5433 } }],
    [
      'PUT',
      '/v1/coordinate/update',
      { Node: node, Coord: { Vec: [0.1, 0, 0, 0, 0, 0, 0, 0], Error: 1.5, Adjustment: 0, Height: 0.00001 } },
    ],
    [
      'PUT',
      '/v1/session/create',
      { Node: node, NodeChecks: [], ServiceChecks: [{ ID: check.CheckID }], Behavior: 'delete', LockDelay: '1s' },
    ],
    ['PUT', '/v1/session/create', { Node: node, Name: 'with a time', TTL: '1h', NodeChecks: [] }],
    ['PUT', '/v1/catalog/register', { Node: node, ...address, SkipNodeUpdate: true, Check: { ...check, Status: 'critical' } }],
    [
      'PUT',
      '/v1/txn',
      [
        { Node: { Verb: 'set', Node: { Node: `txn-${step}`, Address: '10.0.0.3', Meta: { a: 'b' } } } },
        { Service: { Verb: 'set', Node: `txn-${step}`, Service: { ID: 'web', Service: 'web', Port: 80 } } },
        {
          Check: {
            Verb: 'set',
            Check: { Node: `txn-${step}`, CheckID: 'c', Name: 'c', Status: 'warning', Definition: { TCP: 'web:80', Interval: '5s' } },
          },
        },
      ],
    ],
    ['PUT', '/v1/catalog/deregister', { Node: `external-${step - 1}` }],
    ['PUT', '/v1/catalog/deregister', { Node: `txn-${step - 1}`, ServiceID: 'web' }],
    ['PUT', '/v1/internal/service-virtual-ip', { Service: 'db', ManualVIPs: [`10.9.0.${step}`] }],
  ];
}

function configWrites(step: number): readonly Write[] {
  const shop = `shop-${step}`;
  const entries = [
    {
      Kind: 'proxy-defaults',
      Name: 'global',
      Config: { protocol: 'http', step },
      MeshGateway: { Mode: 'local' },
      AccessLogs: { Enabled: true },
    },
    { Kind: 'service-defaults', Name: `Shop-${step}`, Protocol: 'http' },
    {
      Kind: 'service-defaults',
      Name: shop,
      Protocol: 'http',
      Meta: { spelled: 'small' },
      MaxInboundConnections: 9,
      Expose: { Checks: true },
      UpstreamConfig: { Defaults: { ConnectTimeoutMs: 7, Limits: { MaxConnections: 3 } }, Overrides: [{ Name: 'DB', Protocol: 'tcp' }] },
    },
    {
      Kind: 'service-resolver',
      Name: shop.toUpperCase(),
      ConnectTimeout: '3s',
      Subsets: { v1: { Filter: 'Service.Meta.v == 1', OnlyPassing: true }, v2: {} },
      Failover: { v2: { Service: 'Backup', Datacenters: ['dc2'] } },
      LoadBalancer: { Policy: 'ring_hash', HashPolicies: [{ Field: 'header', FieldValue: 'x' }] },
    },
    {
      Kind: 'service-splitter',
      Name: shop,
      Splits: [
        { Weight: 60, ServiceSubset: 'v1' },
        { Weight: 40, ServiceSubset: 'v2' },
      ],
    },
    {
      Kind: 'service-router',
      Name: shop,
      Routes: [
        {
          Match: { HTTP: { PathPrefix: '/a', Header: [{ Name: 'x', Exact: 'y' }] } },
          Destination: { Service: shop, RequestTimeout: '1s', NumRetries: 2 },
        },
      ],
    },
    {
      Kind: 'ingress-gateway',
      Name: 'edge',
      Listeners: [{ Port: 8080, Protocol: 'http', Services: [{ Name: shop, Hosts: ['shop.example'] }] }],
    },
    {
      Kind: 'terminating-gateway',
      Name: 'out',
      Services: [{ Name: 'Legacy', CAFile: '/ca.pem', SNI: 'legacy' }, { Name: `legacy-${step}` }],
    },
    { Kind: 'exported-services', Name: 'default', Services: [{ Name: 'db', Consumers: [{ Peer: 'east' }] }] },
    { Kind: 'mesh', TLS: { Incoming: { TLSMinVersion: 'TLSv1_2' } }, Peering: { PeerThroughMeshGateways: true } },
    {
      Kind: 'service-intentions',
      Name: shop,
      Sources: [
        { Name: 'web', Permissions: [{ Action: 'allow', HTTP: { PathPrefix: '/', Methods: ['GET'] } }] },
        { Name: '*', Action: 'deny' },
      ],
    },
  ];
  return [
    ...entries.map((entry): Write => ['PUT', '/v1/config', entry]),
    ['DELETE', `/v1/config/service-router/${shop}`],
    ['DELETE', `/v1/config/service-splitter/${shop.toUpperCase()}`],
  ];
}

function intentionWrites(step: number): readonly Write[] {
  const exact = '/v1/connect/intentions/exact';
  return [
    ['PUT', `${exact}?source=Web&destination=billing`, { Action: 'deny', Description: String(step) }],
    ['PUT', `${exact}?source=web&destination=Billing`, { Action: 'allow', Description: String(step) }],
    ['PUT', `${exact}?source=web&destination=only-${step}`, { Action: 'allow' }],
    ['DELETE', `${exact}?source=WEB&destination=ONLY-${step}`],
    [
      'POST',
      '/v1/connect/intentions',
      { SourceName: `Old-${step}`, DestinationName: 'legacy', Action: 'allow', SourceType: 'consul', Meta: { a: 'b' } },
    ],
  ];
}

function operatorWrites(step: number): readonly Write[] {
  const template = { Type: 'name_prefix_match', Regexp: '^near-(.*)$', RemoveEmptyTags: true };
  const service = {
    Service: '${match(1)}',
    Tags: ['!old'],
    NodeMeta: { a: 'b' },
    Near: '_agent',
    Failover: { NearestN: 2, Datacenters: ['dc2'] },
  };
  return [
    ['POST', '/v1/query', { Name: `Nearest-${step}`, Service: { Service: 'db', OnlyPassing: true }, DNS: { TTL: '3s' } }],
    ['POST', '/v1/query', { Name: `near-${step}`, Template: template, Service: service }],
    [
      'PUT',
      '/v1/operator/autopilot/configuration',
      { CleanupDeadServers: true, LastContactThreshold: '200ms', MaxTrailingLogs: 250 + step, ServerStabilizationTime: '1s' },
    ],
    ['PUT', '/v1/connect/ca/configuration', { Provider: 'consul', Config: { LeafCertTTL: `${72 + step}h` } }],
  ];
}

/** Writes of the kinds that came with 59c8247d: ACLs, API gateways and peerings. */
function laterWritesOf(step: number): readonly Write[] {
  const name = `step-${step}`;
  const accessorOf = (number: number): string => `acce5500-0000-4000-8000-${String(number).padStart(12, '0')}`;
  const links = { Policies: [{ Name: name }], ServiceIdentities: [{ ServiceName: 'db', Datacenters: ['dc1'] }] };
  const token = { ...links, Roles: [{ Name: name }], TemplatedPolicies: [{ TemplateName: 'builtin/dns' }], ExpirationTTL: '1h' };
  const route = {
    Kind: 'http-route',
    Name: name,
    Parents: [{ Kind: 'api-gateway', Name: name }],
    Rules: [{ Matches: [{ Path: { Match: 'prefix', Value: '/a' } }], Services: [{ Name: `shop-${step}`, Weight: 2 }] }],
  };
  return [
    ['PUT', '/v1/acl/policy', { Name: name, Rules: `key_prefix "${name}/" { policy = "write" }`, Datacenters: ['dc1'] }],
    ['PUT', '/v1/acl/role', { Name: name, ...links, NodeIdentities: [{ NodeName: 'c1', Datacenter: 'dc1' }] }],
    ['PUT', '/v1/acl/token', { AccessorID: accessorOf(step), ...token }],
    ['PUT', `/v1/acl/token/${accessorOf(step)}/clone`, { Description: name }],
    ['DELETE', `/v1/acl/token/${accessorOf(step)}`],
    ['PUT', '/v1/acl/binding-rule', { AuthMethod: 'ci', Selector: `value.job == "${name}"`, BindType: 'role', BindName: name }],
    ['PUT', '/v1/config', { Kind: 'api-gateway', Name: name, Listeners: [{ Name: 'http', Port: 8080, Protocol: 'http' }] }],
    ['PUT', '/v1/config', route],
    ['PUT', '/v1/config', { Kind: 'jwt-provider', Name: name, Issuer: name, JSONWebKeySet: { Local: { JWKS: btoa('{"keys":[]}') } } }],
    ['POST', '/v1/peering/token', { PeerName: name, Meta: { step: String(step) }, ServerExternalAddresses: ['127.0.0.1:1'] }],
    ['DELETE', `/v1/peering/step-${step - 1}`],
  ];
}

/** Makes every kind of write that a release knows once, through one agent. @throws when one is refused */
export async function writeEveryKind(server: ClusterServer, step: number, release: Release): Promise<void> {
  for (const [method, path, body] of [...writesOf(step), ...(release === 'e472a30' ? [] : laterWritesOf(step))]) {
    const text = typeof body === 'string' ? body : JSON.stringify(body);
    const response = await server.fetch(path, { method, ...(body === undefined ? {} : { body: text }) });
    if (!response.ok) throw new Error(`${server.name} ${method} ${path} ${text}: ${response.status} ${await response.text()}`);
  }
}
