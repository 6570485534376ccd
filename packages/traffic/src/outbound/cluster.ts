import { type Clock, type Logger, type Random, randomInteger } from '@lictor/base';
import type { OutlierPolicy } from '@lictor/mesh/internal';
import type { ChainLoadBalancer, ChainTarget } from '@lictor/protocol/internal';
import { createPicker, type Picker } from '../balancer/policies.ts';
import type { Counter, Counters } from '../counters/counter.ts';
import { CallQueue } from './call-queue.ts';
import type { Host } from './host.ts';
import type { HttpTransport } from './transport.ts';

/** The hosts of one target that have the same priority, sorted by address. */
export interface Tier {
  readonly target: ChainTarget;
  readonly hosts: readonly Host[];
}

export interface HostChoice {
  readonly target: ChainTarget;
  readonly host: Host;
}

export interface ClusterConfig {
  readonly primary: ChainTarget;
  /** The prefix that Envoy's cluster names get when the upstream's overrides have changed the chain, and otherwise empty. */
  readonly namePrefix: string;
  /** The tiers in the order of failover and locality. No tier is empty. */
  readonly tiers: readonly Tier[];
  readonly emptyReason: string;
  readonly balancer: ChainLoadBalancer;
  readonly outliers: OutlierPolicy;
  /** Requests beyond `maxActive` are refused. Those beyond `maxConnections` wait in a queue of at most `maxPending`. */
  readonly maxActive: number;
  readonly maxConnections: number;
  readonly maxPending: number;
}

/** The labels of a target in metrics: the name of its cluster in Envoy, and the service behind it, which is empty when there is none. */
export interface ClusterName {
  readonly cluster: string;
  readonly service: string;
  readonly subset: string;
  readonly datacenter: string;
}

export interface ClusterDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly transport: HttpTransport;
  /** Holds the counts of calls and the failures of hosts. */
  readonly counters: Counters;
}

interface HostSelection extends Tier {
  readonly picker: Picker;
  /** The time at which the next avoided host returns, which outdates this selection. */
  readonly validUntilMs: number;
  /** The cluster's `#avoidances` when this selection was made. */
  readonly avoidances: number | undefined;
}

/** How long a call waits for a first instance, so that services that start at the same time find each other. */
export const EMPTY_WAIT_MS = 1000;

/**
 * Balances requests and TCP connections over the hosts of one resolver, including those of its failover targets. A cluster outlives
 * updates, so that a call that waits or is retried sees the newest hosts.
 */
export class Cluster {
  readonly deps: ClusterDeps;
  /** The number of requests and connections in progress, and the number of requests that hold a unit of the retry budget. */
  readonly active: Counter;
  readonly retrying: Counter;
  readonly waiting: CallQueue;
  /**
   * Its value counts how often a host has begun to be avoided, which outdates a selection. The clusters of an upstream share their hosts,
   * so they share this counter too, and its lock guards the failures of those hosts.
   */
  readonly #avoidances: Counter;
  #config: ClusterConfig;
  #selection: HostSelection | undefined;

  /** @param name Unique among the clusters of the upstream */
  constructor(name: string, config: ClusterConfig, deps: ClusterDeps, avoidances: Counter) {
    const counters = deps.counters.within(name);
    this.#config = config;
    this.deps = deps;
    this.active = counters.open('active');
    this.retrying = counters.open('retrying');
    this.waiting = new CallQueue(counters.open('waiting'), this.active, () => this.isReady);
    this.#avoidances = avoidances;
  }

  get config(): ClusterConfig {
    return this.#config;
  }

  get isEmpty(): boolean {
    return this.#config.tiers.length === 0;
  }

  get isReady(): boolean {
    return !this.isEmpty && this.active.total < this.#config.maxConnections;
  }

  update(config: ClusterConfig): void {
    this.#config = config;
    this.reselect();
    this.waiting.wake();
  }

  /** Makes the next call choose anew which hosts get traffic. */
  reselect(): void {
    this.#selection = undefined;
  }

  /** The hosts that get traffic now. */
  hosts(): readonly Host[] {
    return this.#select().hosts;
  }

