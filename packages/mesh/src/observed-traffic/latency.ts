/**
 * The number of bins in a latency histogram. All reporters use the same bins, so histograms merge by addition. The last bin takes
 * everything from 66 s on.
 */
export const LATENCY_BINS = 40;
const FIRST_BOUND_MS = 0.125;
const BINS_PER_DOUBLING = 2;

export function latencyBin(durationMs: number): number {
  if (durationMs <= FIRST_BOUND_MS) return 0;
  return Math.min(LATENCY_BINS - 1, Math.ceil(BINS_PER_DOUBLING * Math.log2(durationMs / FIRST_BOUND_MS)));
}

/** Estimates a quantile as the middle of its bin, which is at most 19% off. It is undefined for an empty histogram. */
export function latencyQuantileMs(histogram: readonly number[], quantile: number): number | undefined {
  let remaining = quantile * histogram.reduce((sum, count) => sum + count, 0);
  if (remaining === 0) return undefined;
  const bin = histogram.findIndex((count) => (remaining -= count) <= 0);
  return Number((FIRST_BOUND_MS * 2 ** ((bin - 0.5) / BINS_PER_DOUBLING)).toPrecision(3));
}
