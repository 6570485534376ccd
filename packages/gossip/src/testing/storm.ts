import { type Random, randomInteger, randomItem, seededRandom } from '@lictor/base';
import type { NodeView, Swim, SwimEffects } from '../swim/index.ts';
import { sizeOfPart } from '../wire/index.ts';
import { addressOf, SimCluster } from './sim-cluster.ts';
import type { SimNode } from './sim-node.ts';

export interface StormResult {
  readonly kills: number;
  readonly leaves: number;
  readonly restarts: number;
  readonly partitions: number;
  readonly updates: number;
}

const PACKET_BYTES = 400;
const FAULTS_MS = 60_000;
const RECOVERY_MS = 120_000;
const STEP_MS = 1500;

/**
 * Runs a small pool under random faults from one seed. Members crash, restart under the same or another name, leave, change their tags,
 * block and are isolated, and datagrams are lost. Every step is checked. Then the faults end, and the pool must converge.
 *
 * @throws Error describing the violation and its time
 */
export class Storm {
  readonly #random: Random;
  readonly #cluster: SimCluster;
  readonly #totals = { kills: 0, leaves: 0, restarts: 0, partitions: 0, updates: 0 };
  /** The last tags that each living member has announced. */
  readonly #tags = new Map<string, string>();
  readonly #left = new Set<string>();
  /** No member is isolated or blocked in this run, so each reported failure must be real. */
  readonly #expectsTrueFailures: boolean;
  /** The last known incarnation, by observer and by member. */
  readonly #known = new Map<SimNode, Map<string, number>>();
  #isCut = false;
  #version = 0;

