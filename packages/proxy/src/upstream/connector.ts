import { type Clock, foldName, type Logger, type Random } from '@lictor/protocol';
import {
  type AuthenticatedPeer,
  Balancer,
  type Credentials,
  type DialedPeer,
  type DialFailure,
  dialPeer,
  identitiesOf,
  type Instance,
  type InstanceLoad,
  REFUSAL,
  type Refusal,
  SocketEnd,
} from '@lictor/traffic';
import { TunnelConnection } from '../tunnel/connection.ts';
import { TUNNEL_PROTOCOL } from '../tunnel/frame.ts';
import { CallerTunnel } from './caller-tunnel.ts';
import type { TunnelPool } from './tunnel-pool.ts';
import type { UpstreamEnd } from './upstream-end.ts';

export interface ConnectorDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly pool: TunnelPool;
  credentials(): Credentials | undefined;
  /** Called when no instance accepts a stream: the list of instances may be out of date. */
  onNoInstance?(): void;
}

export interface Connected {
  readonly instance: Instance;
  readonly peer: AuthenticatedPeer;
  /** Wall-clock time at which the peer's certificate was checked. */
  readonly authenticatedMs: number;
  readonly transport: 'tls' | 'tunnel';
}

export interface ConnectHandler {
  /** The far end of the application's connection, already attached. */
  readonly end: UpstreamEnd;
  /** An instance has accepted the stream. */
  onConnected(connected: Connected): void;
  onFailed(refusal: Refusal): void;
}

/** Limits how many instances are tried for one stream. */
const MAX_ATTEMPTS = 3;
/** How long a stream waits for a first instance, so that sidecars that start at the same time find each other. */
const EMPTY_WAIT_MS = 1000;

/** Connects streams to instances of one destination. Each instance names the service that its certificate must prove. */
export class Connector {
  readonly #namespace: string;
  readonly #deps: ConnectorDeps;
  readonly #balancer: Balancer;
  /** Addresses whose TLS server refuses the tunnel's ALPN protocol. */
  readonly #withoutAlpn = new Set<string>();
  readonly #waiting = new Set<() => void>();
  #isLoaded = false;

  constructor(namespace: string, deps: ConnectorDeps) {
    this.#namespace = namespace;
    this.#deps = deps;
    this.#balancer = new Balancer(deps.random);
  }

  get maxAttempts(): number {
    return Math.min(this.#balancer.size, MAX_ATTEMPTS);
  }

  /** Replaces the instances. A later tier is used while the earlier ones cannot be reached. */
  update(...tiers: readonly (readonly Instance[])[]): void {
    this.#isLoaded = true;
    this.#balancer.update(...tiers);
    const addresses = new Set(tiers.flat().map(addressOf));
    for (const address of this.#withoutAlpn) if (!addresses.has(address)) this.#withoutAlpn.delete(address);
    this.wake();
  }

  /** Checks waiting streams again, after instances or a certificate have arrived. */
  wake(): void {
    for (const wake of this.#waiting) wake();
  }

  /** Connects a stream. Calls `onConnected` or `onFailed` once, within `timeoutMs`. */
  connect(timeoutMs: number, handler: ConnectHandler): void {
    const startedMs = this.#deps.clock.monotonic();
    this.#whenReady(timeoutMs, (notReady) => {
      if (handler.end.isClosed) return;
      if (notReady !== undefined) handler.onFailed(unavailable(notReady));
      else
        this.#tryNext({ deadlineMs: startedMs + timeoutMs, tried: new Set(), handler, refusal: unavailable('no healthy instances found') });
    });
  }

  /** Counts the open streams of an instance for the balancer. */
  countStream(instance: Instance, isStart: boolean): void {
    if (isStart) this.#balancer.started(instance);
    else this.#balancer.finished(instance);
  }

  loadOf(instance: Instance): InstanceLoad | undefined {
    return this.#balancer.loadOf(instance);
  }

  #whenReady(timeoutMs: number, done: (notReady?: string) => void): void {
    const reason = this.#notReady();
    if (reason === undefined) {
      done();
      return;
    }
    const waitMs = this.#isLoaded && this.#deps.credentials() !== undefined ? Math.min(EMPTY_WAIT_MS, timeoutMs) : timeoutMs;
    const finish = (notReady?: string): void => {
      this.#waiting.delete(check);
      timer.cancel();
      done(notReady);
    };
    const check = (): void => {
      if (this.#notReady() === undefined) finish();
    };
    this.#waiting.add(check);
    if (this.#isLoaded && this.#balancer.size === 0) this.#deps.onNoInstance?.();
    const timer = this.#deps.clock.setTimer(waitMs, () => finish(this.#notReady()));
  }

  #notReady(): string | undefined {
    const credentials = this.#deps.credentials();
    if (credentials === undefined) return 'no certificate yet';
    if (this.#balancer.size === 0) return 'no healthy instances found';
    return undefined;
  }

  #tryNext(attempt: ConnectAttempt): void {
    if (attempt.handler.end.isClosed) return;
    const { clock } = this.#deps;
    const present = this.#deps.credentials();
    const instance = attempt.tried.size < MAX_ATTEMPTS ? this.#balancer.pick(clock.monotonic(), attempt.tried) : undefined;
    const remainingMs = attempt.deadlineMs - clock.monotonic();
    if (present === undefined || instance === undefined || remainingMs <= 0) {
      this.#deps.onNoInstance?.();
      attempt.handler.onFailed(attempt.refusal);
      return;
    }
    if (present.notAfterMs <= clock.now()) {
      attempt.handler.onFailed(unavailable(`own certificate expired ${new Date(present.notAfterMs).toISOString()}`));
      return;
    }
    const others = this.maxAttempts - attempt.tried.size;
    const timeoutMs = remainingMs / Math.max(1, others);
    const kept = this.#deps.pool.take(this.#keyOf(instance));
    if (kept !== undefined) this.#openStream(kept, instance, attempt, timeoutMs, true);
    else this.#dial(instance, present, attempt, timeoutMs);
  }

  #dial(instance: Instance, credentials: Credentials, attempt: ConnectAttempt, timeoutMs: number): void {
    const alpn = this.#withoutAlpn.has(addressOf(instance)) ? [] : [TUNNEL_PROTOCOL];
    const expected = identitiesOf(instance, credentials, this.#namespace);
    dialPeer(
      { instance, credentials, expected, alpn, timeoutMs },
      this.#deps.clock,
      (dialed) => this.#onPeer(dialed, instance, credentials, attempt, timeoutMs),
      (failure) => this.#onDialFailed(failure, instance, credentials, attempt, timeoutMs),
    );
  }

  #onPeer(dialed: DialedPeer, instance: Instance, credentials: Credentials, attempt: ConnectAttempt, timeoutMs: number): void {
    const { clock, pool } = this.#deps;
    const { end } = attempt.handler;
    if (dialed.socket.alpnProtocol === TUNNEL_PROTOCOL) {
      const tunnel = new CallerTunnel(dialed.socket, this.#keyOf(instance), dialed.peer, credentials.generation, pool, clock);
      if (end.isClosed) pool.idle(tunnel);
      else this.#openStream(tunnel, instance, attempt, timeoutMs, false);
      return;
    }
    if (end.isClosed) {
      dialed.socket.destroy();
      return;
    }
    dialed.socket.pause();
    end.tryTarget(new SocketEnd(dialed.socket));
    this.#connected(instance, attempt, { instance, peer: dialed.peer, authenticatedMs: clock.now(), transport: 'tls' });
  }

  #connected(instance: Instance, attempt: ConnectAttempt, connected: Connected): void {
    this.#balancer.succeeded(instance);
    attempt.handler.onConnected(connected);
    attempt.handler.end.accept();
  }

