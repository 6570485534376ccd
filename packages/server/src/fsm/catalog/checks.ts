import type { HealthCheck } from '@lictor/protocol/internal';
import {
  checkGroupKey,
  checkGroupsTable,
  checkKey,
  checksTable,
  nodeKey,
  nodesTable,
  serviceKey,
  type ServiceRow,
  servicesTable,
} from '../../state/tables/catalog.ts';
import { rowKey } from '../../state/tables/keys.ts';
import type { StateTxn } from '../../state/types.ts';
import { invalidateSessionsForCheck } from '../sessions.ts';
import { CommandFailure } from '../command.ts';
import { makeCheckGroup, makeCheckRow, sameContent } from './rows.ts';

export const MISSING_NODE = 'Missing node registration';
export const MISSING_SERVICE = 'Missing service registration';

/**
 * Creates or updates a check. The service name and tags are copied from the service instance. A critical check invalidates the sessions
 * that depend on it.
 */
export function ensureCheck(txn: StateTxn, check: HealthCheck): HealthCheck | CommandFailure {
  const node = txn.get(nodesTable, nodeKey(check.Node));
  if (node === undefined) return new CommandFailure('rejected', MISSING_NODE);
  const service = check.ServiceID === '' ? undefined : txn.get(servicesTable, serviceKey(node.Node, check.ServiceID));
  if (check.ServiceID !== '' && service === undefined) return new CommandFailure('rejected', MISSING_SERVICE);

  const row = makeCheckRow(node.Node, check, service);
  const existing = txn.get(checksTable, checkKey(node.Node, check.CheckID));
  if (existing !== undefined && sameContent(existing, row)) return existing;
  const hasMoved = existing !== undefined && rowKey(existing.ServiceID) !== rowKey(row.ServiceID);
  if (hasMoved) leaveGroup(txn, existing);
  const written = txn.put(checksTable, row);
  if (existing === undefined || hasMoved) joinGroup(txn, written);
  if (written.Status === 'critical') invalidateSessionsForCheck(txn, written.Node, written.CheckID);
  return written;
}

export function removeCheck(txn: StateTxn, node: string, checkId: string): boolean {
  const key = checkKey(node, checkId);
  const check = txn.get(checksTable, key);
  if (check === undefined) return false;
  leaveGroup(txn, check);
  txn.remove(checksTable, key);
  invalidateSessionsForCheck(txn, check.Node, check.CheckID);
  return true;
}

/** Creates the check group of a new instance, or copies the new name and tags of an existing instance to its checks. */
export function syncChecks(txn: StateTxn, service: ServiceRow): void {
  const group = txn.get(checkGroupsTable, checkGroupKey(service.Node, service.ID));
  if (group === undefined) {
    txn.put(checkGroupsTable, makeCheckGroup(service.Node, service.ID, []));
    return;
  }
  for (const checkId of group.CheckIDs) {
    const check = txn.get(checksTable, checkKey(service.Node, checkId));
    if (check !== undefined) ensureCheck(txn, check);
  }
}

/** Removes the check group of an instance and the checks in it. */
export function removeCheckGroup(txn: StateTxn, service: ServiceRow): void {
  const key = checkGroupKey(service.Node, service.ID);
  const group = txn.get(checkGroupsTable, key);
  if (group === undefined) return;
  txn.remove(checkGroupsTable, key);
  for (const checkId of group.CheckIDs) removeCheck(txn, service.Node, checkId);
}

function joinGroup(txn: StateTxn, check: HealthCheck): void {
  const group = txn.get(checkGroupsTable, checkGroupKey(check.Node, check.ServiceID));
  const checkIds = [...(group?.CheckIDs ?? []), check.CheckID].sort(byKeyOrder);
  txn.put(checkGroupsTable, makeCheckGroup(check.Node, group?.ServiceID ?? check.ServiceID, checkIds));
}

function leaveGroup(txn: StateTxn, check: HealthCheck): void {
  const group = txn.get(checkGroupsTable, checkGroupKey(check.Node, check.ServiceID));
  if (group === undefined) return;
  const left = rowKey(check.CheckID);
  const checkIds = group.CheckIDs.filter((checkId) => rowKey(checkId) !== left);
  txn.put(checkGroupsTable, makeCheckGroup(group.Node, group.ServiceID, checkIds));
}

export function byKeyOrder(left: string, right: string): number {
  const a = rowKey(left);
  const b = rowKey(right);
  if (a === b) return 0;
  return a < b ? -1 : 1;
}
