import type { Clock, Logger, Random, Timer } from '@lictor/base';

/** A server of this datacenter that the agent has found. */
export interface KnownServer {
  readonly name: string;
  /** The address of its RPC, `ip:port`. */
  readonly address: string;
}

/** Reports the servers that gossip knows. */
export interface ServerSource {
  servers(): readonly KnownServer[];
  /** Calls `listener` after each change; returns the unsubscriber. */
  onChange(listener: () => void): () => void;
  /** The number of all agents, including servers. Larger clusters rebalance less often, to limit the rate of new connections. */
  clusterSize(): number;
}

export interface ServerListDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly source: ServerSource;
  /** Is called every few minutes with the server that should have all of this agent's subscriptions. */
  readonly onRebalance?: (first: KnownServer) => void;
}

/**
 * An agent keeps its server for at least two minutes, and all agents together open at most 64 new connections in a second, as in Consul.
 */
const MIN_STAY_MS = 120_000;
const STAY_SPREAD_MS = 60_000;
const MOVES_PER_SECOND = 64;

/**
 * The servers in the order in which this agent calls them. Each agent gives them random ranks, so that the load is spread over all servers, also
 * over new ones. It returns to that order from time to time, and so moves its subscriptions only after a server has come, gone or failed.
 */
export class ServerList {
  readonly #deps: ServerListDeps;
  readonly #listeners = new Set<() => void>();
  #ranks = new Map<string, number>();
  #servers: KnownServer[] = [];
  #timer: Timer | undefined;
  #unsubscribe = (): void => undefined;

  constructor(deps: ServerListDeps) {
    this.#deps = deps;
    this.#refresh();
  }

  start(): void {
    this.#unsubscribe = this.#deps.source.onChange(() => this.#refresh());
    this.#refresh();
    this.#schedule();
  }

  stop(): void {
    this.#unsubscribe();
    this.#timer?.cancel();
  }

  /** The server that is called first. */
  get first(): KnownServer | undefined {
    return this.#servers[0];
  }

  get size(): number {
    return this.#servers.length;
  }

  all(): readonly KnownServer[] {
    return this.#servers;
  }

  /** Calls `listener` when new servers are found; returns the unsubscriber. */
  onArrival(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /** Moves a server that did not answer to the end of the list. */
  demote(server: KnownServer): void {
    const [first] = this.#servers;
    if (first?.address !== server.address || this.#servers.length < 2) return;
    this.#servers.push(...this.#servers.splice(0, 1));
  }

  #refresh(): void {
    const current = new Map(this.#deps.source.servers().map((server) => [server.address, server]));
    const kept = this.#servers.flatMap(({ address }) => current.get(address) ?? []);
    const known = new Set(kept.map(({ address }) => address));
    const arrived = [...current.values()].filter(({ address }) => !known.has(address));
    this.#servers = kept;
    this.#ranks = new Map(current.keys().map((address) => [address, this.#ranks.get(address) ?? this.#deps.random.float()]));
    for (const server of arrived) kept.splice(kept.filter((other) => this.#compare(other, server) < 0).length, 0, server);
    if (arrived.length === 0) return;
    for (const { name, address } of arrived) this.#deps.logger.info('adding server', { server: name, address });
    for (const listener of this.#listeners) listener();
  }

  #compare(left: KnownServer, right: KnownServer): number {
    return this.#ranks.get(left.address)! - this.#ranks.get(right.address)!;
  }

  #schedule(): void {
    const { clock, random, source } = this.#deps;
    const spread = MIN_STAY_MS + random.float() * STAY_SPREAD_MS;
    const perServerMs = (source.clusterSize() / (MOVES_PER_SECOND * Math.max(1, this.size))) * 1000;
    this.#timer = clock.setTimer(Math.max(spread, perServerMs), () => {
      const [first] = this.#servers.sort((left, right) => this.#compare(left, right));
      if (first !== undefined) this.#deps.onRebalance?.(first);
      this.#schedule();
    });
  }
}
