import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { describe, expect, it } from 'vitest';
import { replyLocally } from '../http/local-reply.ts';
import { serveHttp } from './serve-http.ts';
import { clientFor, itemOf, serveForTest } from './testing/peers.ts';

const start = () =>
  serveForTest((request, response) => replyLocally(request, response, { status: 200, reason: request.version }), serveHttp);

describe('a port for both versions of HTTP', () => {
  it('serves each client in its version', async () => {
    const { port } = await start();
    const client = clientFor(port);
    for (let round = 0; round < 2; round++) {
      expect(await text(client.request())).toBe('HTTP/2\n');
      expect(await (await fetch(`http://127.0.0.1:${port}`)).text()).toBe('HTTP/1.1\n');
    }
  });

  it('waits for bytes that decide, and remembers a drain meanwhile', async () => {
    const { port, sockets, served } = await start();
    const socket = connect(port, '127.0.0.1');
    socket.write('PR');
    await expect.poll(() => sockets[0]?.bytesRead).toBe(2);
    served[0]?.drain();
    socket.write('OPFIND / HTTP/1.1\r\nhost: a\r\n\r\n');
    expect(await text(socket)).toMatch(/^HTTP\/1.1 200 .*connection: close/is);
  });

  it('closes a drained connection that stays silent', async () => {
    const { port, served, clock } = await start();
    const socket = connect(port, '127.0.0.1');
    (await itemOf(served)).drain();
    await clock.advance(1000);
    expect(await text(socket)).toBe('');
  });
});
