import { type Clock, seededRandom, type Timer } from '@lictor/base';
import { FakeClock, MemoryLogger } from '@lictor/base/testing';
import type { NodeId } from '../../core/entry.ts';
import { EMPTY_MEMBERSHIP } from '../../core/membership.ts';
import { DEFAULT_LIMITS } from '../../core/options.ts';
import { DiskLogStore } from '../../storage/log-store.ts';
import { FileSnapshotStore } from '../../storage/snapshot-store.ts';
import { MemoryDisk } from '../../storage/testing/memory-disk.ts';
import { MemoryFiles } from '../../storage/testing/memory-files.ts';
import { RaftNode } from '../node.ts';
import { DEFAULT_NODE_LIMITS, type NodeDeps, type NodeOptions } from '../options.ts';
import { ListMachine } from './list-machine.ts';
import { MemoryMetrics } from './memory-metrics.ts';
import { MemoryNetwork } from './memory-network.ts';

export const TIMING = { heartbeatMs: 50, electionTimeoutMs: 200, leaseMs: 150 } as const;

/** The parts of a server that outlive its node. */
export interface Host {
  readonly id: NodeId;
  readonly disk: MemoryDisk;
  readonly files: MemoryFiles;
  readonly clock: StallableClock;
}

interface Member extends Host {
  readonly metrics: MemoryMetrics;
  node: RaftNode | undefined;
  machine: ListMachine;
  failures: Error[];
}

/** Servers in one process, on a clock that only the test advances. */
export class Cluster {
  readonly clock = new FakeClock();
  readonly network = new MemoryNetwork();
  readonly logger = new MemoryLogger();
  readonly members = new Map<NodeId, Member>();
  readonly #options: Partial<NodeOptions>;
  #seed = 1;

  constructor(ids: readonly NodeId[], options: Partial<NodeOptions> = {}) {
    this.#options = options;
    for (const id of ids) this.add(id);
  }

  static async start(ids: readonly NodeId[], options: Partial<NodeOptions> = {}): Promise<Cluster> {
    const cluster = new Cluster(ids, options);
    const membership = { ...EMPTY_MEMBERSHIP, voters: ids, addresses: Object.fromEntries(ids.map((id) => [id, `${id}:8300`])) };
    for (const [id, { disk }] of cluster.members) {
      await RaftNode.bootstrap(new DiskLogStore(disk), membership);
      await cluster.startNode(id);
    }
    return cluster;
  }

  add(id: NodeId): void {
    this.members.set(id, {
      ...createHost(id, this.clock),
      metrics: new MemoryMetrics(),
      node: undefined,
      machine: new ListMachine(),
      failures: [],
    });
  }

  async startNode(id: NodeId, prepare: (machine: ListMachine) => void = () => undefined): Promise<RaftNode> {
    const member = this.member(id);
    member.machine = new ListMachine();
    prepare(member.machine);
    const node = createNode(member, this.#options, {
      transport: this.network.transportOf(id),
      machine: member.machine,
      random: seededRandom(this.#seed++),
      logger: this.logger,
      metrics: member.metrics,
      onFailure: (error) => member.failures.push(error),
    });
    await node.start();
    member.node = node;
    return node;
  }

  /** Simulates a power cut: writes that are not synced are lost. */
  async kill(id: NodeId): Promise<void> {
    const member = this.member(id);
    await member.node?.stop();
    member.node = undefined;
    member.disk.crash();
  }

  async stop(): Promise<void> {
    for (const { node } of this.members.values()) await node?.stop();
  }

  member(id: NodeId): Member {
    const member = this.members.get(id);
    if (member === undefined) throw new Error(`no server ${id}`);
    return member;
  }

  node(id: NodeId): RaftNode {
    const { node } = this.member(id);
    if (node === undefined) throw new Error(`${id} is down`);
    return node;
  }

  /** Advances the clock until the condition holds, for at most 30 s. */
  async until(condition: () => boolean, what: string): Promise<void> {
    for (let step = 0; step < 3000; step++) {
      if (condition()) return;
      await this.clock.advance(10);
    }
    throw new Error(`did not happen within 30 s: ${what}`);
  }

  /** Advances the clock until the work is done. */
  async during<T>(work: Promise<T>): Promise<T> {
    let done = false;
    const settled = work.finally(() => {
      done = true;
    });
    settled.catch(() => undefined);
    await this.until(() => done, 'the work is done');
    return await settled;
  }

  leaders(): readonly NodeId[] {
    return [...this.members].flatMap(([id, { node, failures }]) =>
      node !== undefined && failures.length === 0 && node.status().role === 'leader' ? [id] : [],
    );
  }

  async leader(except?: NodeId): Promise<NodeId> {
    await this.until(() => this.leaders().some((id) => id !== except), 'a server leads');
    return this.leaders().find((id) => id !== except) ?? '';
  }

  propose(id: NodeId, command: string): ReturnType<RaftNode['propose']> {
    return this.node(id).propose(Buffer.from(command));
  }

  async untilAllHave(commands: readonly string[]): Promise<void> {
    const wanted = JSON.stringify(commands);
    const up = [...this.members.values()].filter(({ node }) => node !== undefined);
    await this.until(() => up.every(({ machine }) => JSON.stringify(machine.commands) === wanted), `all have ${wanted.slice(0, 200)}`);
  }
}

export function createHost(id: NodeId, clock: Clock): Host {
  return { id, disk: new MemoryDisk(), files: new MemoryFiles(), clock: new StallableClock(clock) };
}

export function createNode(host: Host, options: Partial<NodeOptions>, deps: Omit<NodeDeps, 'log' | 'snapshots' | 'clock'>): RaftNode {
  return new RaftNode(
    { id: host.id, ...TIMING, ...DEFAULT_LIMITS, ...DEFAULT_NODE_LIMITS, ...options },
    { ...deps, log: new DiskLogStore(host.disk), snapshots: new FileSnapshotStore(host.files, deps.logger), clock: host.clock },
  );
}

/** One process's view of a shared clock. While the process stalls, its timers wait. */
export class StallableClock implements Clock {
  readonly #clock: Clock;
  #stalledUntilMs = -Infinity;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  stall(forMs: number): void {
    this.#stalledUntilMs = this.monotonic() + forMs;
  }

  now(): number {
    return this.#clock.now();
  }

  monotonic(): number {
    return this.#clock.monotonic();
  }

  setTimer(delayMs: number, callback: () => void): Timer {
    let timer = this.#clock.setTimer(delayMs, () => {
      const leftMs = this.#stalledUntilMs - this.monotonic();
      if (leftMs > 0) timer = this.#clock.setTimer(leftMs, callback);
      else callback();
    });
    return { cancel: () => timer.cancel() };
  }
}
