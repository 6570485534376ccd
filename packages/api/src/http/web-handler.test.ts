import { Agent, get, type RequestListener } from 'node:http';
import { text } from 'node:stream/consumers';
import { createTestConfig } from '@lictor/config/internal/testing';
import { afterEach, describe, expect, it } from 'vitest';
import { startTestApi, type TestApi } from '../testing/http.ts';
import { sendRaw, statusesOf } from '../testing/raw-http.ts';

let running: TestApi | undefined;
afterEach(async () => {
  await running?.close();
  running = undefined;
});

async function start(webHandler: RequestListener, http = {}): Promise<TestApi> {
  const config = createTestConfig();
  running = await startTestApi(
    { webHandler },
    { ui: { ...config.ui, enabled: true }, http: { ...config.http, responseHeaders: { 'X-Fine': 'yes' }, ...http } },
  );
  return running;
}

describe('a web handler', () => {
  it('answers the paths outside of the API, with the configured headers beside its own', async () => {
    const api = await start((request, response) => {
      void text(request).then((body) => {
        response.writeHead(201, { 'Content-Type': 'text/plain' });
        response.end(`${request.method} ${request.url} ${body}`);
      });
    });
    for (const path of ['/ui/', '/ui/services/web?tab=a', '/events', '/v1beta']) {
      const response = await api.request(path, { method: 'POST', body: 'x' });
      expect([response.status, await response.text()]).toEqual([201, `POST ${path} x`]);
      expect([response.headers.get('x-fine'), response.headers.get('x-content-type-options')]).toEqual(['yes', 'nosniff']);
    }
    const pages = await Promise.all(['/', '/ui', '/robots.txt', '//ui/'].map(async (path) => (await api.request(path)).status));
    expect(pages).toEqual([301, 307, 200, 307]);
  });

  it('never gets a request for the API, in any spelling of the path', async () => {
    const seen: (string | undefined)[] = [];
    const api = await start((request, response) => {
      seen.push(request.url);
      response.end();
    });
    const paths = [
      '/v1',
      '/v1/',
      '/v1/kv/a',
      '/v1/nope',
      '/V1/nope',
      '/%761/nope',
      '/v1%2Fnope',
      '//v1/nope',
      '/ui/../v1/nope',
      'http://a/v1/nope',
    ];
    for (const path of paths) {
      for (const method of ['GET', 'PUT', 'BREW'])
        await sendRaw(api.port, `${method} ${path} HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n`);
    }
    expect(seen).toEqual([]);
    expect(statusesOf(await sendRaw(api.port, 'GET /ui/ HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n'))).toEqual([200]);
    expect(seen).toEqual(['/ui/']);
  });

  it('gets no write from another site, or from an address that may not write', async () => {
    const answer: RequestListener = (_request, response) => void response.end('done');
    const crossSite = await (await start(answer)).request('/ui/', { method: 'POST', headers: { 'Sec-Fetch-Site': 'cross-site' } });
    expect([crossSite.status, await crossSite.text()]).toEqual([403, 'Cross-site writes are refused']);
    await running?.close();
    const api = await start(answer, { allowWriteFrom: ['10.0.0.0/8'] });
    expect((await api.request('/ui/', { method: 'DELETE' })).status).toBe(403);
    expect(await (await api.request('/ui/')).text()).toBe('done');
  });

  it('finishes an answer after the stop of the agent, which then closes the connection', async () => {
    let finish: () => void = () => undefined;
    const arrived = new Promise<void>((resolve) => {
      void start((_request, response) => {
        response.write('first, ');
        finish = () => response.end('last');
        resolve();
      }).then(({ port }) => {
        get({ host: '127.0.0.1', port, path: '/ui/', agent }, (response) => void text(response).then(received.resolve));
      });
    });
    const agent = new Agent({ keepAlive: true });
    const received = Promise.withResolvers<string>();
    await arrived;
    let isClosed = false;
    void running?.api.close(600_000).then(() => (isClosed = true));
    finish();
    expect(await received.promise).toBe('first, last');
    // An idle connection would stay for two minutes.
    await expect.poll(() => isClosed, { timeout: 30_000 }).toBe(true);
    agent.destroy();
  });
});
