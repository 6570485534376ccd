import type { Clock, Logger, Random, Timer } from '@lictor/base';
import { encodeMetrics, encodeTraces, type Metric, OtlpClient, type Producer } from '@lictor/base/telemetry';
import { tlsOptionsForUrl } from '@lictor/pki/internal';
import type { HeaderList } from '@lictor/traffic/internal';
import type { OtlpSettings } from './otlp-settings.ts';
import { SpanExporter } from './span-exporter.ts';
import { type SpanContext, startSpan } from './trace-context.ts';

interface OtlpDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

/** Exports traces and metrics over OTLP/HTTP to the configured collectors. */
export class OtlpExport {
  readonly spans: SpanExporter;
  readonly #deps: OtlpDeps;
  readonly #collect: () => Promise<Iterable<Metric>>;
  readonly #abort = new AbortController();
  readonly #metricsClient: OtlpClient;
  readonly #startedMs: number;
  readonly #instanceId: string;
  #settings: OtlpSettings | undefined;
  #producer: Producer = { scope: 'lictor-proxy', resource: {} };
  #timer: Timer | undefined;
  #exporting: Promise<void> | undefined;

  constructor(deps: OtlpDeps, instanceId: string, collect: () => Promise<Iterable<Metric>>) {
    const { clock, logger } = deps;
    this.#deps = deps;
    this.#collect = collect;
    this.#startedMs = clock.now();
    this.#instanceId = instanceId;
    this.#metricsClient = new OtlpClient(clock, logger.named('metrics'), this.#abort.signal, tlsOptionsForUrl);
    const tracesClient = new OtlpClient(clock, logger.named('traces'), this.#abort.signal, tlsOptionsForUrl);
    this.spans = new SpanExporter(clock, async (spans) => {
      const collector = this.#settings?.traces;
      return collector !== undefined && tracesClient.post(collector, encodeTraces(this.#producer, spans));
    });
  }

  configure(service: string, settings: OtlpSettings): void {
    const formerIntervalMs = this.#intervalMs;
    this.#settings = settings;
    const resource = { 'service.name': service, 'service.instance.id': this.#instanceId, ...settings.resource };
    this.#producer = { ...this.#producer, resource };
    if (this.#intervalMs !== formerIntervalMs) this.#scheduleMetrics();
  }

  /** Starts a span for a request and updates its `traceparent`. Without a collector for traces, the headers are left unchanged. */
  startSpan(headers: HeaderList): SpanContext | undefined {
    return this.#settings?.traces === undefined ? undefined : startSpan(headers, this.#settings.sampler, this.#deps.random);
  }

  /** Sends the queued spans and the current metrics. */
  async flush(): Promise<void> {
    await Promise.all([this.spans.flush(), Promise.resolve(this.#exporting).then(() => this.#exportMetrics())]);
  }

  close(): void {
    this.#timer?.cancel();
    this.#abort.abort();
  }

  get #intervalMs(): number | undefined {
    return this.#settings?.metrics === undefined ? undefined : this.#settings.metricsIntervalMs;
  }

  #scheduleMetrics(): void {
    this.#timer?.cancel();
    if (this.#intervalMs === undefined) return;
    this.#timer = this.#deps.clock.setTimer(this.#intervalMs, () => {
      this.#scheduleMetrics();
      this.#exporting ??= this.#exportMetrics().then(() => {
        this.#exporting = undefined;
      });
    });
  }

  /** A failed export is not retried, because the metrics are cumulative and the next export includes the same counts. */
  async #exportMetrics(): Promise<void> {
    const collector = this.#settings?.metrics;
    if (collector === undefined) return;
    for (const body of encodeMetrics(this.#producer, await this.#collect(), this.#startedMs, this.#deps.clock.now())) {
      if (!(await this.#metricsClient.post(collector, body))) return;
    }
  }
}
