import type { Consensus } from './types.ts';

/** Whether this server's own state is recent enough for a stale read with this limit, in ms. */
export function isRecentEnough(consensus: Consensus, maxStaleMs: number | undefined): boolean {
  if (consensus.isOutdated === true) return false;
  return maxStaleMs === undefined || consensus.isLeader || consensus.lastContactMs <= maxStaleMs;
}

/** Whether this server leads, and has all that any server may have shown in a default read, so that no read goes back behind an earlier one. */
export function hasNewestState(consensus: Consensus): boolean {
  return consensus.mayAnswerReads && consensus.isApplying !== true;
}
