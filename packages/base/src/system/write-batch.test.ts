import { PassThrough } from 'node:stream';
import { setImmediate as endOfTurn } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { WriteBatch } from './write-batch.ts';

describe('a batch of writes', () => {
  it('leaves at the end of the turn, or as soon as it has 64 sockets', async () => {
    const batch = new WriteBatch();
    const sockets = Array.from({ length: 100 }, () => new PassThrough());
    for (const socket of [...sockets, ...sockets.slice(90)]) {
      batch.hold(socket);
      socket.write('x');
    }
    const reached = (): number => sockets.filter((socket) => socket.readableLength > 0).length;
    expect(reached()).toBe(64);
    await endOfTurn();
    expect(reached()).toBe(100);
  });

  it('calls each deferred writer once, in order', async () => {
    const batch = new WriteBatch();
    const calls: string[] = [];
    const writerOf = (name: string) => (): void => void calls.push(name);
    const first = writerOf('first');
    for (const writer of [first, writerOf('second'), first, writerOf('third')]) batch.defer(writer);
    expect(calls).toEqual([]);
    await endOfTurn();
    expect(calls).toEqual(['first', 'second', 'third']);
  });
});
