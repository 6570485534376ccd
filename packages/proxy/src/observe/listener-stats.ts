import type { MetricLabels, Metrics } from '@lictor/base';
import type { RelayCounters } from '@lictor/traffic/internal';

/** Totals since the listener started. `rxBytes` came from the client that connected, `txBytes` went to it. */
export interface ListenerTotals {
  readonly connections: number;
  readonly active: number;
  readonly rxBytes: number;
  readonly txBytes: number;
  readonly refused: number;
  readonly failed: number;
  readonly protocolErrors: number;
}

/** The open streams and the bytes of one series of metrics. The bytes of open streams are read from their relays. */
export class RelayTotals {
  readonly labels: MetricLabels;
  readonly #open = new Set<RelayCounters>();
  readonly #closed: RelayCounters = { forward: 0, backward: 0 };

  constructor(labels: MetricLabels) {
    this.labels = labels;
  }

  get active(): number {
    return this.#open.size;
  }

  bytes(direction: keyof RelayCounters): number {
    return this.#open.values().reduce((sum, counters) => sum + counters[direction], this.#closed[direction]);
  }

  opened(counters: RelayCounters): void {
    this.#open.add(counters);
  }

  closed(counters: RelayCounters, lastCounts = counters): void {
    if (!this.#open.delete(counters)) return;
    this.#closed.forward += lastCounts.forward;
    this.#closed.backward += lastCounts.backward;
  }
}

/**
 * The counters of one listener, under the metric names of Consul's built-in proxy. Relays count bytes in plain fields, and `flush` passes
 * the sums to the metrics, so that no packet waits for a metrics call.
 */
export class ListenerStats extends RelayTotals {
  readonly name: string;
  readonly #counts = { connections: 0, refused: 0, failed: 0, protocolErrors: 0 };
  #flushedRx = 0;
  #flushedTx = 0;

  /** @param name The metrics' prefix, such as `proxy.web.inbound` in `proxy.web.inbound.conns` */
  constructor(name: string, labels: MetricLabels) {
    super(labels);
    this.name = name;
  }

  override opened(counters: RelayCounters): void {
    this.#counts.connections++;
    super.opened(counters);
  }

  refused(): void {
    this.#counts.refused++;
  }

  failed(): void {
    this.#counts.failed++;
  }

  /** Counts a peer that violated the tunnel's framing. */
  protocolError(): void {
    this.#counts.protocolErrors++;
  }

  totals(): ListenerTotals {
    return { ...this.#counts, active: this.active, rxBytes: this.bytes('forward'), txBytes: this.bytes('backward') };
  }

  flush(metrics: Metrics): void {
    const { active, rxBytes, txBytes } = this.totals();
    metrics.setGauge(`${this.name}.conns`, active, this.labels);
    if (rxBytes > this.#flushedRx) metrics.incrCounter(`${this.name}.rx_bytes`, rxBytes - this.#flushedRx, this.labels);
    if (txBytes > this.#flushedTx) metrics.incrCounter(`${this.name}.tx_bytes`, txBytes - this.#flushedTx, this.labels);
    this.#flushedRx = rxBytes;
    this.#flushedTx = txBytes;
  }
}

/** The counters of a connection that is served as HTTP, and so has no relay to count its bytes. */
export function countersOf(socket: { readonly bytesRead: number; readonly bytesWritten: number }): RelayCounters {
  return {
    get forward() {
      return socket.bytesRead;
    },
    get backward() {
      return socket.bytesWritten;
    },
  };
}
