import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, it, onTestFinished, vi } from 'vitest';
import { acceptInBatches } from './accept-in-batches.ts';

it.runIf(process.platform === 'linux')('accepts 100 waiting connections in a few turns, and each of them works', async () => {
  // The clock stands still, so that a slow machine does not end the burst.
  const clock = vi.spyOn(performance, 'now').mockReturnValue(0);
  onTestFinished(() => clock.mockRestore());
  let turn = 0;
  let ticker = setImmediate(function tick() {
    turn++;
    ticker = setImmediate(tick);
  });
  onTestFinished(() => clearImmediate(ticker));
  const turns = new Set<number>();
  const server = createServer((socket) => {
    turns.add(turn);
    socket.end(String(socket.remotePort));
  });
  acceptInBatches(server);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());

  const call = async (): Promise<boolean> => {
    const socket = connect((server.address() as AddressInfo).port, '127.0.0.1');
    await once(socket, 'connect');
    return String(socket.localPort) === (await text(socket));
  };
  expect(await Promise.all(Array.from({ length: 100 }, call))).toEqual(Array(100).fill(true));
  expect(turns.size).toBeLessThan(20);
});
