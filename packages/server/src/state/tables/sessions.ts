import { type Session, session } from '@lictor/protocol/internal';
import type { Table } from '../types.ts';
import { compositeKey, rowKey } from './keys.ts';

/** Sessions by id, indexed by node and by each health check that they depend on. */
export const sessionsTable: Table<Session> = {
  name: 'sessions',
  schema: session,
  key: (session) => session.ID,
  indexes: {
    node: (session) => [rowKey(session.Node)],
    check: (session) => sessionCheckIds(session).map((checkId) => compositeKey(session.Node, checkId)),
  },
};

/** The checks that invalidate the session when one of them turns critical. */
export function sessionCheckIds(session: Session): string[] {
  return [...session.NodeChecks, ...session.ServiceChecks.map((check) => check.ID)];
}
