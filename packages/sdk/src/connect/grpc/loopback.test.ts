import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { FakeClock } from '@lictor/base/testing';
import { describe, expect, it, onTestFinished } from 'vitest';
import { Loopback } from './loopback.ts';

async function start() {
  const clock = new FakeClock();
  const loopback = new Loopback(clock);
  onTestFinished(() => loopback.close());
  const address = await loopback.open();
  const dial = async (): Promise<Socket> => {
    const socket = connect(address).on('error', () => undefined);
    await once(socket, 'connect');
    return socket;
  };
  const claim = (socket: Socket) => new Promise<Socket>((resolve) => loopback.claim(socket, resolve));
  return { clock, loopback, dial, claim };
}

describe('the loopback port of gRPC channels', () => {
  it('hands out the other end of exactly the connection that is claimed', async () => {
    const { dial, claim } = await start();
    const [first, second] = [await dial(), await dial()];
    first.write('first');
    second.write('second');
    const ends = [await claim(second), await claim(first)];
    const received = await Promise.all(ends.map((end) => once(end.resume(), 'data')));
    expect(received.map(String)).toEqual(['second', 'first']);
  });

  it('closes a connection that is not claimed, and keeps one that is', async () => {
    const { clock, dial, claim } = await start();
    const [unclaimed, own] = [await dial(), await dial()];
    const accepted = await claim(own);
    await clock.advance(10_000);
    await once(unclaimed.resume(), 'close');
    expect([unclaimed.bytesRead, accepted.destroyed]).toEqual([0, false]);
  });

  it('closes its connections and its port', async () => {
    const { loopback, dial, claim } = await start();
    const own = await dial();
    await claim(own);
    loopback.close();
    await once(own.resume(), 'close');
    await expect(dial()).rejects.toMatchObject({ code: 'ECONNREFUSED' });
  });
});
