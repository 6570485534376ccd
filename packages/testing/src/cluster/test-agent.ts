import { type EmbeddedAgent, type ServerTiming, startEmbeddedAgent, type SystemAdapters } from '@lictor/agent/internal';
import { type Clock, silentLogger, silentMetrics } from '@lictor/base';
import { freePort, systemRandom } from '@lictor/base/system';
import { type ControlPlane, createAgentControlPlane, createProxy, type Proxy } from '@lictor/proxy/internal';
import { createClient, type LictorClient } from '@lictor/sdk';
import { type ServiceProtocol, setProtocol } from '../settings.ts';

/** Timing for servers on one machine: they find each other at once and elect a leader within a fraction of a second. */
export const QUICK_TIMING: ServerTiming = {
  raftTiming: { heartbeatMs: 30, electionTimeoutMs: 300, leaseMs: 150 },
  serverHeartbeatIntervalMs: 100,
};

/** Consul's fastest timing for production. With a manual clock no test waits for elections, and a busy machine must not cause them. */
export const CALM_TIMING: ServerTiming = {
  raftTiming: { heartbeatMs: 100, electionTimeoutMs: 1000, leaseMs: 500 },
  serverHeartbeatIntervalMs: 100,
};

export interface ServiceDefinition {
  readonly name: string;
  /** The ID of the instance. Default: the name, and `NAME-2`, `NAME-3` and so on for further instances at this agent. */
  readonly id?: string;
  /** The port of the program on 127.0.0.1. */
  readonly port: number;
  /** The instance's tags and metadata, by which the subsets of a resolver select it. Default: none. */
  readonly tags?: readonly string[];
  readonly meta?: Readonly<Record<string, string>>;
  /** The instance's share of the calls while its checks pass and while one warns. Default: 1 for each. */
  readonly weights?: { readonly passing: number; readonly warning?: number };
  /** The protocol to write to the service's `service-defaults` entry, whose other fields stay. Default: the entry is left as it is. */
  readonly protocol?: ServiceProtocol;
  /** The services that the program calls. Each gets a free local port. Default: none. */
  readonly upstreams?: readonly string[];
  /** The token of the registration and of the sidecar. Default: that of the agent's `client`. */
  readonly token?: string;
}

/** A program that only calls others needs no port. */
type ServiceOrCaller = Omit<ServiceDefinition, 'port'> & Partial<Pick<ServiceDefinition, 'port'>>;

/** A service with its sidecar. */
export interface TestService {
  readonly name: string;
  /** The ID of the instance at its agent. `addService` always sets it. */
  readonly id?: string;
  /** The local port of an upstream. @throws RangeError when there is no upstream of that name */
  upstreamPort(name: string): number;
  /** Stops the sidecar, and deregisters the service if its agent is running. */
  stop(): Promise<void>;
}

export interface TestAgentPlan {
  /** The agent's configuration, as in files. */
  readonly hcl: readonly string[];
  /** The token of `client`. */
  readonly token?: string | undefined;
  readonly machine: Partial<SystemAdapters> & { readonly clock: Clock };
  readonly timing: ServerTiming;
  readonly onLog: ((line: string) => void) | undefined;
}

/** One agent of a cluster in this process, a server or a client agent. */
export class TestAgent {
  readonly name: string;
  readonly #plan: TestAgentPlan;
  readonly #services = new Set<TestService>();
  /** The IDs of the instances that have been added or are being added. */
  readonly #ids = new Set<string>();
  #agent: EmbeddedAgent | undefined;
  #starting: { readonly done: Promise<unknown>; readonly cancel: AbortController } | undefined;
  /** The clients of the agent's present run, by token. They are closed with the agent, because agents limit the connections from one address. */
  readonly #clients = new Map<string | undefined, LictorClient>();

  constructor(name: string, plan: TestAgentPlan) {
    this.name = name;
    this.#plan = { ...plan };
  }

  get isRunning(): boolean {
    return this.#agent !== undefined;
  }

