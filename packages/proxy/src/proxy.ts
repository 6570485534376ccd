import { doneWithin, messageOf } from '@lictor/base';
import { isSameName, type ProxySnapshot, type ProxySnapshotRequest } from '@lictor/protocol/internal';
import {
  configFromRegistration,
  configOfGateway,
  describeUnreachableListener,
  describeUnusableSettings,
} from './config/from-registration.ts';
import { nameOfUpstream, type ProxyConfig } from './config/types.ts';
import type { ProxyRegistration } from './control-plane/control-plane.ts';
import { SelfRegistrar } from './control-plane/self-registrar.ts';
import { followSnapshots, watch } from './control-plane/watch.ts';
import { AdminEndpoint, viewOfProxy } from './observe/admin-endpoint.ts';
import { type ObservedService, proxyState } from './observe/status.ts';
import { type ConfigSource, DEFAULT_DRAIN_TIMEOUT_MS, type HostedProxyDeps, type ProxyDeps, type ProxyOptions } from './options.ts';
import { ServiceProxy } from './service-proxy.ts';
import type { ProxyThreads } from './threads/proxy-threads.ts';
import type { Replicas } from './threads/replicas.ts';

/** A running data plane for one service. */
export interface Proxy {
  /** Starts to watch the configuration and returns at once. */
  start(): void;
  /** Resolves when the proxy has its certificate and its listeners are open. Rejects when the public listener cannot open. */
  readonly ready: Promise<void>;
  /**
   * Stops accepting connections, waits for open streams up to the drain timeout, then closes them. A second call closes them at once. The
   * upstreams accept connections until the inbound streams have ended.
   */
  stop(): Promise<void>;
  /** Port of the public listener; undefined while it is not open. */
  readonly publicPort: number | undefined;
  /** The ports of the upstream listeners, by destination service. */
  readonly upstreamPorts: ReadonlyMap<string, number>;
  /** The number of open streams to and from other services. A whole HTTP connection counts as one. */
  readonly openStreams: number;
  /** Counts the upstream streams that reused an idle tunnel and needed no handshake. */
  readonly reusedTunnels: number;
}

/** A proxy as the process that hosts it sees it. */
export interface HostedProxy extends Proxy {
  /** Undefined until the proxy knows its service. */
  readonly observed: ObservedService | undefined;
  /** Why the proxy cannot listen or gets no snapshots, or empty. The proxy keeps trying. */
  readonly problem: string;
  readonly isServing: boolean;
  /** Frees the addresses of the upstreams during a drain, which would keep them until its inbound streams have ended. */
  stopUpstreams(): void;
  /** @param otherInbound The upstreams also stay open until this resolves, because the application has further proxies */
  stop(otherInbound?: Promise<unknown>): Promise<void>;
}

export interface ThreadedProxyDeps extends HostedProxyDeps {
  /** Default: the calling thread serves all connections. */
  readonly threads?: ProxyThreads | undefined;
  /** Gets the address for metrics from each configuration that has one. Default: the proxy serves its admin endpoint there. */
  readonly onMetricsAddress?: ((bindAddr: string) => void) | undefined;
}

/** Creates a sidecar or gateway. It opens no listener and calls no agent until `start` is called. */
export function createProxy(options: ProxyOptions, deps: ProxyDeps): Proxy {
  return createHostedProxy(options, deps);
}

