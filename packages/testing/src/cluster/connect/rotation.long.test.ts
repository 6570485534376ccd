import type { TLSSocket } from 'node:tls';
import { describe, expect, it } from 'vitest';
import { get, startPrograms } from './testing/harness.ts';

describe('a program', () => {
  it.each([
    ['http', 'createServer'],
    ['http2', 'createHttp2Server'],
  ] as const)('loses no request in %s while the CA rotates and upstreams are added', async (protocol, create) => {
    const { web, api, serve, manage } = await startPrograms(protocol);
    const serials = new Set<string | undefined>();
    const server = api[create as 'createServer']((request, response) => request.pipe(response));
    server.on('connection', (socket: TLSSocket) => serials.add(socket.getPeerX509Certificate()?.serialNumber));
    await serve(server);
    const answers = new Set<string>();
    const done = new AbortController();
    const load = Array.from({ length: 4 }, async () => {
      while (!done.signal.aborted) answers.add(await get(web, '/', { method: 'POST', body: 'ok' }).catch(String));
    });
    const countSerials = async (): Promise<number> => {
      const socket = await web.connect('api');
      serials.add(socket.getPeerX509Certificate()?.serialNumber);
      socket.resume().end();
      return serials.size;
    };
    await expect.poll(countSerials).toBe(2);
    for (const name of ['a', 'b']) expect((await web.fetch(`http://${name}.service.consul`)).status).toBe(503);
    await manage('PUT connect/ca/configuration', { Provider: 'consul', Config: { PrivateKeyType: 'ec', PrivateKeyBits: 384 } });
    // Both programs get their new certificates at random times within 30 s.
    await expect.poll(countSerials, { interval: 250 }).toBe(4);
    done.abort();
    await Promise.all(load);
    expect([...answers]).toEqual(['200 ok']);
  });
});
