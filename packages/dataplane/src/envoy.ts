import { status } from '@grpc/grpc-js';
import { doneWithin, type HostPort, joinHostPort, messageOf } from '@lictor/base';
import { sleep } from '@lictor/protocol';
import type { BootstrapOptions } from '@lictor/xds';
import type { DataplaneHost, RunningEnvoy } from './host.ts';
import { readPage } from './pages.ts';
import { readCas, statusOf } from './server-client.ts';
import type { DataplaneDeps, ServerLink } from './server-link.ts';
import { type DataplaneSettings, valueOrFile } from './settings.ts';

type ProxyOptions = Omit<BootstrapOptions, 'xdsAddress' | 'environment'>;

const RETRY_MS = 1_000;
const READY_POLL_MS = 50;
const EXIT_TIMEOUT_MS = 10_000;
const JSON_LOG_FORMAT = '{"@timestamp":"%Y-%m-%dT%T.%f%z","@module":"envoy.%n","@level":"%l","@message":"%j"}';

/**
 * Fetches the proxy's bootstrap parameters. It retries until the proxy is in the catalog, because a controller may register it only after
 * its container has started.
 * @returns undefined when the signal aborts first
 */
export async function fetchBootstrapOptions(deps: DataplaneDeps, link: ServerLink, signal: AbortSignal): Promise<ProxyOptions | undefined> {
  const { settings, clock, logger } = deps;
  const local = localOptions(deps);
  const node = settings.proxyNodeId ? { node_id: settings.proxyNodeId } : { node_name: settings.proxyNodeName };
  const request = { ...node, proxy_id: local.proxyId, namespace: settings.proxyNamespace, partition: settings.proxyPartition };
  for (let server = await link.next(signal); server !== undefined; server = await link.next(signal)) {
    try {
      const {
        identity = '',
        datacenter = '',
        node_name,
        config = {},
        access_logs,
      } = await server.call('hashicorp.consul.dataplane.GetEnvoyBootstrapParams', request);
      const adminAccessLogs = access_logs?.map((text) => JSON.parse(text) as object);
      return {
        ...local,
        service: identity,
        datacenter,
        nodeName: node_name,
        adminAccessLogs,
        config: settings.telemetryUseCentralConfig ? config : {},
      };
    } catch (error) {
      if (statusOf(error) === status.INVALID_ARGUMENT) throw error;
      logger.warn("waiting for the proxy's registration", { error: messageOf(error) });
      await sleep(clock, RETRY_MS, signal).catch(() => undefined);
    }
  }
  return undefined;
}

/** Returns Envoy's arguments. The user's own replace those that follow from the settings, because Envoy refuses a repeated option. */
export function envoyOptions(settings: DataplaneSettings, own: readonly string[]): readonly string[] {
  const options = [
    ['--concurrency', String(settings.envoyConcurrency)],
    ['--log-level', settings.logLevel],
    ['--drain-time-s', String(settings.envoyDrainTimeSeconds)],
    ['--drain-strategy', settings.envoyDrainStrategy],
    ['--disable-hot-restart'],
    settings.logJson ? ['--log-format', JSON_LOG_FORMAT] : [],
  ];
  const given = own.map((argument) => (argument === '-l' ? '--log-level' : argument));
  return [...options.filter(([name = '']) => !given.includes(name)).flat(), ...own];
}

export function callEnvoyAdmin(settings: DataplaneSettings, path: string, method?: 'POST'): Promise<string> {
  const { host, port } = adminAddressOf(settings);
  return readPage(`http://${joinHostPort(host, port)}${path}`, method);
}

/** Resolves when Envoy has its configuration, or else after the grace period, so that the application starts in any case. */
export async function awaitStartup({ settings, clock }: DataplaneDeps): Promise<string> {
  const deadlineMs = clock.monotonic() + settings.startupGracePeriodSeconds * 1_000;
  while ((await callEnvoyAdmin(settings, '/ready').catch(() => undefined)) === undefined) {
    if (clock.monotonic() >= deadlineMs) return 'not ready\n';
    await sleep(clock, READY_POLL_MS);
  }
  return 'ready\n';
}

/** Keeps Envoy running for the grace period, so that the application can still call its upstreams, and then ends Envoy. */
export async function shutDownEnvoy(
  envoy: RunningEnvoy,
  { settings, clock, logger }: DataplaneDeps,
  { stdout }: DataplaneHost,
): Promise<void> {
  if (settings.dumpEnvoyConfigOnExit) {
    // The dump is safe to print: Envoy redacts private keys, and has never seen the ACL token.
    await callEnvoyAdmin(settings, '/config_dump?include_eds').then(
      (dump) => stdout.write(`${dump}\n`),
      (error: unknown) => logger.warn('Envoy does not show its configuration', { error: messageOf(error) }),
    );
  }
  if (settings.shutdownDrainListeners) {
    await callEnvoyAdmin(settings, '/drain_listeners?inboundonly&graceful&skip_exit', 'POST').catch((error: unknown) =>
      logger.warn('Envoy does not drain', { error: messageOf(error) }),
    );
  }
  logger.info('shutting down', { grace_period_seconds: settings.shutdownGracePeriodSeconds });
  await doneWithin(clock, settings.shutdownGracePeriodSeconds * 1_000, envoy.status);
  envoy.kill('SIGTERM');
  if (!(await doneWithin(clock, EXIT_TIMEOUT_MS, envoy.status))) envoy.kill('SIGKILL');
}

function localOptions({ settings, clock }: DataplaneDeps): Omit<ProxyOptions, 'service' | 'datacenter' | 'config'> {
  const {
    envoyReadyBindAddress: host,
    envoyReadyBindPort: port,
    telemetryPromCertFile: certFile,
    telemetryPromKeyFile: keyFile,
  } = settings;
  return {
    proxyId: valueOrFile(settings.proxyId, settings.proxyIdPath),
    adminAddress: adminAddressOf(settings),
    readyAddress: port > 0 ? { host: host || '127.0.0.1', port } : undefined,
    prometheus: {
      scrapePath: settings.telemetryPromScrapePath,
      backendPort: settings.telemetryPromMergePort,
      tls: certFile === '' ? undefined : { certFile, keyFile, caPem: readCas(settings.telemetryPromCaCertsPath, clock).join('\n') },
    },
  };
}

function adminAddressOf(settings: DataplaneSettings): HostPort {
  return { host: settings.envoyAdminBindAddress, port: settings.envoyAdminBindPort };
}
