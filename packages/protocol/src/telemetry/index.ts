/** What agents and proxies share to count totals and to export them by OTLP. */
export { BUCKET_BOUNDS_MS, Histogram, type Metric, type Sample, singleMetric } from './metric.ts';
export { type Collector, EXPORT_TIMEOUT_MS, OtlpClient } from './otlp-client.ts';
export { type Attributes, encodeAttributes, encodeMetrics, encodeTime, encodeTraces, type Producer } from './otlp-json.ts';
