import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { tmpdir } from 'node:os';
import { closed, until } from '@lictor/test-kit';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { REFUSAL } from './end.ts';
import { boundPort } from './listen.ts';
import { SocketEnd } from './socket-end.ts';

describe.each(['TCP', 'Unix'])('the end of a relay on a %s socket', (transport) => {
  async function start() {
    const path = join(tmpdir(), `lictor-socket-${process.pid}.sock`);
    const server = createServer({ allowHalfOpen: true }).listen(transport === 'Unix' ? { path } : { host: '127.0.0.1', port: 0 });
    await once(server, 'listening');
    const peer = connect({ ...(transport === 'Unix' ? { path } : { host: '127.0.0.1', port: boundPort(server, 0) }), allowHalfOpen: true });
    const [[socket]] = await Promise.all([once(server, 'connection') as Promise<[Socket]>, once(peer, 'connect')]);
    onTestFinished(() => void [socket.destroy(), peer.destroy(), server.close()]);
    const events: string[] = [];
    const end = new SocketEnd(socket);
    const attach = (): void =>
      end.attach({
        onData: (chunk) => events.push(String(chunk)),
        onFinish: () => events.push('finish'),
        onDrain: () => undefined,
        onClosed: (error) => events.push(error === undefined ? 'closed' : 'failed'),
      });
    return { socket, peer: peer.on('error', () => undefined), end, events, attach };
  }

  it('reports a half-close that came before it was attached', async () => {
    const { socket, peer, events, attach } = await start();
    peer.end();
    await once(socket, 'end');
    attach();
    await expect.poll(() => events).toEqual(['finish']);
  });

  it('closes when it is reset during its shutdown', async () => {
    const { end, events, attach } = await start();
    attach();
    end.finish();
    await new Promise((resolve) => process.nextTick(resolve));
    end.abort({ code: REFUSAL.reset, reason: 'gone' });
    await expect.poll(() => events).toEqual(['failed']);
  });

  it('stays while its peer has only half-closed, and closes when the peer has gone', async () => {
    const { socket, peer, end, events, attach } = await start();
    attach();
    peer.end();
    await once(socket, 'end');
    socket.emit('timeout');
    end.write(Buffer.from('late'));
    expect(String(await once(peer, 'data'))).toBe('late');
    // After its shutdown, only Node's own call resets a socket.
    await closed(transport === 'TCP' ? peer.resetAndDestroy() : peer.destroy());
    await until(() => socket.emit('timeout') && socket.closed);
    await expect.poll(() => events).toEqual(['finish', 'failed']);
  });

  it('gives up the bytes before a reset when its peer does not read them', async () => {
    const { socket, end, events, attach } = await start();
    attach();
    end.write(Buffer.alloc(32 * 1024 * 1024));
    end.abort({ code: REFUSAL.reset, reason: 'gone' });
    expect(socket.destroyed).toBe(false);
    await expect.poll(() => events).toEqual(['failed']);
  });

  it('delivers a complete stream to a slow reader, although the other end has gone', async () => {
    const { socket, peer, end, attach } = await start();
    attach();
    end.write(Buffer.alloc(32 * 1024 * 1024));
    end.finish();
    end.abort({ code: REFUSAL.reset, reason: 'gone' });
    socket.emit('timeout');
    await once(peer.resume(), 'end');
    expect(peer.bytesRead).toBe(32 * 1024 * 1024);
  });

  it('has keep-alive probes that outlast an outage of two minutes', async () => {
    const { socket, attach } = await start();
    const setKeepAlive = vi.spyOn(socket, 'setKeepAlive');
    attach();
    const [isEnabled, , intervalMs = 0, probes = 0] = setKeepAlive.mock.lastCall ?? [];
    expect(isEnabled).toBe(true);
    expect(intervalMs * (probes - 1)).toBeGreaterThanOrEqual(120_000);
  });
});
