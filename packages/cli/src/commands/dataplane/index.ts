import { once } from 'node:events';
import { LogHub, MetricsRegistry } from '@lictor/client-agent';
import { LICTOR_VERSION, LOG_LEVELS } from '@lictor/protocol';
import { systemClock as clock, systemRandom as random } from '@lictor/protocol/system';
import { buildBootstrap } from '@lictor/xds';
import { CommandFailure, defineCommand, withErrorPrefix } from '../../framework/command.ts';
import { EXIT } from '../../framework/exit-codes.ts';
import { type Io, print } from '../../framework/io.ts';
import { findEnvoyBinary } from '../connect/envoy/binary.ts';
import { startEnvoy } from '../connect/envoy/launch.ts';
import { startDnsProxy } from './dns-proxy.ts';
import { awaitStartup, envoyOptions, fetchBootstrapOptions, shutDownEnvoy } from './envoy.ts';
import { dataplaneFlags, type DataplaneSettings } from './flags.ts';
import { serveMergedMetrics } from './merged-metrics.ts';
import { servePages } from './pages.ts';
import { channelSecurity } from './server-client.ts';
import { type DataplaneDeps, ServerLink } from './server-link.ts';
import { readSettings } from './settings.ts';
import { StatsdForward } from './statsd.ts';
import { startXdsRelay } from './xds-relay.ts';

interface Dataplane extends DataplaneDeps {
  readonly metrics: MetricsRegistry;
  readonly statsd: StatsdForward;
  /** What has to be stopped at the end, last first. */
  readonly stops: (() => void | Promise<void>)[];
}

export const command = defineCommand({
  synopsis: 'Run Envoy without a client agent',
  usage: `
Usage: {program} dataplane [options] [-- ENVOY_OPTIONS]

  Runs Envoy for a proxy or gateway that is registered in the catalog. It finds
  the servers, logs in, and moves to another server when its own fails. The
  flags, the DP_ variables and the file are those of consul-dataplane.

      $ {program} dataplane -addresses servers.internal -grpc-port 8503 \\
          -ca-certs ca.pem -proxy-node-name pods -proxy-id web-1-proxy
`,
  handlesSignals: true,
  outlives: 'any reader',
  flags: dataplaneFlags,
  run: async (invocation) => {
    const { flags, args, io } = invocation;
    if (flags.version) {
      print(io, `Lictor v${LICTOR_VERSION}`);
      return EXIT.ok;
    }
    const dataplane = createDataplane(await readSettings(invocation), io);
    try {
      return await withErrorPrefix('Error running the dataplane', () => run(dataplane, args, io));
    } finally {
      for (const stop of dataplane.stops.reverse()) await stop();
    }
  },
});

function createDataplane(settings: DataplaneSettings, io: Io): Dataplane {
  const level = LOG_LEVELS.find((known) => known === settings['log-level'].toLowerCase());
  if (level === undefined) throw new CommandFailure(`-log-level must be one of ${LOG_LEVELS.join(', ')}`);
  const logs = new LogHub({
    level,
    json: settings['log-json'],
    clock,
    writers: [{ write: (line) => io.stderr.write(line), flush: () => undefined }],
  });
  const statsd = new StatsdForward();
  const metrics = new MetricsRegistry({
    prefix: 'consul_dataplane',
    hostname: '',
    disableHostname: true,
    prefixFilter: [],
    filterDefault: true,
    prometheusRetentionMs: settings['telemetry-prom-retention-time'],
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

async function run(dataplane: Dataplane, args: readonly string[], io: Io): Promise<number> {
  const { settings, stops } = dataplane;
  // Files that cannot be used end the command now. Later they would only make it try again.
  channelSecurity('', settings, clock);
  const binary = settings.mode === 'sidecar' ? findEnvoyBinary(settings['envoy-executable-path'], io) : undefined;
  const link = new ServerLink(dataplane);
  void link.run();
  stops.push(() => link.stop());
  if (settings['consul-dns-bind-port'] >= 0) {
    const dns = await startDnsProxy(dataplane, link);
    stops.push(() => dns.stop());
  }
  if (binary !== undefined) return runEnvoy({ binary, args: envoyOptions(settings, args) }, dataplane, link, io);
  await aborted(io.signal);
  return EXIT.ok;
}

async function runEnvoy(
  program: { readonly binary: string; readonly args: readonly string[] },
  dataplane: Dataplane,
  link: ServerLink,
  io: Io,
): Promise<number> {
  const { settings, metrics, logger, stops } = dataplane;
  const stopping = await serveLifecycle(dataplane, io);
  const relay = await startXdsRelay(settings, link);
  stops.push(() => relay.stop());
  const options = await fetchBootstrapOptions(dataplane, link, stopping);
  if (options === undefined) return EXIT.ok;
  const setGauges = (): void => {
    metrics.setGauge('connected', Number(link.current !== undefined));
    metrics.setGauge('envoy_connected', Number(relay.isEnvoyConnected()));
  };
  const ownMetrics = (): string => {
    setGauges();
    return metrics.prometheus();
  };
  if (options.config['envoy_prometheus_bind_addr']) stops.push(await serveMergedMetrics(dataplane, ownMetrics));

  const complete = { ...options, xdsAddress: relay.address, environment: io.env };
  const bootstrap = buildBootstrap(complete);
  dataplane.statsd.open(complete, dataplane, setGauges);
  // Envoy gets no signals, because it has to outlast the grace period, and no credentials.
  const env = Object.fromEntries(Object.entries(io.env).filter(([name]) => !name.startsWith('DP_CREDENTIAL_')));
  const envoy = await startEnvoy({ ...program, bootstrap }, { ...io, env, onSignal: () => () => undefined });
  const kill = (): void => envoy.kill('SIGKILL');
  process.once('exit', kill);
  stops.push(() => void process.off('exit', kill));
  const status = await Promise.race([envoy.status, aborted(stopping)]);
  if (status === undefined) await shutDownEnvoy(envoy, dataplane, io);
  else logger.warn('Envoy has ended', { status });
  return status ?? EXIT.ok;
}

/** Serves the paths for a container's hooks. @returns a signal for the request to stop, by that path or by a signal of the process */
async function serveLifecycle(dataplane: Dataplane, io: Io): Promise<AbortSignal> {
  const { settings, stops } = dataplane;
  const requested = new AbortController();
  const shutDown = async (): Promise<string> => {
    requested.abort();
    return 'shutting down\n';
  };
  const pages = new Map([
    [settings['graceful-startup-path'], () => awaitStartup(dataplane)],
    [settings['graceful-shutdown-path'], shutDown],
  ]);
  if (settings['graceful-port'] > 0)
    stops.push(await servePages({ host: settings['graceful-addr'], port: settings['graceful-port'] }, pages));
  return AbortSignal.any([io.signal, requested.signal]);
}

async function aborted(signal: AbortSignal): Promise<undefined> {
  if (!signal.aborted) await once(signal, 'abort');
}