export function createHostedProxy(options: ProxyOptions, deps: ThreadedProxyDeps): HostedProxy {
  const ready = Promise.withResolvers<void>();
  // The caller may await `ready` late or never. Its rejection must not end the process.
  ready.promise.catch(() => undefined);
  const abort = new AbortController();
  const { source } = options;
  let runtime: ServiceProxy | undefined;
  let replicas: Replicas | undefined;
  let applied: ProxyConfig | undefined;
  let admin: AdminEndpoint | undefined;
  let registrar: SelfRegistrar | undefined;
  let stopping: Promise<void> | undefined;
  /** The warnings about the last registration, remembered so that an unrelated change does not log them again. */
  let warned: ReadonlySet<string> = new Set();
  let feedError = '';
  const drainSkipped = Promise.withResolvers<void>();

  const isShared = (): boolean => deps.sockets?.isShared() === true;
  const onReady = (): void => {
    ready.resolve();
    if (source.kind === 'agent') void reportReady(source.proxyId, deps);
    else registrar?.start();
  };
  /** Starts the admin endpoint at the first address that is given, so the option takes precedence and a new address needs a restart. */
  const serveAdmin = (bindAddr: string | undefined): void => {
    if (bindAddr === undefined || admin !== undefined) return;
    if (deps.onMetricsAddress !== undefined) return deps.onMetricsAddress(bindAddr);
    admin = new AdminEndpoint(
      viewOfProxy(() => runtime?.context, deps.clock),
      deps,
    );
    // The predecessor answers until this proxy is ready, so that no probe sees the handover.
    if (isShared())
      void ready.promise.then(
        () => admin?.start(bindAddr),
        () => undefined,
      );
    else admin.start(bindAddr);
  };
  const apply = (config: ProxyConfig): void => {
    serveAdmin(config.prometheusBindAddr);
    if (runtime === undefined) {
      replicas = deps.threads?.add(options);
      runtime = new ServiceProxy(config.service, options, replicas?.share(deps) ?? deps, { onReady, onFatal: ready.reject });
      runtime.apply((applied = config));
    } else if (!isSameName(runtime.context.service, config.service)) {
      deps.logger.error('destination service changed: restart the proxy', { from: runtime.context.service, to: config.service });
    } else {
      deps.logger.debug('got new config');
      runtime.apply((applied = config));
    }
  };

  const applyRegistration = (registration: ProxyRegistration): void => {
    try {
      apply(configFromRegistration(registration));
      const problems = [describeUnreachableListener(registration) ?? [], describeUnusableSettings(registration)].flat();
      for (const problem of problems) if (!warned.has(problem)) deps.logger.warn(problem, { service_id: registration.id });
      warned = new Set(problems);
    } catch (error) {
      deps.logger.error(messageOf(error), { service_id: registration.id });
    }
  };
  const onSnapshot = (snapshot: ProxySnapshot): void => {
    feedError = '';
    const own = snapshot.Registration;
    const isNew = own !== null && own !== runtime?.context.snapshot?.Registration && stopping === undefined;
    if (isNew && snapshot.Gateway !== undefined) apply(configOfGateway(snapshot.Service, own.Proxy.Config));
    else if (isNew) applyRegistration({ id: own.ID, kind: own.Kind, address: own.Address, port: own.Port, proxy: own.Proxy });
    if (runtime === undefined || applied === undefined || !isSameName(runtime.context.service, snapshot.Service)) return;
    runtime.update(snapshot);
    replicas?.update(runtime, applied, snapshot);
  };
  const onRefused = (reason: string): void => {
    runtime?.tokenRefused(reason);
    replicas?.tokenRefused(reason);
  };
  const onUnsupported = (): void => {
    if (source.kind === 'static') return runtime?.watchSeparately();
    watch('agent_service', deps.controlPlane.readRegistration(source.proxyId), deps, abort.signal, (registration) => {
      const isFirst = runtime === undefined;
      if (isFirst && registration.proxy.Mode === 'transparent') deps.logger.error('transparent mode needs an agent that sends snapshots');
      if (stopping === undefined) applyRegistration(registration);
      if (isFirst) runtime?.watchSeparately();
    });
  };

  const start = (): void => {
    serveAdmin(options.prometheusBindAddr);
    if (source.kind === 'static') {
      if (source.registration !== undefined) registrar = new SelfRegistrar(source.registration, deps);
      apply(source.config);
    }
    followSnapshots(snapshotRequestOf(source), deps, abort.signal, {
      onSnapshot,
      onUnsupported,
      onRefused,
      onError: (error) => (feedError = messageOf(error)),
    });
  };

  const drain = async (otherInbound?: Promise<unknown>): Promise<void> => {
    admin?.beginDrain();
    if (isShared()) registrar?.abandon();
    else await registrar?.stop();
    if (runtime !== undefined) {
      runtime.stopAccepting();
      await waitForStreams(runtime, { inWorkers: replicas?.drain(isShared()), otherInbound }, options, deps, drainSkipped.promise);
      // The replicas are told first, so that their connections close even if this thread's proxy throws.
      const closed = replicas?.close();
      runtime.close();
      await closed;
    }
    // The watches stop only after the drain, so that a changed intention or a refused token still closes draining streams.
    abort.abort();
    await Promise.all([admin?.stop(), runtime?.context.telemetry.stop(), runtime?.context.meter.stop()]);
    ready.reject(new Error('proxy stopped'));
  };

  return {
    start,
    ready: ready.promise,
    stop: (otherInbound) => {
      if (stopping !== undefined) drainSkipped.resolve();
      stopping ??= drain(otherInbound);
      return stopping;
    },
    stopUpstreams: () => runtime?.stopUpstreams(),
    get observed() {
      return runtime?.context;
    },
    get isServing() {
      return proxyState(runtime?.context, deps.clock.now()) === 'ready';
    },
    get problem() {
      return runtime?.listenError || feedError;
    },
    get publicPort() {
      return runtime?.inboundListeners.port;
    },
    get upstreamPorts() {
      return runtime?.upstreamListeners.ports ?? new Map<string, number>();
    },
    get openStreams() {
      return runtime?.context.registry.size ?? 0;
    },
    get reusedTunnels() {
      return runtime?.context.pool.reusedCount ?? 0;
    },
  };
}

function snapshotRequestOf(source: ConfigSource): ProxySnapshotRequest {
  if (source.kind === 'agent') return { ProxyID: source.proxyId, Service: '', Upstreams: [] };
  return { ProxyID: '', Service: source.config.service, Upstreams: source.config.upstreams.map(nameOfUpstream) };
}

/** Asks the agent to run the sidecar's TCP check now, so that it passes before its next interval. */
async function reportReady(proxyId: string, deps: ProxyDeps): Promise<void> {
  try {
    await deps.controlPlane.reportReady(proxyId);
  } catch (error) {
    deps.logger.debug('readiness not reported', { error: messageOf(error) });
  }
}

/** Also waits for the streams of the worker threads and of the application's other proxies, if there are any. */
async function waitForStreams(
  runtime: ServiceProxy,
  { inWorkers, otherInbound }: Record<'inWorkers' | 'otherInbound', Promise<unknown> | undefined>,
  options: ProxyOptions,
  deps: ProxyDeps,
  skipped: Promise<void>,
): Promise<void> {
  const timeoutMs = options.drainTimeoutMs ?? DEFAULT_DRAIN_TIMEOUT_MS;
  const { connections, isIdle } = runtime;
  if (isIdle && (inWorkers ?? otherInbound) === undefined && !runtime.context.sockets.isShared()) return;
  if (connections > 0) deps.logger.info('draining', { connections, timeout: `${timeoutMs / 1000}s` });
  await doneWithin(deps.clock, timeoutMs, Promise.race([Promise.all([runtime.whenDrained(otherInbound), inWorkers]), skipped]));
}
