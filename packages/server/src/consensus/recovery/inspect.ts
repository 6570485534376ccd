import { access, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { type Logger, messageOf } from '@lictor/base';
import { LictorError, rejected } from '@lictor/protocol/internal';
import {
  DiskLogStore,
  EMPTY_MEMBERSHIP,
  FileSnapshotStore,
  levelDisk,
  type Membership,
  type SnapshotFiles,
  type StoredLog,
  systemFiles,
} from '@lictor/raft/internal';
import { PEERS_FILE } from '../peers-file.ts';
import { type Identity, readIdentity } from '../raft-directory.ts';
import { newestMembership } from '../recover-peers.ts';
import { warnOfTornWrite } from '../storage.ts';

/**
 * Reads the data directory of a stopped server. Log and snapshots are not changed, but LevelDB may compact its files, as at each start.
 * @throws LictorError `rejected` when it is not a server's data directory, in use, or damaged
 */
export async function inspectDataDir(dataDir: string, logger: Logger): Promise<Survivor> {
  const folder = join(dataDir, 'raft');
  if (!(await exists(folder))) throw rejected(`${dataDir} has no raft folder: it is not the data directory of a server`);
  await refuseOtherUsers(folder, dataDir);
  const { clusterId, nodeId } = await requireIdentity(systemFiles(folder), dataDir);
  const stored = await readLog(join(folder, 'log'), dataDir, logger);
  const snapshots = join(folder, 'snapshots');
  const latest = (await exists(snapshots)) ? await new FileSnapshotStore(systemFiles(snapshots), logger).latest() : undefined;
  const snapshot = latest?.meta ?? { index: 0, term: 0, membership: EMPTY_MEMBERSHIP };
  const entries = stored.entries.filter(({ index }) => index > snapshot.index);
  const last = positionOf(entries.at(-1) ?? snapshot);
  if (last.index === 0) throw rejected(`${dataDir} holds no log: this server has never belonged to a cluster`);
  const first = stored.entries[0]?.index ?? 0;
  return {
    dataDir,
    nodeId,
    clusterId,
    term: Math.max(stored.hardState.term, last.term),
    last,
    commit: Math.max(stored.hardState.commit, snapshot.index),
    snapshot: positionOf(snapshot),
    membership: newestMembership(entries, latest),
    hasPeersFile: await exists(join(folder, PEERS_FILE)),
    termAt: (index) => (index === snapshot.index ? snapshot.term : stored.entries[index - first]?.term),
  };
}

/**
 * Refuses a folder that belongs to another user. LevelDB writes new files when it opens, and if root owned them, the server could no longer
 * open its log.
 */
async function refuseOtherUsers(folder: string, dataDir: string): Promise<void> {
  const ownId = process.getuid?.();
  const { uid } = await stat(folder);
  if (ownId !== undefined && uid !== ownId) {
    throw rejected(`${dataDir} belongs to user ${uid}: run this as that user, or on a copy`);
  }
}

async function requireIdentity(files: SnapshotFiles, dataDir: string): Promise<Identity> {
  const identity = await readIdentity(files).catch((thrown: unknown) => {
    const error = LictorError.from(thrown);
    throw rejected(`${dataDir}: ${error.message}`, { cause: error });
  });
  if (identity !== undefined) return identity;
  throw rejected(`${dataDir} belongs to no cluster: this server has never been part of one`);
}

async function readLog(folder: string, dataDir: string, logger: Logger): Promise<StoredLog> {
  if (!(await exists(folder))) throw rejected(`${dataDir} holds no log: this server has never belonged to a cluster`);
  const log = new DiskLogStore(levelDisk(folder, (torn) => warnOfTornWrite(logger, torn)));
  try {
    const stored = await log.load();
    await log.close();
    return stored;
  } catch (thrown) {
    if (isLocked(thrown)) throw rejected(`${dataDir} is in use: stop the server first`, { cause: thrown });
    await log.close().catch(() => undefined);
    const reason = messageOf(thrown);
    throw rejected(`the log in ${dataDir} cannot be read: ${reason}`, { cause: thrown });
  }
}

/** Whether another process has the log open. The error code of the `level` package is nested in the chain of causes. */
function isLocked(thrown: unknown): boolean {
  for (let error = thrown; error instanceof Error; error = error.cause) {
    if ('code' in error && error.code === 'LEVEL_LOCKED') return true;
  }
  return false;
}

function positionOf({ index, term }: LogPosition): LogPosition {
  return { index, term };
}

async function exists(path: string): Promise<boolean> {
  return await access(path).then(
    () => true,
    () => false,
  );
}

/** The position of an entry in a log. */
export interface LogPosition {
  readonly index: number;
  readonly term: number;
}

/** The Raft data of a stopped server that survived the loss of others. */
export interface Survivor {
  readonly dataDir: string;
  readonly nodeId: string;
  readonly clusterId: string;
  /** The latest term that the server knew. */
  readonly term: number;
  readonly last: LogPosition;
  /** The last index that the server knew to be committed. Later entries may be committed, too. */
  readonly commit: number;
  /** The latest snapshot; index 0 without one. */
  readonly snapshot: LogPosition;
  /** The latest membership in its log, committed or not. */
  readonly membership: Membership;
  /** Whether there is a peers.json that was not applied yet. */
  readonly hasPeersFile: boolean;
  /** The term of an entry; undefined when the log does not have it. */
  termAt(index: number): number | undefined;
}
