import { type PreparedQuery, preparedQueryDefinition } from '@lictor/protocol/internal';
import type { Table } from '../types.ts';
import { foldName, rowKey } from './keys.ts';

/** Prepared queries by id. Lookups by name ignore case. The name of a template is the prefix that it matches, and may be empty. */
export const preparedQueriesTable: Table<PreparedQuery> = {
  name: 'prepared-queries',
  schema: preparedQueryDefinition,
  key: (row) => preparedQueryKey(row.ID),
  indexes: {
    name: (row) => (row.Name === '' ? [] : [foldName(row.Name)]),
    template: (row) => (row.Template.Type === '' ? [] : [foldName(row.Name)]),
    session: (row) => (row.Session === '' ? [] : [row.Session]),
  },
};

export function preparedQueryKey(id: string): string {
  return rowKey(id);
}
