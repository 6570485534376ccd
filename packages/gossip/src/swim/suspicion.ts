export interface SuspicionOptions {
  /** The first accuser. */
  readonly from: string;
  /** The number of confirmations that shorten the timeout to its minimum; with 0 it starts there. */
  readonly expected: number;
  readonly minMs: number;
  readonly maxMs: number;
  readonly nowMs: number;
}

/**
 * The time that a suspect has to refute (Lifeguard IV-B). It is long while only one member suspects it, which may be at fault itself, and
 * becomes shorter with each confirmation.
 */
export class Suspicion {
  readonly expected: number;
  readonly #options: SuspicionOptions;
  readonly #confirmedBy: Set<string>;
  #deadlineMs: number;

  constructor(options: SuspicionOptions) {
    this.expected = options.expected;
    this.#options = options;
    this.#confirmedBy = new Set([options.from]);
    this.#deadlineMs = this.#computeDeadline();
  }

  /** The number of accusers after the first. */
  get confirmations(): number {
    return this.#confirmedBy.size - 1;
  }

  get deadlineMs(): number {
    return this.#deadlineMs;
  }

  /** @returns whether the confirmation is new and needed, so that it must be rebroadcast */
  confirm(from: string): boolean {
    if (this.confirmations >= this.expected || this.#confirmedBy.has(from)) return false;
    this.#confirmedBy.add(from);
    this.#deadlineMs = this.#computeDeadline();
    return true;
  }

  #computeDeadline(): number {
    const { nowMs: startedMs, minMs, maxMs } = this.#options;
    return startedMs + timeoutMs(this.confirmations, this.expected, minMs, maxMs);
  }
}

/** Computes max - (max - min) x log(C+1) / log(K+1), but at least min (Lifeguard IV-B). */
export function timeoutMs(confirmations: number, expected: number, minMs: number, maxMs: number): number {
  if (expected < 1) return minMs;
  const share = Math.log(confirmations + 1) / Math.log(expected + 1);
  return Math.max(minMs, maxMs - share * (maxMs - minMs));
}
