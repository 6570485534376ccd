import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server } from 'node:http';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { createClient, type LictorClient } from '@lictor/sdk';
import { configFromRegistration } from '../config/from-registration.ts';
import { endpointsOf } from '../runtime/upstream-listeners.ts';
import { createAgentControlPlane } from './agent-control-plane.ts';

interface Reply {
  readonly status?: number;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: unknown;
}

let server: Server;
let client: LictorClient;
const replies = new Map<string, Reply>();
const requests: string[] = [];

beforeEach(async () => {
  replies.clear();
  requests.length = 0;
  server = createServer((request: IncomingMessage, response) => {
    requests.push(`${request.method} ${request.url}`);
    const reply = replies.get((request.url ?? '').split('?')[0] ?? '') ?? { status: 404, body: 'not here' };
    response.writeHead(reply.status ?? 200, { 'x-consul-default-acl-policy': 'allow', ...reply.headers });
    response.end(typeof reply.body === 'string' ? reply.body : JSON.stringify(reply.body ?? {}));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = server.address();
  client = createClient({ address: `127.0.0.1:${typeof address === 'object' && address !== null ? address.port : 0}` });
});
afterEach(async () => {
  await client.close();
  server.close();
});

const { signal } = new AbortController();

describe('the control plane on the HTTP API', () => {
  it('reads a registration as Consul 1.21 answers it, without its empty fields', async () => {
    const body = {
      Kind: 'connect-proxy',
      ID: 'web-sidecar-proxy',
      Service: 'web-sidecar-proxy',
      Port: 21_000,
      Address: '',
      ContentHash: 'b0f3762729efb68c',
      Proxy: {
        DestinationServiceName: 'web',
        DestinationServiceID: 'web',
        LocalServiceAddress: '127.0.0.1',
        LocalServicePort: 8080,
        Upstreams: [{ DestinationType: 'service', DestinationName: 'socat', LocalBindPort: 9191, MeshGateway: {} }],
        MeshGateway: {},
        Expose: {},
      },
      Datacenter: 'dc1',
    };
    replies.set('/v1/agent/service/web-sidecar-proxy', { headers: { 'x-consul-contenthash': 'b0f3762729efb68c' }, body });
    const read = createAgentControlPlane(client).readRegistration('web-sidecar-proxy');
    const { value, cursor } = await read(undefined, signal);
    expect(cursor).toBe('b0f3762729efb68c');
    const config = configFromRegistration(value);
    expect(config.publicListener).toMatchObject({ host: '0.0.0.0', port: 21_000, applicationPort: 8080 });
    expect(config.upstreams[0]).toMatchObject({ service: 'socat', port: 9191 });
    await read(cursor, signal);
    expect(requests.at(-1)).toBe('GET /v1/agent/service/web-sidecar-proxy?hash=b0f3762729efb68c');
  });

  it('blocks by index, and resets the index when it goes backwards', async () => {
    replies.set('/v1/agent/connect/ca/roots', { headers: { 'x-consul-index': '9' }, body: { TrustDomain: 'td', Roots: [] } });
    const read = createAgentControlPlane(client).readRoots();
    expect((await read(undefined, signal)).cursor).toBe('9');
    expect((await read('9', signal)).cursor).toBe('9');
    expect(requests.at(-1)).toContain('index=9');
    expect((await read('20', signal)).cursor).toBe('0');
    await read('0', signal);
    expect(requests.at(-1)).not.toContain('index');
  });

  const MATCH = '/v1/connect/intentions/match';
  const INTENTION = {
    SourceNS: 'default',
    SourceName: 'web',
    DestinationNS: 'default',
    DestinationName: 'socat',
    Action: 'deny',
    Precedence: 9,
  };

  it('reads intentions with the ACL default policy', async () => {
    replies.set(MATCH, { headers: { 'x-consul-index': '5' }, body: { socat: [INTENTION] } });
    const { value } = await createAgentControlPlane(client).readIntentions('socat')(undefined, signal);
    expect(value.defaultAllow).toBe(true);
    expect(value.intentions[0]).toMatchObject({ SourceName: 'web', ID: '', Meta: {} });
    expect(requests).toContain(`GET ${MATCH}?by=destination&name=socat`);
  });

  it.each([
    [
      'default_intention_policy takes precedence over the ACL default policy',
      { body: { DebugConfig: { DefaultIntentionPolicy: 'deny' } } },
      'allow',
      false,
    ],
    [
      'without default_intention_policy the ACL default policy decides',
      { body: { DebugConfig: { DefaultIntentionPolicy: '' } } },
      'deny',
      false,
    ],
    [
      'the ACL default policy decides when default_intention_policy may not be read',
      { status: 403, body: 'Permission denied' },
      'allow',
      true,
    ],
    ['before Consul 1.10, disabled ACLs mean allow', { body: { DebugConfig: { ACLsEnabled: false, ACLDefaultPolicy: 'deny' } } }, '', true],
    [
      'before Consul 1.10, enabled ACLs mean their configured default policy',
      { body: { DebugConfig: { ACLsEnabled: true, ACLDefaultPolicy: 'deny' } } },
      '',
      false,
    ],
    ['an unknown policy means deny', { status: 403, body: 'Permission denied' }, '', false],
  ])('%s', async (_name, self, aclPolicy, allowed) => {
    replies.set(MATCH, { headers: { 'x-consul-default-acl-policy': aclPolicy }, body: { socat: [] } });
    replies.set('/v1/agent/self', self);
    const { value } = await createAgentControlPlane(client).readIntentions('socat')(undefined, signal);
    expect(value.defaultAllow).toBe(allowed);
  });

  it.each([429, 500])('does not take a response with status %d for an unset default_intention_policy', async (status) => {
    const read = createAgentControlPlane(client).readIntentions('socat');
    replies.set(MATCH, { body: { socat: [] } }).set('/v1/agent/self', { status, body: 'try again' });
    await expect(read(undefined, signal)).rejects.toThrow('try again');
    replies.set('/v1/agent/self', { body: { DebugConfig: { DefaultIntentionPolicy: 'deny' } } });
    expect((await read(undefined, signal)).value.defaultAllow).toBe(false);
  });

  it('detects changes by the content when an answer has no index', async () => {
    replies.set(MATCH, { body: { socat: [] } });
    const read = createAgentControlPlane(client).readIntentions('socat');
    const first = await read(undefined, signal);
    expect(first.isUnindexed).toBe(true);
    const again = await read(first.cursor, signal);
    expect(again.cursor).toBe(first.cursor);
    expect(requests.filter((request) => request.includes(MATCH)).every((request) => !request.includes('index='))).toBe(true);
    replies.set(MATCH, { body: { socat: [{ SourceName: 'web', DestinationName: 'socat', Action: 'deny' }] } });
    expect((await read(first.cursor, signal)).cursor).not.toBe(first.cursor);
  });

  it("reads instances with the service's or else the node's address, and the weight of their health", async () => {
    const node = { Node: 'n1', Address: '10.0.0.1', Datacenter: 'dc2' };
    const check = { Status: 'warning' };
    replies.set('/v1/health/connect/socat', {
      body: [
        { Node: node, Service: { ID: 'a', Address: '', Port: 1, Weights: { Passing: 5, Warning: 2 } }, Checks: [] },
        { Node: node, Service: { ID: 'b', Address: '10.0.0.9', Port: 2, Weights: { Passing: 5, Warning: 2 } }, Checks: [check] },
        { Node: node, Service: { ID: 'c', Address: '', Port: 3 }, Checks: null },
        { Node: node, Service: { ID: 'none', Address: '', Port: 0 }, Checks: [] },
      ],
    });
    const { value } = await createAgentControlPlane(client).readInstances('socat', 'dc2')(undefined, signal);
    expect(requests.at(-1)).toBe('GET /v1/health/connect/socat?dc=dc2&passing=1&stale=');
    expect(endpointsOf(value, 'socat')).toEqual([
      { ID: 'n1/a', Host: '10.0.0.1', Port: 1, Datacenter: 'dc2', Service: 'socat', Weight: 5 },
      { ID: 'n1/b', Host: '10.0.0.9', Port: 2, Datacenter: 'dc2', Service: 'socat', Weight: 2 },
      { ID: 'n1/c', Host: '10.0.0.1', Port: 3, Datacenter: 'dc2', Service: 'socat', Weight: 1 },
    ]);
  });

  it('asks the agent to authorise a connection', async () => {
    replies.set('/v1/agent/connect/authorize', { body: { Authorized: false, Reason: 'because' } });
    expect(await createAgentControlPlane(client).authorize('socat', 'spiffe://td/x', '01')).toEqual({
      authorized: false,
      reason: 'because',
    });
  });

  it('reports readiness, and ignores that Consul has no such endpoint', async () => {
    await createAgentControlPlane(client).reportReady('web-sidecar-proxy');
    expect(requests).toEqual(['PUT /v1/agent/lictor/proxy-ready/web-sidecar-proxy']);
    replies.set('/v1/agent/lictor/proxy-ready/x', { status: 500, body: 'broken' });
    await expect(createAgentControlPlane(client).reportReady('x')).rejects.toThrow('broken');
  });
});
