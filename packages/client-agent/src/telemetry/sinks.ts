import type { Writable } from 'node:stream';
import { type Clock, type Logger, parseHostPort } from '@lictor/base';
import type { RuntimeConfig } from '@lictor/config/internal';
import { dogstatsdDialect, Link, type MetricsSink, openTcp, openUdp, PLAIN_DIALECT, StatsdSink } from '@lictor/telemetry';
import { OtlpSink } from './otlp.ts';
import { openUnixDatagrams } from './unix-datagrams.ts';

const UNIX = 'unix://';

/** Opens all configured sinks as one; undefined when there is none. */
export function openSinks(config: RuntimeConfig, hostname: string, clock: Clock, logger: Logger): MetricsSink | undefined {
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
    const url = new URL(otlp.endpoint.reveal());
    url.pathname = url.pathname.replace(/(?:\/v1\/metrics|\/)?$/, '/v1/metrics');
    const headers = Object.fromEntries(Object.entries(otlp.headers).map(([name, value]) => [name.toLowerCase(), value.reveal()]));
    const resource = {
      'service.name': 'lictor',
      'service.instance.id': `${config.nodeName}.${config.datacenter}`,
      'host.name': hostname,
      'consul.datacenter': config.datacenter,
    };
    sinks.push(new OtlpSink({ collector: { url, headers }, intervalMs: otlp.intervalMs, resource }, clock, logger.named('otlp')));
  }
  return sinks.length === 0 ? undefined : combineSinks(sinks);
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
