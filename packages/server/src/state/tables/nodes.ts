import { type Node, node } from '@lictor/protocol/internal';
import type { Table } from '../types.ts';
import { foldAddress, rowKey } from './keys.ts';

/**
 * Nodes by name.
 *
 * `name` repeats the primary key as an index: as in Consul, the answer about an unknown node carries the index at which a node was last
 * removed, not the index of the table (GET /v1/catalog/node/:name).
 */
export const nodesTable: Table<Node> = {
  name: 'nodes',
  schema: node,
  key: (row) => rowKey(row.Node),
  indexes: {
    name: (row) => [rowKey(row.Node)],
    id: (row) => (row.ID === '' ? [] : [rowKey(row.ID)]),
    address: (row) => (row.Address === '' ? [] : [foldAddress(row.Address)]),
  },
};

export function nodeKey(node: string): string {
  return rowKey(node);
}
