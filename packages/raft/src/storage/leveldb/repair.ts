import { open, readdir, readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Steps } from '@lictor/base';
import { SliceQueue, systemClock } from '@lictor/base/system';
import { ADVICE, RaftError } from '../../core/errors.ts';
import { syncFolder, textOf } from '../system-files.ts';
import { endOfChecksummed } from './crc32c.ts';
import { examineLogFile, type LogEnd } from './log-file.ts';
import { readManifest } from './manifest.ts';

/**
 * The format of LevelDB's tables (https://github.com/google/leveldb, table_format): blocks that each end in their checksum, and a footer that
 * ends in a magic number.
 */
const FOOTER_BYTES = 48;
const MAGIC = 0xdb4775248b80fb57n;

/** A write that a crash had cut off and that was removed. */
export interface TornWrite {
  readonly file: string;
  readonly bytes: number;
}

/**
 * Repairs LevelDB's files before they are opened. A write that a crash has cut off is removed, because LevelDB would skip a part of it and
 * report the rest as damage. Other damage must be detected before LevelDB opens, since LevelDB discards what it cannot read. The database
 * must not be open.
 * @throws RaftError `corrupt`, naming the file
 */
export async function repairFiles(folder: string, onTornWrite: (torn: TornWrite) => void): Promise<void> {
  const names = await readdir(folder);
  const logs = names.filter((name) => /^\d+\.log$/.test(name)).sort(byNumber);
  const oldestNeeded = await repairManifest(folder, names, onTornWrite);
  const needed = logs.filter((name) => numberOf(name) >= oldestNeeded);
  for (const name of needed) {
    const path = join(folder, name);
    const bytes = await readFile(path);
    const end = await new SliceQueue(systemClock).runNow(examineLogFile(bytes, true));
    // LevelDB starts a new file only after a synced write, so an older file cannot be cut off.
    if (end.state === 'torn' && name !== needed.at(-1)) throw damaged(path, end.offset, 'no end');
    await repair(path, bytes, end, onTornWrite);
  }
}

/** @returns the number of the oldest log file that is still needed */
async function repairManifest(folder: string, names: readonly string[], onTornWrite: (torn: TornWrite) => void): Promise<bigint> {
  const manifests = names.filter((name) => /^MANIFEST-\d+$/.test(name)).sort(byNumber);
  const current = await textOf(join(folder, 'CURRENT'));
  const isUsable = manifests.some((name) => current === `${name}\n`);
  for (const name of isUsable ? [current.trimEnd()] : manifests.toReversed()) {
    const path = join(folder, name);
    const bytes = await readFile(path);
    const { end, logNumber } = await new SliceQueue(systemClock).runNow(readManifest(bytes));
    if (logNumber === undefined && !isUsable) continue;
    await repair(path, bytes, end, onTornWrite);
    if (!isUsable) await writeCurrent(folder, name);
    return logNumber ?? 0n;
  }
  // The very first opening was cut off, so there is no data yet.
  const data = names.find((name) => /^\d+\.(log|ldb|sst)$/.test(name));
  if (data === undefined) return 0n;
  throw new RaftError('corrupt', `${join(folder, 'CURRENT')} names no existing manifest, but ${data} holds records. ${ADVICE}`);
}

async function repair(path: string, bytes: Buffer, end: LogEnd, onTornWrite: (torn: TornWrite) => void): Promise<void> {
  if (end.state === 'whole') return;
  if (end.state === 'damaged') throw damaged(path, end.offset, end.reason);
  const file = await open(path, 'r+');
  try {
    await file.truncate(end.offset);
    await file.sync();
  } finally {
    await file.close();
  }
  onTornWrite({ file: path, bytes: bytes.length - end.offset });
}

function damaged(path: string, offset: number, reason: string): RaftError {
  return new RaftError('corrupt', `${path} is damaged: the write at byte ${offset} has ${reason}. ${ADVICE}`);
}

async function writeCurrent(folder: string, manifest: string): Promise<void> {
  const path = join(folder, 'CURRENT');
  await writeFile(`${path}.dbtmp`, `${manifest}\n`, { mode: 0o600, flush: true });
  await rename(`${path}.dbtmp`, path);
  await syncFolder(folder);
}

function byNumber(one: string, other: string): number {
  return Number(numberOf(one) - numberOf(other));
}

function numberOf(name: string): bigint {
  return BigInt(/\d+/.exec(name)?.[0] ?? 0);
}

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
