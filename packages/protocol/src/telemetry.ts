export {
  /** @deprecated Only Lictor's own packages need this. */
  type Attributes,
  /** @deprecated Only Lictor's own packages need this. */
  BUCKET_BOUNDS_MS,
  /** @deprecated Only Lictor's own packages need this. */
  type Collector,
  /** @deprecated Only Lictor's own packages need this. */
  EXPORT_TIMEOUT_MS,
  /** @deprecated Only Lictor's own packages need this. */
  encodeAttributes,
  /** @deprecated Only Lictor's own packages need this. */
  encodeMetrics,
  /** @deprecated Only Lictor's own packages need this. */
  encodeTime,
  /** @deprecated Only Lictor's own packages need this. */
  encodeTraces,
  /** @deprecated Only Lictor's own packages need this. */
  Histogram,
  /** @deprecated Only Lictor's own packages need this. */
  type Metric,
  /** @deprecated Only Lictor's own packages need this. */
  OtlpClient,
  /** @deprecated Only Lictor's own packages need this. */
  type Producer,
  /** @deprecated Only Lictor's own packages need this. */
  type Sample,
  /** @deprecated Only Lictor's own packages need this. */
  singleMetric,
} from '@lictor/base/telemetry';
