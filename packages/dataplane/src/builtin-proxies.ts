import { joinHostPort, messageOf, parseHostPort, silentMetrics } from '@lictor/base';
import { servePages } from '@lictor/base/system';
import type { SelectedProxy } from '@lictor/protocol/internal';
import { createSnapshotControlPlane, NodeProxy, ProxyThreads, type Registrations } from '@lictor/proxy/internal';
import { controlPlaneAt } from './control-plane.ts';
import type { DataplaneDeps, Proxies } from './deps.ts';
import type { DataplaneHost } from './host.ts';
import { type MetricsPage, scrapeTlsOf } from './metrics.ts';
import type { ProxySet } from './proxy-set.ts';
import type { ServerLink } from './server-link.ts';

export interface BuiltinDeps extends DataplaneDeps {
  readonly link: ServerLink;
  readonly proxySet: ProxySet;
  readonly metricsPage: MetricsPage;
}

/** Runs a built-in proxy in this process for each member of the set. @throws Error when a file for TLS cannot be read */
export function startBuiltinProxies(deps: BuiltinDeps, host: DataplaneHost): Proxies {
  const { env, stdout, stderr } = host;
  const { settings, clock, random, logger, metricsPage } = deps;
  const tls = scrapeTlsOf(deps);
  let scrapePort: Promise<(() => void) | void> | undefined;
  /** Opens the first address that a configuration names, so a new one needs a restart. The proxies serve without it if that fails. */
  const onMetricsAddress = (bindAddr: string): void => {
    if (!settings.telemetryUseCentralConfig) return;
    const pages = new Map([[settings.telemetryPromScrapePath, () => metricsPage.merge(proxy.metricsText())]]);
    const open = async (): Promise<() => void> => {
      const address = parseHostPort(bindAddr);
      if (address === undefined) throw new Error(`HOST:PORT is expected, not ${bindAddr}`);
      return servePages({ ...address, host: address.host || '127.0.0.1' }, pages, tls);
    };
    scrapePort ??= open().catch((error: unknown) => {
      scrapePort = undefined;
      logger.error('the metrics cannot be served', { error: messageOf(error) });
    });
  };
  const threads = host.threads && new ProxyThreads(host.threads, { clock, logger: logger.named('proxy') });
  const proxy: NodeProxy = new NodeProxy(
    {
      drainTimeoutMs: settings.shutdownGracePeriodSeconds * 1000,
      prometheusBindAddr: joinHostPort(settings.envoyAdminBindAddress, settings.envoyAdminBindPort),
      environment: env,
      isOneApplication: true,
    },
    {
      clock,
      random,
      logger: logger.named('proxy'),
      metrics: silentMetrics,
      standardStreams: { stdout: (line) => void stdout.write(`${line}\n`), stderr: (line) => void stderr.write(`${line}\n`) },
      registrations: registrationsOf(deps),
      onMetricsAddress,
      threads,
    },
  );
  threads?.start();
  proxy.start();
  return {
    ended: new Promise(() => undefined),
    isReady: async () => {
      const { State, Proxies: all } = proxy.status();
      return State === 'ready' && all.every((each) => each.State === 'ready');
    },
    shutDown: async () => {
      logger.info('shutting down', { grace_period_seconds: settings.shutdownGracePeriodSeconds });
      await proxy.stop();
      await threads?.stop();
      (await scrapePort)?.();
    },
  };
}

function registrationsOf({ settings, link, proxySet }: BuiltinDeps): Registrations {
  let listed: readonly SelectedProxy[] | undefined;
  return {
    isBlocking: true,
    list: async (signal) => (listed = await proxySet.next(listed, signal)),
    isGone: () => Promise.resolve(true),
    controlPlaneOf: () => createSnapshotControlPlane(controlPlaneAt(link, settings)),
  };
}
