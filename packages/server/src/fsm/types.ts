import { LictorError } from '@lictor/protocol/internal';
import type { StateTxn } from '../state/types.ts';

/**
 * The content of one log entry.
 *
 * 1. `timeMs` is the wall clock of the proposer. Handlers never read a clock and use this time instead.
 * 2. The proposer generates random values (session ids, intention ids) and puts them into `body`.
 * 3. Logs keep old commands, so a `type` and `version` never changes its meaning: a changed body gets a new version, and the old one stays
 *    supported.
 * 4. Earlier versions must know a new `type`, `version` or meaning before it is proposed: see `fsm/features.ts`.
 */
export interface Command<Type extends string = string, Body = unknown> {
  readonly type: Type;
  readonly version: number;
  readonly timeMs: number;
  readonly body: Body;
}

/**
 * Applies one command. It never throws, whatever the decoded body contains: a rejected command returns a `CommandFailure`, and its writes
 * are rolled back. It is deterministic: the same state and command give the same result on every server.
 */
export type CommandHandler<Body, Result> = (txn: StateTxn, body: Body, timeMs: number) => Result | Rollback<Result> | CommandFailure;

/** The state rejected a command. `message` is shown to the client. */
export class CommandFailure {
  readonly code: 'rejected' | 'not-found' | 'invalid-argument' | 'conflict';
  readonly message: string;

  constructor(code: CommandFailure['code'], message: string) {
    this.code = code;
    this.message = message;
  }
}

/**
 * A committed entry needs a newer version than this one. It is the only error that ends the application of the log: a server that went on
 * without the entry would diverge from the other servers.
 */
export class UnknownToThisVersion extends LictorError {
  constructor(what: string) {
    super('internal', `the log has ${what}, which this version of Lictor does not know: start the version that the other servers run`);
  }
}

/** A result whose writes are rolled back: a transaction that returns its errors. */
export class Rollback<Result> {
  readonly result: Result;

  constructor(result: Result) {
    this.result = result;
  }
}

/** Command handlers by command type: `{ 'kv.apply': applyKv, ... }`. `fsm/commands/index.ts` collects them. */
export type CommandHandlers = Readonly<Record<string, CommandHandler<never, unknown>>>;
