import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { connect } from 'node:net';
import { buffer, text } from 'node:stream/consumers';
import { describe, expect, it } from 'vitest';
import { closed, echoes, startPrograms } from './testing/harness.ts';

async function startEcho() {
  const programs = await startPrograms();
  await programs.serve(programs.api.createTlsServer((socket) => socket.pipe(socket), { allowHalfOpen: true }));
  return programs;
}

describe('a socket of the mesh', () => {
  it('takes writes before it has connected, and keeps the answer for a late reader', async () => {
    const { web } = await startEcho();
    const [large, small] = [web.socket('api'), web.socket('api')];
    const chunks = Array.from({ length: 64 }, () => randomBytes(65_536));
    for (const chunk of chunks) large.write(chunk);
    small.end('late');
    expect(large.connecting).toBe(true);
    expect((await buffer(large.end())).equals(Buffer.concat(chunks))).toBe(true);
    expect([large.connecting, await text(small)]).toEqual([false, 'late']);
  });

  it('fails with the reason, also for a write that waits', async () => {
    const { web, enter } = await startEcho();
    const denied = (await enter('other')).socket('api');
    const written = new Promise((resolve) => denied.write('hello', resolve));
    await expect(once(denied, 'connect')).rejects.toMatchObject({ kind: 'denied' });
    expect(await written).toMatchObject({ kind: 'denied' });
    await expect(once(web.socket('typo'), 'connect')).rejects.toMatchObject({ kind: 'unavailable' });
    expect(() => web.socket('*')).toThrow('is not the name of a service');
  });

  it('times out while it connects and while it is idle, and closes without an error when the program leaves', async () => {
    const { web, cluster } = await startEcho();
    const unused = web.socket('api').setTimeout(1000);
    await Promise.all([once(unused, 'timeout'), cluster.clock.advance(1000)]);
    await once(unused.destroy(), 'close');
    const socket = web.socket('api').setNoDelay().setKeepAlive(true).unref().ref();
    await once(socket, 'connect');
    await once(socket.setTimeout(1), 'timeout');
    await Promise.all([once(socket, 'close'), web.close()]);
    await expect(once(web.socket('api'), 'connect')).rejects.toMatchObject({ kind: 'closed' });
  });
});

describe('a local port', () => {
  it('relays to its service, logs why it cannot, and closes with the mesh', async () => {
    const { web, warnings } = await startEcho();
    const [local, nowhere] = [await web.listenFor('api'), await web.listenFor('typo')];
    expect([local.host, await text(connect(local).end('hello'))]).toEqual(['127.0.0.1', 'hello']);
    await expect(web.listenFor('api', { port: local.port })).rejects.toMatchObject({ code: 'EADDRINUSE' });
    await closed(connect(nowhere).resume());
    expect(warnings).toContain('closed a local connection');
    const socket = connect(local);
    expect(await echoes(socket)).toBe(true);
    await Promise.all([closed(socket), web.close()]);
    await expect(web.listenFor('api')).rejects.toMatchObject({ kind: 'closed' });
  });
});