  constructor(seed: number) {
    this.#random = seededRandom(seed);
    this.#expectsTrueFailures = this.#random.float() < 0.5;
    const timing = { packetBytes: PACKET_BYTES, streamPings: this.#random.float() < 0.7, pushPullIntervalMs: 10_000 };
    const nodes = 5 + randomInteger(this.#random, 8);
    this.#cluster = new SimCluster({ seed, nodes, timing, network: { lossRate: this.#random.float() * 0.1, lateRate: 0.02 } });
    this.#cluster.onEffects = (node, effects) => this.#observe(node, effects);
    for (const { name } of this.#cluster.nodes) this.#tags.set(name, '');
  }

  run(): StormResult {
    this.#cluster.formed(3000);
    for (let elapsedMs = 0; elapsedMs < FAULTS_MS; elapsedMs += STEP_MS) {
      this.#act();
      this.#cluster.time.advance(STEP_MS);
    }
    this.#heal();
    return this.#totals;
  }

  #act(): void {
    const victim = randomItem(this.#random, this.#cluster.up);
    if (victim === undefined) return;
    const draw = this.#random.float();
    if (draw < 0.2) this.#update(victim);
    else if (draw < 0.32 && this.#cluster.up.length > 4) this.#kill(victim);
    else if (draw < 0.4 && this.#cluster.up.length > 4) this.#leave(victim);
    else if (draw < 0.6) this.#restart();
    else if (!this.#expectsTrueFailures && draw < 0.7) this.#partition();
    else if (!this.#expectsTrueFailures && draw < 0.85) victim.block(randomInteger(this.#random, 6000));
  }

  #update({ name }: SimNode): void {
    this.#totals.updates++;
    const version = String(++this.#version);
    this.#tags.set(name, version);
    this.#cluster.node(name).command((core, nowMs) => core.setTags({ version }, nowMs));
  }

  #kill({ name }: SimNode): void {
    this.#totals.kills++;
    this.#tags.delete(name);
    this.#cluster.kill(name);
  }

  #leave({ name }: SimNode): void {
    this.#totals.leaves++;
    this.#tags.delete(name);
    this.#left.add(name);
    const node = this.#cluster.node(name);
    node.command((core, nowMs) => core.leave(nowMs));
    this.#cluster.time.at(3000, () => {
      if (!node.isDown) this.#cluster.kill(name);
    });
  }

  /** Starts a member at a free address, under its old name, another old name, or a new one. */
  #restart(): void {
    const taken = new Set(this.#cluster.up.map(({ address }) => address));
    const old = this.#cluster.nodes.find(({ address }) => !taken.has(address));
    if (old === undefined) return;
    this.#totals.restarts++;
    const name = this.#nameFor(old);
    this.#tags.set(name, '');
    this.#left.delete(name);
    const to = randomItem(this.#random, this.#cluster.up);
    const node = this.#cluster.add(name, old.address);
    if (to !== undefined) this.#joinUntilIn(node, to);
  }

  #nameFor(old: SimNode): string {
    const names = new Set(this.#cluster.up.map(({ name }) => name));
    const gone = this.#cluster.nodes.map(({ name }) => name).filter((name) => !names.has(name));
    const draw = this.#random.float();
    const wanted = draw < 0.5 ? old.name : randomItem(this.#random, gone);
    return draw < 0.7 && wanted !== undefined && !names.has(wanted) ? wanted : `n${this.#cluster.nodes.length + 1}`;
  }

  #joinUntilIn(node: SimNode, to: SimNode): void {
    node.join(to.address);
    this.#cluster.time.at(5000, () => {
      const core = this.#cluster.node(node.name).core;
      if (!node.isDown && core.live === 1 && !to.isDown) this.#joinUntilIn(node, to);
    });
  }

  #partition(): void {
    this.#totals.partitions++;
    if (this.#isCut) this.#cluster.network.heal();
    else
      this.#cluster.network.partition(
        1,
        [0, 1, 2, 3].map(() => addressOf(randomInteger(this.#random, 8))),
      );
    this.#isCut = !this.#isCut;
  }

  #heal(): void {
    const { network, time } = this.#cluster;
    network.heal();
    network.calm();
    // The layer above also contacts failed members again.
    const join = (): void => {
      const [first, ...others] = this.#cluster.up;
      for (const node of others) if (first !== undefined && node.core.live < this.#cluster.up.length) node.join(first.address);
    };
    for (const atMs of [7000, 40_000, 70_000]) time.at(atMs, join);
    if (!this.#cluster.until(() => this.#problem() === undefined, RECOVERY_MS))
      throw this.#error(this.#problem() ?? 'the pool has not converged');
    this.#checkQuiet();
  }

  /** Describes why the pool has not converged; undefined if it has. */
  #problem(): string | undefined {
    const up = new Map(this.#cluster.up.map((node) => [node.name, node]));
    for (const node of up.values()) {
      if (node.core.health > 0) return `${node.name} has not recovered its health`;
      for (const { name, state, tags } of node.core.members()) {
        if ((state === 'alive') !== up.has(name)) return `${node.name} sees ${name} as ${state}`;
        if (state === 'alive' && (tags['version'] ?? '') !== this.#tags.get(name)) return `${node.name} has outdated tags of ${name}`;
      }
      for (const name of up.keys()) if (node.core.member(name) === undefined) return `${node.name} does not know ${name}`;
    }
    return undefined;
  }

  /** Checks that broadcasts end: an idle pool only probes. */
  #checkQuiet(): void {
    this.#cluster.time.advance(20_000);
    const before = this.#sent();
    this.#cluster.time.advance(20_000);
    const rate = (this.#sent() - before) / 20 / this.#cluster.up.length;
    if (rate > 3 || rate < 1.2) throw this.#error(`${rate.toFixed(1)} messages a second from each member of an idle pool`);
    const queued = this.#cluster.up.find(({ core }) => core.queued > 0);
    if (queued !== undefined) throw this.#error(`${queued.name} still has broadcasts`);
  }

  #sent(): number {
    return this.#cluster.up.reduce((sum, { traffic }) => sum + traffic.messages, 0);
  }

  #observe(node: SimNode, { datagrams, events }: SwimEffects): void {
    for (const { messages } of datagrams) {
      const bytes = messages.reduce((sum, message) => sum + sizeOfPart(message), 0);
      if (bytes > PACKET_BYTES) throw this.#error(`${node.name} sends a datagram of ${bytes} bytes`);
    }
    for (const event of events) {
      if (event.type === 'failed') this.#checkFailed(node.name, event.node.name);
      if ('node' in event && event.type !== 'rtt') this.#checkIncarnation(node, event.node);
    }
  }

  #checkFailed(by: string, name: string): void {
    if (!this.#expectsTrueFailures) return;
    const isUp = this.#cluster.up.some((node) => node.name === name);
    if (isUp && !this.#left.has(name) && !this.#wasDown(name)) throw this.#error(`${by} reports the living ${name} as failed`);
  }

  /** An earlier run of a restarted member may still be reported as failed. */
  #wasDown(name: string): boolean {
    return this.#cluster.nodes.some((node) => node.name === name && node.isDown);
  }

  /** Checks that only a member itself creates its incarnations, and that no member returns to an older one. */
  #checkIncarnation(by: SimNode, { name, incarnation, address }: NodeView): void {
    const lives = this.#cluster.nodes.filter((node) => node.name === name);
    const highest = Math.max(...lives.map(({ core }: { readonly core: Swim }) => core.self.incarnation));
    if (incarnation > highest) throw this.#error(`incarnation ${incarnation} of ${name}, whose highest is ${highest}`);
    const known = this.#known.get(by) ?? new Map<string, number>();
    this.#known.set(by, known);
    // A member that has moved may start again at 1.
    const key = `${name} ${address}`;
    if (incarnation < (known.get(key) ?? 0)) throw this.#error(`${by.name} returns to incarnation ${incarnation} of ${name}`);
    known.set(key, incarnation);
  }

  #error(what: string): Error {
    return new Error(`at ${Math.round(this.#cluster.time.nowMs)} ms: ${what}`);
  }
}
