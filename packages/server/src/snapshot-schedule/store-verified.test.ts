import { Readable } from 'node:stream';
import { systemClock } from '@lictor/base/system';
import { describe, expect, it } from 'vitest';
import { storeVerified } from './store-verified.ts';
import type { SnapshotDestination } from './types.ts';

const BYTES = Buffer.from('not an archive');

async function* interrupted(): AsyncGenerator<Uint8Array> {
  yield BYTES.subarray(0, 1);
  throw new Error('connection reset');
}

describe('a stored copy', () => {
  it.each([
    ['has the same bytes but cannot be restored', () => Readable.from([BYTES]), 'gzip: invalid header'],
    ['cannot be read to its end', interrupted, 'connection reset'],
  ])('that %s is deleted', async (_title, read, reason) => {
    const names = new Set<string>();
    const destination: SnapshotDestination = {
      locate: (name) => name,
      put: async (name) => void names.add(name),
      get: async () => read(),
      list: async () => [...names],
      delete: async (name) => void names.delete(name),
    };
    const deps = { clock: systemClock, signal: new AbortController().signal, onProgress: () => undefined };
    await expect(storeVerified(destination, 'a.snap', Readable.from([BYTES]), deps)).rejects.toThrow(
      new RegExp(`failed its verification: .*${reason}`),
    );
    expect(names.size).toBe(0);
  });
});
