import { parseHostPort, sleep } from '@lictor/base';
import { type Page, servePages, Unavailable } from '@lictor/base/system';
import { LictorError } from '@lictor/protocol/internal';
import type { DataplaneDeps } from './deps.ts';
import { probePages } from './probes.ts';

type IsReady = () => Promise<boolean>;

const READY_POLL_MS = 25;

/**
 * Serves the startup and shutdown paths for a container's lifecycle hooks. The startup path answers after the grace period at the latest, so
 * that the application starts in any case.
 * @returns the function that stops it
 */
export async function serveHooks(deps: DataplaneDeps, isReady: IsReady, onShutdown: () => void): Promise<() => void> {
  const { settings } = deps;
  if (settings.gracefulPort <= 0) return () => undefined;
  const startup: Page = async (signal) =>
    (await awaitReady(deps, isReady, signal, settings.startupGracePeriodSeconds * 1000)) ? 'ready\n' : 'not ready\n';
  const shutdown: Page = async () => {
    onShutdown();
    return 'shutting down\n';
  };
  const pages = new Map([
    [settings.gracefulStartupPath, startup],
    [settings.gracefulShutdownPath, shutdown],
  ]);
  return servePages({ host: settings.gracefulAddr, port: settings.gracefulPort }, pages);
}

/**
 * Serves the kubelet's probes of the dataplane and of the application. `/startup` holds its answer, because the kubelet would repeat a
 * failed probe only after a second.
 * @returns the function that stops it
 * @throws LictorError `invalid-argument`
 */
export async function serveProbes(deps: DataplaneDeps, isReady: IsReady): Promise<() => void> {
  const { settings, clock } = deps;
  const probes = probePages(settings.probes, settings.probeHost, clock);
  if (settings.probeBindAddr === '') return () => undefined;
  const address = parseHostPort(settings.probeBindAddr);
  if (address === undefined)
    throw new LictorError('invalid-argument', `the address for probes must be HOST:PORT, not ${settings.probeBindAddr}`);
  const answer = (isServing: boolean): string => {
    if (!isServing) throw new Unavailable('not ready');
    return 'ready\n';
  };
  const pages = new Map<string, Page>([
    ['/ready', async () => answer(await isReady())],
    ['/startup', async (signal) => answer(await awaitReady(deps, isReady, signal, Infinity))],
    ...probes,
  ]);
  return servePages(address, pages);
}

async function awaitReady({ clock }: DataplaneDeps, isReady: IsReady, signal: AbortSignal, atMostMs: number): Promise<boolean> {
  const deadlineMs = clock.monotonic() + atMostMs;
  while (!(await isReady())) {
    if (clock.monotonic() >= deadlineMs) return false;
    await sleep(clock, READY_POLL_MS, signal);
  }
  return true;
}
