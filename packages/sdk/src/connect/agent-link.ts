import { type Clock, type Logger, type Random, silentLogger, toError } from '@lictor/base';
import { keepProcessAlive } from '@lictor/base/system';
import { AuditLog, TrafficMeter, withInstance } from '@lictor/mesh/internal';
import { type ProxySnapshot, upstreamId, type UpstreamName } from '@lictor/protocol/internal';
import { type InboundRules, MeshRuntime, SnapshotFeed, type Upstream } from '@lictor/traffic/internal';
import type { LictorClient } from '../client.ts';
import { ApiError, tokenRefusalOf } from '../errors.ts';
import { MeshError } from './mesh-error.ts';
import { UpstreamSubscriptions } from './upstream-subscriptions.ts';

const RESOLVE_TIMEOUT_MS = 15_000;
const LEFT = 'the program has left the mesh';

export interface AgentLinkDeps {
  readonly client: LictorClient;
  readonly random: Random;
  readonly logger: Logger | undefined;
}

/** Connects a service's runtime to the local agent, and asks the agent for upstreams as the program comes to use them. */
export class AgentLink {
  readonly service: string;
  readonly client: LictorClient;
  readonly clock: Clock;
  readonly runtime: MeshRuntime;
  readonly rules: InboundRules;
  readonly meter: TrafficMeter;
  readonly auditLog: AuditLog;
  /** The IDs under which the program's servers are registered. */
  readonly instanceIds = new Set<string>();
  readonly #logger: Logger | undefined;
  readonly #subscriptions = new UpstreamSubscriptions((id) => this.#isBusy(id));
  readonly #watchers = new Set<() => void>();
  readonly #feed: SnapshotFeed;
  /** The latest error of the snapshot stream. The next snapshot clears it. */
  #failure: Error | undefined;

