import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { errorCodeOf } from '@lictor/base';
import { Level } from 'level';
import { ADVICE, RaftError } from '../core/errors.ts';
import { withEntryFiles } from './entry-files.ts';
import { findDamagedTable, repairFiles, type TornWrite } from './leveldb/repair.ts';
import { writeCount } from './log-record.ts';
import type { LogDisk, RecordBatch, StoredRecord } from './ports.ts';
import { syncFolder, textOf } from './system-files.ts';

/** The maximum number of records, and of bytes, that are read at once. */
const READ_RECORDS = 512;
const READ_BYTES = 4 * 1024 * 1024;
const KEY_BYTES = 8;
/** Options that LevelDB supports but the types of `level` omit, because browsers have no equivalent. */
const SYNCED: object = { sync: true };
const ONLY_NEW: object = { createIfMissing: false, errorIfExists: true };
const IN_READS: object = { highWaterMarkBytes: READ_BYTES };

/** The maximum number of removals in one batch, so that it is built in less than 10 ms. */
const REMOVED_AT_ONCE = 2000;

/**
 * Opens LevelDB in one folder. Its batches are atomic across a crash. `onTornWrite` is called for a write that a crash has cut off. While
 * `mayUseFiles` returns true, large entries go to files of their own in that folder, which is faster but unknown to releases before 0.3.0.
 */
export function levelDisk(
  folder: string,
  onTornWrite: (torn: TornWrite) => void = () => undefined,
  mayUseFiles: () => boolean = () => false,
): LogDisk {
  return withEntryFiles(levelRecords(folder, onTornWrite), folder, mayUseFiles);
}

/**
 * After a failed sync the system may show data that is not on the disk. Each opening makes that durable, because LevelDB copies its last writes
 * into a new table and syncs it.
 */
function levelRecords(folder: string, onTornWrite: (torn: TornWrite) => void): LogDisk {
  let level: Level<Buffer, Uint8Array> | undefined;
  const opened = (): Level<Buffer, Uint8Array> => {
    if (level === undefined) throw new RaftError('stopped', 'the log is not open');
    return level;
  };
  // A chained batch would keep a native copy of its records until the next full garbage collection, which V8 does not count.
  const write = ({ puts, deletes }: RecordBatch): Promise<void> =>
    opened().batch(
      [
        ...deletes.map((index) => ({ type: 'del' as const, key: keyOf(index) })),
        ...puts.map(({ index, bytes }) => ({ type: 'put' as const, key: keyOf(index), value: bytes })),
      ],
      SYNCED,
    );
  return {
    open: async () => {
      if (level !== undefined) return;
      await mkdir(folder, { recursive: true, mode: 0o700 });
      await findDamage(folder, ['LOG', 'LOG.old'], DROPPED);
      await checkUnlocked(folder);
      await repairFiles(folder, onTornWrite);
      level = await openLevel(folder);
      await findDamage(folder, ['LOG'], DROPPED_OR_SKIPPED);
      // Sync the folder, so that the names of new files survive a crash just like their records.
      await syncFolder(folder);
    },
    read: () => readRecords(opened()),
    write,
    removeRange: async (from, through) => {
      // These writes are synced too, so that a crash can only cut off the last write in LevelDB's files.
      for (let start = from; start <= through; start += REMOVED_AT_ONCE) {
        const length = Math.min(through - start + 1, REMOVED_AT_ONCE);
        await write({ puts: [], deletes: Array.from({ length }, (_, position) => start + position) });
      }
    },
    close: async () => {
      const closing = level;
      level = undefined;
      await closing?.close();
    },
    locateDamage: async () => (await findDamagedTable(folder).catch(() => undefined)) ?? folder,
  };
}

/**
 * Checks that no other process has these files open. LevelDB locks the folder first, and changes nothing when it must not find a database.
 * @throws RaftError `storage` with `LEVEL_LOCKED` among its causes
 */
async function checkUnlocked(folder: string): Promise<void> {
  const probe = new Level(folder);
  try {
    await probe.open(ONLY_NEW);
    await probe.close();
  } catch (thrown) {
    if (thrown instanceof Error && errorCodeOf(thrown.cause) === 'LEVEL_LOCKED')
      throw new RaftError('storage', `another process uses the raft log in ${folder}`, { cause: thrown });
  }
}

/** @throws RaftError `corrupt` when files are missing or unreadable */
async function openLevel(folder: string): Promise<Level<Buffer, Uint8Array>> {
  const level = new Level<Buffer, Uint8Array>(folder, { keyEncoding: 'buffer', valueEncoding: 'view' });
  try {
    await level.open();
    return level;
  } catch (thrown) {
    const reason = thrown instanceof Error && thrown.cause instanceof Error ? thrown.cause.message : '';
    if (!reason.startsWith('Corruption')) throw thrown;
    throw new RaftError('corrupt', `the raft log in ${folder} is damaged: ${reason}. ${ADVICE}`, { cause: thrown });
  }
}

/** The name of a file that records, across restarts, that LevelDB has found damage. */
const DAMAGED = 'DAMAGED';
const DROPPED = /dropping \d+ bytes|Corruption/;
/** LevelDB skips a whole file that it cannot open, for example without a free descriptor. If the opening succeeds anyway, it deletes that file. */
const DROPPED_OR_SKIPPED = /dropping \d+ bytes|Corruption|Ignoring error/;

/**
 * Looks for damage in LevelDB's own log. LevelDB skips records that it cannot read and only logs this once. A lost vote or entry must not
 * go unnoticed. `LOG.old` belongs to the previous opening, which may have ended before this check.
 * @throws RaftError `corrupt`
 */
async function findDamage(folder: string, names: readonly string[], sign: RegExp): Promise<void> {
  await refuseDamaged(folder);
  for (const name of names) {
    const line = (await textOf(join(folder, name))).split('\n').find((text) => sign.test(text));
    if (line === undefined) continue;
    await writeFile(join(folder, DAMAGED), line, { mode: 0o600, flush: true });
    await refuseDamaged(folder);
  }
}

async function refuseDamaged(folder: string): Promise<void> {
  const damage = await textOf(join(folder, DAMAGED));
  if (damage !== '') throw new RaftError('corrupt', `the raft log in ${folder} has lost records: ${damage.trim()}. ${ADVICE}`);
}

async function* readRecords(level: Level<Buffer, Uint8Array>): AsyncGenerator<readonly StoredRecord[]> {
  const iterator = level.iterator({ ...IN_READS });
  try {
    for (let entries = await iterator.nextv(READ_RECORDS); entries.length > 0; entries = await iterator.nextv(READ_RECORDS)) {
      yield entries.map(([key, bytes]) => ({ index: indexOf(key), bytes }));
    }
  } finally {
    await iterator.close();
  }
}

/** Keys are big-endian, so that LevelDB sorts them by index. */
function keyOf(index: number): Buffer {
  const key = Buffer.allocUnsafe(KEY_BYTES);
  writeCount(key, index, 0);
  return key;
}

function indexOf(key: Buffer): number {
  return key.length === KEY_BYTES ? Number(key.readBigUInt64BE()) : NaN;
}
