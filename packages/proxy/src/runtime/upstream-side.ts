import { DEFAULT_CONNECT_TIMEOUT_MS, isHttpLike } from '@lictor/mesh';
import { parseDuration, type ProxySnapshot, type UpstreamSnapshot, upstreamId } from '@lictor/protocol';
import type { HttpHandler, Upstream } from '@lictor/traffic';
import { maxRequestHeaderBytes } from '../config/header-limit.ts';
import { type ConfigDiff, upstreamKey } from '../config/diff.ts';
import { describeUpstream, nameOfUpstream, type UpstreamConfig } from '../config/types.ts';
import { watch } from '../control-plane/watch.ts';
import { formatAddress } from '../inbound/dial-application.ts';
import { ListenerStats } from '../observe/listener-stats.ts';
import { Connector } from '../upstream/connector.ts';
import { instancesOf } from '../upstream/instances.ts';
import { pollQuery, type QueryPoll } from '../upstream/query-poll.ts';
import { UpstreamListener } from '../upstream/upstream-listener.ts';
import type { ServiceContext } from './service-context.ts';

interface RunningUpstream {
  config: UpstreamConfig;
  readonly connector: Connector;
  readonly listener: UpstreamListener;
  readonly abort: AbortController;
  /** Set when the destination is a prepared query, which is polled. The instances of services are watched. */
  query?: QueryPoll;
  /** What the last snapshot has given it. */
  applied?: { readonly part: UpstreamSnapshot; readonly upstream: Upstream; readonly handler: HttpHandler };
}

const PREPARED_QUERY = 'prepared_query';
/** Delay before a listener whose address was in use is opened again. */
const RETRY_LISTEN_MS = 5000;

/** Manages the upstream listeners, and gives each the protocol and the instances of its destination. */
export class UpstreamSide {
  readonly #context: ServiceContext;
  readonly #running = new Map<string, RunningUpstream>();
  readonly #removed = new Set<UpstreamListener>();
  #watchesSeparately = false;

  constructor(context: ServiceContext) {
    this.#context = context;
    context.tcpLoad = (upstream, instance) =>
      [...this.#running.values()].flatMap(({ applied, connector }) =>
        applied?.upstream === upstream ? (connector.loadOf(instance) ?? []) : [],
      );
  }