  #onDialFailed(failure: DialFailure, instance: Instance, credentials: Credentials, attempt: ConnectAttempt, timeoutMs: number): void {
    if (failure.kind === 'no-alpn' && !this.#withoutAlpn.has(addressOf(instance))) {
      this.#withoutAlpn.add(addressOf(instance));
      this.#dial(instance, credentials, attempt, timeoutMs);
      return;
    }
    if (failure.kind === 'wrong-identity') this.#reportWrongIdentity(failure);
    this.#retryElsewhere(instance, attempt, failure.reason);
  }

  #openStream(tunnel: CallerTunnel, instance: Instance, attempt: ConnectAttempt, timeoutMs: number, wasKept: boolean): void {
    // Older proxies compare the name exactly, so it must be spelled as in their certificate.
    const { id } = tunnel.peer;
    const stream = tunnel.open(id.kind === 'service' ? id.service : instance.service, timeoutMs, {
      onAccepted: () =>
        this.#connected(instance, attempt, { instance, peer: tunnel.peer, authenticatedMs: tunnel.authenticatedMs, transport: 'tunnel' }),
      onRefused: (refusal) => this.#onRefused(refusal, instance, attempt, wasKept),
    });
    attempt.handler.end.tryTarget(stream);
  }

  /** No byte of a refused stream has been delivered, so another instance may be tried. */
  #onRefused(refusal: Refusal, instance: Instance, attempt: ConnectAttempt, wasKept: boolean): void {
    if (refusal.code === REFUSAL.stale && wasKept) {
      this.#tryNext(attempt);
      return;
    }
    const reason = `refused by ${instance.service} at ${addressOf(instance)}: ${refusal.reason}`;
    // Every instance would deny the intention or refuse the certificate alike, so these are not retried.
    if (refusal.code !== REFUSAL.denied && refusal.code !== REFUSAL.unauthenticated) {
      this.#retryElsewhere(instance, attempt, reason);
      return;
    }
    this.#deps.onNoInstance?.();
    if (!attempt.handler.end.isClosed) attempt.handler.onFailed({ code: refusal.code, reason });
  }

  #retryElsewhere(instance: Instance, attempt: ConnectAttempt, reason: string): void {
    this.#balancer.failed(instance, this.#deps.clock.monotonic());
    attempt.tried.add(instance.id);
    attempt.refusal = unavailable(reason);
    this.#tryNext(attempt);
  }

  #reportWrongIdentity(failure: Extract<DialFailure, { kind: 'wrong-identity' }>): void {
    if (failure.socket.alpnProtocol !== TUNNEL_PROTOCOL) {
      failure.socket.destroy();
      return;
    }
    const nothing = (): void => undefined;
    const connection = new TunnelConnection(
      failure.socket,
      'caller',
      { onIdle: nothing, onRetire: nothing, onClosed: nothing },
      this.#deps.clock,
    );
    connection.refuse({ code: REFUSAL.unauthenticated, reason: failure.reason });
  }

  #keyOf(instance: Instance): string {
    const services = instance.imported?.Identities.join() ?? instance.service;
    return `${foldName(services)} ${instance.datacenter} ${addressOf(instance)} ${instance.serverName ?? ''}`;
  }
}

/** A stream that is not connected yet. */
interface ConnectAttempt {
  readonly deadlineMs: number;
  readonly tried: Set<string>;
  readonly handler: ConnectHandler;
  /** Why the last instance did not accept the stream. */
  refusal: Refusal;
}

function addressOf(instance: Instance): string {
  return `${instance.host}:${instance.port}`;
}

function unavailable(reason: string): Refusal {
  return { code: REFUSAL.unavailable, reason };
}
