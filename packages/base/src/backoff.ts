import type { Random } from './ports/random.ts';

/** Describes how the pause before another attempt grows with the number of failures. */
export interface Backoff {
  /** The pause after the first failure, in ms. */
  readonly firstMs: number;
  /** The pause that is never exceeded, in ms. */
  readonly maxMs: number;
  /** `double` gives 1, 2, 4, 8 times `firstMs`, and `square` gives 1, 4, 9, 16 times, as Consul's watches do. Default: `double`. */
  readonly growth?: 'double' | 'square';
  /** The largest share of a pause that is taken off at random, from 0 to 1. Default: 0.25. */
  readonly jitter?: number;
}

const DEFAULT_JITTER = 0.25;

/**
 * Returns the pause in ms after `failures` failures in a row. Jitter keeps processes that failed together from retrying together. It only
 * shortens the pause, so `maxMs` holds.
 */
export function backoffMs(backoff: Backoff, failures: number, random: Random): number {
  return longestBackoffMs(backoff, failures) * (1 - (backoff.jitter ?? DEFAULT_JITTER) * random.float());
}

/** Returns the pause of `backoffMs` without jitter, for retries that no other process shares, such as those of a local disk. */
export function longestBackoffMs({ firstMs, maxMs, growth }: Backoff, failures: number): number {
  const attempt = Math.max(1, failures);
  // The exponent is limited, because a `firstMs` of 0 times an infinite factor would be NaN.
  const factor = growth === 'square' ? attempt * attempt : 2 ** Math.min(attempt - 1, 64);
  return Math.min(firstMs * factor, maxMs);
}

/**
 * Returns the pause that an answer with the status 429 or 5xx asks for in `Retry-After`, as seconds or a date (RFC 9110, section 10.2.3).
 * @returns undefined when the answer is final
 */
export function retryAfterMs(status: number, header: string | undefined, nowMs: number): number | undefined {
  if (header === undefined || (status !== 429 && status < 500)) return undefined;
  if (/^\d+$/.test(header)) return Number(header) * 1000;
  const atMs = header.endsWith(' GMT') ? Date.parse(header) : Number.NaN;
  return Number.isNaN(atMs) ? undefined : Math.max(0, atMs - nowMs);
}
