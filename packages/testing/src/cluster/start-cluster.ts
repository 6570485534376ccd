import { randomUUID } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts, SteadyClock } from '@lictor/base/testing';
import type { LictorClient } from '@lictor/sdk';
import { agreedLeader, isInCatalog, knowsLeader, poll } from '../readiness.ts';
import { aclConfig } from '../settings.ts';
import { agentConfig, planAgents } from './agent-config.ts';
import { Faults, relayCount } from './faults/faults.ts';
import { ManualClock } from './manual-clock.ts';
import { CALM_TIMING, QUICK_TIMING, TestAgent, type TestAgentPlan } from './test-agent.ts';

export interface ClusterOptions {
  /** The number of servers. Default 1. */
  readonly servers?: number;
  /** The number of client agents. Default 0. */
  readonly clients?: number;
  /** Additional configuration of every agent, as in a file. Default: none. */
  readonly hcl?: string;
  /** Returns more configuration for the agent with this name, such as `server-1`. Default: none. */
  readonly hclOf?: (agent: string) => string;
  /** With true, ACLs deny by default, and each agent's `client` has `cluster.managementToken`. `hcl` can change the settings. Default false. */
  readonly acl?: boolean;
  /** With `manual`, `cluster.clock` moves the time of all agents. Default `system`. */
  readonly clock?: 'system' | 'manual';
  /** With true, `cluster.faults` breaks links and disks, and connections go through relays. Default false. */
  readonly faults?: boolean;
  /** Receives the log lines of every agent. Default: none. */
  readonly onLog?: (agent: string, line: string) => void;
}

/** How long to wait for a cluster, in real time. The limit suits a busy machine; an idle one needs a second. */
const READY_MS = 120_000;
const POLL_MS = 10;

interface Parts {
  readonly servers: readonly TestAgent[];
  readonly clients: readonly TestAgent[];
  readonly folder: string;
  readonly clock: ManualClock | undefined;
  readonly faults: Faults | undefined;
  readonly managementToken?: string | undefined;
}

/** A cluster in this process, with real sockets on free ports of 127.0.0.1 and real disks. */
export class LocalCluster {
  readonly servers: readonly TestAgent[];
  readonly clients: readonly TestAgent[];
  readonly #parts: Parts;

  constructor(parts: Parts) {
    this.servers = parts.servers;
    this.clients = parts.clients;
    this.#parts = parts;
  }

