import { type Logger, RateLimitedLog } from '@lictor/base';
import { type ExposedPath, exposedPathsOf, OpaqueConfig, usesHttp2 } from '@lictor/mesh/internal';
import type { ProxySnapshot } from '@lictor/protocol/internal';
import { maxRequestHeaderBytes } from '../config/header-limit.ts';
import { DEFAULTS } from '../config/types.ts';
import { ListenerSet } from '../gateway/listener-set.ts';
import { applicationAt } from '../inbound/application.ts';
import type { ServiceContext } from '../runtime/service-context.ts';
import { ExposedPort, type ExposedPortDeps, type ExposedRoute } from './exposed-port.ts';

type Registration = NonNullable<ProxySnapshot['Registration']>;

/**
 * Keeps a listener open for each exposed path and check of a sidecar. These listeners need no mesh identity, so they keep serving while the
 * proxy's token is refused. Otherwise a failing liveness probe would restart a healthy application.
 */
export class ExposedPaths {
  readonly listeners: ListenerSet;
  readonly #context: ServiceContext;
  readonly #logger: Logger;
  readonly #portDeps: ExposedPortDeps;
  #ports = new Map<number, ExposedPort>();
  #applied: ProxySnapshot | undefined;
  #problems: ReadonlySet<string> = new Set();

  constructor(context: ServiceContext) {
    const { clock, logger } = context.deps;
    this.#context = context;
    this.#logger = logger.named('expose');
    this.listeners = new ListenerSet(context, this.#logger);
    this.#portDeps = {
      clock,
      stats: context.inboundStats,
      log: new RateLimitedLog(this.#logger, clock),
      maxHeaderBytes: () => maxRequestHeaderBytes(context.snapshot?.Inbound.Config),
    };
  }

  /** Closes the listeners that are no longer in the snapshot, and returns whether there may be new ones to open. */
  update(snapshot: ProxySnapshot): boolean {
    const { Registration, Sidecar } = snapshot;
    if (Registration === null || (Registration === this.#applied?.Registration && Sidecar === this.#applied.Sidecar)) return false;
    this.#applied = snapshot;
    const config = new OpaqueConfig(Registration.Proxy.Config, () => undefined);
    const host = config.text('bind_address') ?? (Registration.Address || DEFAULTS.bindHost);
    const former = this.#ports;
    this.#ports = new Map();
    const plans = this.#pathsOf(snapshot).map((path) => {
      const route = this.#routeOf(path, Registration, config, Sidecar?.AgentAddress ?? '');
      const known = former.get(path.ListenerPort);
      known?.update(route);
      const port = known ?? new ExposedPort(route, this.#portDeps);
      this.#ports.set(path.ListenerPort, port);
      return { name: `exposed path ${path.Path}`, host, port: path.ListenerPort, accept: port.accept.bind(port) };
    });
    for (const [number, port] of former) if (!this.#ports.has(number)) port.close();
    this.listeners.update(plans);
    return plans.length > 0;
  }

  close(): void {
    this.listeners.close();
    for (const port of this.#ports.values()) port.close();
  }

  #pathsOf(snapshot: ProxySnapshot): readonly ExposedPath[] {
    const problems = new Set<string>();
    const paths = exposedPathsOf(snapshot, (problem) => void problems.add(problem));
    for (const problem of problems.difference(this.#problems)) this.#logger.warn(problem);
    this.#problems = problems;
    return paths;
  }

  #routeOf(path: ExposedPath, { Proxy }: Registration, config: OpaqueConfig, agentAddress: string): ExposedRoute {
    const { deps, telemetry } = this.#context;
    const place = { host: Proxy.LocalServiceAddress || DEFAULTS.applicationHost, port: path.LocalPathPort };
    const timeoutMs = config.count('local_connect_timeout_ms') || DEFAULTS.localConnectTimeoutMs;
    return {
      path,
      agentAddress,
      application: applicationAt(place, timeoutMs, deps.clock),
      observe: telemetry.exposedLayer(path.statPrefix, `exposed_cluster_${place.port}${usesHttp2(path.Protocol) ? '_http2' : ''}`),
    };
  }
}
