import { join } from 'node:path';
import { freePorts } from '@lictor/base/testing';
import { until } from '@lictor/test-kit';
import { agentFlags, PORTS } from './agent-flags.ts';
import { BenchProgram } from './bench-program.ts';
import type { Scope } from './scope.ts';
import type { Target } from './target.ts';

const SERVERS = 3;
const TERM_TIMEOUT_MS = 10_000;

/** Both targets use Consul's fastest timing for production, and keep a server that was killed as a voter. */
const CONFIG = 'performance { raft_multiplier = 1 } autopilot { cleanup_dead_servers = false }';

interface BenchServerPlan {
  readonly name: string;
  readonly ports: readonly number[];
  /** The gossip addresses of other agents. */
  readonly joins: readonly string[];
  /** The number of servers that form the cluster; 0 for a client agent. */
  readonly expect: number;
  /** Additional configuration. */
  readonly hcl?: string;
}

/** One agent of a cluster, with its own data directory. */
export class BenchServer extends BenchProgram {
  readonly port: number;
  readonly grpcPort: number;
  readonly rpcAddress: string;

  constructor({ command }: Target, scope: Scope, { name, ports, joins, expect, hcl = '' }: BenchServerPlan) {
    const folder = scope.createFolder();
    const args = [
      'agent',
      ...(expect === 0 ? [] : ['-server', `-bootstrap-expect=${expect}`]),
      `-data-dir=${join(folder, name)}`,
      '-bind=127.0.0.1',
      `-node=${name}`,
      '-log-level=warn',
      '-retry-interval=1s',
      `-hcl=${CONFIG}`,
      ...(hcl === '' ? [] : [`-hcl=${hcl}`]),
      ...joins.map((address) => `-retry-join=${address}`),
      ...agentFlags(command, ports),
    ];
    super(scope, { name, command, args, folder });
    this.port = ports[0] ?? 0;
    this.grpcPort = ports[2] ?? 0;
    this.rpcAddress = `127.0.0.1:${ports[3] ?? 0}`;
  }

  /** Returns the body of a GET request; undefined for an error status or a failed connection. */
  async get(path: string, timeoutMs = 1000): Promise<string | undefined> {
    try {
      const response = await fetch(`http://127.0.0.1:${this.port}${path}`, { signal: AbortSignal.timeout(timeoutMs) });
      const text = await response.text();
      return response.ok ? text : undefined;
    } catch {
      return undefined;
    }
  }

  async put(path: string, body: string, timeoutMs = 1000): Promise<boolean> {
    try {
      const signal = AbortSignal.timeout(timeoutMs);
      const response = await fetch(`http://127.0.0.1:${this.port}${path}`, { method: 'PUT', body, signal });
      return (await response.text()).trim() === 'true' && response.ok;
    } catch {
      return false;
    }
  }

  /** The index of the last log entry that this server has applied; 0 while it does not answer. */
  async appliedIndex(): Promise<number> {
    return Number((await this.#raftStats())['applied_index'] ?? 0);
  }

  async term(): Promise<number> {
    return Number((await this.#raftStats(TERM_TIMEOUT_MS))['term']);
  }

  async #raftStats(timeoutMs?: number): Promise<Record<string, string>> {
    const self = JSON.parse((await this.get('/v1/agent/self', timeoutMs)) ?? '{}') as { Stats?: { raft?: Record<string, string> } };
    return self.Stats?.raft ?? {};
  }
}

/** One server and one client agent of a target. */
export class BenchPair {
  readonly server: BenchServer;
  readonly client: BenchServer;

  private constructor(server: BenchServer, client: BenchServer) {
    this.server = server;
    this.client = client;
  }

  /** Resolves when the client agent is in the catalog. */
  static async start(target: Target, scope: Scope, hcl = ''): Promise<BenchPair> {
    const { name } = target;
    const ports = await freePorts(2 * PORTS.length);
    const joins = [`127.0.0.1:${ports[4] ?? 0}`];
    const server = new BenchServer(target, scope, { name: 'server', ports: ports.slice(0, PORTS.length), joins: [], expect: 1, hcl });
    const client = new BenchServer(target, scope, { name: 'client', ports: ports.slice(PORTS.length), joins, expect: 0, hcl });
    const pair = new BenchPair(server, client);
    server.start();
    await until(async () => ((await server.get('/v1/status/leader')) ?? '').length > 4 || undefined, `${name}: a leader`);
    client.start();
    await until(async () => ((await pair.health()) === 'passing' ? true : undefined), `${name}: the client is known`);
    return pair;
  }

  /** Returns the status of the client agent's node in the catalog. */
  async health(): Promise<string | undefined> {
    const checks = JSON.parse((await this.server.get('/v1/health/node/client')) ?? '[]') as { CheckID: string; Status: string }[];
    return checks.find(({ CheckID }) => CheckID === 'serfHealth')?.Status;
  }
}

/** Servers of one target on this machine, with their data on one disk. */
export class BenchCluster {
  readonly target: Target;
  readonly servers: readonly BenchServer[];

  private constructor(target: Target, servers: readonly BenchServer[]) {
    this.target = target;
    this.servers = servers;
  }

  static async start(target: Target, scope: Scope, count = SERVERS, hcl = ''): Promise<BenchCluster> {
    const ports = await freePorts(count * PORTS.length);
    const portsOf = (server: number): number[] => ports.slice(server * PORTS.length, (server + 1) * PORTS.length);
    const joins = Array.from({ length: count }, (_, server) => `127.0.0.1:${portsOf(server)[4] ?? 0}`);
    const servers = joins.map(
      (_, server) => new BenchServer(target, scope, { name: `s${server + 1}`, ports: portsOf(server), joins, expect: count, hcl }),
    );
    const cluster = new BenchCluster(target, servers);
    for (const server of servers) server.start();
    await cluster.ready();
    return cluster;
  }

  /** Waits until all running servers name the same leader and acknowledge a write. */
  async ready(): Promise<BenchServer> {
    const running = this.servers.filter((server) => server.isRunning);
    return until(async () => {
      for (const server of running) server.mustRun();
      const named = await Promise.all(running.map((server) => server.get('/v1/status/leader')));
      const leader = running.find(({ rpcAddress }) => named.every((name) => name?.trim() === `"${rpcAddress}"`));
      if (leader === undefined) return undefined;
      const written = await Promise.all(running.map((server) => server.put('/v1/kv/bench/ready', 'x')));
      return written.every(Boolean) ? leader : undefined;
    }, `${this.target.name}: a leader`);
  }

  /** Processor time of all servers. */
  processorMs(): number {
    return this.servers.reduce((sum, server) => sum + server.processorMs(), 0);
  }

  async follower(): Promise<BenchServer> {
    const leader = await this.ready();
    const follower = this.servers.find((server) => server.isRunning && server !== leader);
    if (follower === undefined) throw new Error('there is no follower');
    return follower;
  }
}
