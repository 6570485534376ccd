import { availableParallelism, hostname } from 'node:os';
import { monitorEventLoopDelay, PerformanceObserver } from 'node:perf_hooks';
import { type Clock, doneWithin, isShortage, type Logger, type Metrics, silentLogger, type Timer } from '@lictor/base';
import type { RuntimeConfig } from '@lictor/config/internal';
import { API_VERSION } from '@lictor/protocol/internal';
import { MetricsRegistry } from '@lictor/telemetry';
import { listKnownMetrics } from './catalog.ts';
import { HostMetrics } from './host.ts';
import { openSinks } from './sinks.ts';

const REPORT_MS = 10_000;
const FLUSH_TIMEOUT_MS = 2_000;
const NS_PER_MS = 1e6;
const VERSION_LABELS = { version: API_VERSION, pre_release: '' };

/** Measures the process: memory, CPU time, the pauses of the garbage collector and the delay of the event loop. */
export class RuntimeMetrics {
  readonly #metrics: Metrics;
  readonly #clock: Clock;
  readonly #delay: ReturnType<typeof monitorEventLoopDelay>;
  #timer: Timer | undefined;
  #lastCpu = process.cpuUsage();
  #gcPauseMs = 0;
  readonly #collections = new PerformanceObserver((list) => {
    for (const { duration } of list.getEntries()) this.#gcPauseMs += duration;
  });

  constructor(metrics: Metrics, clock: Clock) {
    this.#metrics = metrics;
    this.#clock = clock;
    this.#delay = monitorEventLoopDelay({ resolution: 10 });
  }

  start(): void {
    this.#delay.enable();
    this.#collections.observe({ type: 'gc' });
    this.#report();
  }

  stop(): void {
    this.#timer?.cancel();
    this.#delay.disable();
    this.#collections.disconnect();
  }

  #report(): void {
    this.#timer = this.#clock.setTimer(REPORT_MS, () => this.#report());
    this.#reportMemory();
    this.#metrics.setGauge('version', 1, VERSION_LABELS);
    this.#metrics.setGauge('runtime.total_gc_pause_ns', Math.round(this.#gcPauseMs * NS_PER_MS));
    const cpu = process.cpuUsage(this.#lastCpu);
    this.#lastCpu = process.cpuUsage();
    const usedMs = (cpu.user + cpu.system) / 1_000;
    this.#metrics.setGauge('runtime.cpu_percentage', (usedMs / REPORT_MS / availableParallelism()) * 100);
    if (this.#delay.count > 0) {
      this.#metrics.setGauge('runtime.event_loop_delay.p50', this.#delay.percentile(50) / NS_PER_MS);
      this.#metrics.setGauge('runtime.event_loop_delay.p99', this.#delay.percentile(99) / NS_PER_MS);
      this.#metrics.setGauge('runtime.event_loop_delay.max', this.#delay.max / NS_PER_MS);
    }
    this.#delay.reset();
  }

  /** Node opens a file for these figures, so they keep their last values at the limit of open files. */
  #reportMemory(): void {
    try {
      const { rss, heapUsed, heapTotal, external } = process.memoryUsage();
      this.#metrics.setGauge('runtime.alloc_bytes', heapUsed);
      this.#metrics.setGauge('runtime.sys_bytes', heapTotal);
      this.#metrics.setGauge('runtime.external_bytes', external);
      this.#metrics.setGauge('runtime.resident_bytes', rss);
    } catch (error) {
      if (!isShortage(error)) throw error;
    }
  }
}

export interface AgentMetrics {
  readonly registry: MetricsRegistry;
  /** Stops measuring, and flushes the sinks for at most 2 s. */
  stop(): Promise<void>;
}

/** Starts the configured registry and its sinks, which take their credentials from `currentConfig`. */
export function startMetrics(
  config: RuntimeConfig,
  clock: Clock,
  logger: Logger = silentLogger,
  currentConfig = () => config,
): AgentMetrics {
  const { telemetry } = config;
  const sinks = openSinks(currentConfig, hostname(), clock, logger);
  const registry = new MetricsRegistry({
    prefix: telemetry.metricsPrefix,
    hostname: hostname(),
    disableHostname: telemetry.disableHostname,
    prefixFilter: telemetry.prefixFilter,
    filterDefault: telemetry.filterDefault,
    prometheusRetentionMs: telemetry.prometheusRetentionMs,
    known: listKnownMetrics(config.server, config.server && config.gossip.wan !== null ? ['lan', 'wan'] : ['lan']),
    clock,
    ...(sinks === undefined ? {} : { forward: sinks }),
  });
  registry.start();
  const runtime = new RuntimeMetrics(registry, clock);
  runtime.start();
  const host = telemetry.hasHostMetrics ? new HostMetrics(config.dataDir, { clock, logger, metrics: registry }) : undefined;
  void host?.start();
  return {
    registry,
    stop: async () => {
      host?.stop();
      runtime.stop();
      registry.stop();
      if (sinks === undefined) return;
      await doneWithin(clock, FLUSH_TIMEOUT_MS, sinks.flush());
      sinks.close();
    },
  };
}
