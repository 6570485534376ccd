export { escapeControls, formatLogJson, formatLogText, formatLogTime, jsonFields, type LogRecord } from './hclog.ts';
export { BUCKET_BOUNDS_MS, Histogram, type Metric, type Sample, singleMetric } from './metric.ts';
export { type Collector, EXPORT_TIMEOUT_MS, OtlpClient } from './otlp-client.ts';
export { type Attributes, encodeAttributes, encodeMetrics, encodeTime, encodeTraces, type Producer } from './otlp-json.ts';
export { prometheusHeader, prometheusName, prometheusSample } from './prometheus.ts';
