import { setTimeout as sleep } from 'node:timers/promises';
import { startEmbeddedAgent } from '@lictor/agent/internal';
import { atMostAtATime } from '@lictor/base';
import { systemClock } from '@lictor/base/system';
import { freePorts } from '@lictor/base/testing';
import { type ControlPlane, createAgentControlPlane } from '@lictor/proxy/internal';
import { createClient, type LictorClient } from '@lictor/sdk';
import { until } from '@lictor/test-kit';
import { agentConfig, type AgentPlan, planAgents } from '../cluster/agent-config.ts';
import { createSidecar } from '../cluster/test-agent.ts';
import { AgentProcess, createFolder, leaderOf, MEASURED_SETTINGS } from '../processes/agent-process.ts';
import { Arrivals, type Spread } from './arrivals.ts';

export interface ScaleOptions {
  /** The number of servers, each in its own process. */
  readonly servers: number;
  /** The number of client agents, all in this process. */
  readonly clients: number;
  /** The number of services per client agent, each with a sidecar. */
  readonly services: number;
  /** How long the idle mesh is measured. */
  readonly idleMs: number;
  readonly onStep?: (step: Step) => void;
}

/** The load of all servers. */
export interface ServerLoad {
  readonly rssMib: readonly number[];
  /** CPU time per server since the last step, as a share of one core. */
  readonly cpu: readonly number[];
}

export interface Step {
  readonly name: string;
  readonly tookMs: number;
  /** How fast a change arrived at the sidecars, for steps with a change. */
  readonly spread?: Spread;
  readonly load: ServerLoad;
  /** CPU time of this process, which runs all client agents and sidecars, as a share of one core. */
  readonly ownCpu: number;
}

/** A value that a sidecar has read. */
interface SidecarUpdate {
  readonly sidecar: string;
  readonly what: 'intentions' | 'instances';
  readonly value: readonly unknown[];
}

/** A client agent in this process, with the names of its services. */
interface ClientNode {
  readonly address: string;
  readonly client: LictorClient;
  readonly services: readonly string[];
}

const WAIT = { timeoutMs: 120_000, retryErrors: true };
/** The service that all sidecars have as upstream. */
const SHARED = 'shared';
const INTRUDER = 'intruder';
/** The number of services that one agent registers at a time. */
const AT_ONCE = 4;

/** Starts a mesh and measures it while it is created, changed and idle. */
export async function runScale(options: ScaleOptions): Promise<readonly Step[]> {
  await using stack = new AsyncDisposableStack();
  const plans = await planAgents(await createFolder(stack, 'scale'), options.servers, options.clients);
  const servers = plans.slice(0, options.servers).map((plan) => stack.use(new AgentProcess(plan)));
  const { catalog, connect } = servers[0]!.client;
  const count = options.clients * options.services;
  const steps: Step[] = [];
  let nodes: readonly ClientNode[] = [];
  let onUpdate = (_update: SidecarUpdate): void => undefined;

  const step = async (name: string, act: () => Promise<Spread | void>): Promise<void> => {
    const measured = await measureStep(name, servers, act);
    steps.push(measured);
    options.onStep?.(measured);
  };
  const arrivalsOf = (isChange: (update: SidecarUpdate) => boolean): Arrivals => {
    const arrivals = new Arrivals(count);
    onUpdate = (update) => void (isChange(update) && arrivals.note(update.sidecar));
    return arrivals;
  };

  await step('servers have a leader', async () => {
    for (const server of servers) server.start();
    await leaderOf(servers);
  });
  await step(`${options.clients} client agents start and are in the catalog`, async () => {
    nodes = await Promise.all(plans.slice(options.servers).map((plan) => startNode(stack, plan, options.services)));
    await until(async () => (await catalog.nodes()).value.length === plans.length, 'all nodes are in the catalog', WAIT);
  });
  await step(`${count} services with sidecars are in the catalog`, async () => {
    await register(nodes, await freePorts(2 * count));
    // The catalog also has the service `consul`, the shared service, and a sidecar for each service.
    await until(
      async () => Object.keys((await catalog.services()).value).length === 2 + 2 * count,
      'all services are in the catalog',
      WAIT,
    );
  });
  await step(`${count} sidecars serve, each with a certificate`, () =>
    forEachService(nodes, ({ address }, service) => {
      const plane = reporting(createAgentControlPlane(stack.use(createClient({ address }))), service, (update) => onUpdate(update));
      const sidecar = createSidecar(service, plane, systemClock);
      stack.defer(() => sidecar.stop());
      sidecar.start();
      return sidecar.ready;
    }),
  );
  await step('an intention for all arrives', async () => {
    const arrivals = arrivalsOf(({ what, value }) => what === 'intentions' && value.length > 0);
    await connect.upsertIntention({ SourceName: INTRUDER, DestinationName: '*', Action: 'deny' });
    return arrivals.spread(WAIT.timeoutMs);
  });
  await step('an instance of what all call leaves', async () => {
    const arrivals = arrivalsOf(({ what, value }) => what === 'instances' && value.length === 1);
    await nodes[0]?.client.agent.deregisterService(`${SHARED}-2`);
    return arrivals.spread(WAIT.timeoutMs);
  });
  await step('nothing happens', () => sleep(options.idleMs));
  return steps;
}

