import { type Metric, singleMetric } from '@lictor/base/telemetry';
import type { ListenerStats, ListenerTotals } from './listener-stats.ts';

interface Family {
  readonly suffix: string;
  readonly type: 'gauge' | 'counter';
  readonly help: string;
  readonly total: keyof ListenerTotals;
}

const FAMILIES: readonly Family[] = [
  { suffix: 'conns', type: 'gauge', help: 'Open streams.', total: 'active' },
  { suffix: 'connections_total', type: 'counter', help: 'Streams since the proxy started.', total: 'connections' },
  { suffix: 'refused_total', type: 'counter', help: 'Streams and peers that were refused.', total: 'refused' },
  { suffix: 'failed_total', type: 'counter', help: 'Streams that could not be connected.', total: 'failed' },
  { suffix: 'protocol_errors_total', type: 'counter', help: 'Tunnels that were closed for broken framing.', total: 'protocolErrors' },
  { suffix: 'rx_bytes_total', type: 'counter', help: 'Bytes received from connecting clients.', total: 'rxBytes' },
  { suffix: 'tx_bytes_total', type: 'counter', help: 'Bytes sent to connecting clients.', total: 'txBytes' },
];

/** The parts of a proxy's state from which its connection metrics are read. */
export interface MeasuredService {
  readonly service: string;
  readonly inboundStats: ListenerStats;
  /** The counters of the upstream listeners, by destination. */
  readonly upstreamStats: ReadonlyMap<string, ListenerStats>;
  readonly pool: { readonly idleCount: number; readonly reusedCount: number };
  readonly lanes: { readonly openCount: number };
  readonly credentials: { readonly current: { readonly notAfterMs: number } | undefined };
}

/** The metrics of TCP streams, tunnels and the certificate. */
export function* connectionMetrics(service: MeasuredService, nowMs: number): Generator<Metric> {
  const { inboundStats, upstreamStats, pool, lanes, credentials } = service;
  yield* sideMetrics('inbound', [inboundStats]);
  yield* sideMetrics('upstream', [...upstreamStats.values()]);
  yield singleMetric('lictor_proxy_idle_tunnels', 'gauge', 'Kept connections to other sidecars.', pool.idleCount);
  yield singleMetric('lictor_proxy_reused_tunnels_total', 'counter', 'Streams that needed no handshake.', pool.reusedCount);
  yield singleMetric('lictor_proxy_lanes', 'gauge', 'Connections that the busy streams to one sidecar share.', lanes.openCount);
  if (credentials.current === undefined) return;
  const seconds = Math.round((credentials.current.notAfterMs - nowMs) / 1000);
  yield singleMetric('lictor_proxy_leaf_expiry_seconds', 'gauge', 'Time until the certificate runs out.', seconds);
}

function sideMetrics(side: string, all: readonly ListenerStats[]): Metric[] {
  const rows = all.map((stats) => ({ labels: stats.labels, totals: stats.totals() }));
  return FAMILIES.map(({ suffix, type, help, total }) => ({
    name: `lictor_proxy_${side}_${suffix}`,
    type,
    help,
    samples: rows.map(({ labels, totals }) => ({ labels, value: totals[total] })),
  }));
}
