import { LictorError } from '@lictor/protocol/internal';
import type { Peer } from '../peers-file.ts';
import type { Survivor } from './inspect.ts';

export interface RecoveryPlan {
  /** The survivor whose log the recovered cluster continues. */
  readonly best: Survivor;
  /** Survivors that take part and get a peers.json, including `best`. */
  readonly kept: readonly Survivor[];
  /** Survivors that have to start with an empty data directory. */
  readonly dropped: readonly { readonly survivor: Survivor; readonly reason: 'diverged' | 'behind' }[];
  /** The servers of the recovered cluster. */
  readonly peers: readonly Peer[];
  /** Ids of the voters before the failure. */
  readonly voters: readonly string[];
  /** The ids of the former voters that are not among the survivors. */
  readonly missing: readonly string[];
  /** Whether the survivors are a majority of the voters, and so would elect a leader without a recovery. */
  readonly hasQuorum: boolean;
  /**
   * Whether acknowledged writes may be lost. That is possible when the missing voters are a majority, which could commit without any
   * survivor.
   */
  readonly mayLoseAcknowledged: boolean;
  /** Entries of the best log that no survivor knows to be committed. The recovery commits them. */
  readonly uncertain: { readonly from: number; readonly through: number } | undefined;
}

/**
 * Plans a recovery after a quorum of servers was lost for good.
 *
 * 1. The best log is the one that would win an election: it has the latest last term, then the highest last index (Raft paper, section 5.4.1).
 *    It has every committed entry that any survivor has.
 * 2. A recovered server treats its whole log as committed. Therefore another survivor is kept only when its log is a prefix of the best one, and
 *    survivors with shorter logs are never a majority, which could elect a leader without entries that others treat as committed.
 *
 * `addresses` by server id come from the operator. They replace the addresses in the log, and list all servers of the recovered cluster.
 * @throws LictorError `invalid-argument`
 */
export function planRecovery(survivors: readonly Survivor[], addresses: ReadonlyMap<string, string> = new Map()): RecoveryPlan {
  const best = survivors.toSorted((left, right) => right.last.term - left.last.term || right.last.index - left.last.index)[0];
  if (best === undefined) throw new LictorError('invalid-argument', 'no data directory was given');
  refuseMixture(survivors);
  const { kept, dropped } = choose(survivors, best);
  const { membership } = best;
  const voters = [...new Set([...membership.voters, ...membership.outgoing])].sort();
  const present = new Set(survivors.map(({ nodeId }) => nodeId));
  const missing = voters.filter((id) => !present.has(id));
  const majority = majorityOf(voters.length);
  const commit = Math.max(...kept.map((survivor) => survivor.commit));
  return {
    best,
    kept,
    dropped,
    peers: peersOf(kept, best, addresses),
    voters,
    missing,
    hasQuorum: voters.length - missing.length >= majority,
    mayLoseAcknowledged: missing.length >= majority,
    uncertain: commit < best.last.index ? { from: commit + 1, through: best.last.index } : undefined,
  };
}

function choose(survivors: readonly Survivor[], best: Survivor): Pick<RecoveryPlan, 'kept' | 'dropped'> {
  const isEqual = ({ last }: Survivor): boolean => last.index === best.last.index && last.term === best.last.term;
  const kept = survivors.filter(isEqual);
  const dropped: RecoveryPlan['dropped'][number][] = [];
  let behind = 0;
  const others = survivors.filter((survivor) => !isEqual(survivor)).sort((left, right) => right.last.index - left.last.index);
  for (const survivor of others) {
    if (!isPrefixOf(survivor, best)) dropped.push({ survivor, reason: 'diverged' });
    else if (behind + 1 >= majorityOf(kept.length + 1)) dropped.push({ survivor, reason: 'behind' });
    else {
      kept.push(survivor);
      behind++;
    }
  }
  return { kept, dropped };
}

function majorityOf(voters: number): number {
  return Math.floor(voters / 2) + 1;
}

function refuseMixture(survivors: readonly Survivor[]): void {
  const clusters = new Set(survivors.map(({ clusterId }) => clusterId));
  if (clusters.size > 1) {
    throw new LictorError('invalid-argument', `the data directories belong to different clusters: ${[...clusters].join(', ')}`);
  }
  const seen = new Map<string, string>();
  for (const { nodeId, dataDir } of survivors) {
    const other = seen.get(nodeId);
    if (other !== undefined) throw new LictorError('invalid-argument', `${other} and ${dataDir} belong to the same server, ${nodeId}`);
    seen.set(nodeId, dataDir);
  }
}

function isPrefixOf({ last, commit }: Survivor, best: Survivor): boolean {
  // Every log that can win an election has all committed entries.
  if (last.index <= commit && last.index <= best.last.index) return true;
  return best.termAt(last.index) === last.term;
}

function peersOf(kept: readonly Survivor[], best: Survivor, addresses: ReadonlyMap<string, string>): readonly Peer[] {
  const unlisted = kept.find(({ nodeId }) => addresses.size > 0 && !addresses.has(nodeId));
  if (unlisted !== undefined) {
    throw new LictorError('invalid-argument', `server ${unlisted.nodeId} of ${unlisted.dataDir} is not among those given with -server`);
  }
  if (addresses.size > 0) return [...addresses].map(([id, address]) => ({ id, address }));
  return kept.map(({ nodeId: id }) => {
    const address = best.membership.addresses[id];
    if (address === undefined || address === '') {
      throw new LictorError('invalid-argument', `the log has no address for server ${id}: give it with -server=${id}=ip:port`);
    }
    return { id, address };
  });
}
