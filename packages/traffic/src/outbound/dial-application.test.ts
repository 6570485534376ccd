import { createServer } from 'node:net';
import { FakeClock } from '@lictor/base/testing';
import { closed, until } from '@lictor/test-kit';
import { expect, it, vi } from 'vitest';
import { listenForTest } from '../http/testing/peers.ts';
import { dialApplication } from './dial-application.ts';

it('closes the connection of a cancelled dial, and never calls back', async () => {
  const { port, sockets } = await listenForTest(createServer((socket) => socket.on('error', () => undefined).resume()));
  const clock = new FakeClock();
  const done = vi.fn();
  // The server never answers the handshake, so the dial stays unfinished.
  const cancel = dialApplication({ host: '127.0.0.1', port, tls: {} }, 1000, clock, done);
  const accepted = await until(() => sockets[0]);
  cancel();
  await closed(accepted);
  await clock.advance(1000);
  expect(done).not.toHaveBeenCalled();
});

it('keeps a connection that was established while the process stalled beyond the timeout', async () => {
  const { port } = await listenForTest(createServer((socket) => socket.on('error', () => undefined).resume()));
  const clock = new FakeClock();
  const setTimer = vi.spyOn(clock, 'setTimer');
  const error = await new Promise((resolve) => {
    dialApplication({ host: '127.0.0.1', port }, 1000, clock, (failure, socket) => {
      socket?.destroy();
      resolve(failure);
    });
    // After a stall, the timer fires late and before Node has polled the socket.
    vi.spyOn(clock, 'monotonic').mockReturnValue(2000);
    setTimer.mock.lastCall?.[1]();
  });
  expect(error).toBeUndefined();
});
