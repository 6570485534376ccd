import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Steps } from '@lictor/base';
import { SliceQueue, systemClock } from '@lictor/base/system';
import { endOfChecksummed } from './crc32c.ts';

/**
 * The format of LevelDB's tables (https://github.com/google/leveldb, table_format): blocks that each end in their checksum, and a footer that
 * ends in a magic number.
 */
const FOOTER_BYTES = 48;
const MAGIC = 0xdb4775248b80fb57n;

/** Returns the path of the first damaged table. LevelDB does not say from which file it has read a bad block. */
export async function findDamagedTable(folder: string): Promise<string | undefined> {
  for (const name of (await readdir(folder)).filter((each) => /^\d+\.(ldb|sst)$/.test(each)).sort()) {
    const path = join(folder, name);
    if (!(await new SliceQueue(systemClock).runNow(isWhole(await readFile(path))))) return path;
  }
  return undefined;
}

/** Finds the end of each block by its checksum, because the index of the blocks may be the damaged part. */
function* isWhole(bytes: Buffer): Steps<boolean> {
  if (bytes.length < FOOTER_BYTES || bytes.readBigUInt64LE(bytes.length - 8) !== MAGIC) return false;
  const blocks = bytes.subarray(0, -FOOTER_BYTES);
  let position: number | undefined = 0;
  while (position !== undefined && position < blocks.length) {
    position = endOfChecksummed(blocks, position);
    yield;
  }
  return position !== undefined;
}
