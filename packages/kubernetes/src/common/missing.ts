import { ApiError } from '@lictor/sdk';

/** Turns the servers' answer that an object does not exist into undefined. */
export function ignoreMissing(error: unknown): undefined {
  if (!(error instanceof ApiError && error.status === 404)) throw error;
}
