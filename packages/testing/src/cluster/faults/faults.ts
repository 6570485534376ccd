import type { SystemAdapters } from '@lictor/agent/internal';
import { type Clock, joinHostPort, parseHostPortOr } from '@lictor/base';
import { systemRandom } from '@lictor/base/system';
import type { AgentPorts } from '../agent-config.ts';
import type { TestAgent } from '../test-agent.ts';
import { Disk, type DiskFault } from './disk.ts';
import { type LinkFaults, Links, NO_FAULTS } from './links.ts';
import { Relay } from './relay.ts';

/** An agent of the cluster, by its handle. */
type Named = Pick<TestAgent, 'name'>;

export interface FaultyAgent {
  readonly name: string;
  readonly isServer: boolean;
  readonly ports: AgentPorts;
}

const HOST = '127.0.0.1';

/** The number of relays: for each pair of agents one for gossip streams, and one more for RPC when the target is a server. */
export function relayCount(servers: number, clients: number): number {
  return (2 * servers + clients) * (servers + clients - 1);
}

/**
 * Creates faults between the agents of one process and on their disks. RPC, Raft and gossip streams go through relays on loopback, and
 * gossip datagrams are dropped and delayed at their sender. The HTTP API and the connections between sidecars are not affected. A single
 * agent cannot be paused, because all agents share one event loop.
 */
export class Faults {
  readonly #clock: Clock;
  readonly #agents: readonly FaultyAgent[];
  readonly #links: Links;
  readonly #disks: ReadonlyMap<string, Disk>;
  readonly #owners: ReadonlyMap<number, string>;
  /** Relays by the name of the connecting agent and the port. */
  readonly #relays = new Map<string, Relay>();

  constructor(agents: readonly FaultyAgent[], clock: Clock) {
    this.#clock = clock;
    this.#agents = agents;
    this.#links = new Links(agents.map(({ name }) => name));
    this.#disks = new Map(agents.filter(({ isServer }) => isServer).map(({ name }) => [name, new Disk()]));
    this.#owners = new Map(agents.flatMap(({ name, ports }) => [ports.server, ports.serf].map((port): [number, string] => [port, name])));
  }

  /** Cuts the link between two agents in both directions. @throws RangeError for agents of another cluster */
  cut(one: Named, other: Named): void {
    this.#change(one, other, { isCut: true });
  }

  /** Cuts the link from one agent to another. The opposite direction is not affected. */
  cutOneWay(from: Named, to: Named): void {
    this.#links.between(from.name, to.name).change({ isCut: true });
  }

  /** Cuts an agent off from all others. */
  isolate(agent: Named): void {
    for (const other of this.#agents) if (other.name !== agent.name) this.cut(agent, other);
  }

  /** Delays everything between two agents, in each direction. */
  delay(one: Named, other: Named, delayMs: number): void {
    this.#change(one, other, { delayMs });
  }

  /** Drops this share of the gossip datagrams, 0 to 1, in each direction. Streams use TCP and lose nothing. */
  lose(one: Named, other: Named, lossRate: number): void {
    this.#change(one, other, { lossRate });
  }

  /** Resets open and new connections between two agents and drops their datagrams, as if the other program had ended. */
  refuse(one: Named, other: Named): void {
    this.#change(one, other, { isRefusing: true });
  }

  /**
   * Makes all writes to a server's log and snapshots fail. The server forwards its calls until `heal`, and then recovers.
   * @throws RangeError for a client agent, which has no log
   */
  failDisk(agent: Named, fault: DiskFault = 'failing'): void {
    const disk = this.#disks.get(agent.name);
    if (disk === undefined) throw new RangeError(`${agent.name} is no server: it keeps no log`);
    disk.fault = fault;
  }

  /** Whether two agents can reach each other in both directions. */
  areConnected(one: Named, other: Named): boolean {
    if (one.name === other.name) return true;
    const links = [this.#links.between(one.name, other.name), this.#links.between(other.name, one.name)];
    return links.every(({ faults }) => !faults.isCut && !faults.isRefusing);
  }

  /** Removes all faults from links and disks. */
  heal(): void {
    for (const link of this.#links.all()) link.heal();
    for (const disk of this.#disks.values()) disk.fault = undefined;
  }

  /**
   * Starts the relays. Must be called before any agent runs.
   * @param ports Free ports, as many as `relayCount` returns. The relays must not use the ports of the agents
   */
  async start(ports: readonly number[]): Promise<void> {
    const free = ports.values();
    for (const { name: from } of this.#agents) {
      for (const { name: to, isServer, ports } of this.#agents) {
        if (from === to) continue;
        const links = { forward: this.#links.between(from, to), backward: this.#links.between(to, from) };
        for (const port of isServer ? [ports.server, ports.serf] : [ports.serf]) {
          this.#relays.set(`${from} ${port}`, new Relay(free.next().value ?? 0, port, links, this.#clock));
        }
      }
    }
    await Promise.all([...this.#relays.values()].map((relay) => relay.start()));
  }

  /** Stops the relays. Must be called after all agents have stopped. */
  async stop(): Promise<void> {
    await Promise.all([...this.#relays.values()].map((relay) => relay.stop()));
  }

  /** The system adapters of an agent, with its faults. */
  machineOf(name: string): Partial<SystemAdapters> {
    const routeTo = (address: string): string => {
      const relay = this.#relays.get(`${name} ${parseHostPortOr(address, 0).port}`);
      return relay === undefined ? address : joinHostPort(HOST, relay.port);
    };
    const linkTo = (address: string) => {
      const owner = this.#owners.get(parseHostPortOr(address, 0).port);
      return owner === undefined || owner === name ? undefined : this.#links.between(name, owner);
    };
    const wrapGossip: SystemAdapters['wrapGossip'] = (inner) => ({
      start: (handlers) => inner.start(handlers),
      send: (to, packet) => {
        const { isCut, isRefusing, delayMs, lossRate } = linkTo(to)?.faults ?? NO_FAULTS;
        if (isCut || isRefusing || systemRandom.float() < lossRate) return;
        if (delayMs === 0) inner.send(to, packet);
        else this.#clock.setTimer(delayMs, () => inner.send(to, packet));
      },
      exchange: (to, request, timeoutMs) => inner.exchange(routeTo(to), request, timeoutMs),
      resolve: (host) => inner.resolve(host),
      stop: () => inner.stop(),
    });
    const disk = this.#disks.get(name);
    return { routeTo, wrapGossip, ...(disk !== undefined && { wrapStorage: disk.wrap }) };
  }

  #change(one: Named, other: Named, faults: Partial<LinkFaults>): void {
    this.#links.between(one.name, other.name).change(faults);
    this.#links.between(other.name, one.name).change(faults);
  }
}
