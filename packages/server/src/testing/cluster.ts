import { type Metrics, silentLogger, silentMetrics } from '@lictor/base';
import { systemRandom } from '@lictor/base/system';
import { freePorts, SteadyClock } from '@lictor/base/testing';
import type { RpcReply } from '@lictor/protocol/internal';
import { until } from '@lictor/test-kit';
import type { NetworkConfig } from '../cluster/config.ts';
import { createServerConfig, type ServerConfig } from '../config.ts';
import { createServer, type Server, type ServerDeps } from '../server.ts';

export interface Member {
  readonly name: string;
  readonly config: ServerConfig;
  readonly server: Server;
  /** The totals of its counters, and the last values of its gauges. */
  readonly metrics: Map<string, number>;
}

/** Short timeouts, so that servers find each other and elect a leader within a fraction of a second. */
const TIMING = { heartbeatMs: 40, electionTimeoutMs: 400, leaseMs: 200 };

/** Complete servers in this process, which are connected over loopback. */
export class TestCluster {
  readonly members = new Map<string, Member>();
  readonly #overrides: Partial<ServerConfig>;
  readonly #network: Partial<NetworkConfig>;
  readonly #deps: Partial<ServerDeps>;
  readonly #addresses: string[] = [];
  readonly #clock = new SteadyClock();

  constructor(overrides: Partial<ServerConfig> = {}, network: Partial<NetworkConfig> = {}, deps: Partial<ServerDeps> = {}) {
    this.#deps = deps;
    this.#overrides = overrides;
    this.#network = network;
  }

  async add(name: string, overrides: Partial<ServerConfig> = {}, network: Partial<NetworkConfig> = {}): Promise<Member> {
    const [rpcPort = 0] = await freePorts(1);
    this.#addresses.push(`127.0.0.1:${rpcPort}`);
    const config = createServerConfig({
      nodeName: name,
      nodeId: `00000000-0000-0000-0000-${String(this.#addresses.length).padStart(12, '0')}`,
      rpcAddress: `127.0.0.1:${rpcPort}`,
      isBootstrap: false,
      raftTiming: TIMING,
      serverHeartbeatIntervalMs: 100,
      leaveDrainMs: 0,
      ...this.#overrides,
      ...overrides,
      network: {
        rpcHost: '127.0.0.1',
        rpcPort,
        bootstrapExpect: 3,
        tls: null,
        ...this.#network,
        ...network,
      },
    });
    return this.start(config);
  }

  async start(config: ServerConfig): Promise<Member> {
    const candidates = { addresses: () => this.#addresses, onChange: () => () => undefined };
    const metrics = new Map<string, number>();
    const recording: Metrics = {
      ...silentMetrics,
      incrCounter: (name, value = 1) => void metrics.set(name, (metrics.get(name) ?? 0) + value),
      setGauge: (name, value) => void metrics.set(name, value),
    };
    const deps = { clock: this.#clock, random: systemRandom, logger: silentLogger, metrics: recording, candidates, ...this.#deps };
    const member = { name: config.nodeName, config, metrics, server: createServer(config, deps) };
    await member.server.start();
    this.members.set(member.name, member);
    return member;
  }

  async stop(name: string): Promise<void> {
    const member = this.members.get(name);
    this.members.delete(name);
    await member?.server.stop();
  }

  async stopAll(): Promise<void> {
    await Promise.all([...this.members.keys()].map((name) => this.stop(name)));
  }

  /** Waits until all servers agree on a leader. */
  leader(): Promise<Member> {
    return until(() => {
      const all = [...this.members.values()];
      const leader = all.find(({ server }) => server.consensus.isLeader);
      const agree = all.every(({ server }) => server.consensus.leaderId === leader?.config.nodeId);
      return agree ? leader : undefined;
    });
  }

  async follower(): Promise<Member> {
    const leader = await this.leader();
    return [...this.members.values()].find((member) => member !== leader) as Member;
  }
}

export function put({ server }: Member, key: string, text = key): Promise<RpcReply<'KVS.Apply'>> {
  return server.port.call('KVS.Apply', {
    operation: 'set',
    entry: { Key: key, Value: Buffer.from(text), Flags: 0, Session: '', ModifyIndex: 0 },
  });
}
