import { maxRequestHeaderBytes } from '../config/header-limit.ts';
import type { UpstreamConfig } from '../config/types.ts';
import { ListenerStats } from '../observe/listener-stats.ts';
import type { ListenerUpstream } from '../observe/stream-metrics.ts';
import type { UpstreamContext } from '../upstream/relay-upstream.ts';
import type { ServiceContext } from './service-context.ts';

type NamedUpstream = Pick<UpstreamConfig, 'destinationType' | 'service' | 'datacenter' | 'peer'>;

export function upstreamContextOf(context: ServiceContext, upstream: NamedUpstream): UpstreamContext {
  const { deps, upstreams, pool, lanes, tunnels, registry, telemetry } = context;
  return {
    transport: upstreams.transport,
    pool,
    lanes,
    tunnels,
    registry,
    stats: upstreamStatsOf(context, upstream),
    clock: deps.clock,
    logger: deps.logger.named('upstream'),
    countStream: () => telemetry.streams.accept(...seriesOf(context, upstream)),
    accessLog: telemetry.enabledAccessLog,
    maxHeaderBytes: () => maxRequestHeaderBytes(context.snapshot?.Inbound.Config),
  };
}

/** Returns the stat prefix and the labels that Consul gives the upstream's listener in Envoy's TCP metrics. */
export function seriesOf(
  { snapshot }: ServiceContext,
  { destinationType, service, datacenter, peer }: NamedUpstream,
): [prefix: string, upstream: ListenerUpstream] {
  const name = destinationType === 'prepared_query' ? `prepared_query_${service}` : service;
  const upstream = { service: name, datacenter: datacenter || (snapshot?.Datacenter ?? ''), peer };
  return [peer === undefined ? 'upstream' : 'upstream_peered', upstream];
}

export function upstreamStatsOf(
  { service: own, upstreamStats }: ServiceContext,
  { destinationType, service }: Pick<NamedUpstream, 'destinationType' | 'service'>,
): ListenerStats {
  // A prepared query and a service may have the same name.
  const key = `${destinationType} ${service}`;
  const stats = upstreamStats.get(key) ?? new ListenerStats(`proxy.${own}.upstream`, { src: own, dst_type: destinationType, dst: service });
  upstreamStats.set(key, stats);
  return stats;
}
