import type { SwimOptions, SwimDeps } from '../swim/index.ts';

/** Serf's timing, with the defaults of HashiCorp's Serf. */
export interface SerfTiming {
  /** The interval in ms at which failed and left members are checked for removal. */
  readonly reapIntervalMs: number;
  /** The interval in ms at which a failed member may be contacted again. */
  readonly reconnectIntervalMs: number;
  /** A failed member is removed from the list after this time. */
  readonly reconnectTimeoutMs: number;
  /** A member that left is removed from the list after this time. */
  readonly tombstoneTimeoutMs: number;
  /** How long an intent about an unknown member is remembered. */
  readonly recentIntentMs: number;
  /** The maximum time to wait until this member's own message has spread. */
  readonly broadcastTimeoutMs: number;
  /** How long the sockets stay open after the leave message, so that it can spread. */
  readonly leavePropagateMs: number;
  /** The default timeout of a query is the gossip interval x this x log10(n+1). */
  readonly queryTimeoutMult: number;
  /** The maximum time that coalesced user events are held back; 0 turns coalescing off. */
  readonly coalesceMs: number;
  /** Held events are delivered earlier when no new one has arrived for this long. */
  readonly quiescentMs: number;
}

export interface SerfLimits {
  /** The number of Lamport times whose events and queries are remembered. */
  readonly recentEvents: number;
  /** The maximum size of an event's name and payload. */
  readonly userEventBytes: number;
  /** The maximum size in bytes of an encoded query. */
  readonly queryBytes: number;
  /** The maximum size in bytes of an answer to a query. */
  readonly queryResponseBytes: number;
}

export interface SerfOptions extends SwimOptions, SerfTiming, SerfLimits {
  /** Do not deliver events from before this member joined. */
  readonly ignoresOldEvents: boolean;
  /** Ask the other members who keeps the name when two members claim it. */
  readonly resolvesNameConflicts: boolean;
}

export interface SerfDeps extends Omit<SwimDeps, 'appState' | 'ackPayload'> {
  /**
   * Returns whether a tag matches a query's pattern. It runs on text from peers, so it must take linear time. Without it, a pattern must
   * equal the value.
   */
  readonly matchesPattern?: (pattern: string, value: string) => boolean;
}

export const SERF_TIMING: SerfTiming = Object.freeze({
  reapIntervalMs: 15_000,
  reconnectIntervalMs: 30_000,
  reconnectTimeoutMs: 72 * 3_600_000,
  tombstoneTimeoutMs: 24 * 3_600_000,
  recentIntentMs: 5 * 60_000,
  broadcastTimeoutMs: 5000,
  leavePropagateMs: 3000,
  queryTimeoutMult: 16,
  coalesceMs: 0,
  quiescentMs: 0,
});

export const SERF_LIMITS: SerfLimits = Object.freeze({
  recentEvents: 512,
  userEventBytes: 512,
  queryBytes: 1024,
  queryResponseBytes: 1024,
});
