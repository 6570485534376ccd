import type { Secret } from '../secret.ts';

/**
 * The consistency of a read. `default` relies on the leader's lease, `consistent` confirms leadership with a quorum, `stale` accepts any
 * server's state.
 */
export type Consistency = 'default' | 'consistent' | 'stale';

/** Options of every read. */
export interface QueryOptions {
  /** Which servers may answer. Default: `default`. */
  readonly consistency?: Consistency;
  /** The greatest allowed age of a stale answer, in ms. Default: no limit. */
  readonly maxStaleMs?: number;
  /** Blocks until the answer's index is higher than this one. Default: 0, which does not block. */
  readonly minIndex?: number;
  /** The longest time to block in ms, without jitter; 0 for the server's default (300 s). */
  readonly maxWaitMs?: number;
  /** Waits until the server has applied this index, so that clients can read their own writes on any server. Default: 0. */
  readonly appliedIndex?: number;
}

/** The metadata of every read's answer. */
export interface QueryMeta {
  /** At least 1. The next blocking query passes it as `minIndex`. */
  readonly index: number;
  readonly knownLeader: boolean;
  readonly lastContactMs: number;
  readonly consistency: Consistency;
  readonly resultsFilteredByAcls: boolean;
}

export interface CallOptions {
  readonly token?: Secret;
  /** The datacenter to call; empty or absent for the agent's own. */
  readonly datacenter?: string;
  readonly query?: QueryOptions;
  readonly signal?: AbortSignal;
  /** Asks for the `validity` of a read that does not block. Default: false. */
  readonly wantsValidity?: boolean;
  /** Asks for the `updates` of a read. A server that offers them answers at once, and any other blocks as `query` says. Default: false. */
  readonly wantsUpdates?: boolean;
}

export interface WaitLimits {
  /** The wait time in ms of calls without `maxWaitMs` or with 0. */
  readonly defaultWaitMs: number;
  /** The longest allowed wait time in ms. */
  readonly maxWaitMs: number;
}

/** The wait time of a blocking call in ms, without jitter. */
export function waitTimeMs(askedMs: number | undefined, { defaultWaitMs, maxWaitMs }: WaitLimits): number {
  return askedMs === undefined || askedMs <= 0 ? defaultWaitMs : Math.min(askedMs, maxWaitMs);
}
