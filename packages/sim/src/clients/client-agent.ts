import { randomItem, randomUuid, seededRandom, silentLogger, silentMetrics } from '@lictor/base';
import { type Agent, createAgent, ServerList, ServerRouter } from '@lictor/client-agent/internal';
import { loadConfig, NOTHING_REQUESTED, systemLoadEnvironment } from '@lictor/config/internal';
import { decode, LictorError, NO_TOKEN, serviceDefinition } from '@lictor/protocol/internal';
import { servicesTable } from '@lictor/server/internal';
import { HOLD_MS } from '../cluster/cluster.ts';
import { peerCalls } from '../network/peer-calls.ts';
import { createHost, type VirtualNetwork } from '../network/virtual-network.ts';
import { createMachineClock, ServerClock } from '../time/server-clock.ts';
import { signersOf } from './ca-client.ts';
import { KEYS } from './kv-client.ts';
import { type ClientWorld, kvWrite, think } from './world.ts';

const FIRST_SLOT = 100;
const SERVICE = 'web';
const INSTANCES = ['web-1', 'web-2', 'web-3'] as const;
const WAITS = { holdMs: HOLD_MS, defaultWaitMs: 300_000, maxWaitMs: 600_000 };

/**
 * A client agent with production's choice of servers, anti-entropy, cache, token resolution and leaves. It registers and removes instances
 * and writes keys, and after the faults the catalog and its cache must agree with it.
 */
export class ClientAgent {
  readonly #name: string;
  readonly #world: ClientWorld;
  readonly #agent: Agent;
  readonly #router: ServerRouter;
  #cachedInstances = '';
  #leaf: string | undefined;

  constructor(number: number, world: ClientWorld, network: VirtualNetwork) {
    const { scheduler } = world;
    this.#name = `client-${number}`;
    this.#world = world;
    const owner = { ordinal: ++scheduler.owners, isDead: false, isPaused: false, held: [] };
    const random = seededRandom(Math.floor(world.random.float() * 2 ** 32));
    const clock = new ServerClock(createMachineClock(random, 0), scheduler, owner, random);
    const ports = { clock, random, logger: silentLogger, metrics: silentMetrics };
    const known = network.seeds.map((address) => ({ name: address, address }));
    const servers = new ServerList({ ...ports, source: { servers: () => known, onChange: () => () => undefined, clusterSize: () => 5 } });
    const remote = peerCalls(network, { ...createHost(FIRST_SLOT + number, '', owner), isAgent: true });
    const options = { ...WAITS, limit: { rate: -1, burst: 0 }, clientTimeoutMs: () => 60_000 };
    this.#router = new ServerRouter(options, { ...ports, remote, servers });
    const hcl = `node_name = "${this.#name}" node_id = "${randomUuid(random)}" acl { enabled = true default_policy = "allow" }`;
    const config = loadConfig({ ...NOTHING_REQUESTED, isDevMode: true, hclFragments: [hcl] }, systemLoadEnvironment);
    this.#agent = createAgent(config, { ...ports, server: this.#router, version: '1.21.0', loadConfig: () => config });
  }

  async run(): Promise<void> {
    const { counts, random, scheduler } = this.#world;
    const { cache, services } = this.#agent;
    await this.#agent.start();
    const watching = { token: NO_TOKEN, signal: new AbortController().signal };
    cache.watch('Health.ServiceNodes', { service: SERVICE }, watching, ({ value }) => {
      if (value !== undefined) this.#cachedInstances = listOf(value.map(({ Node, Service }) => `${Node.Node}/${Service.ID}`));
    });
    cache.watch('ConnectCA.Leaf', { service: SERVICE }, watching, ({ value }) => void (this.#leaf = value?.CertPEM));
    while (!this.#world.isOver) {
      await scheduler.wait(200, undefined);
      await think(this.#world);
      const ID = randomItem(random, INSTANCES);
      counts.registrations++;
      if (services.get(ID) !== undefined) await services.deregister(ID);
      else await services.register(decode(serviceDefinition, { ID, Name: SERVICE, Port: 80 }), { token: NO_TOKEN, source: 'api' });
      await this.#write();
    }
  }

  /** Returns what does not agree with the replicated state yet, or undefined. */
  findDifference(): string | undefined {
    const { store } = this.#world.reference;
    const rows = [...store.plainReader().scan(servicesTable)].filter(({ Service }) => Service === SERVICE);
    const local = listOf(this.#agent.services.list().keys());
    const registered = listOf(rows.filter(({ Node }) => Node === this.#name).map(({ ID }) => ID));
    if (local !== registered) return `${this.#name} has [${local}], and the catalog [${registered}]`;
    const all = listOf(rows.map(({ Node, ID }) => `${Node}/${ID}`));
    if (this.#cachedInstances !== all) return `the cache of ${this.#name} has [${this.#cachedInstances}], and the catalog [${all}]`;
    return this.#leaf !== undefined && signersOf(this.#leaf, store).some(({ Active }) => Active)
      ? undefined
      : `${this.#name} has no leaf of the active root`;
  }

  /** The reference checks that the value is written at most once, and never after a refusal. */
  async #write(): Promise<void> {
    const { nextValue, refusedValues } = this.#world;
    const value = nextValue();
    const entry = kvWrite(KEYS[0], value);
    await this.#router.call('KVS.Apply', { operation: 'set', entry }).catch((thrown: unknown) => {
      if (LictorError.from(thrown).code === 'no-leader') refusedValues.add(value);
    });
  }
}

function listOf(names: Iterable<string>): string {
  return [...names].sort().join(' ');
}
