export { LATENCY_BINS, latencyQuantileMs } from './latency.ts';
export { type ReportDelivery, TrafficMeter } from './meter.ts';
export { edgeKey, validateTrafficReport } from './report.ts';
export { type EdgeTally, isFailedResponse, outcomeOf } from './tally.ts';
