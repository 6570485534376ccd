import type { HardState, SnapshotMeta } from '../core/entry.ts';
import { ADVICE, RaftError } from '../core/errors.ts';
import { EMPTY_MEMBERSHIP } from '../core/membership.ts';
import type { Recovered } from '../core/options.ts';
import type { NodeMetrics } from './node-metrics.ts';
import type { NodeDeps } from './options.ts';

/** What the driver needs to know of the disk, besides what the core does. */
export interface RecoveredNode extends Recovered {
  readonly snapshotBytes: number;
  /** The log on the disk has no entry at or before this index. */
  readonly trimmedThrough: number;
}

const NOTHING: SnapshotMeta = { index: 0, term: 0, membership: EMPTY_MEMBERSHIP };

/**
 * Restores the state machine from the newest snapshot and joins it with the log. A state machine that has `applied` as much keeps its state.
 * @throws RaftError `corrupt`: acknowledged data is missing
 */
export async function recover({ log, snapshots, machine, clock }: NodeDeps, metrics: NodeMetrics, applied = 0): Promise<RecoveredNode> {
  const stored = await log.load();
  const found = await snapshots.latest();
  const snapshot = found?.meta ?? NOTHING;
  const { index } = snapshot;
  const first = stored.entries[0];
  const last = stored.entries.at(-1);
  if (first !== undefined && first.index > index + 1) {
    throw new RaftError('corrupt', `the newest complete snapshot ends at ${index}, but the log begins at ${first.index}. ${ADVICE}`);
  }
  const here = first === undefined ? undefined : stored.entries[index - first.index];
  let entries = stored.entries.filter((entry) => entry.index > index);
  // The server crashed after it had installed a leader's snapshot and before it cleared the log, which that snapshot replaces.
  if (last !== undefined && (last.index < index || (here !== undefined && here.term !== snapshot.term))) {
    await log.clear();
    entries = [];
  }
  const end = entries.at(-1)?.index ?? index;
  const commit = Math.max(stored.hardState.commit, applied);
  if (commit > end) throw new RaftError('corrupt', `entries through ${commit} were committed, but the log ends at ${end}. ${ADVICE}`);
  if (found !== undefined && index > applied) {
    const startMs = clock.monotonic();
    await machine.restore(found.state(), found.meta);
    metrics.restored(clock.monotonic() - startMs);
  }
  const trimmedThrough = first === undefined ? index : first.index - 1;
  const hardState = withTermAtLeast({ ...stored.hardState, commit }, snapshot.term);
  return { hardState, snapshot, entries, applied: Math.max(index, applied), snapshotBytes: found?.sizeBytes ?? 0, trimmedThrough };
}

/**
 * Raises the stored term to the snapshot's. After a crash during an install, the term of the leader that sent the snapshot may not be
 * stored yet. This server cannot have voted in that term.
 */
function withTermAtLeast(hardState: HardState, term: number): HardState {
  return hardState.term >= term ? hardState : { ...hardState, term, vote: undefined };
}
