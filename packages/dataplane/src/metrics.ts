import { messageOf } from '@lictor/base';
import { type MetricsSink, openStatsdSink } from '@lictor/client-agent/internal';
import type { Timer } from '@lictor/protocol';
import type { BootstrapOptions } from '@lictor/xds';
import { statsdServersOf } from '@lictor/xds/internal';
import { callEnvoyAdmin } from './envoy.ts';
import { readPage, servePages } from './pages.ts';
import type { DataplaneDeps } from './server-link.ts';

type Measurement = (sink: MetricsSink) => void;

const MAX_WAITING = 100;
const GAUGES_EVERY_MS = 10_000;

/**
 * Sends the dataplane's metrics to the same StatsD servers as Envoy's. Their addresses come with the bootstrap parameters, so earlier
 * measurements are buffered until `open`.
 */
export class StatsdForward {
  readonly #waiting: Measurement[] = [];
  #sinks: readonly MetricsSink[] | undefined;
  #timer: Timer | undefined;

  readonly gauge: MetricsSink['gauge'] = (...values) => this.#send((sink) => sink.gauge(...values));
  readonly count: MetricsSink['count'] = (...values) => this.#send((sink) => sink.count(...values));
  readonly sample: MetricsSink['sample'] = (...values) => this.#send((sink) => sink.sample(...values));

  open(options: BootstrapOptions, { clock, logger }: DataplaneDeps, setGauges: () => void): void {
    this.#sinks = statsdServersOf(options).flatMap(({ address, tags }) => {
      if ('port' in address) return openStatsdSink(address, tags, clock, logger);
      logger.warn("the dataplane's own metrics cannot go to a Unix socket", { path: address.path });
      return [];
    });
    for (const measurement of this.#waiting.splice(0)) this.#send(measurement);
    const repeat = (): void => {
      setGauges();
      this.#timer = clock.setTimer(GAUGES_EVERY_MS, repeat);
    };
    if (this.#sinks.length > 0) repeat();
  }

  close(): void {
    this.#timer?.cancel();
    for (const sink of this.#sinks ?? []) sink.close();
  }

  #send(measurement: Measurement): void {
    if (this.#sinks !== undefined) this.#sinks.forEach(measurement);
    else if (this.#waiting.length < MAX_WAITING) this.#waiting.push(measurement);
  }
}

/**
 * Serves the metrics of Envoy, the application and the dataplane as one page, to which Envoy's Prometheus listener forwards.
 * @returns the function that stops it
 */
export function serveMergedMetrics({ settings, logger, metrics }: DataplaneDeps, ownMetrics: () => string): Promise<() => void> {
  const url = settings.telemetryPromServiceMetricsUrl;
  // A failure of the application does not fail the page, because Envoy's metrics matter most when the application is down.
  const readApplication = async (): Promise<string | undefined> => {
    const text = await readPage(url).catch((error: unknown) => {
      logger.warn("the application's metrics are missing", { error: messageOf(error) });
      return undefined;
    });
    metrics.setGauge('service_metrics_success', Number(text !== undefined));
    return text;
  };
  const merge = async (): Promise<string> => {
    const others = await Promise.all([callEnvoyAdmin(settings, '/stats/prometheus'), url === '' ? undefined : readApplication()]);
    return [ownMetrics(), ...others].map((text) => (text ? `${text.trimEnd()}\n` : '')).join('');
  };
  return servePages(
    { host: settings.envoyAdminBindAddress, port: settings.telemetryPromMergePort },
    new Map([['/stats/prometheus', merge]]),
  );
}
