import { readFileSync } from 'node:fs';
import type { TlsOptions } from 'node:tls';
import { messageOf, type Timer } from '@lictor/base';
import { type MetricsRegistry, type MetricsSink, openStatsdSink } from '@lictor/telemetry';
import { type BootstrapOptions, statsdServersOf } from '@lictor/xds/internal';
import type { DataplaneDeps } from './deps.ts';
import { readPage } from './pages.ts';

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

  /** Only the first call has an effect. */
  open(options: BootstrapOptions, { clock, logger }: DataplaneDeps, setGauges: () => void): void {
    if (this.#sinks !== undefined) return;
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

/** Joins the metrics of the dataplane, the proxies and the application in one page for Prometheus. */
export class MetricsPage {
  readonly #deps: DataplaneDeps & { readonly metrics: MetricsRegistry };
  readonly #setGauges: () => void;

  constructor(deps: DataplaneDeps & { readonly metrics: MetricsRegistry }, setGauges: () => void) {
    this.#deps = deps;
    this.#setGauges = setGauges;
  }

  async merge(ofProxies: Promise<string>): Promise<string> {
    const others = await Promise.all([ofProxies, this.#readApplication()]);
    this.#setGauges();
    return [this.#deps.metrics.prometheus(), ...others].map((text) => (text ? `${text.trimEnd()}\n` : '')).join('');
  }

  /** A failure of the application does not fail the page, because the proxy's metrics matter most when the application is down. */
  async #readApplication(): Promise<string | undefined> {
    const { settings, logger, metrics } = this.#deps;
    if (settings.telemetryPromServiceMetricsUrl === '') return undefined;
    const text = await readPage(settings.telemetryPromServiceMetricsUrl).catch((error: unknown) => {
      logger.warn("the application's metrics are missing", { error: messageOf(error) });
      return undefined;
    });
    metrics.setGauge('service_metrics_success', Number(text !== undefined));
    return text;
  }
}

/**
 * Returns the TLS options of a port for scrapers, or undefined when it has no TLS. As at Envoy's port, a scraper needs no certificate.
 * @throws Error for a file that cannot be read
 */
export function scrapeTlsOf({ settings }: DataplaneDeps): TlsOptions | undefined {
  const { telemetryPromCertFile: certFile, telemetryPromKeyFile: keyFile } = settings;
  return certFile === '' ? undefined : { cert: readFileSync(certFile), key: readFileSync(keyFile) };
}
