import type { Consensus } from './types.ts';

/** Whether this server's own state is recent enough for a stale read with this limit, in ms. */
export function isRecentEnough(consensus: Consensus, maxStaleMs: number | undefined): boolean {
  if (consensus.isOutdated === true) return false;
  return maxStaleMs === undefined || consensus.isLeader || consensus.lastContactMs <= maxStaleMs;
}
