import { doneWithin, type Random } from '@lictor/base';
import { type Metric, singleMetric } from '@lictor/base/telemetry';
import { AuditLog, isHttpLike } from '@lictor/mesh/internal';
import type { ProxySnapshot } from '@lictor/protocol/internal';
import type { HttpLayer } from '@lictor/traffic/internal';
import { type AccessLog, recordOfExchange } from './access-log.ts';
import { CentralAccessLog, type CentralAccessLogDeps } from './central-access-log.ts';
import { connectionMetrics, type MeasuredService } from './connection-metrics.ts';
import { sourceLabels } from './envoy-labels.ts';
import { type Direction, type ExchangeObserver, ObservedExchange } from './observed-exchange.ts';
import { OtlpExport } from './otlp-export.ts';
import { type Environment, parseOtlpSettings } from './otlp-settings.ts';
import { PlaintextCallers } from './plaintext-callers.ts';
import { type ListenerRequests, RequestMetrics } from './request-metrics.ts';
import { StreamMetrics } from './stream-metrics.ts';

/** How long a stopping proxy waits for its last exports and log lines to be written. */
export const FLUSH_TIMEOUT_MS = 2000;

/** The other threads of a proxy, as its main thread sees them. */
export interface WorkerThreads {
  /** Fetches the figures that `addTo` adds. */
  measure(): Promise<void>;
  addTo(metrics: Iterable<Metric>): Iterable<Metric>;
}

/** What a worker thread leaves to the main thread, which also exports the metrics of all. */
export interface MainThread {
  readonly instanceId: string;
  readonly auditLog: AuditLog;
  recordPlaintextCaller(host: string): void;
}

/** A proxy with one thread has neither of these. */
export interface ThreadDeps {
  readonly workerThreads?: WorkerThreads | undefined;
  readonly mainThread?: MainThread | undefined;
}

export interface TelemetryDeps extends CentralAccessLogDeps, ThreadDeps {
  readonly random: Random;
  readonly accessLog?: AccessLog;
}

export type TelemetrySnapshot = Pick<ProxySnapshot, 'Service' | 'Datacenter' | 'ProxyDefaults' | 'Upstreams' | 'Gateway'> & {
  readonly Inbound: Pick<ProxySnapshot['Inbound'], 'Config'> & { readonly Protocol?: string };
};

/** The metrics, traces and access logs of one proxy. */
export class Telemetry {
  readonly plaintextCallers = new PlaintextCallers();
  readonly streams = new StreamMetrics();
  readonly auditLog: AuditLog;
  /** Distinguishes this process's cumulative metrics from those of the service's other proxies. */
  readonly instanceId: string;
  readonly #deps: TelemetryDeps;
  readonly #environment: Environment;
  readonly #requests = new RequestMetrics();
  readonly #centralLog: CentralAccessLog;
  readonly #otlp: OtlpExport;
  #measured: MeasuredService | undefined;
  #snapshot: TelemetrySnapshot | undefined;
  #updatedMs = 0;
  /** The warnings about the current settings, remembered so that an unrelated change does not log them again. */
  #problems: ReadonlySet<string> = new Set();

  constructor(deps: TelemetryDeps, options: { readonly environment?: Environment }) {
    this.#deps = deps;
    this.instanceId = deps.mainThread?.instanceId ?? Buffer.from(deps.random.bytes(16)).toString('hex');
    this.auditLog = deps.mainThread?.auditLog ?? new AuditLog(deps.logger.named('connect'), deps.clock);
    this.#environment = options.environment ?? {};
    this.#centralLog = new CentralAccessLog({ ...deps, environment: this.#environment });
    this.#otlp = new OtlpExport(deps, this.instanceId, () => this.measure().then(() => this.metrics()));
  }

  /** Milliseconds since the agent last sent a snapshot, or null before the first one. */
  get snapshotAgeMs(): number | null {
    return this.#snapshot === undefined ? null : Math.round(this.#deps.clock.monotonic() - this.#updatedMs);
  }

  /** Starts to report the service's connection metrics, and starts any export that the environment configures. Neither needs a snapshot. */
  start(measured: MeasuredService): void {
    this.#measured = measured;
    this.#configure(measured.service);
  }

  update(snapshot: TelemetrySnapshot): void {
    const before = this.#snapshot;
    this.#snapshot = snapshot;
    this.#updatedMs = this.#deps.clock.monotonic();
    // As in Envoy, the public listener's series exist before its first request.
    if (isHttpLike(snapshot.Inbound.Protocol ?? 'tcp')) this.#listener('inbound', snapshot.Service);
    else if (snapshot.Gateway === undefined) this.streams.declare('public_listener');
    if (snapshot.Inbound !== before?.Inbound || snapshot.ProxyDefaults !== before.ProxyDefaults) this.#configure(snapshot.Service);
  }