  /** Picks a host, preferably one that is not in `tried`. Returns undefined when the cluster is empty. */
  pick(hash: number | undefined, tried?: readonly Host[]): HostChoice | undefined {
    const { target, hosts, picker } = this.#select();
    const host = hosts[picker(hash)];
    if (host === undefined) return undefined;
    return (tried?.includes(host) === true ? this.#pickUntried(tried) : undefined) ?? { target, host };
  }

  nameOf({ Name, ID, Service, ServiceSubset = '', Datacenter = '' }: ChainTarget): ClusterName {
    return { cluster: this.config.namePrefix + (Name ?? ID), service: Service, subset: ServiceSubset, datacenter: Datacenter };
  }

  /** Counts a call to the host, unless `limit` calls are in progress. @returns whether it was counted, so that `finished` must follow */
  tryStart(host: Host, limit: number): boolean {
    if (!this.active.tryAdd(limit)) return false;
    host.started();
    return true;
  }

  finished(host: Host): void {
    this.active.add(-1);
    host.finished();
    this.waiting.wake();
  }

  /** Reports a response's status, or the status that stands for a failure, to the passive health check, which may eject the host. */
  record(choice: HostChoice, status: number, isUnreachable = false): void {
    const { host, target } = choice;
    if (status < 500) return host.outlier.succeeded();
    if (this.#avoidances.locked(() => this.#recordFailure(choice, status, isUnreachable)))
      this.deps.logger.warn('ejected an instance after repeated failures', { target: target.ID, address: host.address });
  }

  /** @returns whether the host has been ejected */
  #recordFailure({ host: { outlier }, target }: HostChoice, status: number, isUnreachable: boolean): boolean {
    const { clock, random } = this.deps;
    const nowMs = clock.monotonic();
    // One outage fails all requests in progress, which must not count as a series of failures.
    if (outlier.avoidedUntilMs > nowMs) return false;
    const ejects = random.float() * 100 < outlier.failed(status, this.#config.outliers) && this.#mayEject(target, nowMs);
    if (ejects) outlier.eject(nowMs, this.#config.outliers);
    else if (isUnreachable) outlier.unreachable(nowMs);
    if (outlier.avoidedUntilMs > nowMs) this.#avoidances.values[0]!++;
    return ejects;
  }

  #mayEject({ ID }: ChainTarget, nowMs: number): boolean {
    const hosts = this.#config.tiers.flatMap((tier) => (tier.target.ID === ID ? tier.hosts : []));
    const ejected = hosts.filter(({ outlier }) => outlier.ejectedUntilMs > nowMs).length;
    return ejected * 100 < hosts.length * this.#config.outliers.maxEjectionPercent;
  }

  #select(): HostSelection {
    const avoidances = this.#avoidances.values[0];
    const known = this.#selection?.avoidances === avoidances ? this.#selection : undefined;
    if (known?.validUntilMs === Infinity) return known;
    const nowMs = this.deps.clock.monotonic();
    if (known !== undefined && nowMs < known.validUntilMs) return known;
    const { tiers, primary, balancer } = this.#config;
    const tier = this.#firstTier(({ avoidedUntilMs }) => avoidedUntilMs <= nowMs) ?? tiers[0] ?? { target: primary, hosts: [] };
    const returns = tiers
      .flatMap(({ hosts }) => hosts.flatMap((host) => [host.avoidedUntilMs, host.silence.avoidedUntilMs]))
      .filter((atMs) => atMs > nowMs);
    const answering = tier.hosts.filter(({ silence }) => silence.avoidedUntilMs <= nowMs);
    const hosts = answering.length > 0 ? answering : tier.hosts;
    const picker = createPicker(hosts, balancer, this.deps.random);
    this.#selection = { ...tier, hosts, picker, validUntilMs: Math.min(...returns), avoidances };
    return this.#selection;
  }

  /** A retry stays in the current tier while that tier has usable hosts, because an error status is no reason to fail over. */
  #pickUntried(tried: readonly Host[]): HostChoice | undefined {
    const nowMs = this.deps.clock.monotonic();
    const { target, hosts } = this.#select();
    const isUntried = (host: Host): boolean => !tried.includes(host);
    const isUsable = hosts.some(({ avoidedUntilMs }) => avoidedUntilMs <= nowMs);
    const tier = isUsable ? { target, hosts: hosts.filter(isUntried) } : this.#firstTier(isUntried);
    const host = tier?.hosts[randomInteger(this.deps.random, tier.hosts.length)];
    return tier === undefined || host === undefined ? undefined : { target: tier.target, host };
  }

  #firstTier(accepts: (host: Host) => boolean): Tier | undefined {
    const tier = this.#config.tiers.find(({ hosts }) => hosts.some(accepts));
    return tier === undefined ? undefined : { target: tier.target, hosts: tier.hosts.filter(accepts) };
  }
}
