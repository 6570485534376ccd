import { describeDiskFault, LictorError } from '@lictor/protocol/internal';
import { RaftError, type RaftErrorCode } from '@lictor/raft/internal';

const CODES: Readonly<Record<RaftErrorCode, ConstructorParameters<typeof LictorError>[0]>> = {
  'not-leader': 'no-leader',
  transferring: 'no-leader',
  overloaded: 'unavailable',
  'too-large': 'too-large',
  'membership-pending': 'unavailable',
  'invalid-membership': 'rejected',
  'quorum-silent': 'rejected',
  'outcome-unknown': 'outcome-unknown',
  stopped: 'no-leader',
  storage: 'internal',
  'already-bootstrapped': 'rejected',
  corrupt: 'internal',
  'newer-format': 'internal',
};

/** Waits for a call to Raft and translates its error with `fromRaft`. */
export async function translateErrors<Result>(call: Promise<Result>): Promise<Result> {
  try {
    return await call;
  } catch (thrown) {
    throw fromRaft(thrown);
  }
}

/** The LictorError for an error of Raft. It does not name the leader, which the forwarder finds by itself. */
export function fromRaft(thrown: unknown): LictorError {
  if (!(thrown instanceof RaftError)) return LictorError.from(thrown);
  const code = CODES[thrown.code];
  return code === 'no-leader' ? noLeader(thrown) : new LictorError(code, thrown.message, { cause: thrown });
}

/** The error with Consul's message, which clients match on. `cause` is the underlying error of Raft. */
export function noLeader(cause?: Error): LictorError {
  return new LictorError('no-leader', 'No cluster leader', cause === undefined ? undefined : { cause });
}

/** The error of a server whose log has failed, or which has not caught up since. Callers take it as a reason to ask another server. */
export function logFailed(fault: string | undefined): LictorError {
  const message =
    fault === undefined
      ? 'the server has not caught up since its Raft log failed'
      : `the server cannot write its Raft log: ${describeDiskFault(fault)}`;
  return new LictorError('unavailable', message);
}
