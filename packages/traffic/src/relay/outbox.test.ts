import type { Socket } from 'node:net';
import { Writable } from 'node:stream';
import { setImmediate as endOfTurn } from 'node:timers/promises';
import { seededRandom } from '@lictor/base';
import { describe, expect, it } from 'vitest';
import { Outbox } from './outbox.ts';

const KIB = 1024;
const RECORD = Buffer.alloc(16 * KIB);

/** An outbox on a socket that finishes its writes at once, or while `isStalled` only on request. */
class Peer {
  readonly writes: Buffer[] = [];
  readonly outbox: Outbox;
  isStalled = false;
  drains = 0;
  #finish: (() => void) | undefined;

  constructor() {
    const socket = new Writable({
      write: (chunk: Buffer, _encoding, done) => {
        // The bytes are read as late as a kernel may read them, so that a buffer that is reused too early shows.
        this.#finish = () => {
          if (chunk.length > 0) this.writes.push(Buffer.from(chunk));
          done();
        };
        if (!this.isStalled) this.finishWrite();
      },
    });
    this.outbox = new Outbox(socket as Socket, () => this.drains++);
  }

  get sizes(): number[] {
    return this.writes.map(({ length }) => length);
  }

  finishWrite(): void {
    const finish = this.#finish;
    this.#finish = undefined;
    finish?.();
  }
}

describe('an outbox', () => {
  it('gathers the records of one turn into one write, also when frame headers split them', async () => {
    const peer = new Peer();
    for (const length of [16 * KIB - 4, 16 * KIB, 100, 16 * KIB - 104]) peer.outbox.write(RECORD.subarray(0, length));
    expect(peer.sizes).toEqual([]);
    await endOfTurn();
    expect(peer.sizes).toEqual([48 * KIB - 8]);
  });

  it('writes what it has gathered when another outbox begins to gather', async () => {
    const [first, second] = [new Peer(), new Peer()];
    for (const { outbox } of [first, first, second]) outbox.write(RECORD);
    expect([first.sizes, second.sizes]).toEqual([[32 * KIB], []]);
    await endOfTurn();
    expect(second.sizes).toEqual([16 * KIB]);
  });

  it.each([64, 10 * KIB, 256 * KIB - 4])('writes a chunk of %i bytes with its head at once', (length) => {
    const peer = new Peer();
    expect(peer.outbox.write(Buffer.alloc(length), Buffer.alloc(4))).toBe(true);
    expect(peer.sizes).toEqual([length + 4]);
  });

  it('counts the write in progress towards its limit', () => {
    const peer = new Peer();
    peer.isStalled = true;
    expect(peer.outbox.write(Buffer.alloc(100 * KIB))).toBe(true);
    expect(peer.outbox.write(Buffer.alloc(156 * KIB))).toBe(false);
    peer.finishWrite();
    expect(peer.drains).toBe(0);
    peer.finishWrite();
    expect(peer.drains).toBe(1);
  });

  it.each([1, 2, 3])('keeps the bytes of several streams apart and in order, whatever their sizes and stalls (seed %i)', async (seed) => {
    const random = seededRandom(seed);
    const below = (limit: number): number => Math.trunc(random.float() * limit);
    const source = Buffer.from(random.bytes(300 * KIB));
    const streams = Array.from({ length: 3 }, () => ({ peer: new Peer(), sent: [] as Buffer[] }));
    for (let step = 0; step < 100; step++) {
      for (const { peer, sent } of streams) {
        const length = [below(4 * KIB), 16 * KIB, 16 * KIB, below(300 * KIB)][below(4)] ?? 0;
        const chunk = Buffer.from(source.subarray(source.length - length));
        sent.push(Buffer.from(chunk));
        peer.isStalled = below(3) === 0;
        peer.outbox.write(chunk);
        chunk.fill(0);
        if (below(2) === 0) peer.finishWrite();
      }
      if (below(3) === 0) await endOfTurn();
    }
    for (const { peer } of streams) {
      peer.isStalled = false;
      peer.outbox.end();
      peer.finishWrite();
    }
    await endOfTurn();
    for (const { peer, sent } of streams) expect(Buffer.concat(peer.writes).equals(Buffer.concat(sent))).toBe(true);
  });
});