  constructor(service: string, { client, random, logger: given }: AgentLinkDeps) {
    const { clock } = client;
    this.service = service;
    this.client = client;
    this.clock = clock;
    this.#logger = given;
    const asProcessWarning: Logger['warn'] = (message, fields) => this.warn(message, JSON.stringify(fields));
    // Until the first snapshot, `join` throws the errors. Later errors have no caller, so without a logger they become process warnings.
    const error: Logger['error'] = (message, fields) => this.runtime.snapshot && asProcessWarning(message, fields);
    const logger = given ?? { ...silentLogger, error };
    this.meter = new TrafficMeter(clock, (report, signal) => {
      // The servers of a program share one meter, so only a program with one registration knows which instance was called.
      const [ID = ''] = this.instanceIds.size === 1 ? this.instanceIds : [];
      return client.connect.reportTraffic(withInstance(report, { ID }), { signal });
    });
    this.auditLog = new AuditLog(given ?? { warn: asProcessWarning }, clock);
    this.runtime = new MeshRuntime({ clock, random, logger, meter: this.meter, auditLog: this.auditLog });
    this.rules = this.runtime.rules;
    this.#feed = new SnapshotFeed(
      {
        source: { open: (request, signal) => client.agent.proxySnapshots(request, { signal }), refusalOf: tokenRefusalOf },
        clock,
        random,
        logger,
      },
      {
        request: () => ({ ProxyID: '', Service: service, Upstreams: this.#subscriptions.names() }),
        onSnapshot: (snapshot) => this.#update(snapshot),
        onRefused: (reason) => this.runtime.suspend(reason),
        onError: (thrown) => this.#failed(toError(thrown)),
      },
    );
  }

  /** Resolves with the first snapshot. @throws the error of the stream */
  async start(upstreams: readonly UpstreamName[], signal: AbortSignal | undefined): Promise<void> {
    for (const name of upstreams) this.#subscriptions.add(name, { isPinned: true });
    this.#feed.open();
    // A cluster that starts together with the program has no leader and no CA for a moment, so the agent's 5xx answers are retried.
    const retryUntilMs = this.clock.monotonic() + RESOLVE_TIMEOUT_MS;
    const isTransient = (): boolean =>
      this.#failure instanceof ApiError && this.#failure.status >= 500 && this.clock.monotonic() < retryUntilMs;
    const outcome = await this.until(() => (isTransient() ? undefined : (this.#failure ?? this.runtime.snapshot)), signal);
    if (outcome instanceof ApiError && outcome.status === 404)
      throw new MeshError('unsupported', 'the agent sends no proxy snapshots: joining needs a current Lictor agent', { cause: outcome });
    if (outcome instanceof Error) throw outcome;
  }

  /** The protocol that the config entries give this service, such as `tcp` or `http`. */
  get protocol(): string {
    return this.runtime.snapshot?.Inbound.Protocol ?? 'tcp';
  }

  get isClosed(): boolean {
    return this.runtime.isClosed;
  }

  /** @throws MeshError after `close` */
  assertOpen(): void {
    if (this.isClosed) throw new MeshError('closed', LEFT);
  }

  /** Returns an upstream that the agent has resolved already, and marks it as recently used. */
  resolved(id: string): Upstream | undefined {
    return this.#subscriptions.touch(id) ? this.runtime.upstreams.get(id) : undefined;
  }

  /**
   * Returns an upstream, and asks the agent for it at its first use.
   * @param isPinned Whether the caller keeps the result, so that the upstream must never be evicted for another name
   * @throws MeshError, or the signal's reason
   */
  async resolve(name: UpstreamName, signal?: AbortSignal, isPinned = false): Promise<Upstream> {
    const id = upstreamId(name);
    if (!this.isClosed && this.#subscriptions.add(name, { isPinned })) this.#feed.open();
    const timeout = new AbortController();
    const timer = this.clock.setTimer(RESOLVE_TIMEOUT_MS, () => {
      const reason = this.#failure?.message ?? `no answer within ${RESOLVE_TIMEOUT_MS} ms`;
      timeout.abort(new MeshError('unavailable', `the agent has not resolved ${name.Name}: ${reason}`));
    });
    const either = signal === undefined ? timeout.signal : AbortSignal.any([signal, timeout.signal]);
    return this.until(() => this.runtime.upstreams.get(id), either).finally(() => timer.cancel());
  }

  /** Calls back after each snapshot, failure or `close`, until the returned function is called. */
  watch(onChange: () => void): () => void {
    this.#watchers.add(onChange);
    return () => void this.#watchers.delete(onChange);
  }

  /** Resolves as soon as `read` has a value. @throws MeshError after `close`, or the signal's reason */
  until<T>(read: () => T | undefined, signal: AbortSignal | undefined): Promise<T> {
    const { promise, resolve, reject } = Promise.withResolvers<T>();
    const check = (): void => {
      const value = read();
      if (signal?.aborted) reject(signal.reason);
      else if (this.isClosed) reject(new MeshError('closed', LEFT));
      else if (value !== undefined) resolve(value);
    };
    const unwatch = this.watch(check);
    signal?.addEventListener('abort', check);
    check();
    return keepProcessAlive(promise).finally(() => {
      unwatch();
      signal?.removeEventListener('abort', check);
    });
  }

  /** Reports a problem of background work, which has no caller to throw to. Without a logger it becomes a warning of the process. */
  warn(message: string, reason: string): void {
    if (this.#logger === undefined) process.emitWarning(`${this.service}: ${message}: ${reason}`, 'LictorWarning');
    else this.#logger.warn(message, { service: this.service, reason });
  }

  close(): void {
    this.#feed.close();
    this.runtime.close(LEFT);
    this.#notify();
  }

  #update(snapshot: ProxySnapshot): void {
    this.runtime.update(snapshot);
    this.#failure = undefined;
    this.#notify();
  }

  #failed(error: Error): void {
    this.#failure = error;
    this.#notify();
  }

  #isBusy(id: string): boolean {
    const targets = this.runtime.upstreams.get(id)?.status().targets ?? [];
    return targets.some(({ activeRequests }) => activeRequests > 0);
  }

  #notify(): void {
    for (const watcher of this.#watchers) watcher();
  }
}