  /** The clock of all agents. @throws Error unless the cluster was started with `clock: 'manual'` */
  get clock(): ManualClock {
    if (this.#parts.clock === undefined) throw new Error("the clock cannot be moved: start the cluster with { clock: 'manual' }");
    return this.#parts.clock;
  }

  /** Breaks links and disks. @throws Error unless the cluster was started with `faults: true` */
  get faults(): Faults {
    if (this.#parts.faults === undefined) throw new Error('faults are disabled: start the cluster with { faults: true }');
    return this.#parts.faults;
  }

  /** The secret of a token that may do everything. @throws Error unless the cluster was started with `acl: true` */
  get managementToken(): string {
    if (this.#parts.managementToken === undefined) throw new Error('ACLs are disabled: start the cluster with { acl: true }');
    return this.#parts.managementToken;
  }

  /** The agent that a program would use: the first client agent, else the first server. */
  get agent(): TestAgent {
    const [first] = [...this.clients, ...this.servers];
    if (first === undefined) throw new Error('a cluster has a server');
    return first;
  }

  /**
   * Returns the leader when all running servers that can reach it agree on it. A leader that faults have cut off from the majority does
   * not count. @throws Error after a timeout
   */
  async leader(): Promise<TestAgent> {
    const { faults } = this.#parts;
    return waitFor('the servers agree on a leader', () =>
      agreedLeader(
        this.servers.filter(({ isRunning }) => isRunning),
        { areConnected: (one, other) => faults?.areConnected(one, other) ?? true },
      ),
    );
  }

  /** Resolves when all running client agents can reach the leader. @throws Error after a timeout */
  async clientsKnowLeader(): Promise<void> {
    const running = this.clients.filter(({ isRunning }) => isRunning);
    await waitForAll('the clients know a leader', running, knowsLeader);
  }

  /** Resolves when all running agents are in the catalog with a passing `serfHealth`, which sessions need. @throws Error after a timeout */
  async nodesAreHealthy(): Promise<void> {
    const running = [...this.servers, ...this.clients].filter(({ isRunning }) => isRunning);
    await waitForAll('the nodes are in the catalog', running, isInCatalog);
  }

  /** Stops all agents and sidecars and removes their files. */
  async stop(): Promise<void> {
    await this.#advanceDuring(Promise.all(this.clients.map((agent) => agent.stop())));
    await this.#advanceDuring(Promise.all(this.servers.map((agent) => agent.stop())));
    await this.#parts.faults?.stop();
    await rm(this.#parts.folder, { recursive: true, force: true });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  /** Advances a manual clock during `work`, so that it does not wait for timeouts. */
  async #advanceDuring(work: Promise<unknown>): Promise<void> {
    const state = { isDone: false };
    const ended = work.finally(() => (state.isDone = true));
    while (this.#parts.clock !== undefined && !state.isDone) {
      await Promise.race([ended, new Promise((resolve) => setTimeout(resolve, 1))]);
      await this.#parts.clock.advance(POLL_MS);
    }
    await ended;
  }
}

/**
 * Starts servers and client agents. Resolves when all of them know the leader and are in the catalog.
 * @throws Error after everything that was started has been stopped and removed
 */
export async function startCluster(options: ClusterOptions = {}): Promise<LocalCluster> {
  const cluster = await createCluster(options);
  try {
    await Promise.all([...cluster.servers, ...cluster.clients].map((agent) => agent.start()));
    await cluster.leader();
    await cluster.clientsKnowLeader();
    await cluster.nodesAreHealthy();
    return cluster;
  } catch (thrown) {
    await cluster.stop();
    throw thrown;
  }
}

/** Creates the agents without starting them. */
async function createCluster(options: ClusterOptions): Promise<LocalCluster> {
  const { servers = 1, clients = 0, hcl = '', onLog } = options;
  if (!(servers >= 1)) throw new RangeError(`a cluster needs at least one server, not ${servers}`);
  const folder = await mkdtemp(join(tmpdir(), 'lictor-testing-'));
  const plans = await planAgents(folder, servers, clients);
  const members = plans.map((plan) => ({ ...plan, isServer: plan.expect > 0 }));
  const manual = options.clock === 'manual' ? new ManualClock() : undefined;
  const clock = manual ?? new SteadyClock();
  const faults = options.faults === true ? new Faults(members, clock) : undefined;
  await faults?.start(await freePorts(relayCount(servers, clients)));
  const managementToken = options.acl === true ? randomUUID() : undefined;
  const agents = plans.map((plan) => {
    const { name } = plan;
    return new TestAgent(name, {
      hcl: [agentConfig(plan), managementToken === undefined ? '' : aclConfig(managementToken), hcl, options.hclOf?.(name) ?? ''],
      token: managementToken,
      machine: machineOf(name, clock, faults),
      timing: manual === undefined ? QUICK_TIMING : CALM_TIMING,
      onLog: onLog === undefined ? undefined : (line) => onLog(name, line),
    });
  });
  return new LocalCluster({
    servers: agents.slice(0, servers),
    clients: agents.slice(servers),
    folder,
    clock: manual,
    faults,
    managementToken,
  });
}

/** The system adapters of an agent. Faults wrap the clock's adapters. */
function machineOf(name: string, clock: SteadyClock | ManualClock, faults: Faults | undefined): TestAgentPlan['machine'] {
  const faulty = faults?.machineOf(name) ?? {};
  if (clock instanceof SteadyClock) return { ...faulty, clock };
  const { wrapStorage = (storage) => storage } = faulty;
  return { ...faulty, clock, wrapStorage: (storage) => wrapStorage(clock.wrapStorage(storage)) };
}

/**
 * Polls a condition for a limited time. A manual clock is not advanced meanwhile: connections take real time, and a clock that runs ahead
 * of them ends one election after the other.
 */
function waitFor<T>(what: string, condition: () => Promise<T | undefined | false>): Promise<T> {
  return poll(condition, POLL_MS, performance.now() + READY_MS, `not within ${READY_MS} ms: ${what}`);
}

async function waitForAll(what: string, agents: readonly TestAgent[], isReady: (client: LictorClient) => Promise<boolean>): Promise<void> {
  await waitFor(what, async () => (await Promise.all(agents.map(({ client }) => isReady(client)))).every(Boolean));
}
