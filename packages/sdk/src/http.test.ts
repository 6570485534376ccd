import { FakeClock } from '@lictor/base/testing';
import { Secret } from '@lictor/protocol/internal';
import { json, type Responder, startServer, type TestServer } from '@lictor/test-kit';
import { afterEach, describe, expect, it } from 'vitest';
import { type ClientConfig, createClient, type LictorClient } from './client.ts';

let server: TestServer;
let client: LictorClient;

async function start(respond: Responder, config: ClientConfig = {}): Promise<void> {
  server = await startServer(respond);
  client = createClient({ address: server.address, ...config });
}

afterEach(async () => {
  await client.close();
  await server.close();
});

describe('a request', () => {
  it('that blocks leaves no timer behind, whether it succeeds or fails', async () => {
    const clock = new FakeClock();
    await start(({ url }, response) => (url.includes('nodes') ? json(response, []) : void response.destroy()), { clock });
    await client.catalog.nodes({ index: 7 });
    await expect(client.catalog.services({ index: 7 })).rejects.toMatchObject({ kind: 'broken' });
    await expect.poll(() => clock.pendingTimers).toBe(0);
  });

  it('has its options as query parameters and headers of the API', async () => {
    await start((_request, response) => json(response, []));
    await client.catalog.nodes({
      index: 7,
      waitMs: 1500,
      consistency: 'stale',
      filter: 'Node == "a b"',
      near: '_agent',
      datacenter: 'dc2',
      nodeMeta: { rack: 'r1' },
      token: new Secret('t'),
      cached: true,
      maxAgeMs: 30_000,
    });
    const [request] = server.requests;
    const { pathname, searchParams } = new URL(request?.url ?? '', 'http://h');
    expect(pathname).toBe('/v1/catalog/nodes');
    expect(Object.fromEntries(searchParams)).toEqual({
      index: '7',
      wait: '1500ms',
      stale: '',
      filter: 'Node == "a b"',
      near: '_agent',
      dc: 'dc2',
      'node-meta': 'rack:r1',
      cached: '',
    });
    expect(request?.headers['x-consul-token']).toBe('t');
    expect(request?.headers['cache-control']).toBe('max-age=30');
  });

  it('repeats a parameter for each item of a list', async () => {
    await start((_request, response) => json(response, []));
    await client.health.service('web', { tags: ['a', 'b'], passingOnly: true });
    expect(server.requests[0]?.url).toBe('/v1/health/service/web?passing=1&tag=a&tag=b');
  });

  it('keeps the slashes of a key and escapes those of a name', async () => {
    await start((_request, response) => json(response, []));
    await client.kv.get('a/../b c/%');
    await client.catalog.service('x/y');
    expect(server.requests.map(({ url }) => url)).toEqual(['/v1/kv/a/../b%20c/%25', '/v1/catalog/service/x%2Fy']);
  });

  it('cannot be split by a header value', async () => {
    await start((_request, response) => json(response, []), { token: 'a\r\nX-Evil: 1' });
    await expect(client.catalog.nodes()).rejects.toThrow('invalid value for header x-consul-token');
    expect(server.requests).toEqual([]);
  });

  it('does not follow a redirect, so that the token is not sent elsewhere', async () => {
    await start((_request, response) => response.writeHead(307, { location: 'http://127.0.0.1:1/' }).end('moved'), { token: 'secret' });
    await expect(client.kv.get('x')).rejects.toMatchObject({ status: 307 });
    expect(server.requests).toHaveLength(1);
  });

  it('reuses a connection', async () => {
    const sockets = new Set<unknown>();
    await start((_request, response) => {
      sockets.add(response.socket);
      json(response, []);
    });
    for (let round = 0; round < 20; round++) await client.catalog.nodes();
    // The pool may open a second connection while the first is being returned.
    expect(sockets.size).toBeLessThanOrEqual(2);
  });
});

describe('a response', () => {
  it('has the metadata of its headers', async () => {
    await start((_request, response) =>
      json(response, [], {
        'X-Consul-Index': '42',
        'X-Consul-KnownLeader': 'true',
        'X-Consul-LastContact': '9',
        'X-Cache': 'HIT',
        Age: '3',
        'X-Consul-Results-Filtered-By-ACLs': 'true',
        'X-Consul-Default-ACL-Policy': 'deny',
      }),
    );
    const { meta } = await client.catalog.nodes();
    expect(meta).toMatchObject({
      index: 42,
      knownLeader: true,
      lastContactMs: 9,
      cacheHit: true,
      cacheAgeMs: 3000,
      resultsFilteredByAcls: true,
      defaultAclPolicy: 'deny',
    });
  });

  it('has decoded KV values and flags', async () => {
    await start((_request, response) =>
      response.end('[{"Key":"k","Value":"aGk=","Flags":18446744073709551615,"Session":"","LockIndex":0}]'),
    );
    const { value } = await client.kv.get('k');
    expect(value).toMatchObject({ Key: 'k', Flags: 2n ** 64n - 1n });
    expect(Buffer.from(value?.Value ?? []).toString()).toBe('hi');
  });

  it('has an empty list where Consul sends null', async () => {
    await start((_request, response) => json(response, null));
    expect((await client.catalog.nodes()).value).toEqual([]);
    expect((await client.session.info('none')).value).toBeUndefined();
  });

  it('with status 404 means an absent key, and has an index', async () => {
    await start((_request, response) => response.writeHead(404, { 'X-Consul-Index': '5' }).end());
    expect(await client.kv.get('none')).toMatchObject({ value: undefined, meta: { index: 5 } });
  });

  it("with an error status is an error with Consul's wording", async () => {
    await start((_request, response) => response.writeHead(500).end('No cluster leader\n'));
    await expect(client.catalog.datacenters()).rejects.toThrow('Unexpected response code: 500 (No cluster leader)');
  });

  it('is refused when it is longer than allowed', async () => {
    await start((_request, response) => json(response, 'x'.repeat(1000)), { maxResponseBytes: 100 });
    await expect(client.status.leader()).rejects.toThrow('response is longer than 100 bytes');
  });
});

describe('a broken connection', () => {
  it("is an error with the wording of Go's client", async () => {
    await start((_request, response) => json(response, []));
    const { address } = server;
    await server.close();
    await expect(client.kv.get('foo')).rejects.toThrow(
      `Get "http://${address}/v1/kv/foo": dial tcp ${address}: connect: connection refused`,
    );
  });

  it('is reported as cancelled when the caller aborts the request', async () => {
    const caller = new AbortController();
    await start(() => caller.abort());
    await expect(client.kv.get('foo', { index: 1, signal: caller.signal })).rejects.toMatchObject({ kind: 'cancelled' });
  });
});
