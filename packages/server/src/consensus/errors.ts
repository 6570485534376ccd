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

/**
 * The errors of the system that can end while the process runs. LevelDB reports only their texts, which differ between glibc, musl and macOS, and
 * Node has no name for EDQUOT on some systems.
 */
const TEXTS: Readonly<Record<string, RegExp>> = {
  ENOSPC: /no space left on device/i,
  EDQUOT: /quota exceeded|system error -(122|69)\b/i,
  EFBIG: /file too large/i,
  EIO: /input\/output error|i\/o error/i,
  EROFS: /read-only file system/i,
  ENFILE: /too many open files in system/i,
  EMFILE: /too many open files|no file descriptors available/i,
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

/** Returns the code of such an error among the causes of `thrown`. Damaged data is none, whatever has damaged it. */
export function diskFaultOf(thrown: unknown): string | undefined {
  for (let error = thrown; error instanceof Error; error = error.cause) {
    if (error instanceof RaftError && error.code === 'corrupt') return undefined;
    const code = 'code' in error ? error.code : undefined;
    const { message } = error;
    const found = Object.entries(TEXTS).find(([name, text]) => name === code || text.test(message));
    if (found !== undefined) return found[0];
  }
  return undefined;
}

/** Whether the disk works and only lacks room, which a restart would not change. */
export function isLackOfRoom(fault: string): boolean {
  return fault === 'ENOSPC' || fault === 'EDQUOT';
}
