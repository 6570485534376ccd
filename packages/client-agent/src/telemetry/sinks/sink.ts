import type { MetricsForward } from '../registry.ts';

/** Pushes measurements to a server. A slow or absent server never delays the agent. */
export interface MetricsSink extends MetricsForward {
  /** Sends the buffered measurements. It never rejects. */
  flush(): Promise<void>;
  close(): void;
}

export function combineSinks(sinks: readonly MetricsSink[]): MetricsSink {
  return {
    gauge: (...measurement) => sinks.forEach((sink) => sink.gauge(...measurement)),
    count: (...measurement) => sinks.forEach((sink) => sink.count(...measurement)),
    sample: (...measurement) => sinks.forEach((sink) => sink.sample(...measurement)),
    flush: async () => void (await Promise.all(sinks.map((sink) => sink.flush()))),
    close: () => sinks.forEach((sink) => sink.close()),
  };
}
