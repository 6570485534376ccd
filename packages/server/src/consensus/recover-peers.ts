import { hash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import type { Logger } from '@lictor/base';
import { LictorError } from '@lictor/protocol/internal';
import {
  decodeMembership,
  EMPTY_MEMBERSHIP,
  type Entry,
  type LogStore,
  type Membership,
  type SnapshotStore,
  type StoredSnapshot,
} from '@lictor/raft/internal';
import { digestPeers, parsePeers, PEERS_FILE } from './peers-file.ts';
import type { Identity, RaftDirectory } from './raft-directory.ts';
import type { RaftStateMachine } from './state-machine.ts';
import { HAS_QUORUM, ignorePeersFile } from './stray-peers.ts';

const DONE = `${PEERS_FILE}.applied`;
/** Marks a recovery that has begun to change the stored data, so that the start after a crash completes it. */
const PENDING = 'pending';
const SLICE = 256;

export interface RecoverDeps {
  readonly directory: RaftDirectory;
  readonly log: LogStore;
  readonly snapshots: SnapshotStore;
  /** The state machine into which the snapshot and the log are replayed. */
  readonly machine: RaftStateMachine;
  readonly logger: Logger;
  /** Asks the other servers whether the cluster still has a quorum. */
  readonly isClusterWorking: (clusterId: string, membership: Membership) => Promise<boolean>;
}

/**
 * Replaces the membership by the servers that an operator lists in `peers.json` after a quorum was lost for good, as Consul's manual recovery
 * does.
 *
 * 1. The whole log counts as committed.
 * 2. The recovered cluster gets a new id, which is the same on every server whose file lists the same servers. Servers that were given up
 *    and return later cannot join it with their old log.
 * 3. The file is ignored while the cluster works, because applying it would split the cluster.
 *
 * @returns The id of the cluster; undefined without the file.
 */
export async function recoverPeers(identity: Identity, deps: RecoverDeps): Promise<string | undefined> {
  const { directory, log, snapshots, machine, logger } = deps;
  const text = await directory.read(PEERS_FILE);
  if (text === undefined) return undefined;
  const membership = parsePeers(text);
  const recovery = digestPeers(membership);
  const { hardState, entries } = await log.load();
  const latest = await snapshots.latest();
  const current = newestMembership(entries, latest);
  // Earlier releases recorded the hash of the text.
  const wasApplied = identity.recovery === recovery || identity.recovery === hash('sha256', text);
  // A crash can leave an applied file behind. But a cluster that has grown since may need the same file again.
  if (wasApplied && isDeepStrictEqual(current, membership)) {
    await directory.rename(PEERS_FILE, DONE);
    return identity.clusterId;
  }
  if (identity.recovery !== PENDING && (await deps.isClusterWorking(identity.clusterId, current))) {
    await ignorePeersFile(HAS_QUORUM, deps);
    return identity.clusterId;
  }
  if (latest !== undefined) await machine.restore(latest.state());
  const snapshotIndex = latest?.meta.index ?? 0;
  const tail = entries.filter((entry) => entry.index > snapshotIndex);
  const commands = tail.filter(({ kind }) => kind === 'command');
  for (let at = 0; at < commands.length; at += SLICE) await machine.apply(commands.slice(at, at + SLICE));
  const last = tail.at(-1) ?? latest?.meta;
  if (last === undefined) throw new LictorError('internal', `${PEERS_FILE} exists, but this server has no log to recover from`);
  // In this order, each step can be repeated after a crash in the next one.
  await directory.adopt(identity.clusterId, PENDING, identity.format);
  await snapshots.save({ index: last.index, term: last.term, membership }, machine.snapshot());
  await log.clear();
  await log.write({ hardState: { term: Math.max(hardState.term, last.term), vote: undefined, commit: last.index }, entries: [] });
  const recoveredId = hash('sha256', `${identity.clusterId}\n${recovery}`).slice(0, 32);
  await directory.adopt(recoveredId, recovery, identity.format);
  await directory.rename(PEERS_FILE, DONE);
  if (membership.voters.length > 1) {
    // Each server counts its own log as committed. Where logs differ, an entry would be committed on one server and overwritten on another.
    logger.warn(
      'all servers of peers.json must have logs of the same length: start those with a shorter log with an empty data directory',
      {
        index: last.index,
      },
    );
  }
  logger.warn('applied peers.json: the cluster has a new membership', { servers: membership.voters.join(', '), index: last.index });
  return recoveredId;
}

export function newestMembership(entries: readonly Entry[], snapshot: StoredSnapshot | undefined): Membership {
  const entry = entries.findLast(({ kind, index }) => kind === 'membership' && index > (snapshot?.meta.index ?? 0));
  return entry === undefined ? (snapshot?.meta.membership ?? EMPTY_MEMBERSHIP) : decodeMembership(entry.data);
}
