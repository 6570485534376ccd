import type { Timer } from '@lictor/base';
import { REFUSAL, type Refusal } from '../relay/end.ts';
import { type Cluster, type ClusterName, EMPTY_WAIT_MS, type HostChoice } from './cluster.ts';
import type { Host } from './host.ts';
import { NO_CHAIN } from './layers.ts';

/** Makes one kind of connection, such as a TLS socket, a stream in a tunnel, or a plain socket behind a gateway. */
export interface Dialer<T> {
  /** The time for all attempts together. Without it, each attempt has the `ConnectTimeout` of its target. */
  readonly timeoutMs?: number | undefined;
  /** Connects to one host. It must call `done` once, within `timeoutMs`, and never synchronously. */
  dialHost(host: Host, timeoutMs: number, done: (outcome: { readonly connection: T } | Refusal) => void): void;
  /** Called with the target of each attempt, before `dialHost`. */
  onAttempt?(name: ClusterName): void;
  /** Closes a connection that was established after the dial had been cancelled. */
  discard(connection: T): void;
}

export interface Dialed<T> {
  readonly connection: T;
  readonly host: Host;
  /** Must be called once, when the connection has closed. Until then it counts towards the host's load and the upstream's limit. */
  readonly release: () => void;
}

/** Cancels a dial, whose callback is then never called. */
export type CancelDial = () => void;

/** A dial tries at most this many hosts. */
const MAX_ATTEMPTS = 3;

/** These refusals end a dial and do not count against the host, because every instance would deny the caller alike. */
const FINAL_REFUSALS: ReadonlySet<Refusal['code']> = new Set([REFUSAL.denied, REFUSAL.unauthenticated]);

/**
 * Connects to a host of the cluster, for sidecars, gateways and the SDK alike. It waits briefly for a first host, tries other hosts after a
 * failure, and reports each outcome to the passive health check. It calls `done` once, and never synchronously.
 */
export function dialCluster<T>(cluster: Cluster | undefined, dialer: Dialer<T>, done: (outcome: Dialed<T> | Refusal) => void): CancelDial {
  if (cluster === undefined) return refuseLater(unavailable(NO_CHAIN), done);
  const loop = new DialLoop(cluster, dialer, done);
  loop.start();
  return () => loop.cancel();
}

/** Reports the refusal of a dial that cannot begin, in a microtask, because `done` is never called synchronously. */
function refuseLater(refusal: Refusal, done: (refusal: Refusal) => void): CancelDial {
  let isWanted = true;
  queueMicrotask(() => isWanted && done(refusal));
  return () => (isWanted = false);
}

export function unavailable(reason: string): Refusal {
  return { code: REFUSAL.unavailable, reason };
}

class DialLoop<T> {
  readonly #cluster: Cluster;
  readonly #dialer: Dialer<T>;
  readonly #done: (outcome: Dialed<T> | Refusal) => void;
  readonly #deadlineMs: number | undefined;
  readonly #tried: Host[] = [];
  #lastRefusal: Refusal | undefined;
  #wait: { readonly timer: Timer; readonly proceed: () => void } | undefined;
  #isCancelled = false;

  constructor(cluster: Cluster, dialer: Dialer<T>, done: (outcome: Dialed<T> | Refusal) => void) {
    this.#cluster = cluster;
    this.#dialer = dialer;
    this.#done = done;
    this.#deadlineMs = dialer.timeoutMs === undefined ? undefined : cluster.deps.clock.monotonic() + dialer.timeoutMs;
  }

  start(): void {
    const cluster = this.#cluster;
    if (!cluster.isEmpty) return this.#tryNext();
    const proceed = (): void => {
      this.#stopWaiting();
      this.#tryNext();
    };
    this.#wait = { proceed, timer: cluster.deps.clock.setTimer(Math.min(EMPTY_WAIT_MS, this.#dialer.timeoutMs ?? Infinity), proceed) };
    cluster.waiting.add(proceed);
  }

  /** An attempt in progress runs to its end, so that the passive health check notices a silent host even when all callers give up early. */
  cancel(): void {
    this.#isCancelled = true;
    this.#stopWaiting();
  }

  #stopWaiting(): void {
    if (this.#wait === undefined) return;
    this.#wait.timer.cancel();
    this.#cluster.waiting.delete(this.#wait.proceed);
  }

  #tryNext(): void {
    const cluster = this.#cluster;
    const suspension = cluster.deps.transport.refusal();
    if (suspension !== undefined) return this.#fail(unavailable(suspension));
    const choice = this.#tried.length < MAX_ATTEMPTS ? cluster.pick(undefined, this.#tried) : undefined;
    if (choice === undefined || this.#tried.includes(choice.host))
      return this.#fail(this.#lastRefusal ?? unavailable(cluster.config.emptyReason));
    const timeoutMs = this.#timeoutFor(choice.host);
    if (timeoutMs <= 0) return this.#fail(this.#lastRefusal ?? unavailable('the connect timeout has passed'));
    if (!cluster.tryStart(choice.host, cluster.config.maxConnections))
      return this.#fail(unavailable('upstream overflow: max_connections is reached'));
    this.#dialer.onAttempt?.(cluster.nameOf(choice.target));
    const onDialled = choice.host.silence.watchDial();
    this.#dialer.dialHost(choice.host, timeoutMs, (outcome) => {
      onDialled('connection' in outcome);
      if ('connection' in outcome) this.#connected(choice, outcome.connection);
      else this.#refused(choice, outcome);
    });
  }

  /** The remaining time is shared among the remaining attempts, so that one silent host cannot use all of it. */
  #timeoutFor(host: Host): number {
    if (this.#deadlineMs === undefined) return host.connectTimeoutMs;
    const { config, deps } = this.#cluster;
    const hosts = config.tiers.reduce((sum, tier) => sum + tier.hosts.length, 0);
    return (this.#deadlineMs - deps.clock.monotonic()) / Math.max(1, Math.min(hosts, MAX_ATTEMPTS) - this.#tried.length);
  }

  #connected(choice: HostChoice, connection: T): void {
    const { host } = choice;
    const release = (): void => this.#cluster.finished(host);
    this.#cluster.record(choice, 200);
    if (!this.#isCancelled) return this.#done({ connection, host, release });
    release();
    this.#dialer.discard(connection);
  }

  #refused(choice: HostChoice, refusal: Refusal): void {
    this.#cluster.finished(choice.host);
    if (FINAL_REFUSALS.has(refusal.code)) return this.#fail(refusal);
    this.#cluster.record(choice, 503, true);
    this.#tried.push(choice.host);
    this.#lastRefusal = unavailable(refusal.reason);
    if (!this.#isCancelled) this.#tryNext();
  }

  #fail(refusal: Refusal): void {
    queueMicrotask(() => this.#isCancelled || this.#done(refusal));
  }
}
