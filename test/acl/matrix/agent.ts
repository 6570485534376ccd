import { all, CANARY, localCheck, localService, put } from './fixtures.ts';
import { OPEN, type Trial, type Trials } from './trial.ts';

const SERVICES = '/v1/agent/services';
const CHECKS = '/v1/agent/checks';
const AGENT_READ: Trial = { needs: ['agent:read client-1'] };
const AGENT_WRITE: Trial = { needs: ['agent:write client-1'] };
const SERVICE_READ: Trial = { needs: ['service:read local'], given: localService, rest: 'local' };
const SERVICE_WRITE: Trial = { ...SERVICE_READ, needs: ['service:write local'] };
const PROFILE: Trial = { needs: ['operator:read'], rest: '?seconds=1' };
const healthy = all(localService, put('/v1/agent/maintenance?enable=false'));

/** A check belongs to its service, or else to the node. */
function checkWrites(parameters: string, body?: object): [Trial, Trial] {
  return [
    { needs: ['node:write client-1'], given: localCheck, rest: `disk${parameters}`, body, changes: CHECKS },
    { ...SERVICE_WRITE, rest: `service:local${parameters}`, body, changes: CHECKS },
  ];
}

export const agentTrials: Trials<'/v1/agent/' | '/debug/'> = {
  'GET /v1/agent/self': AGENT_READ,
  'GET /v1/agent/version': OPEN,
  'GET /v1/agent/host': { needs: ['operator:read'] },
  'GET /v1/agent/members': { needs: ['node:read server-1'], shows: 'server-1' },
  'PUT /v1/agent/join/': { ...AGENT_WRITE, rest: '{gossip}' },
  'PUT /v1/agent/leave': AGENT_WRITE,
  'PUT /v1/agent/force-leave/': { needs: ['operator:write'], rest: 'missing', fails: /No node found/ },
  'PUT /v1/agent/reload': AGENT_WRITE,
  'PUT /v1/agent/maintenance': { needs: ['node:write client-1'], rest: '?enable=true', changes: CHECKS },
  'GET /v1/agent/metrics': AGENT_READ,
  'GET /v1/agent/metrics/stream': AGENT_READ,
  'GET /v1/agent/monitor': AGENT_READ,
  'PUT /v1/agent/token/': { ...AGENT_WRITE, rest: 'dns', body: { Token: 'new' } },
  'GET /v1/agent/services': { ...SERVICE_READ, rest: '', shows: CANARY },
  'GET /v1/agent/service/': SERVICE_READ,
  'PUT /v1/agent/service/register': [
    { needs: ['service:write new'], body: { Name: 'new' }, changes: SERVICES },
    { needs: ['service:write local', 'service:write new'], given: localService, body: { ID: 'local', Name: 'new' }, changes: SERVICES },
    {
      needs: ['service:write proxy', 'service:write new'],
      body: { Kind: 'connect-proxy', Name: 'proxy', Port: 1, Proxy: { DestinationServiceName: 'new' } },
      changes: SERVICES,
    },
  ],
  'PUT /v1/agent/service/deregister/': { ...SERVICE_WRITE, changes: SERVICES },
  'PUT /v1/agent/service/maintenance/': {
    needs: ['service:write idle'],
    given: put('/v1/agent/service/register', { Name: 'idle' }),
    rest: 'idle?enable=true',
    changes: CHECKS,
  },
  'PUT /v1/agent/lictor/proxy-ready/': SERVICE_WRITE,
  'GET /v1/agent/lictor/doctor': { needs: ['operator:read', 'node:read'], shows: 'the clocks agree' },
  'GET /v1/agent/lictor/secret-usage': { needs: ['acl:write'] },
  'GET /v1/agent/lictor/proxies': {
    needs: ['service:write reported'],
    given: put('/v1/agent/service/register', { Kind: 'mesh-gateway', Name: 'reported', Port: 1 }),
    shows: 'reported',
  },
  'POST /v1/agent/lictor/proxy-snapshot': { needs: ['service:write new'], body: { Service: 'new' } },
  'POST /v1/agent/lictor/traffic': { needs: ['service:write new'], body: { Edges: [{ Source: 'web', Destination: 'new', Allowed: 1 }] } },
  'GET /v1/agent/health/service/name/': { ...SERVICE_READ, given: healthy },
  'GET /v1/agent/health/service/id/': { ...SERVICE_READ, given: healthy },
  'GET /v1/agent/checks': [
    { needs: ['node:read client-1'], given: localCheck, shows: 'disk' },
    { ...SERVICE_READ, rest: '', shows: 'service:local' },
  ],
  'PUT /v1/agent/check/register': [
    { needs: ['node:write client-1'], body: { Name: 'new', TTL: '1h' }, changes: CHECKS },
    { ...SERVICE_WRITE, rest: '', body: { Name: 'second', TTL: '1h', ServiceID: 'local' }, changes: CHECKS },
    {
      needs: ['node:write client-1', 'service:write local'],
      given: localService,
      body: { ID: 'service:local', Name: 'moved', TTL: '1h' },
      changes: CHECKS,
    },
  ],
  'PUT /v1/agent/check/deregister/': checkWrites(''),
  'PUT /v1/agent/check/pass/': checkWrites('?note=passed'),
  'PUT /v1/agent/check/warn/': checkWrites('?note=warned'),
  'PUT /v1/agent/check/fail/': checkWrites('?note=failed'),
  'PUT /v1/agent/check/update/': checkWrites('', { Status: 'passing', Output: 'updated' }),
  'POST /v1/agent/connect/authorize': {
    needs: ['service:write web'],
    body: { Target: 'web', ClientCertURI: 'spiffe://any.consul/ns/default/dc/dc1/svc/db' },
  },
  'GET /v1/agent/connect/ca/roots': OPEN,
  'GET /v1/agent/connect/ca/leaf/': { needs: ['service:write web'], rest: 'web' },
  'GET /debug/pprof/heap': PROFILE,
  'GET /debug/pprof/profile': PROFILE,
  'GET /debug/pprof/trace': PROFILE,
  'GET /debug/pprof/goroutine': PROFILE,
};
