import { once } from 'node:events';
import { LogHub } from '@lictor/client-agent';
import { MetricsRegistry } from '@lictor/client-agent/internal';
import { LictorError } from '@lictor/protocol';
import { buildBootstrap } from '@lictor/xds';
import { awaitStartup, envoyOptions, fetchBootstrapOptions, shutDownEnvoy } from './envoy.ts';
import type { DataplaneHost, EnvoyLauncher } from './host.ts';
import { serveMergedMetrics, StatsdForward } from './metrics.ts';
import { servePages } from './pages.ts';
import { startDnsProxy, startXdsRelay } from './relays.ts';
import { channelSecurity } from './server-client.ts';
import { type DataplaneDeps, ServerLink } from './server-link.ts';
import { type DataplaneSettings, isLocalXdsAddress } from './settings.ts';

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
  const dataplane = createDataplane(settings, host);
  try {
    return await run(dataplane, host);
  } finally {
    for (const stop of dataplane.stops.reverse()) await stop();
  }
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
  const program = settings.mode === 'sidecar' ? findEnvoy(settings, host) : undefined;
  const link = new ServerLink(dataplane);
  void link.run();
  stops.push(() => link.stop());
  if (settings.consulDnsBindPort >= 0) {
    const dns = await startDnsProxy(dataplane, link);
    stops.push(() => dns.stop());
  }
  if (program !== undefined) return runEnvoy(program, dataplane, link, host);
  await aborted(host.signal);
  return 0;
}

function findEnvoy(settings: DataplaneSettings, { envoy: launcher }: DataplaneHost): EnvoyProgram {
  if (launcher === undefined) throw new LictorError('invalid-argument', 'the mode sidecar needs a host that can start Envoy');
  if (!isLocalXdsAddress(settings.xdsBindAddr)) {
    throw new LictorError('invalid-argument', 'xdsBindAddr must be a loopback address or unix:///path, because xDS carries private keys');
  }
  return { launcher, binary: launcher.find(settings.envoyExecutablePath) };
}

async function runEnvoy({ launcher, binary }: EnvoyProgram, dataplane: Dataplane, link: ServerLink, host: DataplaneHost): Promise<number> {
  const { settings, metrics, logger, stops } = dataplane;
  const stopping = await serveLifecycle(dataplane, host);
  const relay = await startXdsRelay(settings, link);
  stops.push(() => relay.stop());
  const options = await fetchBootstrapOptions(dataplane, link, stopping);
  if (options === undefined) return 0;
  const setGauges = (): void => {
    metrics.setGauge('connected', Number(link.current !== undefined));
    metrics.setGauge('envoy_connected', Number(relay.isEnvoyConnected()));
  };
  const ownMetrics = (): string => {
    setGauges();
    return metrics.prometheus();
  };
  if (options.config['envoy_prometheus_bind_addr']) stops.push(await serveMergedMetrics(dataplane, ownMetrics));

  const complete = { ...options, xdsAddress: relay.address, environment: host.env };
  const bootstrap = buildBootstrap(complete);
  dataplane.statsd.open(complete, dataplane, setGauges);
  const envoy = await launcher.start({ binary, args: envoyOptions(settings, launcher.args), bootstrap });
  const kill = (): void => envoy.kill('SIGKILL');
  process.once('exit', kill);
  stops.push(() => void process.off('exit', kill));
  const status = await Promise.race([envoy.status, aborted(stopping)]);
  if (status === undefined) await shutDownEnvoy(envoy, dataplane, host);
  else logger.warn('Envoy has ended', { status });
  return status ?? 0;
}

/**
 * Serves the startup and shutdown paths for a container's lifecycle hooks.
 * @returns a signal that aborts when the shutdown path is requested or the host's signal aborts
 */
async function serveLifecycle(dataplane: Dataplane, host: DataplaneHost): Promise<AbortSignal> {
  const { settings, stops } = dataplane;
  const requested = new AbortController();
  const shutDown = async (): Promise<string> => {
    requested.abort();
    return 'shutting down\n';
  };
  const pages = new Map([
    [settings.gracefulStartupPath, () => awaitStartup(dataplane)],
    [settings.gracefulShutdownPath, shutDown],
  ]);
  if (settings.gracefulPort > 0) stops.push(await servePages({ host: settings.gracefulAddr, port: settings.gracefulPort }, pages));
  return AbortSignal.any([host.signal, requested.signal]);
}

async function aborted(signal: AbortSignal): Promise<undefined> {
  if (!signal.aborted) await once(signal, 'abort');
}
