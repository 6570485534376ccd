import { createTestConfig } from '@lictor/config/internal/testing';
import { type Intention, Secret } from '@lictor/protocol/internal';
import { afterEach, describe, expect, it } from 'vitest';
import { startTestApi, type TestApi } from '../../../testing/http.ts';
import { readReply } from '../../../testing/server-rpc.ts';

let api: TestApi;

afterEach(async () => {
  await api.close();
});

async function register(definition: object): Promise<Response> {
  return api.request('/v1/agent/service/register', { method: 'PUT', body: JSON.stringify(definition) });
}

describe('registering a service', () => {
  it('accepts both casings, and stores the caller’s token apart from the definition', async () => {
    api = await startTestApi();
    const response = await api.request('/v1/agent/service/register?replace-existing-checks', {
      method: 'PUT',
      headers: { 'X-Consul-Token': 'caller' },
      body: '{"name":"web","enable_tag_override":true}',
    });
    expect([response.status, await response.text()]).toEqual([200, '']);
    const [registration] = api.services.registrations;
    expect(registration?.definition).toMatchObject({ Name: 'web', EnableTagOverride: true });
    expect(registration?.options).toMatchObject({ replaceExistingChecks: true, source: 'api' });
    expect(registration?.options.token.reveal()).toBe('caller');
  });

  it.each([
    ['', 'Request decode failed: EOF'],
    ['{', 'Request decode failed: unexpected EOF'],
    ['{"Port":1}', 'Missing service name'],
    ['{"Name":"x","Bogus":1}', 'Request decode failed: json: unknown field "Bogus"'],
    ['{"Name":"x","Port":"abc"}', 'Request decode failed: json: cannot unmarshal string into Go struct field .Alias.Port of type int'],
    ['{"Name":"x","Check":{"Interval":"abc"}}', 'Request decode failed: time: invalid duration "abc"'],
  ])('refuses %j as Consul does', async (body, text) => {
    api = await startTestApi();
    const response = await api.request('/v1/agent/service/register', { method: 'PUT', body });
    expect([response.status, await response.text()]).toEqual([400, text]);
    expect(api.services.registrations).toEqual([]);
  });
});

describe('one service', () => {
  it('blocks until its hash changes', async () => {
    api = await startTestApi();
    await register({ Name: 'web', Port: 80 });
    const first = await api.request('/v1/agent/service/web');
    const hash = first.headers.get('x-consul-contenthash') ?? '';
    expect(await first.json()).toMatchObject({ ID: 'web', ContentHash: hash, Port: 80 });
    const blocked = api.request(`/v1/agent/service/web?hash=${hash}&wait=60s`);
    await expect.poll(() => api.api.waiting).toBe(1);
    await register({ Name: 'web', Port: 81 });
    expect(await (await blocked).json()).toMatchObject({ Port: 81 });
  });

  it('is not found when unknown', async () => {
    api = await startTestApi();
    const response = await api.request('/v1/agent/service/nope');
    expect([response.status, await response.text()]).toEqual([404, 'unknown service ID: nope']);
  });

  it('runs its checks at once when its sidecar reports that it is ready', async () => {
    api = await startTestApi();
    await register({ Name: 'web' });
    expect((await api.request('/v1/agent/lictor/proxy-ready/web', { method: 'PUT' })).status).toBe(200);
    expect(api.checks.ran).toEqual(['web']);
    expect((await api.request('/v1/agent/lictor/proxy-ready/nope', { method: 'PUT' })).status).toBe(404);
  });
});

describe('/v1/agent/health/service', () => {
  it.each([
    [[], 200, 'passing'],
    [['passing', 'warning'], 429, 'warning'],
    [['warning', 'critical'], 503, 'critical'],
  ] as const)('%j is %i', async (states, status, word) => {
    api = await startTestApi();
    await register({ Name: 'web' });
    for (const [position, state] of states.entries()) api.checks.put({ CheckID: `c${position}`, Status: state, ServiceID: 'web' });
    const response = await api.request('/v1/agent/health/service/name/web');
    expect([response.status, response.headers.get('x-consul-reason')]).toEqual([status, word]);
    const text = await api.request('/v1/agent/health/service/id/web?format=text');
    expect([text.status, text.headers.get('content-type'), await text.text()]).toEqual([status, 'text/plain', word]);
  });

  it('finds a service by its name in any case, and answers the registered name', async () => {
    api = await startTestApi();
    await register({ Name: 'Billing' });
    const response = await api.request('/v1/agent/health/service/name/billing');
    expect([response.status, await response.json()]).toMatchObject([200, [{ Service: { Service: 'Billing' } }]]);
  });

  it('reports maintenance before any other status', async () => {
    api = await startTestApi();
    await register({ Name: 'web' });
    api.checks.put({ CheckID: '_node_maintenance', Status: 'critical' });
    expect((await api.request('/v1/agent/health/service/name/web')).headers.get('x-consul-reason')).toBe('maintenance');
  });
});

