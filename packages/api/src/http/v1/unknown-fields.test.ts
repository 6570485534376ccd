import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { startTestApi, type TestApi } from '../../testing/http.ts';
import { writeReply } from '../../testing/server-rpc.ts';

let api: TestApi;
beforeEach(async () => {
  api = await startTestApi();
  api.server.handlers = {
    'Session.Create': () => writeReply('id'),
    'Catalog.Register': () => writeReply(undefined),
    'Catalog.Deregister': () => writeReply(undefined),
    'Txn.Apply': () => writeReply({ Results: [], Errors: [] }),
  };
});
afterEach(() => api.close());

/** Consul decodes sessions and the definitions of catalog checks with Go's lenient decoder, and other bodies with its strict one. */
describe('unknown fields', () => {
  const check = { Node: 'n', Name: 'c', Definition: { HTTP: 'http://x', Interval: '10s', Bogus: 1 } };
  const sentBack = { DestinationName: 'db', LocalBindPort: 1, CentrallyConfigured: true };
  const proxy = { Kind: 'connect-proxy', Port: 1, Proxy: { DestinationServiceName: 'web', Upstreams: [sentBack] } };
  it.each<[path: string, body: unknown]>([
    ['/v1/txn', [{ Service: { Verb: 'set', Node: 'n', Service: { ID: 'p', Service: 'p', ...proxy } } }]],
    ['/v1/catalog/register', { Node: 'n', Address: '10.0.0.1', Service: { Service: 'p', ...proxy } }],
    ['/v1/agent/service/register', { Name: 'p', ...proxy }],
  ])('of Consul’s upstreams are ignored by %s', async (path, body) => {
    expect((await api.request(path, { method: 'PUT', body: JSON.stringify(body) })).status).toBe(200);
    expect(JSON.stringify(api.server.calls)).not.toContain('CentrallyConfigured');
  });

  it.each<[path: string, body: unknown]>([
    ['/v1/session/create', { Name: 'lock', TTL: '10s', Bogus: 1, ServiceChecks: [{ ID: 'a', Bogus: 1 }] }],
    ['/v1/catalog/register', { Node: 'n', Address: '10.0.0.1', Check: check }],
    ['/v1/catalog/register', { Node: 'n', Address: '10.0.0.1', Service: { Service: 'web', Connect: { Bogus: 1 } } }],
    ['/v1/txn', [{ Check: { Verb: 'set', Check: check } }]],
  ])('are ignored by %s: %j', async (path, body) => {
    expect((await api.request(path, { method: 'PUT', body: JSON.stringify(body) })).status).toBe(200);
    expect(JSON.stringify(api.server.calls)).not.toContain('Bogus');
  });

  it.each<[path: string, body: unknown]>([
    ['/v1/catalog/register', { Node: 'n', Address: '10.0.0.1', Check: { ...check, Bogus: 1 } }],
    ['/v1/agent/service/register', { Name: 'web', Bogus: 1 }],
    ['/v1/agent/service/register', { Name: 'web', Check: { TTL: '10s', Bogus: 1 } }],
    ['/v1/agent/service/register', { Name: 'p', ...proxy, Proxy: { Upstreams: [{ ...sentBack, Bogus: 1 }] } }],
  ])('are refused by %s: %j', async (path, body) => {
    const response = await api.request(path, { method: 'PUT', body: JSON.stringify(body) });
    expect([response.status, await response.text()]).toEqual([400, 'Request decode failed: json: unknown field "Bogus"']);
  });
});

describe('a Token in the body (hashicorp/consul#4094)', () => {
  it.each(['register', 'deregister'])('is accepted by /v1/catalog/%s, which uses the token of the header', async (verb) => {
    const body = JSON.stringify({ Node: 'n', Address: '10.0.0.1', Token: 'from-body' });
    const response = await api.request(`/v1/catalog/${verb}`, { method: 'PUT', headers: { 'X-Consul-Token': 'from-header' }, body });
    expect([response.status, api.server.calls.at(-1)?.options.token?.reveal()]).toEqual([200, 'from-header']);
    expect(JSON.stringify(api.server.calls)).not.toContain('from-body');
  });
});

describe('the fields of Consul Enterprise in a prepared query', () => {
  const create = (Service: object) => api.request('/v1/query', { method: 'POST', body: JSON.stringify({ Service }) });

  it('are accepted while they are empty, and equal keys of metadata stay', async () => {
    api.server.handlers = { 'PreparedQuery.Create': () => writeReply('id') };
    const Failover = { Targets: [{ Peer: 'west', namespace: '', Partition: null }] };
    expect((await create({ Service: 'web', Namespace: '', Failover, NodeMeta: { Namespace: '', Partition: 'a' } })).status).toBe(200);
    expect(JSON.stringify(api.server.calls)).toContain('"NodeMeta":{"Namespace":"","Partition":"a"}');
  });

  it('are refused with a value', async () => {
    const response = await create({ Service: 'web', Namespace: '', Partition: 'a' });
    expect([response.status, await response.text()]).toEqual([400, 'Request decode failed: json: unknown field "Partition"']);
  });
});

describe('a number for a duration', () => {
  it('means nanoseconds, as Go’s client sends them', async () => {
    const definition = { HTTP: 'http://x', Interval: 10_000_000_000 };
    const body = { Node: 'n', Address: '10.0.0.1', Check: { Node: 'n', Name: 'c', Definition: definition } };
    await api.request('/v1/catalog/register', { method: 'PUT', body: JSON.stringify(body) });
    expect(JSON.stringify(api.server.calls)).toContain('"Interval":10000');
  });
});
