import type { Node } from '@lictor/protocol/internal';
import {
  checkGroupKey,
  checkGroupsTable,
  checkKey,
  checksTable,
  coordinateKey,
  coordinatesTable,
  nodeKey,
  nodesTable,
  servicesTable,
} from '../../state/tables/catalog.ts';
import { keyPrefix, rowKey } from '../../state/tables/keys.ts';
import type { StateReader, StateTxn } from '../../state/types.ts';
import { featureLevelOf } from '../features.ts';
import { invalidateSessionsForNode } from '../sessions.ts';
import { CommandFailure } from '../command.ts';
import { removeCheck } from './checks.ts';
import { makeCheckGroup, makeNodeRow, sameContent } from './rows.ts';
import { removeService } from './services.ts';

/** The check that the leader maintains for every node that runs an agent. */
export const SERF_HEALTH_CHECK_ID = 'serfHealth';

export type NodeFields = Omit<Node, 'CreateIndex' | 'ModifyIndex'>;

/**
 * Creates or updates a node. A known id under a new name renames the node, unless a healthy node has that name. A node that was registered
 * without an id may get one.
 */
export function ensureNode(txn: StateTxn, node: NodeFields): Node | CommandFailure {
  const failure = node.ID === '' ? undefined : claimName(txn, node);
  if (failure !== undefined) return failure;
  const existing = txn.get(nodesTable, nodeKey(node.Node));
  // Compare rows, because a request may carry fields that rows do not have.
  const wanted = makeNodeRow(node, featureLevelOf(txn));
  const isSame = existing !== undefined && sameContent({ ...existing, Node: '' }, { ...wanted, Node: '' });
  if (isSame) return existing;
  const row = txn.put(nodesTable, wanted);
  if (existing === undefined) txn.put(checkGroupsTable, makeCheckGroup(row.Node, '', []));
  return row;
}

function claimName(txn: StateTxn, node: NodeFields): CommandFailure | undefined {
  const known = findNodeById(txn, node.ID);
  if (known !== undefined && rowKey(known.Node) === rowKey(node.Node)) return undefined;
  const holder = txn.get(nodesTable, nodeKey(node.Node));
  const mayTakeOver = known === undefined;
  const isReserved = holder !== undefined && holder.ID !== node.ID && !(mayTakeOver && holder.ID === '') && isAlive(txn, holder.Node);
  if (isReserved) {
    const what = known === undefined ? `${JSON.stringify(node.ID)}` : `${JSON.stringify(node.ID)} (${node.Address})`;
    const reserved = `Node name ${node.Node} is reserved by node ${holder.ID} with name ${holder.Node} (${holder.Address})`;
    return new CommandFailure('rejected', `Error while renaming Node ID: ${what}: ${reserved}`);
  }
  if (known !== undefined) removeNode(txn, known.Node);
  return undefined;
}

/** Whether the node's agent is healthy. A node without this check was registered by hand and counts as not alive. */
function isAlive(reader: StateReader, node: string): boolean {
  const check = reader.get(checksTable, checkKey(node, SERF_HEALTH_CHECK_ID));
  return check !== undefined && check.Status !== 'critical';
}

export function findNodeById(reader: StateReader, id: string): Node | undefined {
  for (const node of reader.find(nodesTable, 'id', rowKey(id))) return node;
  return undefined;
}

/** Removes the node with its service instances, checks, coordinates and sessions. */
export function removeNode(txn: StateTxn, name: string): boolean {
  const node = txn.get(nodesTable, nodeKey(name));
  if (node === undefined) return false;
  // Copy the rows first: an iterator over a table is not valid while rows of it are removed.
  const services = Array.from(txn.scan(servicesTable, keyPrefix(name)));
  for (const service of services) removeService(txn, name, service.ID);
  const checks = Array.from(txn.scan(checksTable, keyPrefix(name)));
  for (const check of checks) removeCheck(txn, name, check.CheckID);
  const coordinates = Array.from(txn.scan(coordinatesTable, keyPrefix(name)));
  for (const row of coordinates) txn.remove(coordinatesTable, coordinateKey(row.Node, row.Segment));
  txn.remove(checkGroupsTable, checkGroupKey(name, ''));
  txn.remove(nodesTable, nodeKey(name));
  invalidateSessionsForNode(txn, node.Node);
  return true;
}
