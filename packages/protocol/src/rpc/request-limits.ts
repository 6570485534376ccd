import { type FairQueueLimits, longestBackoffMs } from '@lictor/base';
import { type LictorError, RetryElsewhereError, RetryLaterError } from '../errors.ts';

export const REQUEST_LIMIT_MODES = ['disabled', 'permissive', 'enforcing'] as const;

/** The rates at which one server takes calls (`limits.request_limits`). */
export interface RequestLimits {
  /** `permissive` only counts and logs the calls that `enforcing` refuses. */
  readonly mode: (typeof REQUEST_LIMIT_MODES)[number];
  /** The reads in a second; below 0 there is no limit. */
  readonly readRate: number;
  /** The writes in a second; below 0 there is no limit. */
  readonly writeRate: number;
}

const KIB = 1024;

/** A write waits in Raft behind all that were admitted before it, so these limits decide how long a quiet caller waits in a storm. */
export const WRITE_ADMISSION: FairQueueLimits = {
  sharedBytes: 4096 * KIB,
  maxBytes: 8192 * KIB,
  smallBytes: 64 * KIB,
  holdMs: 1000,
  waitMs: 30_000,
  maxWaitingPerCaller: 20_000,
};
/** The work of a write apart from its body, as the bytes that cost as much. */
export const WRITE_OVERHEAD_BYTES = 12 * KIB;

/** The refusal of a call that another server may still take. */
export function retryElsewhere(): LictorError {
  return new RetryElsewhereError();
}

/** The leader's refusal of a write. */
export function retryLater(): LictorError {
  return new RetryLaterError();
}

export function isRetryElsewhere(error: LictorError | undefined): boolean {
  return error instanceof RetryElsewhereError;
}

export function isRetryLater(error: LictorError | undefined): boolean {
  return error instanceof RetryLaterError;
}

/** The mean pause in ms after a call was refused this often. It doubles, so that retries add little to the load of a busy server. */
export function pauseAfterRefusalsMs(refusals: number, holdMs: number): number {
  return longestBackoffMs({ firstMs: holdMs / 16, maxMs: holdMs }, refusals);
}
