import { seededRandom, silentLogger, silentMetrics } from '@lictor/base';
import { FakeClock } from '@lictor/base/testing';
import { assert, LictorError, type RpcMethod, type RpcRequest, Secret } from '@lictor/protocol/internal';
import type { ServerAclConfig } from '../acl/config.ts';
import { GrpcNetwork } from '../cluster/grpc-network.ts';
import type { ClusterNetwork } from '../cluster/network.ts';
import { createServerConfig, type ServerConfig } from '../config.ts';
import { singleDatacenterDirectory } from '../forward/datacenters.ts';
import type { RemoteCalls } from '../forward/forwarder.ts';
import { createServer, type Server } from '../server.ts';
import { MANAGEMENT_SECRET, TEST_ACL_CONFIG } from './acl.ts';

const STEP_MS = 10;
const MAX_ADVANCE_MS = 20_000;

/** Datacenters with ACLs and one server each, which share a fake clock and call each other without sockets. `dc1` is the primary. */
export class TestDatacenters {
  readonly clock = new FakeClock();
  /** The calls between datacenters. */
  readonly calls: { readonly method: string; readonly atMs: number }[] = [];
  replicationToken = new Secret(MANAGEMENT_SECRET);
  readonly #random = seededRandom(1);
  readonly #known = new Set<string>();
  readonly #servers = new Map<string, Server>();

  async start(datacenter: string, acl: Partial<ServerAclConfig> = {}, overrides: Partial<ServerConfig> = {}): Promise<void> {
    const config = createServerConfig({
      datacenter,
      nodeId: '00000000-0000-0000-0000-000000000001',
      connectEnabled: false,
      rpcHoldMs: 0,
      acl: { ...TEST_ACL_CONFIG, ...acl },
      ...overrides,
    });
    const ports = { clock: this.clock, random: this.#random, logger: silentLogger, metrics: silentMetrics };
    const candidates = { addresses: () => [], onChange: () => () => undefined };
    const unbound = new GrpcNetwork(config, { rpcHost: '127.0.0.1', rpcPort: 0, bootstrapExpect: 0, tls: null }, { ...ports, candidates });
    const network: ClusterNetwork = Object.assign(unbound, {
      listen: () => Promise.resolve(),
      toDatacenter: (name: string) => this.#callsTo(name),
    });
    const datacenters = { servers: () => [...this.#known].flatMap((name) => singleDatacenterDirectory(name, 'server', '').servers()) };
    const server = createServer(config, { ...ports, network, datacenters, replicationToken: () => this.replicationToken });
    await server.start();
    this.#known.add(datacenter);
    this.#servers.set(datacenter, server);
  }

  server(datacenter: string): Server {
    const server = this.#servers.get(datacenter);
    assert(server !== undefined, `${datacenter} runs`);
    return server;
  }

  /** Moves the clock in small steps. @throws when the condition takes longer than 20 s of that clock */
  async advanceUntil(condition: () => boolean): Promise<void> {
    for (let passedMs = 0; !condition(); passedMs += STEP_MS) {
      assert(passedMs < MAX_ADVANCE_MS, 'the condition is reached in time');
      await this.clock.advance(STEP_MS);
    }
  }

  async stop(datacenter: string): Promise<void> {
    const server = this.server(datacenter);
    this.#servers.delete(datacenter);
    await server.stop();
  }

  async stopAll(): Promise<void> {
    await Promise.all([...this.#servers.keys()].map((name) => this.stop(name)));
  }

  #callsTo(datacenter: string): RemoteCalls {
    return {
      call: async (_address, method, request, options) => {
        this.calls.push({ method, atMs: this.clock.monotonic() });
        if (!this.#servers.has(datacenter)) throw new LictorError('unavailable', 'connection refused');
        return structuredClone(await this.server(datacenter).port.call(method as RpcMethod, request as RpcRequest<RpcMethod>, options));
      },
    };
  }
}
