import { Histogram, type Metric, prometheusHeader, prometheusSample, singleMetric } from '@lictor/base/telemetry';

export interface QueueLoad {
  readonly backlog: number;
  /** The number of keys whose last run has failed. */
  readonly failing: number;
}

/** The figures of one part of the controller, which its queues and informers keep current. */
export interface PartMetrics {
  readonly queues: Set<QueueLoad>;
  reconcileFailures: number;
  watchFailures: number;
}

/** The metrics of one replica. Counters go on across its terms as the leader. */
export class ControllerMetrics {
  /** It aborts when the replica's latest term ends. */
  term: AbortSignal | undefined;
  readonly #parts = new Map<string, PartMetrics>();
  readonly #reviews: { readonly labels: { path: string; result: string }; readonly value: Histogram }[] = [];

  part(name: string): PartMetrics {
    const part = this.#parts.get(name) ?? { queues: new Set(), reconcileFailures: 0, watchFailures: 0 };
    this.#parts.set(name, part);
    return part;
  }

  /** Adds the series for the decisions of a webhook. It exists before the first of them, so that an alert sees that one too. */
  addReviews(path: string, result: 'allowed' | 'denied' | 'error'): Histogram {
    const value = new Histogram();
    this.#reviews.push({ labels: { path, result }, value });
    return value;
  }

  /** Returns Prometheus' text format. */
  page(): string {
    const byPart = (name: string, type: Metric['type'], help: string, read: (part: PartMetrics) => number): Metric => ({
      name,
      type,
      help,
      samples: [...this.#parts].map(([part, figures]) => ({ labels: { part }, value: read(figures) })),
    });
    const sumOf = (field: keyof QueueLoad) => (part: PartMetrics) => part.queues.values().reduce((sum, queue) => sum + queue[field], 0);
    const metrics: readonly Metric[] = [
      singleMetric('lictor_controller_leader', 'gauge', 'Whether this replica holds the lease.', Number(this.term?.aborted === false)),
      byPart('lictor_controller_queue_depth', 'gauge', 'Keys that wait, run or have failed.', sumOf('backlog')),
      byPart('lictor_controller_queue_failing', 'gauge', 'Keys whose last run has failed.', sumOf('failing')),
      byPart('lictor_controller_reconcile_failures_total', 'counter', 'Runs that have failed.', (part) => part.reconcileFailures),
      byPart('lictor_controller_watch_failures_total', 'counter', 'Lists and watches that have failed.', (part) => part.watchFailures),
      { name: 'lictor_controller_webhook_duration_ms', type: 'histogram', help: 'The time for a decision.', samples: this.#reviews },
    ];
    return metrics
      .flatMap(({ name, type, help, samples }) => [
        prometheusHeader(name, type, help),
        ...Array.from(samples, (sample) => prometheusSample(name, sample)),
      ])
      .join('');
  }
}