  /**
   * Returns the outermost layer of an HTTP listener, which records metrics, traces and the access log by the current settings.
   * @param name The upstream's ID in the snapshot, or a service's name
   */
  layer(direction: Direction, name: string): HttpLayer {
    // The counters are created at the first request, because their labels come from a snapshot that may not have arrived yet.
    let counters: ListenerRequests | undefined;
    return this.#layer(() => (counters ??= this.#listener(direction, name)), { direction });
  }

  /** The outermost layer of an exposed path, with Envoy's names for its listener and its cluster. */
  exposedLayer(statPrefix: string, localCluster: string): HttpLayer {
    const counters = this.#requests.exposedListener(statPrefix);
    return this.#layer(() => counters, { direction: 'inbound', localCluster });
  }

  /** Returns the access log for TCP streams, or undefined while none is configured, so that streams can skip building a record. */
  readonly enabledAccessLog = (): AccessLog | undefined =>
    this.#deps.accessLog !== undefined || this.#centralLog.isEnabled ? this.accessLog : undefined;

  /** Logs a TCP stream. */
  readonly accessLog: AccessLog = (record) => {
    this.#deps.accessLog?.(record);
    this.#centralLog.write(record);
  };

  recordPlaintextCaller(host: string): void {
    const { mainThread, clock } = this.#deps;
    if (mainThread === undefined) this.plaintextCallers.add(host, clock.now());
    else mainThread.recordPlaintextCaller(host);
  }

  /** Brings the figures of the worker threads up to date. */
  async measure(): Promise<void> {
    await this.#deps.workerThreads?.measure();
  }

  /** The sums of all threads, with the figures that the workers had at the last `measure`. */
  *metrics(): Generator<Metric> {
    yield* this.#deps.workerThreads?.addTo(this.#ownMetrics()) ?? this.#ownMetrics();
  }

  *#ownMetrics(): Generator<Metric> {
    if (this.#measured !== undefined) yield* connectionMetrics(this.#measured, this.#deps.clock.now());
    const source = sourceLabels(this.#snapshot?.Service ?? this.#measured?.service ?? '', this.#snapshot?.Datacenter ?? '');
    if (this.#snapshot !== undefined) yield* this.#requests.collect(source);
    yield* this.streams.collect(source);
    yield singleMetric('lictor_proxy_plaintext_connections_total', 'counter', 'Connections without TLS.', this.plaintextCallers.total);
    yield singleMetric('lictor_proxy_audited_calls_total', 'counter', 'Calls that only audit mode has let pass.', this.auditLog.total);
    yield singleMetric('lictor_proxy_dropped_spans_total', 'counter', 'Spans that no collector has taken.', this.#otlp.spans.dropped);
  }

  /** Flushes the queued spans, the metrics and the log lines, waiting at most `FLUSH_TIMEOUT_MS`. */
  async stop(): Promise<void> {
    await doneWithin(this.#deps.clock, FLUSH_TIMEOUT_MS, Promise.all([this.#otlp.flush(), this.#centralLog.close()]));
    this.#otlp.close();
  }

  #configure(service: string): void {
    const problems = new Set<string>();
    const warn = (problem: string): void => void problems.add(problem);
    const otlp = parseOtlpSettings(this.#environment, this.#snapshot?.Inbound.Config ?? {}, warn);
    this.#otlp.configure(service, this.#deps.mainThread === undefined ? otlp : { ...otlp, metrics: undefined });
    this.#centralLog.configure(this.#snapshot?.ProxyDefaults ?? null, warn);
    for (const problem of problems) if (!this.#problems.has(problem)) this.#deps.logger.warn(problem);
    this.#problems = problems;
  }

  #layer(listener: () => ListenerRequests, place: Pick<ExchangeObserver, 'direction' | 'localCluster'>): HttpLayer {
    const observer: ExchangeObserver = { ...place, clock: this.#deps.clock, ended: (exchange) => this.#ended(listener(), exchange) };
    return (next) => (request, response) => {
      listener().active++;
      return new ObservedExchange(request, response, observer, this.#otlp.startSpan(request.headers)).sendTo(next);
    };
  }

  #listener(direction: Direction, name: string): ListenerRequests {
    const chain = this.#snapshot?.Upstreams[name]?.Chain;
    return this.#requests.listener(direction, chain?.ServiceName ?? name, chain?.Datacenter ?? this.#snapshot?.Datacenter ?? '');
  }

  #ended(listener: ListenerRequests, exchange: ObservedExchange): void {
    const { accessLog, clock } = this.#deps;
    this.#requests.ended(listener, exchange);
    if (exchange.span !== undefined) this.#otlp.spans.add(exchange);
    if (accessLog === undefined && !this.#centralLog.isEnabled) return;
    const record = recordOfExchange(exchange, clock.now());
    accessLog?.(record);
    this.#centralLog.write(record, exchange);
  }
}
