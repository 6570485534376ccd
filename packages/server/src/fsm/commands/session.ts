import { schema, type Session, session } from '@lictor/protocol/internal';
import { checkKey, checksTable, nodeKey, nodesTable } from '../../state/tables/catalog.ts';
import { sessionCheckIds, sessionsTable } from '../../state/tables/kv.ts';
import type { StateTxn } from '../../state/types.ts';
import { destroySession, passSessionChecks } from '../sessions.ts';
import { CommandFailure, type CommandHandlers, withoutIndexes } from '../command.ts';

export const SESSION_CREATE = 'session.create';
export const SESSION_DESTROY = 'session.destroy';

export type SessionFields = Omit<Session, 'CreateIndex' | 'ModifyIndex'>;

export const sessionCommands = {
  [SESSION_CREATE]: applyCreate,
  [SESSION_DESTROY]: applyDestroy,
} satisfies CommandHandlers;

/** Returns the session's id. The node must exist, and the checks must exist and not be critical. */
function applyCreate(txn: StateTxn, body: SessionFields): string | CommandFailure {
  if (!isSessionFields(body)) return new CommandFailure('invalid-argument', `malformed command ${SESSION_CREATE}`);
  if (txn.peek(nodesTable, nodeKey(body.Node)) === undefined) return new CommandFailure('rejected', 'Missing node registration');
  for (const checkId of sessionCheckIds({ ...body, CreateIndex: 0, ModifyIndex: 0 })) {
    const check = txn.peek(checksTable, checkKey(body.Node, checkId));
    if (check === undefined) return new CommandFailure('rejected', `Missing check '${checkId}' registration`);
    // A check of type `session` is critical until its session exists.
    if (check.Status === 'critical' && check.Type !== 'session')
      return new CommandFailure('rejected', `Check '${checkId}' is in critical state`);
  }
  passSessionChecks(txn, txn.put(sessionsTable, { ...body, CreateIndex: 0, ModifyIndex: 0 }));
  return body.ID;
}

/** Returns false when there was no such session, which is not an error: destroying is idempotent. */
function applyDestroy(txn: StateTxn, body: { readonly id: string }): boolean | CommandFailure {
  if (typeof body?.id !== 'string') return new CommandFailure('invalid-argument', `malformed command ${SESSION_DESTROY}`);
  const session = txn.peek(sessionsTable, body.id);
  if (session === undefined) return false;
  destroySession(txn, session);
  return true;
}

const hasFields = schema.guard(schema.object(withoutIndexes(session)));

function isSessionFields(value: unknown): value is SessionFields {
  return hasFields(value) && value.ID !== '' && value.Node !== '';
}
