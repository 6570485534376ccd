import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { ByteQueue } from './byte-queue.ts';

describe('a queue of bytes', () => {
  it('holds what a list of bytes would hold', () => {
    fc.assert(
      fc.property(fc.array(fc.oneof(fc.uint8Array(), fc.integer({ min: 1, max: 20 })), { size: 'medium' }), (steps) => {
        const queue = new ByteQueue();
        const list: number[] = [];
        for (const step of steps) {
          if (typeof step !== 'number') {
            queue.push(Buffer.from(step));
            list.push(...step);
          } else if (queue.length > 0) {
            const first = queue.peek().subarray(0, step);
            queue.drop(first.length);
            expect([...first]).toEqual(list.splice(0, Math.max(1, first.length)));
          }
        }
        expect([queue.length, ...Buffer.concat(queue.peekAll())]).toEqual([list.length, ...list]);
      }),
    );
  });

  it('keeps single bytes in few blocks', () => {
    const queue = new ByteQueue();
    for (let count = 0; count < 100_000; count++) queue.push(Buffer.of(1));
    expect(queue.peekAll().length).toBeLessThan(25);
  });
});
