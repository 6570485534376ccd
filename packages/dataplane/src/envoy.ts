import { status } from '@grpc/grpc-js';
import { type Clock, doneWithin, type HostPort, joinHostPort, messageOf, sleep } from '@lictor/base';
import type { BootstrapOptions } from '@lictor/xds/internal';
import type { DataplaneDeps } from './deps.ts';
import type { DataplaneHost, RunningEnvoy } from './host.ts';
import { readPage } from './pages.ts';
import { Retries } from './retries.ts';
import { readCas, statusOf } from './server-client.ts';
import type { ServerLink } from './server-link.ts';
import { type DataplaneSettings, selectsByMeta } from './settings.ts';

type ProxyOptions = Omit<BootstrapOptions, 'xdsAddress' | 'environment'>;

const IDLE_POLL_MS = 100;
/** Matches a cluster with an open request or TCP stream. The clusters of xDS and of metrics carry no traffic of the application. */
const BUSY_CLUSTER = /^cluster\.(?!(?:local_agent|self_admin|prometheus_backend)\.).*\.upstream_rq(?:_pending)?_active: [1-9]/m;
const EXIT_TIMEOUT_MS = 10_000;
const JSON_LOG_FORMAT = '{"@timestamp":"%Y-%m-%dT%T.%f%z","@module":"envoy.%n","@level":"%l","@message":"%j"}';

/**
 * Fetches the proxy's bootstrap parameters. It retries until the proxy is in the catalog, because a controller may register it only after
 * its container has started.
 * @returns undefined when the signal aborts first
 */
export async function fetchBootstrapOptions(deps: DataplaneDeps, link: ServerLink, signal: AbortSignal): Promise<ProxyOptions | undefined> {
  const { settings } = deps;
  const retries = new Retries(deps);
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
      retries.warn("waiting for the proxy's registration", error);
      await retries.pause(signal);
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

/**
 * Keeps Envoy running for the grace period, so that the application can still call its upstreams, and then ends Envoy. The Envoy of a pod
 * that is selected by meta is stopped after its application, so it ends as soon as nothing is open.
 */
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
  if (settings.shutdownDrainListeners || selectsByMeta(settings)) {
    await callEnvoyAdmin(settings, '/drain_listeners?inboundonly&graceful&skip_exit', 'POST').catch((error: unknown) =>
      logger.warn('Envoy does not drain', { error: messageOf(error) }),
    );
  }
  logger.info('shutting down', { grace_period_seconds: settings.shutdownGracePeriodSeconds });
  const over = new AbortController();
  const ends = selectsByMeta(settings) ? [envoy.status, awaitIdle(settings, clock, over.signal)] : [envoy.status];
  await doneWithin(clock, settings.shutdownGracePeriodSeconds * 1_000, Promise.race(ends));
  over.abort();
  await endEnvoy(envoy, clock);
}

export async function endEnvoy(envoy: RunningEnvoy, clock: Clock): Promise<void> {
  envoy.kill('SIGTERM');
  if (!(await doneWithin(clock, EXIT_TIMEOUT_MS, envoy.status))) envoy.kill('SIGKILL');
}

/** Resolves when Envoy carries nothing. Idle HTTP connections do not count, because other proxies keep them for minutes. */
async function awaitIdle(settings: DataplaneSettings, clock: Clock, signal: AbortSignal): Promise<void> {
  while (
    !signal.aborted &&
    BUSY_CLUSTER.test(await callEnvoyAdmin(settings, '/stats?usedonly&filter=upstream_rq_.*active').catch(() => ''))
  )
    await sleep(clock, IDLE_POLL_MS, signal).catch(() => undefined);
}

function localOptions({ settings, clock }: DataplaneDeps): Omit<ProxyOptions, 'service' | 'datacenter' | 'config'> {
  const {
    envoyReadyBindAddress: host,
    envoyReadyBindPort: port,
    telemetryPromCertFile: certFile,
    telemetryPromKeyFile: keyFile,
  } = settings;
  return {
    proxyId: settings.proxyId,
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
