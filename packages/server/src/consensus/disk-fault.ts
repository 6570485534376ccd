import { RaftError } from '@lictor/raft/internal';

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
