export { LATENCY_BINS, latencyQuantileMs } from './latency.ts';
export { type ReportDelivery, TrafficMeter } from './meter.ts';
export { edgeKey, instanceIdOf, isValidInstance, type ReportedInstance, validateTrafficReport, withInstance } from './report.ts';
export { type EdgeTally, isFailedResponse, outcomeOf } from './tally.ts';