  /** Ports of the listeners by destination service. */
  get ports(): ReadonlyMap<string, number> {
    return new Map([...this.#running.values()].map((upstream) => [upstream.config.service, upstream.listener.port]));
  }

  /** Applies changes of the configuration. Never throws: an upstream that cannot start is logged and retried, and the others run. */
  async apply(changes: ConfigDiff['upstreams']): Promise<void> {
    for (const config of changes.close) this.#remove(config);
    for (const config of changes.update) {
      const running = this.#running.get(upstreamKey(config));
      if (running !== undefined) running.config = config;
    }
    for (const config of changes.open) await this.#open(config);
  }

  update(snapshot: ProxySnapshot): void {
    this.#context.upstreams.update(snapshot);
    for (const running of this.#running.values()) this.#follow(running, snapshot);
  }

  /** Watches the instances of each upstream, at an agent that sends no snapshots. */
  watchSeparately(): void {
    this.#watchesSeparately = true;
    for (const running of this.#running.values()) this.#watch(running);
  }

  /** Continues streams that were waiting for the first credentials. */
  wake(): void {
    for (const { connector } of this.#running.values()) connector.wake();
  }

  stopAccepting(): void {
    for (const { listener } of this.#running.values()) listener.stopAccepting();
    this.#context.upstreams.drain();
  }

  /** The application's HTTP connections have no single peer, so the registry does not count them. */
  get httpConnections(): number {
    return this.#listeners().reduce((sum, { http }) => sum + http.size, 0);
  }

  async whenHttpClosed(): Promise<void> {
    await Promise.all(this.#listeners().map(({ http }) => http.whenClosed()));
  }

  close(): void {
    for (const { abort } of this.#running.values()) abort.abort();
    for (const listener of this.#listeners()) listener.close();
    this.#context.upstreams.close();
  }

  #listeners(): UpstreamListener[] {
    return [...this.#running.values().map(({ listener }) => listener), ...this.#removed];
  }

  async #open(config: UpstreamConfig): Promise<void> {
    const { logger } = this.#context.deps;
    const problem = unsupported(config);
    if (problem !== undefined) {
      logger.error(`${problem} Can't start upstream.`, { upstream: describeUpstream(config) });
      return;
    }
    const running = this.#create(config);
    this.#running.set(upstreamKey(config), running);
    this.#discover(running);
    await this.#listen(running);
  }

  #discover(running: RunningUpstream): void {
    const { deps } = this.#context;
    const { controlPlane } = deps;
    const { config, connector, abort } = running;
    const { service, datacenter } = config;
    if (config.destinationType === PREPARED_QUERY) {
      const execute = (signal: AbortSignal) => controlPlane.executeQuery(service, datacenter, signal);
      running.query = pollQuery(`prepared query ${service}`, execute, deps, abort.signal, (entries) =>
        // Only the snapshot has the server name and the identities for the instances of a peer.
        connector.update(
          entries.some(({ Service }) => Service.PeerName) ? (running.applied?.upstream.instances() ?? []) : instancesOf(entries, undefined),
        ),
      );
    }
    if (this.#context.snapshot !== undefined) this.#follow(running, this.#context.snapshot);
    else if (this.#watchesSeparately) this.#watch(running);
  }

  #watch({ config, connector, listener, abort, query }: RunningUpstream): void {
    const { deps } = this.#context;
    const { service, datacenter } = config;
    listener.setRoute('tcp');
    if (query !== undefined) return;
    if (config.peer !== undefined)
      return deps.logger.error('destination_peer needs an agent that sends snapshots', { upstream: describeUpstream(config) });
    watch(`connect instances of ${service}`, deps.controlPlane.readInstances(service, datacenter), deps, abort.signal, (entries) =>
      connector.update(instancesOf(entries, service)),
    );
  }

  #follow(running: RunningUpstream, snapshot: ProxySnapshot): void {
    const { upstreams, telemetry, deps } = this.#context;
    const { config, connector, listener, query, applied } = running;
    const id = upstreamId(nameOfUpstream(config));
    const part = snapshot.Upstreams[id];
    const upstream = upstreams.get(id);
    if (part === undefined || upstream === undefined) return;
    if (part.Error !== '' && part.Error !== applied?.part.Error)
      deps.logger.warn('upstream is incomplete', { upstream: id, error: part.Error });
    const handler = upstream === applied?.upstream ? applied.handler : telemetry.layer('upstream', id)(upstream.handle);
    running.applied = { part, upstream, handler };
    if (isHttpLike(upstream.protocol)) return listener.setRoute(handler);
    if (query === undefined || part.Imports !== undefined) connector.update(...upstream.tiers());
    listener.setRoute('tcp');
  }

  #create(config: UpstreamConfig): RunningUpstream {
    const { deps, credentials, pool, registry, telemetry } = this.#context;
    const logger = deps.logger.named('upstream');
    const connector = new Connector(config.namespace, {
      clock: deps.clock,
      random: deps.random,
      logger,
      pool,
      credentials: () => credentials.current,
      onNoInstance: () => running.query?.pollNow(),
    });
    const running: RunningUpstream = {
      config,
      connector,
      abort: new AbortController(),
      listener: new UpstreamListener(
        {
          host: config.host,
          port: config.port,
          destination: config.service,
          maxConnections: config.maxConnections,
          connectTimeoutMs: () => connectTimeoutOf(running),
        },
        {
          connector,
          registry,
          stats: this.#statsOf(config),
          clock: deps.clock,
          logger,
          accessLog: telemetry.enabledAccessLog,
          maxHeaderBytes: () => maxRequestHeaderBytes(this.#context.snapshot?.Inbound.Config),
        },
      ),
    };
    return running;
  }

  async #listen(running: RunningUpstream): Promise<void> {
    const { logger, clock } = this.#context.deps;
    const upstream = describeUpstream(running.config);
    logger.info('Starting listener', { listener: upstream, bind_addr: formatAddress(running.config) });
    try {
      await running.listener.listen();
    } catch (error) {
      logger.error('failed to start upstream', { upstream, error: error instanceof Error ? error.message : String(error) });
      clock.setTimer(RETRY_LISTEN_MS, () => {
        if (!running.abort.signal.aborted) void this.#listen(running);
      });
    }
  }

  /** Closes a listener. Its open streams continue. */
  #remove(config: UpstreamConfig): void {
    const running = this.#running.get(upstreamKey(config));
    if (running === undefined) return;
    this.#running.delete(upstreamKey(config));
    running.abort.abort();
    running.listener.stopAccepting();
    this.#removed.add(running.listener);
    this.#context.deps.logger.info('listener stopped', { listener: describeUpstream(config) });
  }

  #statsOf(config: UpstreamConfig): ListenerStats {
    // A prepared query and a service may have the same name.
    const key = `${config.destinationType} ${config.service}`;
    const known = this.#context.upstreamStats.get(key);
    if (known !== undefined) return known;
    const labels = { src: this.#context.service, dst_type: config.destinationType, dst: config.service };
    const stats = new ListenerStats(`proxy.${this.#context.service}.upstream`, labels);
    this.#context.upstreamStats.set(key, stats);
    return stats;
  }
}

/** The time for all attempts together. A resolver's `ConnectTimeout` is that of one attempt, and the upstream's own setting precedes it. */
function connectTimeoutOf({ config, connector, applied }: RunningUpstream): number {
  const node = applied?.part.Chain.Nodes[applied.part.Chain.StartNode];
  const hasOwn = applied?.part.Config['connect_timeout_ms'] !== undefined;
  if (hasOwn || node?.Type !== 'resolver' || node.Resolver.Default === true) return config.connectTimeoutMs;
  return (parseDuration(node.Resolver.ConnectTimeout) || DEFAULT_CONNECT_TIMEOUT_MS) * Math.max(1, connector.maxAttempts);
}

function unsupported(config: UpstreamConfig): string | undefined {
  if (config.socketPath !== '') return 'local_bind_socket_path is not supported with this proxy implementation.';
  if (config.port < 1) return 'upstream has no local_bind_port.';
  if (config.destinationPort !== undefined) return `destination_port ${config.destinationPort} is not supported yet.`;
  if (config.destinationType !== 'service' && config.destinationType !== PREPARED_QUERY)
    return `upstream type ${config.destinationType} is not supported yet.`;
  return undefined;
}
