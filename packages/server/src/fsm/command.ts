import { messageOf } from '@lictor/base';
import { LictorError, type raftIndex } from '@lictor/protocol/internal';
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

/** Command handlers by command type: `{ 'kv.apply': applyKv, ... }`. `fsm/commands/index.ts` collects them. */
export type CommandHandlers = Readonly<Record<string, CommandHandler<never, unknown>>>;

type Indexes = typeof raftIndex;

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

/** The fields of a row as commands carry it: without its Raft indexes, which the state store sets. */
export function withoutIndexes<F extends Indexes>(row: { readonly fields: F }): Omit<F, keyof Indexes> {
  const { CreateIndex: _created, ModifyIndex: _modified, ...fields } = row.fields;
  return fields;
}

/**
 * Wraps a handler so that it never throws: a body that `isBody` rejects, or for which the handler throws, becomes a `CommandFailure`, the
 * same on every server.
 */
export function nonThrowingHandler<Body, Result>(
  type: string,
  isBody: (value: unknown) => value is Body,
  apply: (txn: StateTxn, body: Body, timeMs: number) => Result | CommandFailure,
): (txn: StateTxn, body: Body, timeMs: number) => Result | CommandFailure {
  return (txn, body, timeMs) => {
    if (!isBody(body)) return new CommandFailure('invalid-argument', `malformed command ${type}`);
    try {
      return apply(txn, body, timeMs);
    } catch (thrown) {
      return toFailure(type, thrown);
    }
  };
}

/** The validation of `@lictor/mesh` throws LictorErrors; the client gets their messages. */
function toFailure(type: string, thrown: unknown): CommandFailure {
  if (thrown instanceof LictorError && isFailureCode(thrown.code)) return new CommandFailure(thrown.code, thrown.message);
  const reason = messageOf(thrown);
  return new CommandFailure('rejected', `command ${type} failed: ${reason}`);
}

function isFailureCode(code: string): code is CommandFailure['code'] {
  return code === 'rejected' || code === 'not-found' || code === 'invalid-argument' || code === 'conflict';
}
