/** Labels of a metric. Values must come from a limited set, never from text that a peer sends. */
export type MetricLabels = Readonly<Record<string, string>>;

/** The port for metrics, with the model of go-metrics. Names are Consul's, without the prefix `consul`: `raft.apply`, `api.http`. */
export interface Metrics {
  setGauge(name: string, value: number, labels?: MetricLabels): void;
  incrCounter(name: string, value?: number, labels?: MetricLabels): void;
  /** Durations are samples in milliseconds. */
  addSample(name: string, value: number, labels?: MetricLabels): void;
  /** Whether the metric is kept. A metric that is costly to measure is measured only after a `true`. */
  isEnabled?(name: string): boolean;
}

const nothing = (): void => undefined;

/** Discards all metrics. */
export const silentMetrics: Metrics = { setGauge: nothing, incrCounter: nothing, addSample: nothing };
