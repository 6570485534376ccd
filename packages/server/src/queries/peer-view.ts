import { type Authorizer, unobserved } from '@lictor/mesh/internal';
import type { RaftIndex } from '@lictor/protocol/internal';
import { IMPORTED_TABLES, ofPeer } from '../state/tables/imported.ts';
import type { StateReader, Table } from '../state/types.ts';
import type { ReadContext } from './acl.ts';

/** Returns a reader that shows a peer's imported rows in place of the local catalog, so that every catalog query also works for a peer. */
export function readerOfPeer(reader: StateReader, peer = ''): StateReader {
  if (peer === '') return reader;
  const imported = <Row extends RaftIndex>(table: Table<Row>) => IMPORTED_TABLES.get(table.name) as Table<Row> | undefined;
  const tableOf = <Row extends RaftIndex>(table: Table<Row>): Table<Row> => imported(table) ?? table;
  const keyOf = (table: Table<never>, key: string): string => (IMPORTED_TABLES.has(table.name) ? ofPeer(peer, key) : key);
  return {
    appliedIndex: reader.appliedIndex,
    get: (table, key) => reader.get(tableOf(table), keyOf(table, key)),
    peek: (table, key) => reader.peek(tableOf(table), keyOf(table, key)),
    scan: (table, prefix, isVisible) => reader.scan(tableOf(table), keyOf(table, prefix ?? ''), isVisible),
    find: (table, index, value) => reader.find(tableOf(table), index, keyOf(table, value)),
    count: (table) => [...reader.scan(tableOf(table), keyOf(table, ''))].length,
    resultIndex: () => reader.resultIndex(),
    dependencies: () => reader.dependencies(),
  };
}

/**
 * Returns the context for reading a peer's rows. ACL rules name local nodes and services, and do not apply to a peer's with the same names.
 * As in Consul, imported rows are shown to callers that may write some service, as every proxy may, or that may read all names.
 */
export function contextOfPeer(context: ReadContext, peer = ''): ReadContext {
  if (peer === '') return context;
  const own = context.authorizer;
  const isInMesh = unobserved(own).allowsAny('service', 'write');
  const authorizer: Authorizer = {
    accessorId: own.accessorId,
    allows: (resource, _name, access) =>
      access === 'read' && (resource === 'node' || resource === 'service') && (isInMesh || own.allowsPrefix(resource, '', 'read')),
    allowsPrefix: (resource, prefix, access) => authorizer.allows(resource, prefix, access),
    allowsAny: (resource, access) => authorizer.allows(resource, '', access),
  };
  return { authorizer, datacenter: context.datacenter, noteFiltered: () => context.noteFiltered() };
}

/** Lets a read of the catalog answer for the request's `peer`. Distances and central configuration are known only for local rows. */
export function withPeer<Request extends { readonly peer?: string }, Value>(
  read: (reader: StateReader, request: Request, context: ReadContext) => Value,
): typeof read {
  return (reader, request, context) => {
    const { peer = '' } = request;
    if (peer === '') return read(reader, request, context);
    return read(readerOfPeer(reader, peer), { ...request, near: undefined, mergeCentralConfig: false }, contextOfPeer(context, peer));
  };
}
