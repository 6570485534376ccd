import type { MetricLabels } from '@lictor/base';
import type { Metric } from '@lictor/base/telemetry';
import type { ClusterName, RelayCounters } from '@lictor/traffic/internal';
import { destinationLabels, serviceLabels } from './envoy-labels.ts';
import { RelayTotals } from './listener-stats.ts';
import { MAX_TALLIES, OTHER } from './request-metrics.ts';

/** The destination of a listener. A service that is imported from a cluster peer is labelled by that peer instead of a datacenter. */
export interface ListenerUpstream {
  readonly service: string;
  readonly datacenter: string;
  readonly peer?: string | undefined;
}

interface Family extends Omit<Metric, 'samples'> {
  readonly read: (tally: StreamTally) => number;
}

const LISTENER_FAMILIES: readonly Family[] = [
  { name: 'envoy_tcp_downstream_cx_total', type: 'counter', help: 'TCP streams.', read: (tally) => tally.total },
  { name: 'envoy_tcp_downstream_cx_no_route', type: 'counter', help: 'Streams without an instance to try.', read: (tally) => tally.failed },
  { name: 'envoy_tcp_downstream_cx_rx_bytes_total', type: 'counter', help: 'Bytes from clients.', read: (tally) => tally.bytes('forward') },
  { name: 'envoy_tcp_downstream_cx_tx_bytes_total', type: 'counter', help: 'Bytes to clients.', read: (tally) => tally.bytes('backward') },
];

const CLUSTER_FAMILIES: readonly Family[] = [
  { name: 'envoy_cluster_upstream_cx_total', type: 'counter', help: 'Attempts to open a TCP stream.', read: (tally) => tally.total },
  { name: 'envoy_cluster_upstream_cx_active', type: 'gauge', help: 'Open TCP streams.', read: (tally) => tally.active },
  { name: 'envoy_cluster_upstream_cx_connect_fail', type: 'counter', help: 'Attempts that failed.', read: (tally) => tally.failed },
  { name: 'envoy_cluster_upstream_cx_rx_bytes_total', type: 'counter', help: 'Bytes received.', read: (tally) => tally.bytes('backward') },
  { name: 'envoy_cluster_upstream_cx_tx_bytes_total', type: 'counter', help: 'Bytes sent.', read: (tally) => tally.bytes('forward') },
];

/** Counts TCP streams under Envoy's names. The counters outlive their listeners, so that they never decrease. */
export class StreamMetrics {
  readonly #listeners = new Map<string, StreamTally>();
  readonly #clusters = new Map<string, StreamTally>();

  /** Creates a listener's series before its first stream, so that they start at zero as in Envoy. */
  declare(prefix: string, upstream?: ListenerUpstream): void {
    this.#listener(prefix, upstream);
  }

  /** Counts a stream that the listener with this `envoy_tcp_prefix` has accepted. */
  accept(prefix: string, upstream?: ListenerUpstream): CountedStream {
    return new CountedStream(this.#listener(prefix, upstream), this.#cluster);
  }

  *collect(source: MetricLabels): Generator<Metric> {
    yield* metricsOf(LISTENER_FAMILIES, [...this.#listeners.values()], source);
    yield* metricsOf(CLUSTER_FAMILIES, [...this.#clusters.values()], source);
  }

  #listener(prefix: string, upstream: ListenerUpstream | undefined): StreamTally {
    const key = upstream === undefined ? prefix : `${prefix}/${upstream.peer ?? upstream.datacenter}/${upstream.service}`;
    return tallyOf(this.#listeners, key, () => ({ envoy_tcp_prefix: prefix, ...(upstream && upstreamLabels(upstream)) }));
  }

  readonly #cluster = (name: ClusterName): StreamTally => {
    if (this.#clusters.size >= MAX_TALLIES && !this.#clusters.has(name.cluster))
      return tallyOf(this.#clusters, OTHER, () => ({ envoy_cluster_name: OTHER }));
    const labels = () => ({ envoy_cluster_name: name.cluster, ...(name.service !== '' && destinationLabels(name)) });
    return tallyOf(this.#clusters, name.cluster, labels);
  };
}

/** Records one stream in the counters of its listener, and in those of each cluster that is dialled for it. */
export class CountedStream {
  readonly #listener: StreamTally;
  readonly #tallyOf: (name: ClusterName) => StreamTally;
  #cluster: StreamTally | undefined;
  #counters: RelayCounters | undefined;

  constructor(listener: StreamTally, clusterTally: (name: ClusterName) => StreamTally) {
    this.#listener = listener;
    this.#tallyOf = clusterTally;
    listener.total++;
  }

  /** Counts an attempt to dial a cluster. An earlier attempt of the same stream is thereby counted as failed. */
  attempt(name: ClusterName): void {
    if (this.#cluster !== undefined) this.#cluster.failed++;
    this.#cluster = this.#tallyOf(name);
    this.#cluster.total++;
  }

  /** Counts the last attempt as failed, or the stream as having no route if there was no attempt. */
  failed(): void {
    (this.#cluster ?? this.#listener).failed++;
  }

  opened(counters: RelayCounters): void {
    this.#counters = counters;
    this.#listener.opened(counters);
    this.#cluster?.opened(counters);
  }

  closed(): void {
    if (this.#counters === undefined) return;
    this.#listener.closed(this.#counters);
    this.#cluster?.closed(this.#counters);
  }
}

/** The totals of the streams that have the same labels. */
class StreamTally extends RelayTotals {
  total = 0;
  failed = 0;
}

function tallyOf(tallies: Map<string, StreamTally>, key: string, labels: () => MetricLabels): StreamTally {
  let tally = tallies.get(key);
  if (tally === undefined) tallies.set(key, (tally = new StreamTally(labels())));
  return tally;
}

function upstreamLabels({ service, datacenter, peer }: ListenerUpstream): MetricLabels {
  if (peer === undefined) return serviceLabels('upstream', service, datacenter);
  return { consul_upstream_service: service, consul_upstream_namespace: 'default', consul_upstream_peer: peer };
}

function* metricsOf(families: readonly Family[], tallies: readonly StreamTally[], source: MetricLabels): Generator<Metric> {
  for (const { read, ...metric } of families) {
    yield { ...metric, samples: tallies.values().map((tally) => ({ labels: { ...source, ...tally.labels }, value: read(tally) })) };
  }
}
