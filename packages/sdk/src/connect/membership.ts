import type { TLSSocket } from 'node:tls';
import { AuditLog, TrafficMeter } from '@lictor/mesh';
import { type Clock, type Logger, type ProxySnapshot, type Random, silentLogger, upstreamId, type UpstreamName } from '@lictor/protocol';
import {
  type AuthenticatedPeer,
  type Credentials,
  CredentialStore,
  InboundRules,
  type OpenStream,
  peerTrustOf,
  reauthenticate,
  StreamRegistry,
  type Upstream,
  Upstreams,
} from '@lictor/traffic';
import type { LictorClient } from '../client.ts';
import { ApiError } from '../errors.ts';
import { MeshError, toError } from './mesh-error.ts';
import { SnapshotFeed } from './snapshot-feed.ts';

/** The agent's limit for one stream. */
const MAX_UPSTREAMS = 1024;
const RESOLVE_TIMEOUT_MS = 15_000;
const TOKEN_REFUSED = "the service's ACL token is refused";
const LEFT = 'the program has left the mesh';

export interface MembershipDeps {
  readonly client: LictorClient;
  readonly random: Random;
  readonly logger: Logger | undefined;
}

/** A service's certificate, rules, upstreams and open connections, kept in step with the agent. The last snapshot holds through an outage. */
export class Membership {
  readonly service: string;
  readonly client: LictorClient;
  readonly clock: Clock;
  readonly rules: InboundRules;
  readonly meter: TrafficMeter;
  readonly auditLog: AuditLog;
  readonly upstreams: Upstreams;
  readonly #logger: Logger | undefined;
  readonly #store = new CredentialStore();
  readonly #registry = new StreamRegistry();
  readonly #wanted = new Map<string, UpstreamName>();
  readonly #watchers = new Set<() => void>();
  readonly #feed: SnapshotFeed;
  #snapshot: ProxySnapshot | undefined;
  /** Why the stream has failed since the last snapshot. */
  #failure: Error | undefined;

