import {
  all,
  CANARY,
  COORDINATE,
  defaults,
  gateway,
  instance,
  INTENTION,
  intention,
  intentionWithId,
  key,
  PAIR,
  put,
  query,
  session,
} from './fixtures.ts';
import { OPEN, type Trial, type Trials } from './trial.ts';

const NODE = '/v1/catalog/node/far';
const INSTANCE: Trial = { needs: ['node:read far', 'service:read web'], given: instance, shows: '"web"' };
const COORDINATES: Trial = { needs: ['node:read far'], given: all(instance, put('/v1/coordinate/update', COORDINATE)), shows: '"far"' };
const INSTANCES = [
  { ...INSTANCE, rest: 'web' },
  { ...INSTANCE, rest: 'web?cached' },
] as const;

export const catalogTrials: Trials<'/v1/catalog/' | '/v1/health/' | '/v1/coordinate/'> = {
  'PUT /v1/catalog/register': {
    needs: ['node:write new', 'service:write new'],
    body: { Node: 'new', Address: '127.0.0.1', Service: { Service: 'new' } },
    changes: '/v1/catalog/node/new',
  },
  'PUT /v1/catalog/deregister': [
    { needs: ['node:write far'], given: instance, body: { Node: 'far' }, changes: NODE },
    { needs: ['service:write web'], or: 'node:write far', given: instance, body: { Node: 'far', ServiceID: 'web' }, changes: NODE },
  ],
  'GET /v1/catalog/datacenters': OPEN,
  'GET /v1/catalog/nodes': { needs: ['node:read far'], given: instance, shows: CANARY },
  'GET /v1/catalog/services': [INSTANCE, { ...INSTANCE, rest: '?cached' }],
  'GET /v1/catalog/service/': INSTANCES,
  'GET /v1/catalog/connect/': INSTANCES,
  'GET /v1/catalog/node/': { ...INSTANCE, rest: 'far' },
  'GET /v1/catalog/node-services/': { ...INSTANCE, rest: 'far' },
  'GET /v1/catalog/gateway-services/': { needs: ['service:read gate', 'service:read web'], given: gateway, rest: 'gate', shows: '"web"' },
  'GET /v1/health/node/': { ...INSTANCE, rest: 'far' },
  'GET /v1/health/checks/': { ...INSTANCE, rest: 'web' },
  'GET /v1/health/state/': { ...INSTANCE, rest: 'any' },
  'GET /v1/health/service/': INSTANCES,
  'GET /v1/health/connect/': INSTANCES,
  'GET /v1/health/ingress/': {
    needs: ['node:read far', 'service:read gate', 'service:read web'],
    given: gateway,
    rest: 'web',
    shows: CANARY,
  },
  'GET /v1/coordinate/datacenters': OPEN,
  'GET /v1/coordinate/nodes': COORDINATES,
  'GET /v1/coordinate/node/': { ...COORDINATES, rest: 'far', shows: 'Vec' },
  'PUT /v1/coordinate/update': { needs: ['node:write far'], given: instance, body: COORDINATE },
};

const INTENTIONS = '/v1/connect/intentions';
const DEFAULTS = '/v1/config/service-defaults';
const CA = '/v1/connect/ca/configuration';
const INTENTION_READ: Trial = { needs: ['intention:read web'], given: intention, rest: PAIR };
const INTENTION_WRITE: Trial = { ...INTENTION_READ, needs: ['intention:write web'], changes: INTENTIONS };
const WRITE_BY_ID: Trial = { needs: ['intention:write old'], given: intentionWithId, rest: '{id}', changes: INTENTIONS };

