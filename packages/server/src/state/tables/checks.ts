import { type HealthCheck, healthCheck, raftIndex, schema } from '@lictor/protocol/internal';
import type { Table } from '../types.ts';
import { compositeKey, foldName } from './keys.ts';

const { list, object, string } = schema;

/** Checks by (node, check id). */
export const checksTable: Table<HealthCheck> = {
  name: 'checks',
  schema: healthCheck,
  key: (row) => checkKey(row.Node, row.CheckID),
  indexes: {
    service: (row) => (row.ServiceID === '' ? [] : [foldName(row.ServiceName)]),
    state: (row) => [foldName(row.Status)],
    session: (row) => {
      const { SessionName: name = '' } = row.Definition;
      return row.Type === 'session' && name !== '' ? [sessionChecksKey(row.Node, name)] : [];
    },
  },
};

/** The key that finds checks which follow sessions of that name on that node. It ignores case; the rows keep the exact name. */
export function sessionChecksKey(node: string, sessionName: string): string {
  return compositeKey(node, sessionName);
}

export function checkKey(node: string, checkId: string): string {
  return compositeKey(node, checkId);
}

/**
 * The checks of one service instance or, with an empty ServiceID, of a node.
 *
 * 1. A group exists as long as its instance or node, with or without checks: health queries read groups and checks by key, never an empty
 *    index bucket, whose index would move when other services change.
 * 2. A group changes when a check is added or removed. A change of a check changes only the check's row.
 */
const checkGroup = object({
  Node: string(),
  ServiceID: string(),
  /** The ids of the checks, in key order. */
  CheckIDs: list(string()),
  ...raftIndex,
});
export type CheckGroup = schema.Immutable<schema.Infer<typeof checkGroup>>;

export const checkGroupsTable: Table<CheckGroup> = {
  name: 'check-groups',
  schema: checkGroup,
  key: (row) => checkGroupKey(row.Node, row.ServiceID),
  indexes: {},
};

export function checkGroupKey(node: string, serviceId: string): string {
  return compositeKey(node, serviceId);
}
