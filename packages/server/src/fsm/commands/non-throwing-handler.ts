import { messageOf } from '@lictor/base';
import { LictorError } from '@lictor/protocol/internal';
import type { StateTxn } from '../../state/types.ts';
import { CommandFailure } from '../types.ts';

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
