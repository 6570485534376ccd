import { messageOf } from '@lictor/base';

/** The reason why an operation on a lock or semaphore failed. The messages have the wording of Consul's Go client. */
export class LockError extends Error {
  override readonly name = 'LockError';
  /**
   * - `held`: this object holds the lock already
   * - `not-held`: this object does not hold the lock, or has lost it
   * - `in-use`: the lock cannot be destroyed, because another session holds it
   * - `conflict`: the key exists, and belongs to something other than this kind of lock
   * - `limit-conflict`: the semaphore exists with another limit
   * - `failed`: the options are invalid, or a request has failed
   */
  readonly code: 'held' | 'not-held' | 'in-use' | 'conflict' | 'limit-conflict' | 'failed';

  constructor(code: LockError['code'], message: string, cause?: unknown) {
    super(message, { cause });
    this.code = code;
  }
}

export function sessionEnded(): LockError {
  return new LockError('failed', 'the session has ended during the wait');
}

/** Prefixes the message of an error that `action` throws with `context`. */
export async function withErrorPrefix<T>(context: string, action: () => Promise<T>): Promise<T> {
  try {
    return await action();
  } catch (error) {
    if (error instanceof LockError) throw error;
    throw new LockError('failed', `${context}: ${messageOf(error)}`, error);
  }
}
