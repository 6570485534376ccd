import { type FileHandle, mkdtemp, open as openFile, readdir, readFile, rm, stat, truncate, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import fc from 'fast-check';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { Entry } from '../core/entry.ts';
import { withEntryFiles } from './entry-files.ts';
import { levelDisk } from './level-disk.ts';
import { DiskLogStore } from './log-store.ts';
import { MemoryDisk } from './testing/memory-disk.ts';

const LARGE = 140_000;
const hardState = { term: 1000, vote: undefined, commit: 0 };

const entry = (index: number, size = LARGE, term = 1): Entry => ({
  index,
  term,
  kind: 'command',
  data: Buffer.alloc(size, `${index}.${term} `),
});
const describeAll = (entries: readonly Entry[]): string[] =>
  entries.map(({ index, term, data }) => `${index} ${term} ${Buffer.compare(data, entry(index, data.length, term).data)} ${data.length}`);

async function createFolder() {
  const folder = await mkdtemp(join(tmpdir(), 'lictor-raft-'));
  // The time limit of `npm run fuzz` can end a test while its last example still writes.
  onTestFinished(() => rm(folder, { recursive: true, force: true, maxRetries: 10 }));
  const files = async (): Promise<string[]> => (await readdir(folder)).filter((name) => name.endsWith('.entries')).sort();
  const open = (mayUseFiles = true) => new DiskLogStore(levelDisk(folder, undefined, () => mayUseFiles));
  return { folder, files, open };
}

/** Writes entries 1 and 2 into one file, and 3 into another. */
async function fill(store: DiskLogStore): Promise<void> {
  await store.load();
  for (const index of [1, 2]) await store.write({ hardState, entries: [entry(index)] });
  await store.close();
  await store.load();
  await store.write({ hardState, entries: [entry(3)] });
  await store.close();
}

describe('large entries', () => {
  it.each([true, false])('stay whole, and their records are freed only if the disk copies them (%s)', async (copiesBytes) => {
    const disk = levelDisk((await createFolder()).folder, undefined, () => true);
    const written: Uint8Array[] = [];
    const write: typeof disk.write = (batch) => {
      written.push(...batch.puts.map(({ bytes }) => bytes));
      return disk.write(batch);
    };
    const store = new DiskLogStore({ ...disk, write, copiesBytes });
    const entries = [entry(1)];
    await store.load();
    await store.write({ hardState, entries });
    await store.close();
    expect(written.at(-1)?.length === 0).toBe(copiesBytes);
    expect(describeAll([...entries, ...(await store.load()).entries])).toEqual(describeAll([entry(1), entry(1)]));
    await store.close();
  });

  it('stay in LevelDB until files are allowed, and are read from files also when they are not', async () => {
    const [before, after] = [await createFolder(), await createFolder()];
    await fill(before.open(false));
    await fill(after.open(true));
    expect([await before.files(), await after.files()]).toEqual([[], ['1.entries', '2.entries']]);
    expect((await stat(join(after.folder, '1.entries'))).mode & 0o077).toBe(0);
    for (const store of [before.open(true), after.open(false)]) {
      expect(describeAll((await store.load()).entries)).toEqual(describeAll([entry(1), entry(2), entry(3)]));
      await store.close();
    }
  });

  it('share a file up to 16 MiB, which goes with its last entry', async () => {
    const { files, open } = await createFolder();
    const store = open();
    await store.load();
    const entries = Array.from({ length: 40 }, (_, position) => entry(position + 1, 1_000_000));
    for (const one of entries) await store.write({ hardState, entries: [one] });
    expect(await files()).toEqual(['1.entries', '2.entries', '3.entries']);
    await store.trim(33);
    await store.close();
    expect(await files()).toEqual(['2.entries', '3.entries']);
    expect(describeAll((await store.load()).entries)).toEqual(describeAll(entries.slice(33)));
    await store.close();
  });

  it('keep the earlier batches of a file when the disk fails in a later one, which gives its room back', async () => {
    const { folder, open } = await createFolder();
    const store = open();
    await store.load();
    await store.write({ hardState, entries: [entry(1)] });
    const file = join(folder, '1.entries');
    await using handle = await openFile(file);
    const write = vi.spyOn(Object.getPrototypeOf(handle) as FileHandle, 'writev');
    write.mockImplementationOnce(async function (this: FileHandle, ...args) {
      await this.writev(...args);
      throw new Error('ENOSPC');
    });
    onTestFinished(() => write.mockRestore());
    await expect(store.write({ hardState, entries: [entry(2)] })).rejects.toThrow('ENOSPC');
    await store.close();
    expect((await stat(file)).size).toBeLessThan(LARGE + 8192);
    expect(describeAll((await store.load()).entries)).toEqual(describeAll([entry(1)]));
    await store.close();
  });

  it('equal a plain list among small ones after any writes, trims and restarts, and leave no file that nothing refers to', async () => {
    const step = fc.record({
      what: fc.constantFrom('write', 'write', 'trim', 'clear', 'reopen'),
      back: fc.nat(3),
      sizes: fc.array(fc.constantFrom(10, LARGE, 2 * LARGE), { minLength: 1, maxLength: 4 }),
    });
    const property = fc.asyncProperty(fc.array(step, { maxLength: 12 }), async (steps) => {
      const { files, open } = await createFolder();
      const store = open();
      await store.load();
      let list: Entry[] = [];
      const reopenings: number[] = [];
      for (const [term, { what, back, sizes }] of [...steps, { what: 'reopen', back: 0, sizes: [] }].entries()) {
        const last = list.at(-1)?.index ?? 0;
        if (what === 'write') {
          const first = Math.max(list[0]?.index ?? 1, last + 1 - back);
          const entries = sizes.map((size, position) => entry(first + position, size, term));
          await store.write({ hardState, entries });
          list = [...list.filter(({ index }) => index < first), ...entries];
        } else if (what === 'trim') {
          await store.trim(last - back);
          list = list.filter(({ index }) => index > last - back || index === last);
        } else if (what === 'clear') {
          await store.clear();
          list = [];
        } else {
          await store.close();
          expect(describeAll((await store.load()).entries)).toEqual(describeAll(list));
          await store.write({ hardState, entries: [] });
          await store.close();
          // The entries of one opening share a file.
          reopenings.push(term);
          const large = list.filter(({ data }) => data.length >= LARGE);
          expect(await files()).toHaveLength(new Set(large.map((kept) => reopenings.find((at) => at > kept.term))).size);
          await store.load();
        }
      }
      await store.close();
    });
    await fc.assert(property, { numRuns: 20 });
  });

  it.each([false, true])('keep their file exactly if a failed write of LevelDB has stored the references (%s)', async (isWritten) => {
    const { folder, files } = await createFolder();
    const level = new MemoryDisk();
    const store = new DiskLogStore(withEntryFiles(level, folder, () => true));
    await store.load();
    Object.assign(level, { failure: new Error('EIO'), failsAfterWriting: isWritten });
    await expect(store.write({ hardState, entries: [entry(1)] })).rejects.toThrow('EIO');
    level.failure = undefined;
    await store.close();
    expect(describeAll((await store.load()).entries)).toEqual(describeAll(isWritten ? [entry(1)] : []));
    await store.write({ hardState, entries: [entry(isWritten ? 2 : 1)] });
    await store.close();
    expect(await files()).toEqual(isWritten ? ['1.entries', '2.entries'] : ['2.entries']);
  });

  it.each<[string, (file: string) => Promise<void>]>([
    ['is missing', rm],
    ['is cut off', (file) => truncate(file, LARGE + 100)],
    ['has a changed byte', async (file) => writeFile(file, (await readFile(file)).fill(0, 1.5 * LARGE, 1.5 * LARGE + 1))],
  ])('name their file when it %s, and the other files stay', async (_what, damage) => {
    const { folder, files, open } = await createFolder();
    await fill(open());
    const file = join(folder, '1.entries');
    await damage(file);
    const store = open();
    await expect(store.load()).rejects.toMatchObject({
      code: 'corrupt',
      message: expect.stringContaining(`${file} is damaged`) as unknown,
    });
    await store.close();
    expect(await files()).toContain('2.entries');
  });
});
