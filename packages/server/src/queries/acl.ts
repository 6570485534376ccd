import { type Authorizer, permissionDenied, permissionDeniedById, requireAccess, unobserved } from '@lictor/mesh/internal';
import { type HealthCheck, isSameName, type RaftIndex } from '@lictor/protocol/internal';
import { findNodeById, SERF_HEALTH_CHECK_ID } from '../fsm/catalog/nodes.ts';
import type { StateReader } from '../state/types.ts';

/** What a read may use besides the state. It has no clock: an answer depends only on the state, the request and the caller. */
export interface ReadContext {
  readonly authorizer: Authorizer;
  readonly datacenter: string;
  /** To be called when ACLs removed results. It sets the header X-Consul-Results-Filtered-By-ACLs. */
  noteFiltered(): void;
}

/** Filters a list to the rows that the caller may read, and reports it when some were removed. */
export function visible<Row>(context: ReadContext, rows: readonly Row[], mayRead: (row: Row) => boolean): readonly Row[] {
  const kept = rows.filter(mayRead);
  if (kept.length === rows.length) return rows;
  context.noteFiltered();
  return kept;
}

/**
 * Whether the caller may not read the node, service or session owner that its request names. The endpoint then answers without reading the state,
 * so that neither the index, nor the header, nor the end of a blocking query tells whether the object exists or has changed.
 */
export function isHidden(context: ReadContext, resource: 'node' | 'service' | 'session', name: string): boolean {
  if (context.authorizer.allows(resource, name, 'read')) return false;
  context.noteFiltered();
  return true;
}

/**
 * Returns the filter for a scan of keys, or undefined when the caller may read everything below the prefix. The results are marked as
 * filtered whenever the rules could hide a key. If the mark depended on the keys that exist, hidden keys could be guessed letter by letter.
 */
export function keyFilter(context: ReadContext, prefix: string): ((key: string) => boolean) | undefined {
  if (context.authorizer.allowsPrefix('key', prefix, 'read')) return undefined;
  context.noteFiltered();
  const rules = unobserved(context.authorizer);
  return (key) => rules.allows('key', key, 'read');
}

/** Reading a service instance requires node:read and service:read. */
export function mayReadInstance(authorizer: Authorizer, node: string, service: string): boolean {
  return authorizer.allows('node', node, 'read') && authorizer.allows('service', service, 'read');
}

/** Reading a check requires node:read, and service:read for a service check. */
export function mayReadCheck(authorizer: Authorizer, check: { readonly Node: string; readonly ServiceName: string } & RaftIndex): boolean {
  if (!authorizer.allows('node', check.Node, 'read')) return false;
  return check.ServiceName === '' || authorizer.allows('service', check.ServiceName, 'read');
}

/**
 * Requires write permission for `owner`, the service or node to which an id in the request belongs. The error names the owner only when the
 * caller may read it.
 * @throws LictorError `permission-denied`
 */
export function requireOwner(authorizer: Authorizer, resource: 'node' | 'service', owner: string, id: string): void {
  if (authorizer.allows(resource, owner, 'write')) return;
  if (unobserved(authorizer).allows(resource, owner, 'read'))
    throw permissionDenied(authorizer, { resource, segment: owner, access: 'write' });
  throw permissionDeniedById(authorizer, `${resource}:write`, `the ${resource} to which the ID ${JSON.stringify(id)} belongs`);
}

/** Writing a node with the id of another one removes that node, so it needs the permission for both. @throws LictorError `permission-denied` */
export function requireNodeWrite(authorizer: Authorizer, reader: StateReader, node: { readonly ID: string; readonly Node: string }): void {
  requireAccess(authorizer, 'node', node.Node, 'write');
  const other = node.ID === '' ? undefined : findNodeById(reader, node.ID);
  if (other !== undefined) requireOwner(authorizer, 'node', other.Node, node.ID);
}

/** Whether writing a check requires node:write. The leader removes a node that has a `serfHealth` check and is no member of gossip. */
export function concernsNode({ ServiceID, CheckID }: HealthCheck): boolean {
  return ServiceID === '' || isSameName(CheckID, SERF_HEALTH_CHECK_ID);
}
