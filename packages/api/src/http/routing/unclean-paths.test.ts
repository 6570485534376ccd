import { afterEach, describe, expect, it } from 'vitest';
import { startTestApi, type TestApi } from '../../testing/http.ts';
import { sendRaw, statusesOf } from '../../testing/raw-http.ts';
import { readReply } from '../../testing/server-rpc.ts';
import { createApiRoutes } from '../routes.ts';

let api: TestApi;
afterEach(() => api.close());

/** Sends the path unchanged; `fetch` would clean it. */
function ask(method: string, path: string, body = ''): Promise<string> {
  return sendRaw(api.port, `${method} ${path} HTTP/1.1\r\nHost: x\r\nContent-Length: ${body.length}\r\nConnection: close\r\n\r\n${body}`);
}

async function statusOf(method: string, path: string, body?: string): Promise<number> {
  return statusesOf(await ask(method, path, body))[0] ?? 0;
}

describe('keys with repeated slashes and dots', () => {
  it.each(['a//b', 'a/./b', 'a/../b', 'c/../a/b', 'a/b//', 'a%2F%2Fb'])('%s is a key of its own, and a/b is unchanged', async (path) => {
    api = await startTestApi();
    await statusOf('PUT', '/v1/kv/a/b', 'precious');
    expect(await statusOf('PUT', `/v1/kv/${path}`, 'other')).toBe(200);
    expect(await ask('GET', `/v1/kv/${path}?raw`)).toMatch(/other$/);
    expect(await ask('GET', '/v1/kv/a/b?raw')).toMatch(/precious$/);
    expect(await statusOf('DELETE', `/v1/kv/${path}`)).toBe(200);
    expect(await statusOf('GET', `/v1/kv/${path}`)).toBe(404);
    expect(await ask('GET', '/v1/kv/a/b?raw')).toMatch(/precious$/);
  });

  it('must not begin with a slash', async () => {
    api = await startTestApi();
    await statusOf('PUT', '/v1/kv/a', 'precious');
    for (const method of ['PUT', 'DELETE']) {
      const answer = await ask(method, '/v1/kv//a', 'other');
      expect([statusesOf(answer)[0], answer.split('\r\n').at(-1)]).toEqual([400, "Invalid key. Key must not begin with a '/': /a"]);
    }
    expect(await statusOf('GET', '/v1/kv//a')).toBe(404);
    expect(await ask('GET', '/v1/kv/a?raw')).toMatch(/precious$/);
  });
});

describe('redirects', () => {
  it('never answer a write, which could change something else when repeated', async () => {
    api = await startTestApi();
    const unclean = (path: string): string[] => [
      `/${path}`,
      path.replace('/v1/', '/v1//'),
      path.replace('/v1/', '/v1/./'),
      path.replace('/v1/', '/v1/kv/../'),
      path.replace('/v1/', '/v1/x/../'),
      path.replace(/\/$/, ''),
      `${path}/`,
      `${path}a//b`,
      `${path}/../b`,
    ];
    for (const { method, path } of createApiRoutes().filter((route) => route.method !== 'GET')) {
      for (const target of unclean(path)) expect([method, target, Math.trunc((await statusOf(method, target)) / 100)]).not.toContain(3);
    }
    expect(await ask('DELETE', '/v1/kv?recurse')).toContain('Invalid URL path /v1/kv: did you mean /v1/kv/? Only reads are redirected');
  });

  it('lead to the clean path for reads of anything but keys', async () => {
    api = await startTestApi();
    expect(await ask('GET', '//v1/health//service/web')).toMatch(/^HTTP\/1.1 307 .*Location: \/v1\/health\/service\/web\r\n/s);
    expect(await ask('GET', '/v1/health/service//web')).toMatch(/^HTTP\/1.1 307 .*Location: \/v1\/health\/service\/web\r\n/s);
    expect(await statusOf('GET', '/v1/kv/a//b')).toBe(404);
  });
});

describe('a read that finds nothing', () => {
  it('has an index for the next blocking query, with and without gzip', async () => {
    api = await startTestApi();
    api.server.handlers = { ...api.server.handlers, 'Coordinate.Node': () => readReply([]) };
    for (const path of ['/v1/kv/none', '/v1/kv/none?recurse', '/v1/kv/none?keys', '/v1/coordinate/node/none']) {
      for (const encoding of ['gzip', 'identity']) {
        const response = await api.request(path, { headers: { 'accept-encoding': encoding } });
        expect([path, encoding, response.status, Number(response.headers.get('x-consul-index')) > 0]).toEqual([path, encoding, 404, true]);
      }
    }
  });
});
