import { type Node, type RaftIndex, schema } from '@lictor/protocol/internal';
import { KEY_SEPARATOR, type Table } from '../types.ts';
import { type CheckGroup, checkGroupsTable, checksTable, nodesTable, servicesTable } from './catalog.ts';
import { rowKey } from './keys.ts';

/** A row that a peer has exported to this cluster. */
export type Imported<Row> = Row & { readonly PeerName: string };

/**
 * The table for the imported rows of a catalog table. Its keys and index values begin with the name of the peer, so rows of several peers
 * and local rows can have one name. Local rows stay in `table`, so no peer can change them, wake a query over them or raise that query's
 * index.
 */
function importedTable<Row extends RaftIndex>(table: Table<Row>): Table<Imported<Row>> {
  const indexes = Object.entries(table.indexes).map(
    ([name, valuesOf]) => [name, (row: Imported<Row>) => valuesOf(row).map((value) => ofPeer(row.PeerName, value))] as const,
  );
  return {
    ...table,
    name: `imported-${table.name}`,
    schema: schema.object({ ...table.schema.fields, PeerName: schema.string() }),
    key: (row) => ofPeer(row.PeerName, table.key(row)),
    indexes: Object.fromEntries(indexes),
  };
}

/** Converts a key, key prefix or index value of a catalog table to the one that the imported table has for this peer. */
export function ofPeer(peer: string, local: string): string {
  return rowKey(peer) + KEY_SEPARATOR + local;
}

export const importedNodesTable: Table<Imported<Node>> = importedTable(nodesTable);
export const importedServicesTable = importedTable(servicesTable);
export const importedChecksTable = importedTable(checksTable);
export const importedCheckGroupsTable: Table<Imported<CheckGroup>> = importedTable(checkGroupsTable);

/** The imported tables by the names of the local ones. */
export const IMPORTED_TABLES: ReadonlyMap<string, Table<never>> = new Map<string, Table<never>>([
  [nodesTable.name, importedNodesTable],
  [servicesTable.name, importedServicesTable],
  [checksTable.name, importedChecksTable],
  [checkGroupsTable.name, importedCheckGroupsTable],
]);
