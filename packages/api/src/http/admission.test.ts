import { once } from 'node:events';
import type { Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { type Metrics, silentMetrics } from '@lictor/base';
import { FakeClock } from '@lictor/base/testing';
import type { ServerRpc } from '@lictor/protocol/internal';
import { describe, expect, it, onTestFinished } from 'vitest';
import { startTestApi } from '../testing/http.ts';
import { openSocket } from '../testing/raw-http.ts';
import { FakeServerRpc, kvHandlers } from '../testing/server-rpc.ts';

const LARGE = 'x'.repeat(500_000);
const STORM = { 'x-consul-token': 'storm' };

/** An API whose server holds the writes below `held/` until `commit` is called. */
async function start() {
  const clock = new FakeClock();
  const counts = { held: 0, delayed: 0 };
  const { promise: committed, resolve: commit } = Promise.withResolvers<void>();
  const store = new FakeServerRpc({ ...kvHandlers(), 'Session.Renew': () => ({ index: 1, value: null }) as never });
  const server: ServerRpc = {
    call: async (method, request, options) => {
      if ('entry' in request && String(Reflect.get(request.entry as object, 'Key')).startsWith('held/')) {
        counts.held++;
        await committed;
      }
      return store.call(method, request, options);
    },
  };
  const metrics: Metrics = { ...silentMetrics, incrCounter: (name) => void (counts.delayed += Number(name === 'api.admission.delayed')) };
  const api = await startTestApi({ clock, server, metrics });
  onTestFinished(() => api.close());
  const put = (key: string, body: string, headers = {}) => api.request(`/v1/${key}`, { method: 'PUT', body, headers });
  return { api, clock, counts, commit, put };
}

describe('a storm of large writes', () => {
  it('waits with its bodies unread, while another caller and its own session renewals are served', async () => {
    const { counts, commit, put } = await start();
    const storm = Array.from({ length: 40 }, (_, key) => put(`kv/held/${key}`, LARGE, STORM));
    await expect.poll(() => counts).toEqual({ held: 2, delayed: 38 });
    expect((await put('kv/other', LARGE)).status).toBe(200);
    expect((await put('session/renew/00000000-0000-0000-0000-000000000001', '', STORM)).status).toBe(404);
    commit();
    expect((await Promise.all(storm)).map(({ status }) => status)).toEqual(storm.map(() => 200));
  });
});

describe('readers of a long answer that do not read', () => {
  it.each(['keep-alive', 'close'])('hold little, delay no other caller and are shed, with Connection: %s', async (connection) => {
    const { api, clock, counts, put } = await start();
    for (let key = 0; key < 30; key++) await put(`kv/large/${key}`, LARGE);
    const readers: Socket[] = await Promise.all(Array.from({ length: 10 }, () => openSocket(api.port)));
    onTestFinished(() => readers.forEach((reader) => reader.destroy()));
    const ask = `GET /v1/kv/large/?recurse HTTP/1.1\r\nHost: agent\r\nX-Consul-Token: storm\r\nConnection: ${connection}\r\n\r\n`;
    const [first, second, ...others] = readers as [Socket, Socket, ...Socket[]];
    for (const reader of [first, second]) await once(reader.end(ask), 'readable');
    for (const reader of others) reader.end(ask);
    await expect.poll(() => counts.delayed).toBe(others.length);
    expect(await (await api.request('/v1/kv/large/?recurse')).json()).toHaveLength(30);
    const shorter = await api.request('/v1/kv/large/1?recurse', { headers: { 'X-Consul-Token': 'storm' } });
    expect(await shorter.json()).toHaveLength(11);

    first.destroy();
    const next = await Promise.race(others.map(async (reader) => once(reader, 'readable').then(() => reader)));
    expect(String(next.read(12))).toBe('HTTP/1.1 200');
    await clock.advance(30_000);
    for (const reader of others.filter((other) => other !== next))
      expect(await text(reader)).toMatch(/^HTTP\/1\.1 429 .*\r\nRetry-After: 1\r\n/s);
  });
});
