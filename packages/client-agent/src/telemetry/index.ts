export { ApiAuditLog } from './audit-log.ts';
export { formatInterval } from './interval.ts';
export { LogFileNames } from './log-file-names.ts';
export { LogHub } from './log-hub.ts';
export { createLogHub, createStreamWriter } from './log-output.ts';
export { MetricsRegistry } from './registry.ts';
export { type AgentMetrics, startMetrics } from './runtime.ts';
export { openStatsdSink } from './sinks/open.ts';
export type { MetricsSink } from './sinks/sink.ts';
