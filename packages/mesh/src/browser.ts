// What the web UI shares with the rest of Lictor. These files import nothing, so they add little to its bundle.
export { filterText } from './filter/filter-text.ts';
export { describeRule } from './intention/describe-rule.ts';
export { latencyQuantileMs } from './observed-traffic/latency.ts';
