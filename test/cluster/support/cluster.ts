import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { until } from '../../support/process.ts';
import { createLoopback } from './loopback.ts';
import { advertisedHost, type ClusterNetwork } from './network.ts';
import { ClusterServer } from './server.ts';

const FAST_TIMING = '-hcl=performance { raft_multiplier = 1 }';
/** Tests that allow no failed write or unplanned election need this timing, because a busy machine stalls a leader for over a second. */
export const STEADY_TIMING = '-hcl=performance { raft_multiplier = 3 rpc_hold_timeout = "20s" }';

export interface ClusterOptions {
  /** The number of servers that bootstrap together. `start` starts them. */
  readonly servers?: number;
  /** The number of servers that a test can add later. */
  readonly spare?: number;
  /** The number of client agents, which a test starts. */
  readonly clients?: number;
  readonly network?: ClusterNetwork;
  readonly args?: readonly string[];
  /** Additional variables for all processes. */
  readonly environment?: NodeJS.ProcessEnv;
}

/** Servers as processes, with a temporary folder. */
export class TestCluster {
  readonly network: ClusterNetwork;
  /** The servers that bootstrap together. */
  readonly servers: readonly ClusterServer[];
  /** Servers that a test starts later. */
  readonly spares: readonly ClusterServer[];
  readonly clients: readonly ClusterServer[];
  readonly folder = mkdtempSync(join(tmpdir(), 'lictor-cluster-'));

  private constructor(network: ClusterNetwork, options: ClusterOptions) {
    this.network = network;
    const { servers = 3, spare = 0, clients = 0, args = [], environment = {} } = options;
    const places = Array.from({ length: servers + spare + clients }, (_, number) => network.placeOf(number));
    const joins = places.slice(0, servers).map((place) => `-retry-join=${advertisedHost(place)}:${place.ports['serf-lan']}`);
    const all = places.map((place, number) => {
      const role = number < servers ? ['-server', `-bootstrap-expect=${servers}`] : number < servers + spare ? ['-server'] : [];
      return new ClusterServer(number, place, join(this.folder, `s${number + 1}`), [...role, ...joins, FAST_TIMING, ...args], environment);
    });
    this.servers = all.slice(0, servers);
    this.spares = all.slice(servers, servers + spare);
    this.clients = all.slice(servers + spare);
  }

  static async create(options: ClusterOptions = {}): Promise<TestCluster> {
    const network = options.network ?? (await createLoopback((options.servers ?? 3) + (options.spare ?? 0) + (options.clients ?? 0)));
    return new TestCluster(network, options);
  }

  /** Starts the servers that bootstrap together. Resolves when all of them name the same leader. */
  async start(): Promise<this> {
    await Promise.all(this.servers.map((server) => server.start()));
    await this.agreed(this.servers);
    return this;
  }

  /** Waits until all of `servers` name the same leader of this cluster, and returns it. */
  async agreed(servers: readonly ClusterServer[] = this.servers.filter((server) => server.running)): Promise<ClusterServer> {
    return until(
      async () => {
        const named = await Promise.all(servers.map((server) => this.leaderSeenBy(server)));
        return named.every((name) => name !== undefined && name === named[0]) ? named[0] : undefined;
      },
      `${servers.map(({ name }) => name).join(', ')} agree on a leader`,
    );
  }

  /** Returns the leader that one server knows. */
  async leaderSeenBy(server: ClusterServer): Promise<ClusterServer | undefined> {
    const address = await server
      .fetch('/v1/status/leader', { signal: AbortSignal.timeout(1000) })
      .then((response) => response.json() as Promise<unknown>)
      .catch(() => '');
    return [...this.servers, ...this.spares].find(({ rpcAddress }) => rpcAddress === address);
  }

  async followers(): Promise<ClusterServer[]> {
    const leader = await this.agreed();
    return this.servers.filter((server) => server.running && server !== leader);
  }

  /** The output of all servers, for error messages. */
  get output(): string {
    return this.#all.map(({ name, output }) => `--- ${name}\n${output}`).join('\n');
  }

  get #all(): readonly ClusterServer[] {
    return [...this.servers, ...this.spares, ...this.clients];
  }

  async stop(): Promise<void> {
    await Promise.all(this.#all.map((server) => server.kill()));
    this.network.close();
    rmSync(this.folder, { recursive: true, force: true });
  }
}
