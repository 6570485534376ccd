export { LATENCY_BINS, latencyQuantileMs } from './latency.ts';
export { type ReportDelivery, TrafficMeter } from './meter.ts';
export {
  edgeKey,
  instanceIdOf,
  isValidInstance,
  type ReportedInstance,
  authorizeReport,
  tappedInstanceOf,
  validateTrafficReport,
  withInstance,
} from './report.ts';
export { type EdgeTally, isFailedResponse, outcomeOf } from './tally.ts';
export { type CallFacts, Tap } from './tap.ts';
export { tapMarkOf, validateTapQuery } from './tap-filter.ts';
export { MAX_TAP_RATE, TapSender } from './tap-sender.ts';
