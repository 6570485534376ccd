import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createTestConfig } from '@lictor/config/internal/testing';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { LogStream } from '../contracts/index.ts';
import { startTestApi } from '../testing/http.ts';
import { openSocket } from '../testing/raw-http.ts';

describe('a client that stops reading a stream', () => {
  it.each(['gzip', 'identity'])('has at most 1 MiB queued with the encoding %s', async (encoding) => {
    const subscribed = Promise.withResolvers<(line: string) => void>();
    const subscribe: LogStream['subscribe'] = (_options, listener) => {
      subscribed.resolve(listener);
      return () => undefined;
    };
    const api = await startTestApi({ logs: { subscribe } });
    const response = await api.request('/v1/agent/monitor', { headers: { 'accept-encoding': encoding } });
    const log = await subscribed.promise;
    for (let line = 0; line < 40; line++) log(randomBytes(50_000).toString('hex'));
    const closed = api.api.close(60_000);
    expect((await response.text()).length).toBe(11 * 100_001);
    await Promise.all([closed, api.close()]);
  });
});

describe('a client that resets its connection', () => {
  it('is not taken for one on a Unix socket, which allow_write_http_from does not restrict', async () => {
    const api = await startTestApi({}, { http: { ...createTestConfig().http, allowWriteFrom: ['192.0.2.0/24'] } });
    onTestFinished(() => api.close());
    // This process is blocked meanwhile, so the reset arrives before the connection is accepted.
    const script = `const socket = net.connect(${api.port}, '127.0.0.1'); socket.write(process.argv[1], () => socket.resetAndDestroy())`;
    execFileSync(process.execPath, ['-e', script, 'DELETE /v1/kv/a HTTP/1.1\r\nHost: h\r\n\r\n']);
    expect((await api.request('/v1/kv/a', { method: 'DELETE' })).status).toBe(403);
    expect(api.server.calls).toEqual([]);
  });

  it('ends its request also when the body has not been read yet', async () => {
    const [identified, complete] = [Promise.withResolvers<void>(), vi.fn()];
    const begin = vi.fn(() => ({ identified: identified.promise, complete }));
    const api = await startTestApi({ audit: { begin } });
    onTestFinished(() => api.close());
    const socket = await openSocket(api.port);
    socket.write('PUT /v1/kv/a HTTP/1.1\r\nHost: h\r\nContent-Length: 8\r\n\r\nhalf');
    await expect.poll(() => begin).toHaveBeenCalled();
    await once(socket.resetAndDestroy(), 'close');
    await api.request('/robots.txt');
    identified.resolve();
    await expect.poll(() => complete).toHaveBeenCalled();
  });
});
