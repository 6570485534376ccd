import { randomInteger, seededRandom } from '@lictor/base';
import { VirtualTime } from '@lictor/base/testing';
import { LAN_TIMING } from '../profiles.ts';
import { type Address, type AliveMessage, type Message, type StreamMessage, Swim, type SwimEffects } from '../swim/index.ts';
import { sizeOfPart } from '../wire/index.ts';
import { addressOf, swimOptions } from './sim-cluster.ts';
import { FAST_NETWORK, SimNetwork } from './sim-network.ts';
import { type NodeWorld, SimNode } from './sim-node.ts';

export interface RestartOptions {
  readonly members: number;
  /** The number of members that have the whole table. It is even, and divides `members`. */
  readonly sampled: number;
  readonly seed: number;
}

export interface RestartFigures {
  /** The time from the return of the last member until the servers, and until all members, have every member as alive for good. */
  readonly serversMs: number;
  readonly allMs: number;
  /** The number of members that a server has reported as failed while they were running. */
  readonly falseFailures: number;
  /** The datagrams of one member from the crash until the pool has settled. */
  readonly bytesPerSecond: number;
}

/** The positions of the members that all others join. Those at odd positions restart. */
const SERVERS = [0, 2, 4];
/** The entries of a table that a member which is not complete gets. They are enough for it to act as in a large pool. */
const KNOWN_TO_OTHERS = 200;
const FIRST_RETURN_MS = 10_000;
const LAST_RETURN_MS = 40_000;
const LIMIT_MS = 1_800_000;
/** A suspicion that has not reached a member within this time after the pool looked settled is taken to be gone. */
const SETTLED_MS = 30_000;

/** Crashes half of a pool at once, and starts those members again after 10 to 40 s. */
export function measureRestart(options: RestartOptions): RestartFigures {
  return new SampledPool(options).restartHalf();
}

/**
 * A pool too large for a table in each member: 10,000 of them would need 20 GB. The first members are complete, and each of them gossips in
 * the place of an equal share of the others, so it sends and receives as much as in the whole pool. The others are cores with a short table:
 * they join, probe through their stand-in, and refute what it hears about them.
 */
class SampledPool {
  readonly #options: RestartOptions;
  readonly #time = new VirtualTime();
  readonly #random;
  readonly #network: SimNetwork;
  readonly #world: NodeWorld;
  readonly #cores: Swim[] = [];
  readonly #nodes: SimNode<Swim>[] = [];
  readonly #positions = new Map<Address, number>();
  readonly #falselyFailed = new Set<string>();
  #bytes = 0;