export const meshTrials: Trials<'/v1/config' | '/v1/connect/' | '/v1/discovery-chain/' | '/v1/internal/service-virtual-ip'> = {
  'GET /v1/config-replication': { needs: ['operator:read'] },
  'PUT /v1/config-batch': {
    needs: ['service:write batched', 'mesh:write'],
    body: [{ Kind: 'service-defaults', Name: 'batched' }, { Kind: 'mesh' }],
    changes: DEFAULTS,
  },
  'PUT /v1/config': [
    { needs: ['service:write new'], body: { Kind: 'service-defaults', Name: 'new' }, changes: DEFAULTS },
    { needs: ['mesh:write'], body: { Kind: 'proxy-defaults', Name: 'global' }, changes: '/v1/config/proxy-defaults' },
    {
      needs: ['intention:write db'],
      body: { Kind: 'service-intentions', Name: 'db', Sources: [{ Name: 'a', Action: 'deny' }] },
      changes: INTENTIONS,
    },
  ],
  'GET /v1/config/': [
    { needs: ['service:read web'], given: defaults, rest: 'service-defaults/web' },
    { needs: ['service:read web'], given: defaults, rest: 'service-defaults', shows: CANARY },
    { ...INTENTION_READ, rest: 'service-intentions/web' },
  ],
  'DELETE /v1/config/': [
    { needs: ['service:write web'], given: defaults, rest: 'service-defaults/web', changes: DEFAULTS },
    { ...INTENTION_WRITE, rest: 'service-intentions/web' },
  ],
  'GET /v1/discovery-chain/': [
    { needs: ['service:read web'], rest: 'web' },
    { needs: ['service:read web'], rest: 'web?cached' },
  ],
  'POST /v1/discovery-chain/': { needs: ['service:read web'], rest: 'web', body: {} },
  'GET /v1/connect/ca/roots': OPEN,
  'GET /v1/connect/ca/configuration': { needs: ['operator:write'] },
  'PUT /v1/connect/ca/configuration': {
    needs: ['operator:write'],
    body: { Provider: 'consul', Config: { LeafCertTTL: '48h' } },
    changes: CA,
  },
  'GET /v1/connect/intentions': { ...INTENTION_READ, rest: '', shows: 'by-name' },
  'POST /v1/connect/intentions': { needs: ['intention:write new'], body: { ...INTENTION, DestinationName: 'new' }, changes: INTENTIONS },
  'GET /v1/connect/intentions/match': [
    { ...INTENTION_READ, rest: '?by=destination&name=web' },
    { ...INTENTION_READ, rest: '?by=source&name=web&cached' },
  ],
  'GET /v1/connect/intentions/check': { needs: ['service:read web'], rest: PAIR },
  'GET /v1/connect/intentions/explain': INTENTION_READ,
  'GET /v1/connect/traffic': {
    needs: ['service:read caller', 'service:read callee'],
    given: (manage) => manage('POST', '/v1/agent/lictor/traffic', { Edges: [{ Source: 'caller', Destination: 'callee', Allowed: 1 }] }),
    shows: 'caller',
  },
  'GET /v1/connect/tap/': { needs: ['service:write web'], rest: 'web' },
  'GET /v1/connect/intentions/suggest': {
    needs: ['service:read newcomer', 'service:read audited', 'intention:read audited'],
    given: async (manage) => {
      await manage('PUT', '/v1/config', { Kind: 'service-intentions', Name: 'audited', Audit: true });
      return manage('POST', '/v1/agent/lictor/traffic', { Edges: [{ Source: 'newcomer', Destination: 'audited', Audited: 1 }] });
    },
    shows: 'newcomer',
  },
  'GET /v1/connect/instance': {
    needs: ['node:read pod', 'service:read ring-proxy', 'service:read ring'],
    given: put('/v1/catalog/register', {
      Node: 'pod',
      Address: '127.0.0.1',
      Service: {
        Kind: 'connect-proxy',
        Service: 'ring-proxy',
        Address: '127.0.0.9',
        Port: 1,
        Proxy: { DestinationServiceName: 'ring', LocalServicePort: 80, TransparentProxy: { DialedDirectly: true } },
      },
    }),
    rest: '?address=127.0.0.9:80',
    shows: '"ring"',
  },
  'GET /v1/connect/intentions/exact': INTENTION_READ,
  'PUT /v1/connect/intentions/exact': { ...INTENTION_WRITE, body: { Action: 'deny' } },
  'DELETE /v1/connect/intentions/exact': INTENTION_WRITE,
  'GET /v1/connect/intentions/': { needs: ['intention:read old'], given: intentionWithId, rest: '{id}' },
  'PUT /v1/connect/intentions/': { ...WRITE_BY_ID, body: { ...INTENTION, Action: 'deny' } },
  'DELETE /v1/connect/intentions/': WRITE_BY_ID,
  'PUT /v1/internal/service-virtual-ip': { needs: ['mesh:write'], given: instance, body: { Service: 'web', ManualVIPs: ['240.0.0.9'] } },
};

