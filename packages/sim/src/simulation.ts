import './time/crypto.ts';
import { type Random, seededRandom, toError } from '@lictor/base';
import { runCaClient } from './clients/ca-client.ts';
import { Caller, type PendingCall } from './clients/caller.ts';
import { ClientAgent } from './clients/client-agent.ts';
import { KEYS, KvClient } from './clients/kv-client.ts';
import { LockClient, registerClientNode } from './clients/lock-client.ts';
import { runTokenClient } from './clients/token-client.ts';
import { Watcher } from './clients/watcher.ts';
import { CALL_MS, type ClientWorld, type Counts, ZERO_COUNTS } from './clients/world.ts';
import { Cluster } from './cluster/cluster.ts';
import { Operator } from './cluster/operator.ts';
import type { ServerProcess } from './cluster/process.ts';
import { ConvergencePhase } from './convergence-phase.ts';
import { drawFaultPlan, type FaultPlan } from './fault-plan.ts';
import { Faults } from './faults.ts';
import { Links } from './network/links.ts';
import { rpcAddressOf, type VirtualNetwork } from './network/virtual-network.ts';
import { Observers, Violation } from './observers/observers.ts';
import { createRestorer } from './restores.ts';
import { virtualTurns } from './time/event-loop.ts';
import { Scheduler } from './time/scheduler.ts';
import { Trace } from './time/trace.ts';

export interface SimulationOptions {
  readonly seed: number;
  /** Receives a line for each event. */
  readonly print?: (line: string) => void;
}

export interface SimulationResult extends Counts {
  readonly seed: number;
  readonly virtualMs: number;
  readonly events: number;
  readonly commands: number;
  readonly elections: number;
  readonly crashes: number;
  readonly starts: number;
  readonly membershipChanges: number;
  readonly restores: number;
  /** A hash of all events. The same seed gives the same trace. */
  readonly trace: string;
}

/** A failed run, with the broken promise and the last events before it. */
export class FailedSimulation extends Error {
  override readonly name = 'FailedSimulation';
  readonly seed: number;
  readonly events: readonly string[];

  constructor(seed: number, cause: Error, events: readonly string[]) {
    super(`seed ${seed}: ${cause.message}`, { cause });
    this.seed = seed;
    this.events = events;
  }
}

const EVENTS_SHOWN = 60;
/** The tolerance for late answers. */
const LATE_MS = 50;

/**
 * Simulates whole servers in virtual time from one seed. First there are faults, during which all promises must hold. Then the faults end,
 * and all calls must be answered.
 */
export class Simulation {
  readonly #seed: number;
  readonly #random: Random;
  readonly #faultPlan: FaultPlan;
  readonly #scheduler: Scheduler;
  readonly #observers: Observers;
  readonly #cluster: Cluster;
  readonly #operator: Operator;
  readonly #faults: Faults;
  readonly #caller: Caller;
  readonly #world: ClientWorld;
  readonly #network: VirtualNetwork;
  readonly #agents: ClientAgent[] = [];

