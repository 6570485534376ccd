import type { NodeId } from './entry.ts';

export type RaftErrorCode =
  /** This server is not the leader. Nothing was proposed, or the proposal is certainly lost. */
  | 'not-leader'
  /** A leadership transfer is under way. Nothing was proposed. */
  | 'transferring'
  /** Too many bytes are uncommitted. Nothing was proposed. */
  | 'overloaded'
  /** The command is larger than one entry may be. Nothing was proposed. */
  | 'too-large'
  | 'membership-pending'
  | 'invalid-membership'
  /** Too few voters of the new membership have answered lately to commit it. Nothing was proposed. */
  | 'quorum-silent'
  /** The entry was appended, then leadership was lost. It may still be committed. */
  | 'outcome-unknown'
  /** This server has stopped. */
  | 'stopped'
  /** The disk has failed, so its content cannot be relied on. */
  | 'storage'
  /** A log exists already. */
  | 'already-bootstrapped'
  /** Stored or received data is invalid. */
  | 'corrupt'
  /** The stored data was written by a newer version, so this one must not change it. */
  | 'newer-format';

/** What an operator can do about a damaged log. */
export const ADVICE =
  'If the other servers have a quorum, take this one out of the cluster and start it again with an empty data directory; otherwise restore its data directory from a copy, or the state from a snapshot';

export interface RaftErrorDetails {
  /** With `not-leader`: the leader, if known. */
  readonly leader?: NodeId | undefined;
  readonly cause?: unknown;
}

export class RaftError extends Error {
  override readonly name = 'RaftError';
  readonly code: RaftErrorCode;
  readonly leader: NodeId | undefined;

  constructor(code: RaftErrorCode, message: string, details: RaftErrorDetails = {}) {
    super(message, details.cause === undefined ? undefined : { cause: details.cause });
    this.code = code;
    this.leader = details.leader;
  }
}

/** Checks for states that the algorithm rules out. A failure is a bug here or in storage, and the server stops instead of continuing. */
export function assertInvariant(condition: boolean, message: string): asserts condition {
  if (!condition) throw new Error(`raft invariant broken: ${message}`);
}

export function newerFormat(what: string, version: number, known: number): RaftError {
  return new RaftError(
    'newer-format',
    `${what} was written by a newer version (format ${version}, this one knows ${known}): upgrade, or start with an empty data directory`,
  );
}
