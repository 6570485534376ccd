import { ok } from 'node:assert';
import { freePorts } from '@lictor/base/testing';
import { AGENT_PORTS, until } from '@lictor/test-kit';
import { BenchAgent } from './agent.ts';
import type { Scope } from './scope.ts';
import type { Target } from './target.ts';

const SERVERS = 3;

/** Both targets use Consul's fastest timing for production, and keep a server that was killed as a voter. */
const CONFIG = 'performance { raft_multiplier = 1 } autopilot { cleanup_dead_servers = false }';

/** Servers of one target on this machine, with their data on one disk. */
export class BenchCluster {
  readonly target: Target;
  readonly servers: readonly BenchAgent[];

  private constructor(target: Target, servers: readonly BenchAgent[]) {
    this.target = target;
    this.servers = servers;
  }

  static async start(target: Target, scope: Scope, count = SERVERS, hcl = ''): Promise<BenchCluster> {
    const names = Array.from({ length: count }, (_, at) => `s${at + 1}`);
    const servers = await createAgents(target, scope, names, count, hcl);
    const cluster = new BenchCluster(target, servers);
    for (const server of servers) server.start();
    await cluster.ready();
    return cluster;
  }

  /** Waits until all running servers name the same leader and acknowledge a write. */
  async ready(): Promise<BenchAgent> {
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

  async follower(): Promise<BenchAgent> {
    const leader = await this.ready();
    const follower = this.servers.find((server) => server.isRunning && server !== leader);
    if (follower === undefined) throw new Error('there is no follower');
    return follower;
  }
}

/** Starts one server and one client agent. Resolves when the client agent is in the catalog. */
export async function startPair(target: Target, scope: Scope, hcl = ''): Promise<Record<'server' | 'client', BenchAgent>> {
  const [server, client] = await createAgents(target, scope, ['server', 'client'], 1, hcl);
  ok(server && client);
  server.start();
  await until(async () => (await server.get('/v1/status/leader'))?.includes(':'), `${target.name}: a leader`);
  client.start();
  await until(async () => (await clientHealthAt(server)) === 'passing', `${target.name}: the client is known`);
  return { server, client };
}

/** Returns the status that the node of a pair's client agent has in the catalog. */
export async function clientHealthAt(server: BenchAgent): Promise<string | undefined> {
  const checks = JSON.parse((await server.get('/v1/health/node/client')) ?? '[]') as { CheckID: string; Status: string }[];
  return checks.find(({ CheckID }) => CheckID === 'serfHealth')?.Status;
}

/** Creates agents with a data directory each. The first `servers` of them are servers, and `hcl` is further configuration of all. */
async function createAgents(target: Target, scope: Scope, names: readonly string[], servers: number, hcl: string): Promise<BenchAgent[]> {
  const ports = await freePorts(names.length * AGENT_PORTS.length);
  const portsOf = (at: number): number[] => ports.slice(at * AGENT_PORTS.length);
  const joins = Array.from({ length: servers }, (_, at) => `-retry-join=127.0.0.1:${portsOf(at)[AGENT_PORTS.indexOf('serf-lan')]}`);
  const common = ['-bind=127.0.0.1', '-log-level=warn', '-retry-interval=1s', ...joins, `-hcl=${CONFIG}`];
  if (hcl !== '') common.push(`-hcl=${hcl}`);
  return names.map((name, at) => {
    const role = at < servers ? ['-server', `-bootstrap-expect=${servers}`] : [];
    return new BenchAgent(target, scope, name, portsOf(at), [...role, `-data-dir=${scope.createFolder()}`, ...common]);
  });
}
