import { setImmediate } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { DEFAULT_LIMITS } from '../core/options.ts';
import { DEFAULT_NODE_LIMITS } from './options.ts';
import { ProposalQueue } from './proposal-queue.ts';

const OPTIONS = { id: 'a', heartbeatMs: 50, electionTimeoutMs: 200, leaseMs: 150, ...DEFAULT_LIMITS, ...DEFAULT_NODE_LIMITS };

/** Proposes the given number of commands in each turn, with microtasks between them as between separate sockets. */
async function batchSizes(turns: readonly number[], isAlone: boolean): Promise<readonly number[]> {
  const sizes: number[] = [];
  const flush = (): void => {
    for (const batch of queue.take()) sizes.push(batch.length);
  };
  const queue = new ProposalQueue(OPTIONS, flush, () => isAlone);
  for (const count of turns) {
    for (let left = count; left > 0; left--) {
      queue.add({ data: Buffer.of(1), resolve: () => undefined, reject: () => undefined }, false);
      await Promise.resolve();
    }
    await setImmediate();
  }
  return sizes;
}

describe('the queue of proposals', () => {
  it('makes one batch of each turn', async () => {
    expect(await batchSizes([9, 2], false)).toEqual([9, 2]);
  });

  it('makes a server without peers wait for the end of the turn only while it is busy', async () => {
    expect(await batchSizes([9, 9, 2, 2], true)).toEqual([1, 1, 1, 1, 5, 9, 2, 1, 1]);
  });
});
