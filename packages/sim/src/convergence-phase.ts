import type { Caller } from './clients/caller.ts';
import type { ClientAgent } from './clients/client-agent.ts';
import { kvWrite } from './clients/world.ts';
import { type Cluster, ELECTION_TIMEOUT_MS } from './cluster/cluster.ts';
import type { Operator } from './cluster/operator.ts';
import type { ServerProcess } from './cluster/process.ts';
import { type Observers, Violation } from './observers/observers.ts';
import type { Scheduler } from './time/scheduler.ts';

export interface ConvergencePhaseDeps {
  readonly cluster: Cluster;
  readonly operator: Operator;
  readonly scheduler: Scheduler;
  readonly caller: Caller;
  readonly observers: Observers;
  readonly refusedValues: ReadonlySet<string>;
  readonly agents: readonly ClientAgent[];
}

/** The time that a server may need for its first start, a restart, or the next attempt to open its log. */
const START_MS = 9000;
const LEADER_WITHIN_MS = 10 * ELECTION_TIMEOUT_MS;
/** Twice the longest TTL, and time for another attempt. */
const SESSIONS_END_WITHIN_MS = 40_000;
const CONVERGED_WITHIN_MS = 60_000;
/** The longest pause of a cache after errors, and the time over which agents spread the renewal of their leaves. */
const AGENTS_WITHIN_MS = 150_000;

/** The phase after the faults: a leader must exist, all calls must be answered, and all servers must reach the same state. */
export class ConvergencePhase {
  readonly #deps: ConvergencePhaseDeps;

  constructor(deps: ConvergencePhaseDeps) {
    this.#deps = deps;
  }

  /** @throws Violation */
  async run(): Promise<void> {
    const { cluster, caller } = this.#deps;
    await this.#until(() => cluster.leader !== undefined, START_MS + LEADER_WITHIN_MS, 'a leader exists');
    await this.#until(
      () => this.#isAnswered(),
      60_000,
      'all calls are answered',
      () => [...caller.pending].map(({ process, method, sinceMs }) => `${method} at ${process.machine.name} since ${sinceMs}`).join('; '),
    );
    await this.#until(() => this.#isConverged(), CONVERGED_WITHIN_MS, 'all servers have the same state');
    await this.#callAllServers();
    const findDifference = (): string => this.#deps.agents.flatMap((agent) => agent.findDifference() ?? []).join('; ');
    await this.#until(() => findDifference() === '', AGENTS_WITHIN_MS, 'client agents agree with the servers', findDifference);
    await this.#until(() => !this.#hasExpiringSessions(), SESSIONS_END_WITHIN_MS, 'abandoned sessions end');
    await this.#until(() => this.#isConverged(), CONVERGED_WITHIN_MS, 'all servers have the same state');
    this.#checkAcknowledged();
  }

  async #until(isSo: () => boolean, withinMs: number, what: string, describe: () => string = () => this.#describe()): Promise<void> {
    const { scheduler } = this.#deps;
    const endMs = scheduler.nowMs + withinMs;
    while (!isSo()) {
      if (scheduler.nowMs >= endMs) throw new Violation(`not within ${withinMs} ms after the faults: ${what}: ${describe()}`);
      await scheduler.run(scheduler.nowMs + 100);
    }
  }

  /** Checks that every server now accepts writes and all kinds of reads. */
  async #callAllServers(): Promise<void> {
    const { caller } = this.#deps;
    const failures: string[] = [];
    for (const process of this.#members()) {
      const noteFailure = (answer: { readonly kind: string; readonly code?: string }): void => {
        if (answer.kind !== 'ok') failures.push(`${process.machine.name}: ${answer.kind} ${answer.code ?? ''}`);
      };
      const hooks = { withinMs: 10_000, after: noteFailure };
      const entry = kvWrite('calm', process.nodeId);
      void caller.call(process, 'KVS.Apply', { operation: 'set', entry }, {}, hooks);
      for (const consistency of ['default', 'consistent', 'stale'] as const) {
        void caller.call(process, 'KVS.Get', { key: 'calm' }, { query: { consistency } }, hooks);
      }
    }
    await this.#until(
      () => this.#isAnswered(),
      10_000,
      'all calls are answered',
      () => 'without faults',
    );
    if (failures.length > 0) throw new Violation(`calls fail without faults: ${failures.join('; ')}: ${this.#describe()}`);
  }

  /** Calls to servers that have died are no longer pending. */
  #isAnswered(): boolean {
    return this.#deps.caller.pending.size === 0;
  }

  #members(): readonly ServerProcess[] {
    const { cluster } = this.#deps;
    const members = cluster.leader?.server.consensus.configuration().Servers.map(({ ID }) => ID) ?? [];
    return cluster.running.filter(({ nodeId }) => members.includes(nodeId));
  }

  #isConverged(): boolean {
    const { cluster, operator, observers } = this.#deps;
    const { leader } = cluster;
    if (leader === undefined || !operator.isFullyRepaired) return false;
    const { stateIndex } = observers.reference;
    const { lastLogIndex } = leader.server.consensus.stats();
    return this.#members().every(
      ({ server }) => server.store.appliedIndex === stateIndex && server.consensus.stats().appliedIndex === lastLogIndex,
    );
  }

  /** A restore can bring back a session whose timer starts only with the next leader. */
  #hasExpiringSessions(): boolean {
    const { reference } = this.#deps.observers;
    if (reference.history.restores.length > 0) return false;
    return reference.liveSessionsWithTtl() > 0;
  }

  #checkAcknowledged(): void {
    const { observers, refusedValues } = this.#deps;
    const { reference, answers } = observers;
    if (reference.stateIndex < answers.acknowledged)
      throw new Violation(`durability: the state ends at ${reference.stateIndex}, but ${answers.acknowledged} was acknowledged`);
    for (const value of refusedValues) {
      const index = reference.writtenAt(value);
      if (index !== undefined) throw new Violation(`outcome: ${value} was refused, but entry ${index} has written it`);
    }
    for (const { machine, server } of this.#members()) observers.checkFinal(machine.name, server.store);
  }

  #describe(): string {
    const { cluster, observers } = this.#deps;
    const states = cluster.running.map(({ machine, nodeId, server, isUp }) => {
      const { consensus, store } = server;
      const { state, term, lastLogIndex, commitIndex, appliedIndex } = consensus.stats();
      const flags = `${isUp ? '' : ' not up'}${consensus.logFault === undefined ? '' : ` ${consensus.logFault}`}`;
      const log = `${state} term ${term} last ${lastLogIndex} commit ${commitIndex} applied ${appliedIndex} state ${store.appliedIndex}`;
      const members = consensus.configuration().Servers.map(({ ID, Voter }) => `${ID.slice(0, 8)}${Voter ? '' : ' (learner)'}`);
      return `${machine.name} ${nodeId.slice(0, 8)}${flags} ${log} members ${members.join(', ')}`;
    });
    return `${states.join('; ')}; reference ${observers.reference.stateIndex}; destroyed ${cluster.destroyed.size}`;
  }
}
