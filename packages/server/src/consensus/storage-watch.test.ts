import { FakeClock } from '@lictor/base/testing';
import { EMPTY_MEMBERSHIP } from '@lictor/raft/internal';
import { describe, expect, it, vi } from 'vitest';
import { noSpace } from '../testing/faulty-storage.ts';
import { StorageWatch } from './storage-watch.ts';
import { memoryStorage } from './storage.ts';

describe("the download of a leader's snapshot", () => {
  it.each([
    ['a full disk', noSpace(), 2],
    ['another error', new Error('wrong checksum'), 0],
  ])('fails with %s, and reports only faults of the disk', async (_title, error, reports) => {
    const storage = memoryStorage();
    const fail = () => Promise.reject(error);
    const close = vi.fn(() => Promise.resolve());
    storage.snapshots.receive = () => Promise.resolve({ offset: 0, append: fail, finish: fail, close });
    const faults: Error[] = [];
    const { snapshots } = new StorageWatch(storage, new FakeClock(), (fault) => faults.push(fault));
    const receiver = await snapshots.receive({ index: 1, term: 1, membership: EMPTY_MEMBERSHIP });
    await expect(receiver.append(Buffer.of(1))).rejects.toBe(error);
    await expect(receiver.finish()).rejects.toBe(error);
    await receiver.close();
    expect(faults).toHaveLength(reports);
    expect(close).toHaveBeenCalledOnce();
  });
});
