import type { Writable } from 'node:stream';
import { type Clock, type Logger, parseHostPort } from '@lictor/base';
import type { Collector } from '@lictor/base/telemetry';
import type { RuntimeConfig } from '@lictor/config/internal';
import { dogstatsdDialect, Link, type MetricsSink, openTcp, openUdp, PLAIN_DIALECT, StatsdSink } from '@lictor/telemetry';
import { OtlpSink } from './otlp.ts';
import { openUnixDatagrams } from './unix-datagrams.ts';

const UNIX = 'unix://';

/** Opens all configured sinks as one; undefined when there is none. */
export function openSinks(currentConfig: () => RuntimeConfig, hostname: string, clock: Clock, logger: Logger): MetricsSink | undefined {
  const config = currentConfig();
  const { statsdAddress, statsiteAddress, dogstatsdAddress, dogstatsdTags, otlp } = config.telemetry;
  const sinks: MetricsSink[] = [];
  const overNetwork = (address: string, open: typeof openUdp): (() => Writable) | undefined => {
    const { host = '', port } = parseHostPort(address) ?? {};
    return port ? () => open({ host, port }, clock) : undefined;
  };
  const openDogstatsd = dogstatsdAddress.startsWith(UNIX)
    ? () => openUnixDatagrams(dogstatsdAddress.slice(UNIX.length), clock)
    : overNetwork(dogstatsdAddress, openUdp);
  for (const { name, open, dialect } of [
    { name: 'statsd', open: overNetwork(statsdAddress, openUdp), dialect: PLAIN_DIALECT },
    { name: 'statsite', open: overNetwork(statsiteAddress, openTcp), dialect: PLAIN_DIALECT },
    { name: 'dogstatsd', open: openDogstatsd, dialect: dogstatsdDialect(dogstatsdTags) },
  ]) {
    if (open !== undefined) sinks.push(new StatsdSink(new Link(open, clock, logger.named(name)), dialect, clock));
  }
  if (!otlp.endpoint.isEmpty) {
    const collector = (): Collector => collectorOf(currentConfig().telemetry.otlp);
    const resource = {
      'service.name': 'lictor',
      'service.instance.id': `${config.nodeName}.${config.datacenter}`,
      'host.name': hostname,
      'consul.datacenter': config.datacenter,
    };
    sinks.push(new OtlpSink({ collector, intervalMs: otlp.intervalMs, resource }, clock, logger.named('otlp')));
  }
  return sinks.length === 0 ? undefined : combineSinks(sinks);
}

function collectorOf({ endpoint, headers }: RuntimeConfig['telemetry']['otlp']): Collector {
  const url = new URL(endpoint.reveal());
  url.pathname = url.pathname.replace(/(?:\/v1\/metrics|\/)?$/, '/v1/metrics');
  return { url, headers: Object.fromEntries(Object.entries(headers).map(([name, value]) => [name.toLowerCase(), value.reveal()])) };
}

function combineSinks(sinks: readonly MetricsSink[]): MetricsSink {
  return {
    gauge: (...measurement) => sinks.forEach((sink) => sink.gauge(...measurement)),
    count: (...measurement) => sinks.forEach((sink) => sink.count(...measurement)),
    sample: (...measurement) => sinks.forEach((sink) => sink.sample(...measurement)),
    flush: async () => void (await Promise.all(sinks.map((sink) => sink.flush()))),
    close: () => sinks.forEach((sink) => sink.close()),
  };
}
