import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts } from '@lictor/protocol/testing';
import { Program, until } from '@lictor/test-kit';
import { agentFlags, PORTS } from './agent-flags.ts';
import { processorTimeMs } from './processor-time.ts';
import type { Target } from './target.ts';

const SERVERS = 3;
const LOG_TAIL = 2000;

/** Both targets use Consul's fastest timing for production, and keep a server that was killed as a voter. */
const CONFIG = 'performance { raft_multiplier = 1 } autopilot { cleanup_dead_servers = false }';

/** One agent of a cluster, with its own data directory. */
export class BenchServer extends Program {
  readonly port: number;
  readonly rpcAddress: string;
  readonly joinAddress: string;

  /** @param expect The number of servers that form the cluster; 0 for a client agent. @param hcl Additional configuration */
  constructor(
    command: string,
    folder: string,
    name: string,
    ports: readonly number[],
    joins: readonly string[],
    expect = SERVERS,
    hcl = '',
  ) {
    const args = [
      'agent',
      ...(expect === 0 ? [] : ['-server', `-bootstrap-expect=${expect}`]),
      `-data-dir=${join(folder, name)}`,
      '-bind=127.0.0.1',
      `-node=${name}`,
      '-log-level=warn',
      `-hcl=${CONFIG} ${hcl}`,
      ...joins.map((address) => `-retry-join=${address}`),
      ...agentFlags(command, ports),
    ];
    super({ name, command, args, folder });
    this.port = ports[0] ?? 0;
    this.rpcAddress = `127.0.0.1:${ports[3] ?? 0}`;
    this.joinAddress = `127.0.0.1:${ports[4] ?? 0}`;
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
    const self = JSON.parse((await this.get('/v1/agent/self')) ?? '{}') as { Stats?: { raft?: { applied_index?: string } } };
    return Number(self.Stats?.raft?.applied_index ?? 0);
  }

  /** Resident memory in MiB. */
  rssMib(): number {
    return this.stats().rssBytes / 2 ** 20;
  }

  /** The processor time that the agent has used since it started. */
  processorMs(): number {
    return processorTimeMs(this.pid);
  }
}

/** One server and one client agent of a target. */
export class BenchPair {
  readonly server: BenchServer;
  readonly client: BenchServer;
  readonly #folder: string;

  private constructor(server: BenchServer, client: BenchServer, folder: string) {
    this.server = server;
    this.client = client;
    this.#folder = folder;
  }

  /** Resolves when the client agent is in the catalog. */
  static async start({ name, command }: Target, hcl = ''): Promise<BenchPair> {
    const folder = mkdtempSync(join(tmpdir(), `lictor-bench-${name}-`));
    const ports = await freePorts(2 * PORTS.length);
    const joins = [`127.0.0.1:${ports[4] ?? 0}`];
    const server = new BenchServer(command, folder, 'server', ports.slice(0, PORTS.length), [], 1, hcl);
    const client = new BenchServer(command, folder, 'client', ports.slice(PORTS.length), joins, 0, hcl);
    const pair = new BenchPair(server, client, folder);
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

  async stop(): Promise<void> {
    await Promise.all([this.server.kill(), this.client.kill()]);
    rmSync(this.#folder, { recursive: true, force: true });
  }
}

/** Three servers of one target on this machine, with their data on one disk. */
export class BenchCluster {
  readonly target: Target;
  readonly servers: readonly BenchServer[];
  readonly #folder: string;

  private constructor(target: Target, servers: readonly BenchServer[], folder: string) {
    this.target = target;
    this.servers = servers;
    this.#folder = folder;
  }

  static async start(target: Target, count: number): Promise<BenchCluster> {
    const folder = mkdtempSync(join(tmpdir(), `lictor-bench-${target.name}-`));
    const ports = await freePorts(count * PORTS.length);
    const ofServer = (server: number): number[] => ports.slice(server * PORTS.length, (server + 1) * PORTS.length);
    const joins = Array.from({ length: count }, (_, server) => `127.0.0.1:${ofServer(server)[4] ?? 0}`);
    // LICTOR_BENCH_LICTOR names another build of Lictor for comparisons.
    const command = (target.name === 'lictor' ? process.env['LICTOR_BENCH_LICTOR'] : undefined) ?? target.command;
    const servers = joins.map((_, server) => new BenchServer(command, folder, `s${server + 1}`, ofServer(server), joins, count));
    const cluster = new BenchCluster(target, servers, folder);
    for (const server of servers) server.start();
    try {
      await cluster.ready();
    } catch (cause) {
      const logs = servers.map((server) => server.log().slice(-LOG_TAIL)).join('\n---\n');
      await cluster.stop();
      throw new Error(`${target.name} did not start:\n${logs}`, { cause });
    }
    return cluster;
  }

  /** Waits until all running servers name the same leader and acknowledge a write. */
  async ready(): Promise<BenchServer> {
    const running = this.servers.filter((server) => server.isRunning);
    return until(async () => {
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

  async stop(): Promise<void> {
    await Promise.all(this.servers.map((server) => server.kill()));
    rmSync(this.#folder, { recursive: true, force: true });
  }
}

export async function withCluster<T>(target: Target, measure: (cluster: BenchCluster) => Promise<T>, servers = SERVERS): Promise<T> {
  const cluster = await BenchCluster.start(target, servers);
  try {
    return await measure(cluster);
  } finally {
    await cluster.stop();
  }
}