  constructor(service: string, { client, random, logger }: MembershipDeps) {
    this.service = service;
    this.client = client;
    this.clock = client.clock;
    this.#logger = logger;
    const deps = { clock: this.clock, random, logger: logger ?? silentLogger };
    this.meter = new TrafficMeter(this.clock, (report, signal) => client.connect.reportTraffic(report, { signal }));
    const asProcessWarning: Logger['warn'] = (message, fields) => this.warn(message, JSON.stringify(fields));
    this.auditLog = new AuditLog(logger ?? { warn: asProcessWarning }, this.clock);
    this.rules = new InboundRules({ ...deps, meter: this.meter, auditLog: this.auditLog });
    this.upstreams = new Upstreams({ ...deps, credentials: () => this.#store.current, registry: this.#registry });
    this.#feed = new SnapshotFeed(client, {
      request: () => ({ ProxyID: '', Service: service, Upstreams: [...this.#wanted.values()] }),
      onSnapshot: (snapshot) => this.#update(snapshot),
      onError: (error) => this.#failed(error),
    });
  }

  /** Resolves with the first snapshot. @throws the error of the stream */
  async start(upstreams: readonly UpstreamName[], signal: AbortSignal | undefined): Promise<void> {
    for (const name of upstreams) this.#wanted.set(upstreamId(name), name);
    this.#feed.open();
    // A cluster that starts together with the program has no leader and no CA for a moment.
    const patientUntilMs = this.clock.monotonic() + RESOLVE_TIMEOUT_MS;
    const mayPass = (): boolean =>
      this.#failure instanceof ApiError && this.#failure.status >= 500 && this.clock.monotonic() < patientUntilMs;
    const outcome = await this.until(() => (mayPass() ? undefined : (this.#failure ?? this.#snapshot)), signal);
    if (outcome instanceof ApiError && outcome.status === 404)
      throw new MeshError('unsupported', 'the agent sends no proxy snapshots: joining needs a current Lictor agent', { cause: outcome });
    if (outcome instanceof Error) throw outcome;
  }

  /** The service's own protocol. */
  get protocol(): string {
    return this.#snapshot?.Inbound.Protocol ?? 'tcp';
  }

  get isClosed(): boolean {
    return this.#registry.suspension === LEFT;
  }

  /** The credentials for a new connection, or why there may be none. */
  credentials(): Credentials | string {
    const { current } = this.#store;
    const isValid = current !== undefined && current.notAfterMs > this.clock.now();
    return this.#registry.suspension ?? (isValid ? current : "the service's certificate has expired");
  }

  /** Returns an upstream, and asks the agent for it at its first use. @throws MeshError, or the signal's reason */
  async resolve(name: UpstreamName, signal?: AbortSignal): Promise<Upstream> {
    const id = upstreamId(name);
    if (!this.#wanted.has(id) && !this.isClosed) {
      if (this.#wanted.size >= MAX_UPSTREAMS) throw new MeshError('invalid', `a program can call at most ${MAX_UPSTREAMS} upstreams`);
      this.#wanted.set(id, name);
      this.#feed.open();
    }
    const timeout = new AbortController();
    const timer = this.clock.setTimer(RESOLVE_TIMEOUT_MS, () => {
      const reason = this.#failure?.message ?? `no answer within ${RESOLVE_TIMEOUT_MS} ms`;
      timeout.abort(new MeshError('unavailable', `the agent has not resolved ${name.Name}: ${reason}`));
    });
    const either = signal === undefined ? timeout.signal : AbortSignal.any([signal, timeout.signal]);
    return this.until(() => this.upstreams.get(id), either).finally(() => timer.cancel());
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
    return promise.finally(() => {
      unwatch();
      signal?.removeEventListener('abort', check);
    });
  }

  /** Closes the socket when its peer's root is removed, the token is refused or the program leaves. */
  track(direction: OpenStream['direction'], socket: TLSSocket, peer: AuthenticatedPeer): void {
    const stream = { direction, peer, authenticatedMs: this.clock.now(), close: () => void socket.destroy() };
    this.#registry.add(stream);
    socket.once('close', () => this.#registry.remove(stream));
  }

  /** Reports a problem that no call can throw. Without a logger it becomes a warning of the process, so that it is not lost. */
  warn(message: string, reason: string): void {
    if (this.#logger === undefined) process.emitWarning(`${this.service}: ${message}: ${reason}`, 'LictorWarning');
    else this.#logger.warn(message, { service: this.service, reason });
  }

  close(): void {
    this.#feed.close();
    this.#suspend(LEFT);
    this.upstreams.close();
    this.rules.close();
    this.#notify();
  }

  #update(received: ProxySnapshot): void {
    // A new stream may deliver its first snapshot before it has all the upstreams of the former one.
    const snapshot = { ...received, Upstreams: { ...this.#snapshot?.Upstreams, ...received.Upstreams } };
    this.#registry.suspension = undefined;
    this.rules.update(snapshot);
    this.upstreams.update(snapshot);
    this.#updateCredentials(snapshot);
    this.#snapshot = snapshot;
    this.#failure = undefined;
    this.#notify();
  }

  #updateCredentials(snapshot: ProxySnapshot): void {
    const { Mesh, Roots, Leaf } = snapshot;
    const before = this.#store.current;
    try {
      if (Mesh !== this.#snapshot?.Mesh) this.#store.setMesh(Mesh);
    } catch (error) {
      // Certificates and rules have to stay current whatever the entry says.
      this.warn('keeping the former TLS settings', toError(error).message);
    }
    this.#store.setRoots(Roots);
    this.#store.setLeaf(Leaf);
    this.#store.setPeers(peerTrustOf(snapshot));
    const { current } = this.#store;
    if (current === before || current === undefined) return;
    this.upstreams.credentialsChanged();
    // Peers are verified as of their handshake: a removed root closes a connection, a certificate that has expired since does not.
    this.#registry.closeWhere(({ peer, authenticatedMs }) => {
      const verdict = reauthenticate(peer, current, authenticatedMs);
      return verdict.ok ? undefined : `CA changed: ${verdict.reason}`;
    });
  }

  #failed(error: Error): void {
    const isRefused = error instanceof ApiError && error.status === 403;
    if (this.#snapshot !== undefined && error.message !== this.#failure?.message)
      this.warn(isRefused ? `no connections while ${TOKEN_REFUSED}` : 'keeping the last configuration of the mesh', error.message);
    this.#failure = error;
    if (isRefused) this.#suspend(TOKEN_REFUSED);
    this.#notify();
  }

  #suspend(reason: string): void {
    this.#registry.suspension = reason;
    this.#registry.closeAll(reason);
  }

  #notify(): void {
    for (const watcher of this.#watchers) watcher();
  }
}
