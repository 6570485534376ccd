import { once } from 'node:events';
import { LictorError, Secret } from '@lictor/protocol/internal';
import { LogHub, MetricsRegistry } from '@lictor/telemetry';
import type { BootstrapOptions } from '@lictor/xds/internal';
import type { DataplaneDeps, Proxies } from './deps.ts';
import { startDnsProxy } from './dns.ts';
import type { DataplaneHost, EnvoyLauncher } from './host.ts';
import { serveHooks, serveProbes } from './lifecycle.ts';
import { MetricsPage, StatsdForward } from './metrics.ts';
import { ProxySet } from './proxy-set.ts';
import { channelSecurity } from './server-client.ts';
import { ServerLink } from './server-link.ts';
import { type DataplaneSettings, isLocalXdsAddress, selectsByMeta } from './settings.ts';

interface Dataplane extends DataplaneDeps {
  readonly metrics: MetricsRegistry;
  readonly statsd: StatsdForward;
  /** The functions that stop the parts. They are called in reverse order. */
  readonly stops: (() => void | Promise<void>)[];
}

interface EnvoyProgram {
  readonly launcher: EnvoyLauncher;
  readonly binary: string;
}

/**
 * Runs a dataplane until the host's signal aborts, its shutdown path is requested, or Envoy ends.
 * @returns Envoy's exit status when Envoy has ended by itself, and otherwise 0
 * @throws Error when a file, a port or Envoy cannot be used
 */
export async function runDataplane(settings: DataplaneSettings, host: DataplaneHost): Promise<number> {
  const dataplane = createDataplane({ ...settings, staticToken: parseToken(settings) }, host);
  try {
    return await run(dataplane, host);
  } finally {
    for (const stop of dataplane.stops.reverse()) await stop();
  }
}

/** A token from a Kubernetes Secret often ends with a line break. grpc-js would refuse it with an error that quotes the token. */
function parseToken({ staticToken, credentialType }: DataplaneSettings): Secret {
  const token = staticToken.reveal().trim();
  if (credentialType === 'static' && /[^ -~]/.test(token)) {
    throw new LictorError('invalid-argument', 'the static token contains a character that is not printable ASCII');
  }
  return new Secret(token);
}

function createDataplane(settings: DataplaneSettings, { clock, random, stderr }: DataplaneHost): Dataplane {
  const logs = new LogHub({
    level: settings.logLevel,
    json: settings.logJson,
    clock,
    writers: [{ write: (line) => stderr.write(line), flush: () => undefined }],
  });
  const statsd = new StatsdForward();
  const metrics = new MetricsRegistry({
    prefix: 'consul_dataplane',
    hostname: '',
    disableHostname: true,
    prefixFilter: [],
    filterDefault: true,
    prometheusRetentionMs: settings.telemetryPromRetentionMs,
    forward: statsd,
    clock,
  });
  metrics.start();
  return {
    settings,
    clock,
    random,
    metrics,
    statsd,
    logger: logs.logger('dataplane'),
    stops: [() => metrics.stop(), () => statsd.close()],
  };
}

async function run(dataplane: Dataplane, host: DataplaneHost): Promise<number> {
  const { settings, clock, stops } = dataplane;
  // Reading the TLS files here makes an unusable one end the dataplane. Later such a file would only cause endless retries.
  channelSecurity('', settings, clock);
  const program = settings.mode === 'sidecar' && settings.proxy === 'envoy' ? findEnvoy(settings, host) : undefined;
  const link = new ServerLink(dataplane);
  void link.run();
  stops.push(() => link.stop());
  if (settings.consulDnsBindPort >= 0) {
    const dns = await startDnsProxy(dataplane, link);
    stops.push(() => dns.stop());
  }
  let proxies: Proxies | undefined;
  const isReady = async (): Promise<boolean> =>
    settings.mode === 'sidecar' ? (await proxies?.isReady()) === true : link.latest !== undefined;
  stops.push(await serveProbes(dataplane, isReady));
  const requested = new AbortController();
  if (settings.mode === 'sidecar') {
    stops.push(await serveHooks(dataplane, isReady, () => requested.abort()));
    proxies = await (program === undefined ? startBuiltin(dataplane, link, host) : startEnvoys(program, dataplane, link, host));
    stops.push(proxies.shutDown.bind(proxies));
  }
  const stopping = aborted(AbortSignal.any([host.signal, requested.signal]));
  return (await Promise.race([stopping, proxies?.ended ?? stopping])) ?? 0;
}

function findEnvoy(settings: DataplaneSettings, { envoy: launcher }: DataplaneHost): EnvoyProgram {
  if (launcher === undefined) throw new LictorError('invalid-argument', 'the mode sidecar needs a host that can start Envoy');
  if (!isLocalXdsAddress(settings.xdsBindAddr)) {
    throw new LictorError('invalid-argument', 'xdsBindAddr must be a loopback address or unix:///path, because xDS carries private keys');
  }
  return { launcher, binary: launcher.find(settings.envoyExecutablePath) };
}

// Each kind of proxy is loaded on demand, because the start of a pod waits for it.

async function startBuiltin(dataplane: Dataplane, link: ServerLink, host: DataplaneHost): Promise<Proxies> {
  const { metrics } = dataplane;
  const proxySet = followProxies(dataplane, link);
  const { startBuiltinProxies } = await import('./builtin-proxies.ts');
  const metricsPage = new MetricsPage(dataplane, () => metrics.setGauge('connected', Number(link.current !== undefined)));
  return startBuiltinProxies({ ...dataplane, link, proxySet, metricsPage }, host);
}

async function startEnvoys(program: EnvoyProgram, dataplane: Dataplane, link: ServerLink, host: DataplaneHost): Promise<Proxies> {
  const { settings, metrics, statsd, stops } = dataplane;
  const proxySet = selectsByMeta(settings) ? followProxies(dataplane, link) : undefined;
  const [{ EnvoyProxies }, { startXdsRelay }] = await Promise.all([import('./envoy-proxies.ts'), import('./relays.ts')]);
  const relay = await startXdsRelay(settings, link);
  stops.push(() => relay.stop());
  const setGauges = (): void => {
    metrics.setGauge('connected', Number(link.current !== undefined));
    metrics.setGauge('envoy_connected', Number(relay.isEnvoyConnected()));
  };
  const metricsPage = new MetricsPage(dataplane, setGauges);
  const onBootstrap = (options: BootstrapOptions): void => statsd.open(options, dataplane, setGauges);
  return new EnvoyProxies({ ...dataplane, ...program, link, relay, proxySet, metricsPage, onBootstrap }, host);
}

function followProxies(dataplane: Dataplane, link: ServerLink): ProxySet {
  const proxySet = new ProxySet(dataplane, link);
  void proxySet.run();
  dataplane.stops.push(() => proxySet.stop());
  return proxySet;
}

async function aborted(signal: AbortSignal): Promise<undefined> {
  if (!signal.aborted) await once(signal, 'abort');
}
