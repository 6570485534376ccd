import type { StartedNetwork } from 'testcontainers';
import { isInCatalog, poll } from '../readiness.ts';
import { type ContainerService, type ContainerServiceDefinition, startService } from './service.ts';
import type { StartedLictorContainer } from './started-lictor-container.ts';
import { getContainerRuntimeClient } from './testcontainers.ts';

const ASK_TIMEOUT_MS = 1_000;
const LEADER_TIMEOUT_MS = 120_000;
const POLL_MS = 100;

/** A running cluster, whose agents can be disconnected from the network. */
export class StartedLictorCluster implements AsyncDisposable {
  readonly network: StartedNetwork;
  readonly servers: readonly StartedLictorContainer[];
  readonly clients: readonly StartedLictorContainer[];
  /** The addresses of disconnected agents, which they must get back. */
  readonly #cutFrom = new Map<StartedLictorContainer, string>();
  readonly #services: ContainerService[] = [];
  readonly #token: string | undefined;

  constructor(
    network: StartedNetwork,
    servers: readonly StartedLictorContainer[],
    clients: readonly StartedLictorContainer[],
    token?: string,
  ) {
    this.network = network;
    this.servers = servers;
    this.clients = clients;
    this.#token = token;
  }

  get agents(): readonly StartedLictorContainer[] {
    return [...this.servers, ...this.clients];
  }

  /** The agent that an application would use: the first client agent, else the first server. */
  get agent(): StartedLictorContainer {
    const [first] = [...this.clients, ...this.servers];
    if (first === undefined) throw new Error('a cluster has a server');
    return first;
  }

  /** The secret of a token that may do everything. @throws Error unless the cluster was started with `acl: true` */
  get managementToken(): string {
    if (this.#token === undefined) throw new Error('ACLs are disabled: start the cluster with { acl: true }');
    return this.#token;
  }

  /** Starts a container with a sidecar, and resolves when callers can discover it. With ACLs, the sidecar gets a token for just its service. */
  async addService(definition: ContainerServiceDefinition): Promise<ContainerService> {
    const { agent = this.agent } = definition;
    const service = await startService(definition, { agent, network: this.network, hasAcls: this.#token !== undefined });
    this.#services.push(service);
    return service;
  }

  /**
   * Waits until a majority of all servers names the same leader. A disconnected leader may still name itself.
   * @param except Waits until a server other than this one leads
   * @throws Error after 2 minutes
   */
  async leader(except?: StartedLictorContainer): Promise<StartedLictorContainer> {
    const findLeader = async (): Promise<StartedLictorContainer | undefined> => {
      const named = await Promise.all(this.servers.map((server) => leaderKnownTo(server)));
      const addresses = await Promise.all(this.servers.map((server) => this.#addressOf(server)));
      return this.servers.find((server, position) => {
        const votes = named.filter((name) => name !== undefined && name === addresses[position]).length;
        return server !== except && votes * 2 > this.servers.length;
      });
    };
    const failure = `no leader that a majority of ${this.servers.length} servers knows, after ${LEADER_TIMEOUT_MS} ms`;
    return poll(findLeader, POLL_MS, performance.now() + LEADER_TIMEOUT_MS, failure);
  }

  /** Resolves when all agents are in the catalog with a passing `serfHealth`, which sessions need. @throws Error after 2 minutes */
  async nodesAreHealthy(): Promise<void> {
    const deadlineMs = performance.now() + LEADER_TIMEOUT_MS;
    for (const agent of this.agents) {
      await using client = agent.client();
      const failure = `${agent.getHostname()} is not in the catalog after ${LEADER_TIMEOUT_MS} ms`;
      await poll(() => isInCatalog(client, this.#token !== undefined), POLL_MS, deadlineMs, failure);
    }
  }

  /**
   * Disconnects an agent from the network, also from this process. `lictor` still works inside the container. The node's sidecars are
   * paused, so that mesh calls to and from its services get no answer, while the test can still reach the applications.
   */
  async cut(agent: StartedLictorContainer): Promise<void> {
    if (this.#cutFrom.has(agent)) return;
    const address = (await this.#addressOf(agent)) ?? agent.getIpAddress(this.network.getName());
    await (await this.#network()).disconnect({ Container: agent.getId(), Force: true });
    this.#cutFrom.set(agent, address);
    await this.#signalSidecars(agent, 'STOP');
  }

  /** Connects an agent again, with its former name and address, and resumes the node's sidecars. */
  async heal(agent: StartedLictorContainer): Promise<void> {
    const IPv4Address = this.#cutFrom.get(agent);
    if (IPv4Address === undefined) return;
    await (await this.#network()).connect({ Container: agent.getId(), EndpointConfig: { IPAMConfig: { IPv4Address } } });
    this.#cutFrom.delete(agent);
    await agent.refreshAddress();
    await this.#signalSidecars(agent, 'CONT');
  }

  /** Stops and removes all containers and the network. */
  async stop(): Promise<void> {
    for (const part of ['sidecar', 'container'] as const) await Promise.all(this.#services.map((each) => each[part].stop({ timeout: 0 })));
    await Promise.all(this.agents.map((agent) => agent.stop({ timeout: 0 })));
    await this.network.stop();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  /** A signal is more reliable than `docker pause`, which gives up on a busy machine. A sidecar that the test has stopped is skipped. */
  async #signalSidecars(agent: StartedLictorContainer, signal: 'STOP' | 'CONT'): Promise<void> {
    const services = this.#services.filter((service) => service.agent === agent);
    await Promise.allSettled(services.map(({ sidecar }) => sidecar.exec(['sh', '-c', `kill -${signal} -1`])));
  }

  /** Returns the agent's address; undefined while it is stopped or disconnected. */
  async #addressOf(agent: StartedLictorContainer): Promise<string | undefined> {
    const { NetworkSettings } = await (await getContainerRuntimeClient()).container.getById(agent.getId()).inspect();
    return NetworkSettings.Networks[this.network.getName()]?.IPAddress || undefined;
  }

  async #network() {
    return (await getContainerRuntimeClient()).container.dockerode.getNetwork(this.network.getId());
  }
}

/** Returns the IP address of the leader that a server knows; undefined when it knows none or does not answer. */
async function leaderKnownTo(server: StartedLictorContainer): Promise<string | undefined> {
  await using client = server.client();
  try {
    const leader = await client.status.leader({ signal: AbortSignal.timeout(ASK_TIMEOUT_MS) });
    return /^(.+):\d+$/.exec(leader)?.[1];
  } catch {
    return undefined;
  }
}
