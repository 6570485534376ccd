import { type FairQueueLimits, longestBackoffMs } from '@lictor/base';
import { LictorError } from '../errors.ts';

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

// Errors cross the network with the codes that all releases know, so these two are told from others by their messages, which are Consul's.
const RETRY_ELSEWHERE = 'rate limit exceeded, try again later or against a different server';
const RETRY_LATER = 'rate limit exceeded for operation that can only be performed by the leader, try again later';

/** The refusal of a call that another server may still take. */
export function retryElsewhere(): LictorError {
  return new LictorError('rate-limited', RETRY_ELSEWHERE);
}

/** The leader's refusal of a write. */
export function retryLater(): LictorError {
  return new LictorError('unavailable', RETRY_LATER);
}

export function isRetryElsewhere(error: LictorError | undefined): boolean {
  return error?.message === RETRY_ELSEWHERE;
}

export function isRetryLater(error: LictorError | undefined): boolean {
  return error?.message === RETRY_LATER;
}

/** The mean pause in ms after a call was refused this often. It doubles, so that retries add little to the load of a busy server. */
export function pauseAfterRefusalsMs(refusals: number, holdMs: number): number {
  return longestBackoffMs({ firstMs: holdMs / 16, maxMs: holdMs }, refusals);
}