  /** `http://ip:port` of the agent's API. @throws Error while the agent does not run */
  get httpAddress(): string {
    if (this.#agent === undefined) throw new Error(`${this.name} does not run`);
    return this.#agent.httpAddress;
  }

  /** A client for the agent's API. */
  get client(): LictorClient {
    return this.clientWith(this.#plan.token);
  }

  /** A client that sends another token. */
  clientWith(token: string | undefined): LictorClient {
    const client =
      this.#clients.get(token) ??
      createClient({ address: this.httpAddress, clock: this.#plan.machine.clock, ...(token !== undefined && { token }) });
    this.#clients.set(token, client);
    return client;
  }

  /** Starts the agent, with its earlier data if it ran before. */
  async start(): Promise<void> {
    if (this.#agent !== undefined) return;
    const cancel = new AbortController();
    this.#starting ??= { cancel, done: this.#launch(cancel.signal).finally(() => (this.#starting = undefined)) };
    await this.#starting.done;
  }

  /** Stops the agent without a leave, as a crash does. The other agents must detect that. */
  async kill(): Promise<void> {
    if (this.#starting !== undefined) {
      this.#starting.cancel.abort();
      await Promise.allSettled([this.#starting.done]);
    }
    const [agent, clients] = [this.#agent, [...this.#clients.values()]];
    this.#agent = undefined;
    this.#clients.clear();
    await Promise.all(clients.map((client) => client.close()));
    await agent?.stop();
  }

  /** Makes the agent leave the cluster and stops it. */
  async leave(): Promise<void> {
    await this.#agent?.leave();
    await this.kill();
  }

  /**
   * Registers an instance of a service at this agent and starts its sidecar. Resolves when the sidecar is ready.
   * @throws RangeError when the agent has an instance with the given `id` already
   */
  async addService(definition: ServiceOrCaller): Promise<TestService & { readonly id: string }> {
    const { id = this.#freeId(definition.name) } = definition;
    if (this.#ids.has(id)) throw new RangeError(`${this.name} has an instance with the ID ${id} already`);
    this.#ids.add(id);
    try {
      return await this.#startService(id, definition);
    } catch (thrown) {
      this.#ids.delete(id);
      throw thrown;
    }
  }

  /** Stops the agent and its sidecars. */
  async stop(): Promise<void> {
    await Promise.all([...this.#services].map((service) => service.stop()));
    await this.kill();
  }

  async #launch(signal: AbortSignal): Promise<void> {
    const { hcl, timing, machine, onLog } = this.#plan;
    this.#agent = await startEmbeddedAgent({ hcl, serverTiming: timing, machine, signal, ...(onLog !== undefined && { onLog }) });
  }

  #freeId(name: string): string {
    let id = name;
    for (let number = 2; this.#ids.has(id); number++) id = `${name}-${number}`;
    return id;
  }

  async #startService(id: string, definition: ServiceOrCaller): Promise<TestService & { readonly id: string }> {
    const { name, port = 0, tags = [], meta = {}, weights, protocol, upstreams = [], token } = definition;
    const client = this.clientWith(token ?? this.#plan.token);
    if (protocol !== undefined) await setProtocol(client, name, protocol);
    const ports = new Map<string, number>();
    for (const upstream of upstreams) ports.set(upstream, await freePort());
    // Callers balance over sidecars, which inherit tags and metadata from their service, but not its weights.
    const weighted = weights === undefined ? {} : { Weights: { Passing: weights.passing, Warning: weights.warning ?? 1 } };
    await client.agent.registerService({
      ID: id,
      Name: name,
      Port: port,
      Address: '127.0.0.1',
      Tags: tags,
      Meta: meta,
      ...weighted,
      Connect: {
        SidecarService: {
          Port: await freePort(),
          ...weighted,
          Proxy: {
            Upstreams: [...ports].map(([DestinationName, LocalBindPort]) => ({ DestinationName, LocalBindPort })),
          },
        },
      },
    });
    if (!this.isRunning) throw new Error(`${this.name} stopped while ${id} was being added`);
    const proxy = createSidecar(id, createAgentControlPlane(client), this.#plan.machine.clock);
    const service: TestService & { readonly id: string } = {
      name,
      id,
      upstreamPort: (upstream) => {
        const local = ports.get(upstream);
        if (local === undefined) throw new RangeError(`${name} has no upstream ${upstream}`);
        return local;
      },
      stop: () => this.#stopService(service, id, proxy),
    };
    this.#services.add(service);
    proxy.start();
    await proxy.ready.catch(async (error: unknown) => {
      await service.stop();
      throw error;
    });
    return service;
  }

  async #stopService(service: TestService, id: string, proxy: Proxy): Promise<void> {
    if (!this.#services.delete(service)) return;
    await proxy.stop();
    if (this.isRunning) await this.client.agent.deregisterService(id).catch(() => undefined);
    this.#ids.delete(id);
  }
}

/** Creates the built-in sidecar of an instance, without logs or metrics. */
export function createSidecar(id: string, controlPlane: ControlPlane, clock: Clock): Proxy {
  const deps = { controlPlane, clock, random: systemRandom, logger: silentLogger, metrics: silentMetrics };
  return createProxy({ source: { kind: 'agent', proxyId: `${id}-sidecar-proxy` }, drainTimeoutMs: 0 }, deps);
}
