import type { StartedNetwork } from 'testcontainers';
import { isInCatalog, poll } from '../readiness.ts';
import type { StartedLictorContainer } from './started-lictor-container.ts';
import { getContainerRuntimeClient } from './testcontainers.ts';

const ASK_TIMEOUT_MS = 1_000;
const LEADER_TIMEOUT_MS = 30_000;
const POLL_MS = 100;

/** A running cluster, whose agents can be disconnected from the network. */
export class StartedLictorCluster implements AsyncDisposable {
  readonly network: StartedNetwork;
  readonly servers: readonly StartedLictorContainer[];
  readonly clients: readonly StartedLictorContainer[];
  /** The addresses of disconnected agents, which they must get back. */
  readonly #cutFrom = new Map<StartedLictorContainer, string | undefined>();

  constructor(network: StartedNetwork, servers: readonly StartedLictorContainer[], clients: readonly StartedLictorContainer[]) {
    this.network = network;
    this.servers = servers;
    this.clients = clients;
  }

  get agents(): readonly StartedLictorContainer[] {
    return [...this.servers, ...this.clients];
  }

  /**
   * Waits until a majority of all servers names the same leader. A disconnected leader may still name itself.
   * @param except Waits until a server other than this one leads
   * @throws Error after 30 s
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

  /** Resolves when all agents are in the catalog with a passing `serfHealth`, which sessions need. @throws Error after 30 s */
  async nodesAreHealthy(): Promise<void> {
    const deadlineMs = performance.now() + LEADER_TIMEOUT_MS;
    for (const agent of this.agents) {
      await using client = agent.client();
      const failure = `${agent.getHostname()} is not in the catalog after ${LEADER_TIMEOUT_MS} ms`;
      await poll(() => isInCatalog(client), POLL_MS, deadlineMs, failure);
    }
  }

  /** Disconnects an agent from the network, also from this process. `lictor` still works inside the container. */
  async cut(agent: StartedLictorContainer): Promise<void> {
    this.#cutFrom.set(agent, await this.#addressOf(agent));
    await (await this.#network()).disconnect({ Container: agent.getId(), Force: true });
  }

  /** Connects an agent again, with its former name and address. */
  async heal(agent: StartedLictorContainer): Promise<void> {
    const network = await this.#network();
    await network.connect({ Container: agent.getId() });
    await agent.refreshAddress();
    const [before, address] = [this.#cutFrom.get(agent), await this.#addressOf(agent)];
    this.#cutFrom.delete(agent);
    if (address !== before)
      throw new Error(`${agent.getHostname()} came back as ${address}, and not as ${before}: was another container added?`);
  }

  /** Stops and removes all containers and the network. */
  async stop(): Promise<void> {
    await Promise.all(this.agents.map((agent) => agent.stop({ timeout: 0 })));
    await this.network.stop();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  /** Returns the agent's address, which may change with a restart; undefined while it is disconnected. */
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
