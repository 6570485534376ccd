import { type LogFields, type Logger, type LogLevel, messageOf, silentLogger } from '@lictor/base';
import type { StateStore } from '@lictor/server/internal';
import type { ServerProcess } from '../cluster/process.ts';
import type { Host } from '../network/virtual-network.ts';
import type { Scheduler } from '../time/scheduler.ts';
import { AnswerChecker } from './answer-checker.ts';
import { LogObserver } from './log-mirror.ts';
import { RaftObserver } from './message-observer.ts';
import { Reference } from './reference.ts';
import { describeState, stateHash } from './state-hash.ts';

/** A broken promise; the message names it. */
export class Violation extends Error {
  override readonly name = 'Violation';
}

/** All observers and the state they share. */
export class Observers {
  readonly reference: Reference;
  readonly answers: AnswerChecker;
  readonly logs: LogObserver;
  readonly raft: RaftObserver;
  readonly #scheduler: Scheduler;
  readonly #report: (what: string) => void;
  elections = 0;

  constructor(scheduler: Scheduler, report: (what: string) => void, onLeader: (host: Host) => void) {
    this.#scheduler = scheduler;
    this.#report = report;
    const nowMs = (): number => scheduler.nowMs;
    this.reference = new Reference(nowMs, report, (index) => this.logs.committedEntry(index));
    this.answers = new AnswerChecker(this.reference, nowMs, report);
    this.logs = new LogObserver(report);
    this.raft = new RaftObserver(this.logs, this.reference, nowMs, report, (host, term) => {
      this.elections++;
      scheduler.note('leads', host.slot, term);
      onLeader(host);
    });
  }

  created(process: ServerProcess): void {
    const { machine, nodeId, server } = process;
    this.answers.noteStart(process);
    server.store.onCommit(() => {
      if (process.isDead) return;
      this.reference.committed(machine.name, this.logs.mirrorOf(nodeId), server.store, server.consensus.stats().term);
      this.answers.noteCommit(process);
    });
  }

  /** Returns the logger of all servers. The first name that it gets is that of a machine. */
  logger(processNamed: (name: string) => ServerProcess | undefined, machine = ''): Logger {
    const at = (level: LogLevel) => (message: string, fields?: LogFields) =>
      this.#logged(processNamed(machine), machine, level, message, fields);
    const named = (name: string): Logger => this.logger(processNamed, machine || name);
    return { ...silentLogger, info: at('info'), warn: at('warn'), error: at('error'), named, with: () => named(machine) };
  }

  checkFinal(name: string, store: StateStore): void {
    if (stateHash(store) !== stateHash(this.reference.store)) this.#report(`${name} ends in a different state: ${describeState(store)}`);
  }

  heardLeaderAgoMs(process: ServerProcess): number {
    const sinceMs = this.raft.heardLeaderMs.get(process.host) ?? process.startedMs;
    return (this.#scheduler.nowMs - sinceMs) * process.machine.clock.rate;
  }

  #logged(process: ServerProcess | undefined, name: string, level: string, message: string, fields: object | undefined): void {
    const { trace, nowMs } = this.#scheduler;
    trace.print?.(`${(nowMs / 1000).toFixed(4).padStart(9)}   ${name}: ${message} ${describe(fields)}`);
    if (level !== 'error' || process === undefined || process.isDead) return;
    this.#scheduler.note('error', name, message, describe(fields));
    const isFault = process.machine.hasFaults;
    if (message.startsWith('raft stopped after a fatal error') && !isFault) this.#report(`${name}: ${message} ${describe(fields)}`);
    if (message.startsWith('applying a log entry failed')) this.#report(`${name}: ${message} ${describe(fields)}`);
    if (message === 'RPC failed' && !isFault) this.#report(`${name}: ${message} ${describe(fields)}`);
  }
}

function describe(fields: object = {}): string {
  return Object.entries(fields)
    .map(([key, value]) => `${key}=${messageOf(value)}`)
    .join(' ');
}