  constructor(options: RestartOptions) {
    this.#options = options;
    this.#random = seededRandom(options.seed);
    this.#network = new SimNetwork(this.#time, this.#random, FAST_NETWORK);
    this.#world = {
      time: this.#time,
      sizeOf: sizeOfPart,
      sendDatagram: (from, to, messages) => this.#send(from, to, messages),
      openStream: (from, to, message, _timeoutMs, done) => this.#exchange(from, to, message, done),
      observe: (node, effects) => this.#observe(node, effects),
    };
    for (let position = 0; position < options.members; position++) {
      this.#positions.set(addressOf(position), position);
      this.#start(position);
    }
    const members = this.#cores.map(({ self }) => ({ ...aliveOf(self), state: self.state }));
    const table: StreamMessage = { type: 'push-pull', from: nameOf(0), join: true, members, app: new Uint8Array(0) };
    for (const node of this.#nodes)
      node.deliverStream({ ...table, members: members.filter(({ node: name }) => name !== node.name) }, () => {});
    this.#time.every(
      () => LAN_TIMING.probeIntervalMs,
      () => this.#probeForOthers(),
    );
    this.#time.advance(FIRST_RETURN_MS);
  }

  restartHalf(): RestartFigures {
    const { sampled } = this.#options;
    const crashMs = this.#time.nowMs;
    this.#bytes = 0;
    for (let position = 1; position < sampled; position += 2) {
      this.#nodes[position]!.isDown = true;
      this.#time.at(FIRST_RETURN_MS + ((LAST_RETURN_MS - FIRST_RETURN_MS) * position) / sampled, () => this.#restart(position));
    }
    this.#time.advance(LAST_RETURN_MS);
    let [elapsedMs, serversMs, allMs] = [0, 0, 0];
    while (elapsedMs < allMs + SETTLED_MS && elapsedMs < LIMIT_MS) {
      const lacking = this.#nodes.map(({ core }) => core.live < this.#options.members);
      this.#time.advance(1000);
      elapsedMs += 1000;
      if (SERVERS.some((position) => lacking[position])) serversMs = elapsedMs;
      if (lacking.includes(true)) allMs = elapsedMs;
    }
    const bytesPerSecond = (1000 * this.#bytes) / sampled / (this.#time.nowMs - crashMs);
    return { serversMs, allMs, falseFailures: this.#falselyFailed.size, bytesPerSecond };
  }

  #start(position: number): void {
    const id = `00000000-0000-4000-8000-${String(position).padStart(12, '0')}`;
    const tags = { build: '1.21.0dev:', dc: 'dc1', id, role: 'node', segment: '', vsn: '2', vsn_min: '2', vsn_max: '3' };
    const own = swimOptions({ name: nameOf(position), id, address: addressOf(position), tags });
    const deps = { random: seededRandom(randomInteger(this.#random, 2 ** 32)), sizeOf: sizeOfPart };
    const core = (this.#cores[position] = new Swim(own, deps, this.#time.nowMs));
    if (position < this.#options.sampled) this.#nodes[position] = new SimNode(own.name, own.address, core, this.#world);
  }

  /** Restarts a complete member, and the others that it stands for. */
  #restart(first: number): void {
    const { members, sampled } = this.#options;
    for (let position = first; position < members; position += sampled) {
      this.#start(position);
      for (const server of SERVERS) {
        if (position === first) this.#nodes[first]!.join(addressOf(server));
        else this.#runOther(position, (core) => core.join(addressOf(server), this.#time.nowMs));
      }
    }
  }

  /** Lets each member that is not complete probe once, with the table of its stand-in. */
  #probeForOthers(): void {
    const { members, sampled } = this.#options;
    for (let position = sampled; position < members; position++) {
      const standIn = this.#standInOf(position);
      const target = randomInteger(this.#random, members);
      const known = standIn.core.member(nameOf(target));
      if (standIn.isDown || known === undefined || known.state === 'dead') continue;
      const suspect: Message = { type: 'suspect', node: known.name, incarnation: known.incarnation, from: nameOf(position) };
      if (this.#standInOf(target).isDown) standIn.deliver(addressOf(position), [suspect]);
      else if (known.state === 'suspect') standIn.deliver(addressOf(target), [aliveOf(this.#accuse(target, suspect))]);
    }
  }

  #send(from: Address, to: Address, messages: readonly Message[]): void {
    const target = this.#positions.get(to)!;
    const standIn = this.#standInOf(target);
    for (const message of messages) this.#bytes += sizeOfPart(message);
    this.#network.datagram(from, to, () => {
      if (standIn.isDown) return;
      standIn.deliver(
        from,
        messages.map((message) => readdressed(message, standIn)),
      );
      for (const message of messages) {
        if (message.type !== 'suspect' && message.type !== 'dead') continue;
        const accused = positionOf(message.node);
        if (accused >= this.#options.sampled && this.#standInOf(accused) === standIn) this.#accuse(accused, message);
      }
    });
  }

  #exchange(from: Address, to: Address, message: StreamMessage, done: (answer: StreamMessage | undefined) => void): void {
    const standIn = this.#standInOf(this.#positions.get(to)!);
    const fail = (): void => done(undefined);
    const reply = (answer: StreamMessage): void => this.#network.stream(to, from, () => done(answer), fail);
    this.#network.stream(from, to, () => (standIn.isDown ? fail() : standIn.deliverStream(readdressed(message, standIn), reply)), fail);
  }

  /** Returns the member as it describes itself after it has heard the accusation. */
  #accuse(position: number, message: Message): Swim['self'] {
    if (position < this.#options.sampled) this.#nodes[position]!.deliver(addressOf(position), [message]);
    else this.#runOther(position, (core) => core.receive(addressOf(position), [message], this.#time.nowMs));
    return this.#cores[position]!.self;
  }

  /** Runs a core that is not complete. Its stand-in gossips its new incarnations. */
  #runOther(position: number, act: (core: Swim) => unknown): void {
    const core = this.#cores[position]!;
    const { incarnation, address, name } = core.self;
    act(core);
    const { datagrams, streams } = core.takeEffects();
    for (const { to, messages } of datagrams) this.#send(address, to, messages);
    for (const { id, to, message } of streams) {
      this.#exchange(address, to, message, (answer) => {
        if (answer?.type !== 'push-pull') return;
        const members = answer.members.filter(({ node }, at) => node === name || at < KNOWN_TO_OTHERS);
        this.#runOther(position, () => core.streamAnswered(id, { ...answer, members }, this.#time.nowMs));
      });
    }
    if (core.self.incarnation > incarnation) this.#standInOf(position).deliver(address, [aliveOf(core.self)]);
  }

  #observe(node: SimNode, { events }: SwimEffects): void {
    if (!SERVERS.includes(positionOf(node.name))) return;
    for (const event of events)
      if (event.type === 'failed' && !this.#standInOf(positionOf(event.node.name)).isDown) this.#falselyFailed.add(event.node.name);
  }

  #standInOf(position: number): SimNode<Swim> {
    return this.#nodes[position % this.#options.sampled]!;
  }
}

function nameOf(position: number): string {
  return `node-${position}`;
}

function positionOf(name: string): number {
  return Number(name.slice('node-'.length));
}

function aliveOf({ name, id, address, tags, versions, incarnation }: Swim['self']): AliveMessage {
  return { type: 'alive', node: name, id, address, tags, versions, incarnation };
}

/** A member answers only pings with its own name. */
function readdressed<T extends Message | StreamMessage>(message: T, { name }: SimNode): T {
  return message.type === 'ping' ? { ...message, node: name } : message;
}