describe('connect authorize', () => {
  const ask = (body: object): Promise<Response> =>
    api.request('/v1/agent/connect/authorize', { method: 'POST', body: JSON.stringify(body) });
  const web = 'spiffe://11111111-2222-3333-4444-555555555555.consul/ns/default/dc/dc1/svc/web';

  const rule = (source: string, destination: string): Intention => ({
    ID: '',
    Description: '',
    SourceNS: 'default',
    SourceName: source,
    DestinationNS: 'default',
    DestinationName: destination,
    SourceType: 'consul',
    Action: 'deny',
    Meta: {},
    Precedence: 9,
    CreatedAt: '',
    UpdatedAt: '',
    CreateIndex: 1,
    ModifyIndex: 1,
  });

  it('decides by the target’s intentions in the cache', async () => {
    api = await startTestApi();
    const deny = rule('web', 'db');
    api.server.handlers = { 'Intention.Match': ({ names }) => readReply([names[0] === 'db' ? [deny] : []]) };
    const denied = await ask({ Target: 'db', ClientCertURI: web });
    expect(denied.headers.get('x-cache')).toBe('MISS');
    expect(await denied.json()).toMatchObject({ Authorized: false });
    expect(await (await ask({ Target: 'other', ClientCertURI: web })).json()).toEqual({
      Authorized: true,
      Reason: 'Default behavior configured by ACLs',
    });
  });

  it('answers a repeated request by the current intentions', async () => {
    let config = createTestConfig();
    api = await startTestApi({ config: () => config });
    let rules: readonly Intention[] = [];
    api.server.handlers = { 'Intention.Match': () => readReply([rules]) };
    const authorized = async (): Promise<unknown> =>
      ((await (await ask({ Target: 'db', ClientCertURI: web })).json()) as { Authorized: boolean }).Authorized;
    expect([await authorized(), await authorized()]).toEqual([true, true]);
    config = { ...config, defaultIntentionPolicy: 'deny' };
    expect(await authorized()).toBe(false);
    rules = [{ ...rule('web', 'db'), Action: 'allow' }];
    expect(await authorized()).toBe(true);
    rules = [{ ...rule('web', 'db'), Action: 'deny' }];
    expect(await authorized()).toBe(false);
    // A similar request of another service has its own answer.
    const other = await ask({ Target: 'db', ClientCertURI: web.replace('svc/web', 'svc/web2') });
    expect(await other.json()).toMatchObject({ Authorized: false, Reason: 'Default intention policy' });
  });

  it.each([
    [{}, 'Target service must be specified'],
    [{ Target: 'db', ClientCertURI: 'bogus' }, 'ClientCertURI not a valid Connect identifier'],
    [{ Target: 'db', ClientCertURI: 'spiffe://x.consul/agent/client/dc/dc1/id/n' }, 'ClientCertURI not a valid Service identifier'],
  ])('refuses %j', async (body, text) => {
    api = await startTestApi();
    const response = await ask(body);
    expect([response.status, await response.text()]).toEqual([400, text]);
  });
});

describe('GET /v1/agent/self', () => {
  const coordOf = async (hasCoordinates: boolean): Promise<unknown> => {
    api = await startTestApi({}, { gossip: { ...createTestConfig().gossip, hasCoordinates } });
    return ((await (await api.request('/v1/agent/self')).json()) as { Coord: unknown }).Coord;
  };

  it('contains the network coordinate of this node', async () => {
    expect(await coordOf(true)).toEqual({ Vec: [0, 0, 0, 0, 0, 0, 0, 0], Error: 1.5, Adjustment: 0, Height: 0.000_01 });
  });

  it('contains no coordinate with disable_coordinates', async () => {
    expect(await coordOf(false)).toBeNull();
  });
});

describe('the agent’s tokens', () => {
  it('cannot be set while ACLs are off', async () => {
    api = await startTestApi();
    const response = await api.request('/v1/agent/token/default', { method: 'PUT', body: '{"Token":"x"}' });
    expect([response.status, await response.text()]).toEqual([401, 'ACL support disabled']);
  });

  it('can be set by their current and older names', async () => {
    const set: [string, string][] = [];
    const allow = { allows: () => true, allowsPrefix: () => true, allowsAny: () => true, accessorId: 'a' };
    const tokens = {
      get: () => new Secret(''),
      set: (kind: string, token: Secret): Promise<void> => {
        set.push([kind, token.reveal()]);
        return Promise.resolve();
      },
    };
    api = await startTestApi({ tokens, authorizer: () => Promise.resolve(allow) }, { aclEnabled: true });
    const put = (type: string): Promise<Response> => api.request(`/v1/agent/token/${type}`, { method: 'PUT', body: '{"Token":"x"}' });
    for (const type of ['default', 'acl_token', 'agent_master', 'dns']) expect((await put(type)).status).toBe(200);
    expect(set.map(([kind]) => kind)).toEqual(['default', 'default', 'agentRecovery', 'dns']);
    const unknown = await put('bogus');
    expect([unknown.status, await unknown.text()]).toEqual([404, 'Token "bogus" is unknown']);
  });
});