async function measureStep(name: string, servers: readonly AgentProcess[], act: () => Promise<Spread | void>): Promise<Step> {
  const startedMs = performance.now();
  const before = servers.map((server) => (server.isRunning ? server.stats().cpuMs : 0));
  const ownBefore = process.cpuUsage();
  const spread = await act();
  const tookMs = performance.now() - startedMs;
  const { user, system } = process.cpuUsage(ownBefore);
  const after = servers.map((server) => server.stats());
  const load = {
    rssMib: after.map(({ rssBytes }) => rssBytes / 2 ** 20),
    cpu: after.map(({ cpuMs }, at) => (cpuMs - (before[at] ?? 0)) / tookMs),
  };
  return { name, tookMs, load, ownCpu: (user + system) / 1000 / tookMs, ...(spread !== undefined && { spread }) };
}

async function startNode(stack: AsyncDisposableStack, plan: AgentPlan, serviceCount: number): Promise<ClientNode> {
  const agent = await startEmbeddedAgent({ hcl: [agentConfig(plan, MEASURED_SETTINGS)] });
  stack.defer(() => agent.stop());
  const services = Array.from({ length: serviceCount }, (_, at) => `${plan.name}-service-${at + 1}`);
  return { address: agent.httpAddress, client: stack.use(createClient({ address: agent.httpAddress })), services };
}

async function register(nodes: readonly ClientNode[], ports: number[]): Promise<void> {
  // The instances are native, so that no sidecar's check delays them.
  for (const ID of [`${SHARED}-1`, `${SHARED}-2`]) {
    await nodes[0]?.client.agent.registerService({ ID, Name: SHARED, Port: 9, Connect: { Native: true } });
  }
  await forEachService(nodes, ({ client }, Name) => {
    const Proxy = { Upstreams: [{ DestinationName: SHARED, LocalBindPort: ports.pop() }] };
    return client.agent.registerService({ Name, Port: 9, Connect: { SidecarService: { Port: ports.pop() ?? 0, Proxy } } });
  });
}

async function forEachService(nodes: readonly ClientNode[], act: (node: ClientNode, service: string) => Promise<unknown>): Promise<void> {
  const tasks = nodes.flatMap((node) => {
    const inTurn = atMostAtATime(AT_ONCE);
    return node.services.map((service) => inTurn(() => act(node, service)));
  });
  await Promise.all(tasks);
}

/** Wraps a sidecar's control plane, so that it reports what the sidecar reads. */
function reporting(plane: ControlPlane, sidecar: string, onUpdate: (update: SidecarUpdate) => void): ControlPlane {
  return {
    ...plane,
    readSnapshots: (request) => {
      const read = plane.readSnapshots?.(request);
      if (read === undefined) throw new Error('the control plane has no snapshots');
      return async (cursor, signal) => {
        const reading = await read(cursor, signal);
        if (reading.value === undefined) return reading;
        const { Inbound, Upstreams } = reading.value;
        onUpdate({ sidecar, what: 'intentions', value: Inbound.Intentions });
        for (const { Endpoints } of Object.values(Upstreams))
          onUpdate({ sidecar, what: 'instances', value: Object.values(Endpoints).flat() });
        return reading;
      };
    },
  };
}
