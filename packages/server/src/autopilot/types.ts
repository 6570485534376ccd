import type { AutopilotFields, AutopilotServer, RaftConfiguration, RaftStats } from '@lictor/protocol/internal';
import type { ServerMember } from '../cluster/directory.ts';

/** The Raft status of one server, and the end of the leader's log when it was asked. */
export interface ServerSample {
  readonly stats: RaftStats;
  /** Monotonic ms. */
  readonly takenMs: number;
  /** End of the leader's log; undefined when it was not known. */
  readonly leaderEnd: LogEnd | undefined;
}

export interface LogEnd {
  readonly index: number;
  readonly term: number;
}

/** The inputs of autopilot at one time. Times are monotonic ms except `wallMs`. */
export interface Observation {
  readonly nowMs: number;
  /** ms since the epoch, for times that operators see. */
  readonly wallMs: number;
  readonly selfId: string;
  readonly config: AutopilotFields;
  /** Time between the leader's heartbeats. */
  readonly heartbeatMs: number;
  readonly raft: RaftConfiguration['Servers'];
  readonly members: readonly ServerMember[];
  /** Samples by server id. This server's own sample is always current. */
  readonly samples: ReadonlyMap<string, ServerSample>;
  /** A node's metadata in the catalog. */
  metaOf(name: string): Readonly<Record<string, string>> | null;
}

/** What autopilot remembers of a server from one observation to the next. */
export interface TrackedServer {
  readonly id: string;
  readonly name: string;
  /** The server's address in the directory, or in Raft when the directory does not list the server. */
  readonly address: string;
  readonly version: string;
  readonly nodeStatus: AutopilotServer['NodeStatus'];
  readonly role: AutopilotServer['Status'];
  /** The server's latest Raft status; undefined when there is no recent one. */
  readonly stats: RaftStats | undefined;
  readonly isHealthy: boolean;
  /** When `isHealthy` changed last. */
  readonly stableSinceMs: number;
  readonly stableSinceWallMs: number;
  /** Since when the server has been in Raft but not in the directory; undefined while the directory lists it. */
  readonly unknownSinceMs: number | undefined;
  /** Whether the server has the log of another cluster, and therefore refuses the Raft messages of this one. */
  readonly isForeign: boolean;
  readonly meta: Readonly<Record<string, string>> | null;
}

/** An observation with the health of each server, from which changes are decided. */
export interface Assessment extends Observation {
  readonly tracked: readonly TrackedServer[];
  /** When autopilot started to watch. Until it has watched for the stabilization time, new servers need not wait that long for their vote. */
  readonly watchingSinceMs: number;
  /** When operators removed servers, by id. */
  readonly removedAtMs: ReadonlyMap<string, number>;
}

/** One change of Raft's membership. */
export type Change =
  | { readonly kind: 'add' | 'promote'; readonly id: string; readonly name: string; readonly address: string }
  | { readonly kind: 'move'; readonly id: string; readonly name: string; readonly address: string; readonly isVoter: boolean }
  | { readonly kind: 'remove'; readonly id: string; readonly name: string; readonly reason: RemovalReason };

/**
 * Why a server is removed.
 *
 * - `left`: the server has left, or an operator has forced it to.
 * - `replaced`: another live server has its address.
 * - `foreign`: the server has returned with the log of another cluster.
 * - `failed`: its heartbeats have stopped.
 * - `unknown`: the directory has not listed it for `UNKNOWN_GRACE_MS`.
 */
export type RemovalReason = 'left' | 'replaced' | 'foreign' | 'failed' | 'unknown';
