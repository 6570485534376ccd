/// <reference types="node" preserve="true" />
export { formatInterval } from './interval.ts';
export { Link, openTcp, openUdp } from './links.ts';
export { LogHub, type LogHubOptions, type LogWriter } from './log-hub.ts';
export type { KnownMetric, MetricKind } from './prometheus.ts';
export { MetricsRegistry, type MetricsSink, type RegistryOptions } from './registry.ts';
export { MAX_SERIES, type SeriesId, seriesId, seriesKey } from './series.ts';
export { dogstatsdDialect, openStatsdSink, PLAIN_DIALECT, StatsdSink } from './statsd.ts';
