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

/**
 * The counters of one listener, under the metric names of Consul's built-in proxy. Relays count bytes in plain fields, and `flush` passes
 * the sums to the metrics, so that no packet waits for a metrics call.
 */
export class ListenerStats {
  readonly name: string;
  readonly labels: MetricLabels;
  readonly #open = new Set<RelayCounters>();
  #connections = 0;
  #refused = 0;
  #failed = 0;
  #protocolErrors = 0;
  #closedRx = 0;
  #closedTx = 0;
  #flushedRx = 0;
  #flushedTx = 0;

  /** @param name The metrics' prefix, such as `proxy.web.inbound` in `proxy.web.inbound.conns` */
  constructor(name: string, labels: MetricLabels) {
    this.name = name;
    this.labels = labels;
  }

  opened(counters: RelayCounters): void {
    this.#connections++;
    this.#open.add(counters);
  }

  closed(counters: RelayCounters, lastCounts = counters): void {
    if (!this.#open.delete(counters)) return;
    this.#closedRx += lastCounts.forward;
    this.#closedTx += lastCounts.backward;
  }

  refused(): void {
    this.#refused++;
  }

  failed(): void {
    this.#failed++;
  }

  /** Counts a peer that violated the tunnel's framing. */
  protocolError(): void {
    this.#protocolErrors++;
  }

  totals(): ListenerTotals {
    let rxBytes = this.#closedRx;
    let txBytes = this.#closedTx;
    for (const counters of this.#open) {
      rxBytes += counters.forward;
      txBytes += counters.backward;
    }
    return {
      connections: this.#connections,
      active: this.#open.size,
      rxBytes,
      txBytes,
      refused: this.#refused,
      failed: this.#failed,
      protocolErrors: this.#protocolErrors,
    };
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
