import { once } from 'node:events';
import { createServer, type IncomingMessage, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { FakeClock } from '@lictor/base/testing';
import { createTestConfig } from '@lictor/config/internal/testing';
import { allowAll } from '@lictor/mesh/internal';
import { Secret } from '@lictor/protocol/internal';
import { describe, expect, it, onTestFinished } from 'vitest';
import { startTestApi } from '../../../testing/http.ts';
import { sendRaw, statusesOf } from '../../../testing/raw-http.ts';

const PROXY = '/v1/internal/ui/metrics-proxy';
const answerJson: RequestListener = (_request, response) => void response.setHeader('Content-Type', 'application/json').end('{"a":1}');

/** A token that is the name of a resource may not read all of its objects. */
async function start(answer = answerJson) {
  const seen: IncomingMessage[] = [];
  const backend = createServer(answer).on('request', (request) => void seen.push(request));
  await once(backend.listen(0, '127.0.0.1'), 'listening');
  const metricsProxy = {
    baseUrl: new Secret(`http://127.0.0.1:${(backend.address() as AddressInfo).port}/prom/`),
    pathAllowlist: ['/query', '/prom/range'],
    headers: [{ name: 'x-key', value: new Secret('key') }],
  };
  const clock = new FakeClock();
  const api = await startTestApi(
    { clock, authorizer: (token) => Promise.resolve({ ...allowAll, allowsPrefix: (resource) => resource !== token.reveal() }) },
    { aclEnabled: true, ui: { ...createTestConfig().ui, enabled: true, metricsProxy } },
  );
  onTestFinished(async () => {
    backend.close();
    await Promise.all([api.close(), clock.advance(1)]);
  });
  return { api, seen, clock };
}

describe('the metrics proxy', () => {
  it("sends the query with the configured headers, and nothing of the caller's credentials", async () => {
    const { api, seen } = await start();
    const headers = { 'X-Consul-Token': 'mine', Authorization: 'Bearer mine', Cookie: 'mine' };
    expect(await (await api.request(`${PROXY}/query?q=a%2Bb&%74oken=mine`, { headers })).json()).toEqual({ a: 1 });
    await api.request(`${PROXY}/range`);
    expect(seen.map(({ url }) => url)).toEqual(['/prom/query?q=a%2Bb', '/prom/range']);
    expect(seen[0]?.headers).toEqual({ 'x-key': 'key', host: expect.any(String), connection: 'close' });
  });

  it('passes on an answer that ends with its connection', async () => {
    const { api } = await start(({ socket }) => void socket.end('HTTP/1.0 200 OK\r\n\r\nwhole'));
    expect(await (await api.request(`${PROXY}/query`)).text()).toBe('whole');
  });

  it('needs read access to all nodes and all services', async () => {
    const { api, seen } = await start();
    for (const token of ['node', 'service']) expect((await api.request(`${PROXY}/query?token=${token}`)).status).toBe(403);
    expect(seen).toEqual([]);
  });

  it('reaches no other path in any spelling (@fastify/http-proxy CVE-2021-21322)', async () => {
    const { api, seen } = await start();
    for (const path of [
      '',
      'admin',
      'query/',
      'query/%2e%2e/admin',
      '..%2Fquery',
      '%252e%252e/query',
      'query%3Fa',
      'query;a',
      '..\\query',
    ]) {
      expect(statusesOf(await sendRaw(api.port, `GET ${PROXY}/${path} HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n`))).toEqual([403]);
    }
    expect(seen).toEqual([]);
  });

  it('passes on a page as text, without its cookies (CVE-2024-10086)', async () => {
    const { api } = await start(
      (_request, response) => void response.writeHead(422, { 'Content-Type': 'text/html', 'Set-Cookie': 'a' }).end('<p>'),
    );
    const { status, headers } = await api.request(`${PROXY}/query`);
    expect([status, headers.get('content-type'), headers.get('set-cookie')]).toEqual([422, 'text/plain; charset=utf-8', null]);
  });

  it.each<[string, RequestListener]>([
    ['redirects (CVE-2022-29153)', (_request, response) => void response.writeHead(302, { Location: '/admin' }).end()],
    ['sends more than 8 MiB', (_request, response) => void response.write(Buffer.alloc(9 * 1024 * 1024))],
    ['hangs up', (_request, response) => void response.destroy()],
  ])('answers 502 when the backend %s', async (_what, answer) => {
    const { api, seen } = await start(answer);
    expect([(await api.request(`${PROXY}/query`)).status, seen.length]).toEqual([502, 1]);
  });

  it('gives up after 30 s', async () => {
    const { api, seen, clock } = await start((_request, response) => void response.write('{'));
    const answer = api.request(`${PROXY}/query`);
    await expect.poll(() => seen.length).toBe(1);
    await clock.advance(30_000);
    expect((await answer).status).toBe(502);
  });
});