const SESSIONS = '/v1/session/list';
const KEY_READ: Trial = { needs: ['key:read app/key'], given: key };
const KEY_WRITE: Trial = { needs: ['key:write app/key'], given: key, changes: '/v1/kv/app/key' };
const SESSION_READ: Trial = { needs: ['session:read far'], given: session, shows: CANARY };
const queryRead = (name: string): Trial => ({ needs: [`query:read ${name}`], or: 'acl:write', given: query(name) });

export const storeTrials: Trials<'/v1/kv/' | '/v1/txn' | '/v1/session/' | '/v1/event/' | '/v1/query'> = {
  'GET /v1/kv/': [
    { ...KEY_READ, rest: 'app/key?raw' },
    { ...KEY_READ, rest: '?recurse', shows: 'app/key' },
    { ...KEY_READ, rest: '?keys', shows: 'app/key' },
  ],
  'PUT /v1/kv/': { ...KEY_WRITE, rest: 'app/key', body: 'new' },
  'DELETE /v1/kv/': [
    { ...KEY_WRITE, rest: 'app/key' },
    { ...KEY_WRITE, needs: ['key:write', 'key:write app/key'], rest: '?recurse' },
  ],
  'PUT /v1/txn': [
    { ...KEY_WRITE, body: [{ KV: { Verb: 'delete', Key: 'app/key' } }], refusal: 409 },
    { ...KEY_READ, body: [{ KV: { Verb: 'get-tree', Key: 'app' } }], shows: 'app/key' },
    {
      needs: ['node:write far'],
      given: instance,
      body: [{ Node: { Verb: 'delete', Node: { Node: 'far' } } }],
      changes: NODE,
      refusal: 409,
    },
  ],
  'PUT /v1/session/create': { needs: ['session:write far'], given: instance, body: { Node: 'far', NodeChecks: [] }, changes: SESSIONS },
  'PUT /v1/session/destroy/': { needs: ['session:write far'], given: session, rest: '{id}', changes: SESSIONS },
  'PUT /v1/session/renew/': { needs: ['session:write far'], given: session, rest: '{id}' },
  'GET /v1/session/info/': { ...SESSION_READ, rest: '{id}' },
  'GET /v1/session/node/': { ...SESSION_READ, rest: 'far' },
  'GET /v1/session/list': SESSION_READ,
  'PUT /v1/event/fire/': { needs: ['event:write new'], rest: 'new', changes: '/v1/event/list?name=new' },
  'GET /v1/event/list': { needs: ['event:read deploy'], given: put('/v1/event/fire/deploy'), shows: 'deploy' },
  'GET /v1/query': { ...queryRead('listed'), shows: 'listed' },
  'POST /v1/query': { needs: ['query:write new'], body: { Name: 'new', Service: { Service: 'web' } }, changes: '/v1/query' },
  'GET /v1/query/': [
    { ...queryRead('read'), rest: '{id}' },
    { ...queryRead('explained'), rest: 'explained/explain' },
    { ...INSTANCE, given: query('executed'), rest: 'executed/execute', shows: CANARY },
    { ...INSTANCE, given: query('cached'), rest: 'cached/execute?cached', shows: CANARY },
  ],
  'PUT /v1/query/': {
    needs: ['query:write before', 'query:write after'],
    given: query('before'),
    rest: '{id}',
    body: { Name: 'after', Service: { Service: 'web' } },
    changes: '/v1/query',
  },
  'DELETE /v1/query/': { needs: ['query:write deleted'], given: query('deleted'), rest: '{id}', changes: '/v1/query' },
};
