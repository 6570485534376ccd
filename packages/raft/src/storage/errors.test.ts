import { mkdir, mkdtemp, open, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { crc32 } from 'node:zlib';
import { silentLogger } from '@lictor/base';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { EMPTY_MEMBERSHIP } from '../core/membership.ts';
import { levelDisk } from './level-disk.ts';
import { repairFiles } from './leveldb/repair.ts';
import { SnapshotDecoder, SnapshotEncoder } from './snapshot-format.ts';
import { FileSnapshotStore } from './snapshot-store.ts';
import { systemFiles } from './system-files.ts';
import { MemoryFiles } from './testing/memory-files.ts';

const META = { index: 5, term: 2, membership: EMPTY_MEMBERSHIP };
const state = (): Readable => Readable.from([Buffer.from('state')]);

/** Returns a header whose checksum is right, although one byte of its payload is changed. */
function headerWith(position: number, byte: number): Buffer {
  const frame = Buffer.from(new SnapshotEncoder().header(META));
  frame[9 + position] = byte;
  frame.writeUInt32BE(crc32(frame.subarray(9), crc32(frame.subarray(0, 5))), 5);
  return frame;
}

function withWrongFooter(): Buffer {
  const encoder = new SnapshotEncoder();
  const [header, footer] = [Buffer.from(encoder.header(META)), Buffer.from(encoder.footer())];
  footer[16] = 1;
  footer.writeUInt32BE(crc32(footer.subarray(9), crc32(footer.subarray(0, 5), header.readUInt32BE(5))), 5);
  return Buffer.concat([header, footer]);
}

describe('a snapshot with right checksums', () => {
  it.each([
    ['the order of frames', new SnapshotEncoder().footer()],
    ['the magic number', headerWith(0, 0)],
    ['the version', headerWith(7, 0)],
    ['the index or term', headerWith(8, 0xff)],
    ['the footer', withWrongFooter()],
  ])('is refused when %s is wrong', (what, bytes) => {
    expect(() => [...new SnapshotDecoder().push(bytes)]).toThrow(`${what} is wrong`);
  });
});

describe('a store of snapshots', () => {
  const setUp = (files = new MemoryFiles()) => ({ files, store: new FileSnapshotStore(files, silentLogger) });

  it('no longer offers a snapshot that has lost its end since it was written', async () => {
    const { files, store } = setUp();
    const snapshot = await store.save(META, state());
    for (const [name, bytes] of files.files) files.files.set(name, bytes.subarray(0, -1));
    await expect(buffer(snapshot.state())).rejects.toThrow('is incomplete');
    expect(await store.latest()).toBeUndefined();
  });

  it('starts a download again whose earlier part is damaged, but not one whose part cannot be read', async () => {
    const { files, store } = setUp();
    const header = new SnapshotEncoder().header(META);
    await (await store.receive(META)).append(header);
    vi.spyOn(files, 'read').mockImplementationOnce(() => {
      throw new Error('EIO');
    });
    await expect(store.receive(META)).rejects.toThrow('EIO');
    expect((await store.receive(META)).offset).toBe(header.length);
    files.flip('part-5-2', 100);
    expect((await store.receive(META)).offset).toBe(0);
  });

  it('reports the error of a write and removes the file, even if that cannot be closed', async () => {
    const { files, store } = setUp();
    const openFile = files.open.bind(files);
    files.open = async (name, keepBytes) => ({ ...(await openFile(name, keepBytes)), close: () => Promise.reject(new Error('EIO')) });
    files.failure = new Error('ENOSPC');
    await expect(store.save(META, state())).rejects.toThrow('ENOSPC');
    expect(await files.list()).toEqual([]);
  });
});

describe('a real folder', () => {
  let folder = '';
  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), 'lictor-raft-'));
  });
  afterEach(async () => {
    vi.restoreAllMocks();
    await rm(folder, { recursive: true });
  });

  async function failAll(method: 'sync' | 'truncate') {
    const handle = await open(folder);
    await handle.close();
    const prototype: typeof handle = Object.getPrototypeOf(handle);
    return vi.spyOn(prototype, method).mockRejectedValue(new Error('EIO'));
  }

  it('lists no new name before a sync has succeeded', async () => {
    const files = systemFiles(folder);
    await (await files.open('old', 0)).close();
    const sync = await failAll('sync');
    await expect(files.rename('old', 'new')).rejects.toThrow('EIO');
    await expect(files.list()).rejects.toThrow('EIO');
    sync.mockRestore();
    expect(await files.list()).toEqual(['new']);
  });

  it('closes a file that cannot be truncated', async () => {
    const truncate = await failAll('truncate');
    await expect(systemFiles(folder).open('part', 0)).rejects.toThrow('EIO');
    expect(truncate.mock.contexts[0]).toHaveProperty('fd', -1);
  });

  it('does not take an unreadable CURRENT for a missing one', async () => {
    await mkdir(join(folder, 'CURRENT'));
    await expect(repairFiles(folder, vi.fn())).rejects.toMatchObject({ code: 'EISDIR' });
  });

  it('takes no write before the log is open', async () => {
    await expect(levelDisk(folder).write({ puts: [], deletes: [] })).rejects.toMatchObject({ code: 'stopped' });
  });
});