  constructor({ seed, print }: SimulationOptions) {
    this.#seed = seed;
    this.#random = seededRandom(seed);
    this.#faultPlan = drawFaultPlan(this.#random);
    this.#scheduler = new Scheduler(new Trace(print));
    const scheduler = this.#scheduler;
    const random = this.#random;
    const report = (what: string): void => this.#report(what);
    this.#observers = new Observers(scheduler, report, (host) => this.#elected(host.nodeId));
    const seeds = Array.from({ length: this.#faultPlan.servers }, (_, position) => rpcAddressOf(position + 1));
    const network: VirtualNetwork = {
      scheduler,
      random,
      links: new Links(random),
      observer: this.#observers.raft,
      seeds,
      hosts: new Map(),
    };
    this.#network = network;
    this.#cluster = new Cluster(this.#faultPlan, {
      network,
      logger: this.#observers.logger((name) => this.#cluster.running.find(({ machine }) => machine.name === name)),
      watchLog: (process, log) => this.#observers.logs.watch(process.nodeId, process.machine.name, () => process.isDead, log),
      created: (process) => this.#observers.created(process),
      pausing: (process) => this.#readBeforePause(process),
      report,
    });
    this.#operator = new Operator(this.#cluster, scheduler, random);
    const noteLate = ({ process, method, sinceMs, dueMs }: PendingCall, tookMs: number): void => {
      // A call that a failing log has interrupted starts again at another server.
      const limitMs = process.wasOutdatedSince(sinceMs) ? 2 * (dueMs - sinceMs) + CALL_MS : dueMs - sinceMs;
      const allowedMs = limitMs + this.#cluster.pausedSince(process, sinceMs) + LATE_MS;
      if (tookMs > allowedMs) report(`late: ${method} at ${process.machine.name} took ${tookMs} ms; the limit is ${allowedMs} ms`);
    };
    this.#caller = new Caller(scheduler, noteLate, () => this.#observers.reference.caughtUp());
    this.#faults = new Faults({
      cluster: this.#cluster,
      operator: this.#operator,
      ...network,
      faultPlan: this.#faultPlan,
      restore: createRestorer(scheduler, random, this.#observers.answers),
    });
    this.#world = this.#createWorld();
  }

  /** @throws FailedSimulation */
  async run(): Promise<SimulationResult> {
    const onRejection = (reason: unknown): void =>
      this.#report(`unhandled rejection: ${reason instanceof Error ? (reason.stack ?? reason.message) : String(reason)}`);
    process.on('unhandledRejection', onRejection);
    const scheduler = this.#scheduler;
    // Many calls are refused, and their stack traces are never shown.
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = 0;
    virtualTurns(() => scheduler.wait(this.#random.float(), scheduler.current));
    try {
      await this.#runFaults();
      await new ConvergencePhase({
        cluster: this.#cluster,
        operator: this.#operator,
        scheduler,
        caller: this.#caller,
        observers: this.#observers,
        refusedValues: this.#world.refusedValues,
        agents: this.#agents,
      }).run();
      return this.#result();
    } catch (thrown) {
      const cause = toError(thrown);
      throw new FailedSimulation(this.#seed, cause, scheduler.trace.last(EVENTS_SHOWN));
    } finally {
      process.off('unhandledRejection', onRejection);
      virtualTurns(undefined);
      Error.stackTraceLimit = stackTraceLimit;
    }
  }

  async #runFaults(): Promise<void> {
    const { servers, newcomers, links, faultEveryMs, operatorEveryMs, faultsMs, hasMembershipChanges } = this.#faultPlan;
    const some = (averageMs: number) => (): number => averageMs * (0.2 + this.#random.float() * 1.6);
    this.#network.links.conditions = links;
    for (let count = 0; count < servers; count++)
      this.#scheduler.at(this.#random.float() * 500, undefined, () => this.#cluster.start(machine(count)));
    const machines = Array.from({ length: servers + newcomers }, () => this.#cluster.addMachine());
    const machine = (position: number) => machines[position] ?? this.#cluster.addMachine();
    for (const newcomer of machines.slice(servers))
      this.#scheduler.at(5000 * this.#random.float(), undefined, () => this.#cluster.start(newcomer));
    this.#startClients();
    // In most runs the cluster can form before the first fault.
    this.#scheduler.at(this.#random.float() < 0.3 ? 0 : 2500, undefined, () => {
      this.#scheduler.every(some(faultEveryMs), () => this.#faults.inject());
      this.#scheduler.every(some(operatorEveryMs), () => this.#operator.act(hasMembershipChanges && !this.#faults.isOver));
    });
    await this.#scheduler.run(faultsMs);
    this.#scheduler.note('the faults are over');
    this.#network.links.conditions = { delayMs: 2, slowDelayMs: 5, lossRate: 0, isOrdered: true, breakRate: 0 };
    this.#world.isOver = true;
    this.#faults.end();
  }

  #startClients(): void {
    const { kvClients, lockClients, watchers } = this.#faultPlan;
    void registerClientNode(this.#world);
    for (let count = 0; count < kvClients; count++) void new KvClient(this.#world).run();
    for (let count = 0; count < lockClients; count++) void new LockClient(this.#world).run();
    for (let count = 0; count < watchers; count++) void new Watcher(this.#world).run();
    if (!this.#faultPlan.hasMesh) return;
    this.#agents.push(...[1, 2].map((number) => new ClientAgent(number, this.#world, this.#network)));
    void runTokenClient(this.#world);
    void runCaClient(this.#world);
    for (const agent of this.#agents) void agent.run();
  }

  /** Sends reads to a leader just before it is paused. It answers them when it continues, either before or after it reads its clock. */
  #readBeforePause(process: ServerProcess): void {
    if (this.#world.isOver || this.#cluster.leader !== process) return;
    for (const key of KEYS) void new KvClient(this.#world).read(process, key);
  }

  #elected(nodeId: string): void {
    const process = this.#cluster.running.find((each) => each.nodeId === nodeId);
    if (process !== undefined) this.#faults.disturbLeader(process);
  }

  #createWorld(): ClientWorld {
    let value = 0;
    return {
      scheduler: this.#scheduler,
      random: this.#random,
      caller: this.#caller,
      reference: this.#observers.reference,
      answers: this.#observers.answers,
      counts: { ...ZERO_COUNTS },
      servers: () => this.#cluster.up,
      report: (what) => this.#report(what),
      pausedSince: (process: ServerProcess, sinceMs) => this.#cluster.pausedSince(process, sinceMs),
      heardLeaderAgoMs: (process) => this.#observers.heardLeaderAgoMs(process),
      refusedValues: new Set(),
      thinkMs: this.#faultPlan.thinkMs,
      isOver: false,
      nextValue: () => `v${++value}`,
    };
  }

  #report(what: string): void {
    if (this.#scheduler.failure !== undefined) return;
    this.#scheduler.note('VIOLATION', what);
    this.#scheduler.failure = new Violation(what);
  }

  #result(): SimulationResult {
    const { nowMs, events, trace } = this.#scheduler;
    const { reference, elections } = this.#observers;
    const { crashes, starts } = this.#cluster;
    return {
      seed: this.#seed,
      ...this.#world.counts,
      virtualMs: nowMs,
      events,
      commands: reference.commands,
      elections,
      crashes,
      starts,
      membershipChanges: this.#operator.changes,
      restores: reference.history.restores.length,
      trace: trace.hash,
    };
  }
}
