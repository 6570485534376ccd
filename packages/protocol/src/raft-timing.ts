/** Raft's timeouts, which determine how fast a server notices that the leader is gone. */
export interface RaftTiming {
  /** The time between the leader's heartbeats, in ms. */
  readonly heartbeatMs: number;
  /** The shortest time without contact to a leader after which a server starts an election, in ms. */
  readonly electionTimeoutMs: number;
  /** The duration of the leader's lease, in ms. While it lasts, the leader answers default reads without asking a quorum. */
  readonly leaseMs: number;
}

/**
 * Raft timing for a `performance.raft_multiplier` of 1 to 10, which scales Consul's timeouts. Heartbeats are sent ten times in an election timeout.
 */
export function raftTiming(multiplier: number): RaftTiming {
  return { heartbeatMs: 100 * multiplier, electionTimeoutMs: 1000 * multiplier, leaseMs: 500 * multiplier };
}

/** Raft timing of `-dev`. */
export const DEV_RAFT_TIMING: RaftTiming = { heartbeatMs: 35, electionTimeoutMs: 52, leaseMs: 20 };
