import { servePages } from '@lictor/base/system';
import { representedBy } from '@lictor/mesh/internal';
import type { SelectedProxy } from '@lictor/protocol/internal';
import { type BootstrapOptions, buildBootstrap } from '@lictor/xds/internal';
import type { DataplaneDeps, Proxies } from './deps.ts';
import { callEnvoyAdmin, endEnvoy, envoyOptions, fetchBootstrapOptions, shutDownEnvoy } from './envoy.ts';
import type { DataplaneHost, EnvoyLauncher, RunningEnvoy } from './host.ts';
import type { MetricsPage } from './metrics.ts';
import type { ProxySet } from './proxy-set.ts';
import type { XdsRelay } from './relays.ts';
import type { ServerLink } from './server-link.ts';
import { type DataplaneSettings, proxyIdOf } from './settings.ts';

export interface EnvoyDeps extends DataplaneDeps {
  readonly launcher: EnvoyLauncher;
  readonly binary: string;
  readonly link: ServerLink;
  readonly relay: XdsRelay;
  /** Undefined when the settings name one proxy by its ID. */
  readonly proxySet: ProxySet | undefined;
  readonly metricsPage: MetricsPage;
  /** Gets the options of each Envoy before it starts. */
  readonly onBootstrap: (options: BootstrapOptions) => void;
}

interface Envoy {
  /** Changes when the proxy needs another bootstrap. */
  readonly key: string;
  /** The dataplane's settings with this Envoy's ID and ports. */
  readonly settings: DataplaneSettings;
  readonly config: BootstrapOptions['config'];
  readonly process: RunningEnvoy;
  readonly stopMetrics: (() => void) | undefined;
}

/** These settings open a fixed port, which only one Envoy of a pod can have. */
const BIND_KEYS = new Set(['envoy_prometheus_bind_addr', 'envoy_stats_bind_addr']);

/** Runs an Envoy for the proxy of the settings, or one for each member of the set. */
export class EnvoyProxies implements Proxies {
  readonly #deps: EnvoyDeps;
  readonly #host: DataplaneHost;
  readonly #stopped = new AbortController();
  readonly #ended = Promise.withResolvers<number>();
  /** The Envoys by their slot, which is the distance of their admin port from that of the settings. */
  readonly #envoys = new Map<number, Envoy>();
  readonly #following: Promise<void>;
  #wanted = 1;

  constructor(deps: EnvoyDeps, host: DataplaneHost) {
    this.#deps = deps;
    this.#host = host;
    process.once('exit', this.#killAll);
    this.#following = this.#follow().catch((error: unknown) => (this.#stopped.signal.aborted ? undefined : this.#ended.reject(error)));
  }

  get ended(): Promise<number> {
    return this.#ended.promise;
  }

  async isReady(): Promise<boolean> {
    if (this.#envoys.size < this.#wanted || this.#stopped.signal.aborted) return false;
    const answers = await Promise.allSettled(this.#envoys.values().map(({ settings }) => callEnvoyAdmin(settings, '/ready')));
    return answers.every(({ status }) => status === 'fulfilled');
  }

  async shutDown(): Promise<void> {
    this.#stopped.abort();
    await this.#following;
    await Promise.all(
      [...this.#envoys.values()].map(({ process: envoy, settings }) => shutDownEnvoy(envoy, { ...this.#deps, settings }, this.#host)),
    );
    process.off('exit', this.#killAll);
  }

  readonly #killAll = (): void => {
    for (const envoy of this.#envoys.values()) envoy.process.kill('SIGKILL');
  };

  async #follow(): Promise<void> {
    const { settings, proxySet } = this.#deps;
    if (proxySet === undefined) return this.#start(proxyIdOf(settings), '');
    for (let proxies: readonly SelectedProxy[] | undefined; ; ) {
      proxies = await proxySet.next(proxies, this.#stopped.signal);
      this.#wanted = proxies.length;
      const keys = new Set(proxies.map(keyOf));
      // An Envoy ends before its successor starts, which needs its ports.
      for (const [slot, envoy] of this.#envoys) if (!keys.delete(envoy.key)) await endEnvoy(this.#forget(slot)!.process, this.#deps.clock);
      for (const proxy of proxies) if (keys.has(keyOf(proxy))) await this.#start(proxy.ID, keyOf(proxy));
    }
  }

  async #start(proxyId: string, key: string): Promise<void> {
    const { launcher, binary, link, relay, logger, metricsPage } = this.#deps;
    let slot = 0;
    while (this.#envoys.has(slot)) slot++;
    const settings = settingsOfSlot(this.#deps.settings, proxyId, slot);
    const fetched = await fetchBootstrapOptions({ ...this.#deps, settings }, link, this.#stopped.signal);
    if (fetched === undefined || this.#stopped.signal.aborted) return;
    const isTaken = (name: string): boolean => BIND_KEYS.has(name) && this.#envoys.values().some((other) => Boolean(other.config[name]));
    const config = Object.fromEntries(Object.entries(fetched.config).filter(([name]) => !isTaken(name)));
    const options = { ...fetched, config, xdsAddress: relay.address, environment: this.#host.env };
    const bootstrap = buildBootstrap(options);
    this.#deps.onBootstrap(options);
    // Envoy's Prometheus listener forwards to this page.
    const pages = new Map([['/stats/prometheus', () => metricsPage.merge(callEnvoyAdmin(settings, '/stats/prometheus'))]]);
    const mergeAddress = { host: settings.envoyAdminBindAddress, port: settings.telemetryPromMergePort };
    const stopMetrics = config['envoy_prometheus_bind_addr'] ? await servePages(mergeAddress, pages) : undefined;
    const started = await launcher.start({ binary, args: envoyOptions(settings, launcher.args), bootstrap }).catch((error: unknown) => {
      stopMetrics?.();
      throw error;
    });
    this.#envoys.set(slot, { key, settings, config, process: started, stopMetrics });
    void started.status.then((status) => {
      if (this.#envoys.get(slot)?.process !== started) return;
      this.#forget(slot);
      if (!this.#stopped.signal.aborted) logger.warn('Envoy has ended', { status });
      this.#ended.resolve(status);
    }, this.#ended.reject);
  }

  #forget(slot: number): Envoy | undefined {
    const envoy = this.#envoys.get(slot);
    this.#envoys.delete(slot);
    envoy?.stopMetrics?.();
    return envoy;
  }
}

function keyOf(proxy: SelectedProxy): string {
  return JSON.stringify([proxy.ID, proxy.Kind, representedBy(proxy)]);
}

function settingsOfSlot(settings: DataplaneSettings, proxyId: string, slot: number): DataplaneSettings {
  const envoyReadyBindPort = slot === 0 ? settings.envoyReadyBindPort : 0;
  return { ...settings, proxyId, envoyAdminBindPort: settings.envoyAdminBindPort + slot, envoyReadyBindPort };
}
