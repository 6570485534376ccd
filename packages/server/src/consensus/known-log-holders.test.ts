import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { silentLogger } from '@lictor/base';
import { MemoryLogger } from '@lictor/base/testing';
import { systemFiles } from '@lictor/raft/internal';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { KnownLogHolders } from './known-log-holders.ts';

let folder: string;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'lictor-participants-'));
});
afterEach(() => rm(folder, { recursive: true }));

async function load(clusterId: string, logger = new MemoryLogger()): Promise<KnownLogHolders> {
  const participants = new KnownLogHolders(systemFiles(folder), logger);
  await participants.load(clusterId);
  return participants;
}

describe('the known log holders of a cluster', () => {
  it('are the same after a restart, without those that were removed', async () => {
    const first = await load('c1');
    for (const id of ['a', 'b', 'a']) first.set(id, true);
    first.set('b', false);
    await first.flushed();
    const second = await load('c1');
    expect(['a', 'b', 'c'].map((id) => second.has(id))).toEqual([true, false, false]);
  });

  it('are forgotten when peers.json has made this a new cluster', async () => {
    const first = await load('c1');
    first.set('a', true);
    await first.flushed();
    expect((await load('c2')).has('a')).toBe(false);
  });

  it.each(['', '{', 'null', '{"Format":2,"ClusterID":"c1","NodeIDs":["a"]}'])(
    'are empty, with a warning, when their file cannot be read: %s',
    async (text) => {
      await writeFile(join(folder, 'participants.json'), text);
      const logger = new MemoryLogger();
      expect((await load('c1', logger)).has('a')).toBe(false);
      expect(logger.lines.map(({ level }) => level)).toEqual(['warn']);
    },
  );

  it('are kept in memory without a disk, and when the disk fails', async () => {
    const inMemory = new KnownLogHolders(null, silentLogger);
    await inMemory.load('c1');
    inMemory.set('a', true);
    expect(inMemory.has('a')).toBe(true);
    const logger = new MemoryLogger();
    const failing = new KnownLogHolders({ ...systemFiles(folder), open: () => Promise.reject(new Error('ENOSPC')) }, logger);
    await failing.load('c1');
    failing.set('a', true);
    await failing.flushed();
    expect(failing.has('a')).toBe(true);
    expect(logger.lines.map(({ message }) => message)).toEqual(['could not save the members that have held the log']);
  });
});
