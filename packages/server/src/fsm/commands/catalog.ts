import { isObject, sameValue } from '@lictor/base';
import { type HealthCheck, type ManualIpsReply, type NodeCoordinate, nodeCoordinate, schema } from '@lictor/protocol/internal';
import { coordinateKey, coordinatesTable, nodeKey, nodesTable, virtualIpKey, virtualIpsTable } from '../../state/tables/catalog.ts';
import type { StateTxn } from '../../state/types.ts';
import { ensureCheck, removeCheck } from '../catalog/checks.ts';
import { isHealthCheck, isName, isNodeFields, isServiceFields } from '../catalog/guards.ts';
import { ensureNode, type NodeFields, removeNode } from '../catalog/nodes.ts';
import type { ServiceFields } from '../catalog/rows.ts';
import { ensureService, removeService } from '../catalog/services.ts';
import { CommandFailure, type CommandHandlers, nonThrowingHandler } from '../command.ts';

const { guard, list, object, string } = schema;

export const CATALOG_REGISTER = 'catalog.register';
export const CATALOG_DEREGISTER = 'catalog.deregister';
export const COORDINATE_BATCH_UPDATE = 'coordinate.batch-update';
export const VIRTUAL_IP_ASSIGN_MANUAL = 'virtual-ip.assign-manual';

/** Registers a node, optionally with one service instance and checks. Either all of it is applied or nothing. */
export interface RegisterBody {
  readonly node: NodeFields;
  /** Leaves an existing node unchanged. */
  readonly skipNodeUpdate: boolean;
  readonly service?: ServiceFields;
  readonly checks: readonly HealthCheck[];
}

/** Removes the service instance when `serviceId` is set, else the check when `checkId` is set, else the whole node. */
const deregisterBody = object({ node: string(), serviceId: string(), checkId: string() });
export type DeregisterBody = schema.Immutable<schema.Infer<typeof deregisterBody>>;

export interface CoordinateBatchBody {
  readonly updates: readonly NodeCoordinate[];
}

const hasUpdates = guard(object({ updates: list(nodeCoordinate) }));

/** The addresses are distinct and sorted. */
const assignBody = object({ service: string(), addresses: list(string()) });
export type AssignManualIpsBody = schema.Immutable<schema.Infer<typeof assignBody>>;

export const catalogCommands = {
  [CATALOG_REGISTER]: nonThrowingHandler(CATALOG_REGISTER, isRegisterBody, applyRegister),
  [CATALOG_DEREGISTER]: nonThrowingHandler(CATALOG_DEREGISTER, guard(deregisterBody), applyDeregister),
  [COORDINATE_BATCH_UPDATE]: nonThrowingHandler(COORDINATE_BATCH_UPDATE, isBatchBody, applyCoordinates),
  [VIRTUAL_IP_ASSIGN_MANUAL]: nonThrowingHandler(VIRTUAL_IP_ASSIGN_MANUAL, guard(assignBody), applyAssign),
} satisfies CommandHandlers;

function applyRegister(txn: StateTxn, body: RegisterBody): null | CommandFailure {
  const existing = txn.get(nodesTable, nodeKey(body.node.Node));
  if (existing === undefined || !body.skipNodeUpdate) {
    const node = ensureNode(txn, body.node);
    if (node instanceof CommandFailure) return wrap(node, 'failed inserting node');
  }
  if (body.service !== undefined) {
    const service = ensureService(txn, body.node.Node, body.service);
    if (service instanceof CommandFailure) return wrap(service, 'failed inserting service');
  }
  for (const check of body.checks) {
    const failure = applyCheck(txn, body.node.Node, check);
    if (failure !== undefined) return failure;
  }
  return null;
}

function applyCheck(txn: StateTxn, node: string, check: HealthCheck): CommandFailure | undefined {
  if (check.Node.toLowerCase() !== node.toLowerCase()) {
    return new CommandFailure('rejected', `check node ${JSON.stringify(check.Node)} does not match node ${JSON.stringify(node)}`);
  }
  const written = ensureCheck(txn, check);
  return written instanceof CommandFailure ? wrap(written, `failed inserting check on node ${JSON.stringify(check.Node)}`) : undefined;
}

function wrap(failure: CommandFailure, context: string): CommandFailure {
  return new CommandFailure(failure.code, `${context}: ${failure.message}`);
}

/** Idempotent: removing what does not exist succeeds. */
function applyDeregister(txn: StateTxn, body: DeregisterBody): null {
  if (body.serviceId !== '') removeService(txn, body.node, body.serviceId);
  else if (body.checkId !== '') removeCheck(txn, body.node, body.checkId);
  else removeNode(txn, body.node);
  return null;
}

function isRegisterBody(value: unknown): value is RegisterBody {
  return (
    isObject(value) &&
    isNodeFields(value.node) &&
    value.node.Node !== '' &&
    typeof value.skipNodeUpdate === 'boolean' &&
    (value.service === undefined || value.service === null || isServiceFields(value.service)) &&
    Array.isArray(value.checks) &&
    value.checks.every(isHealthCheck)
  );
}

/** Skips nodes that were removed in the meantime: a coordinate must not outlive its node. */
function applyCoordinates(txn: StateTxn, { updates }: CoordinateBatchBody): null {
  for (const { Node: name, Segment: segment, Coord: coord } of updates) {
    const node = txn.get(nodesTable, nodeKey(name));
    if (node === undefined) continue;
    const existing = txn.get(coordinatesTable, coordinateKey(name, segment));
    if (existing !== undefined && sameValue(existing.Coord, coord)) continue;
    txn.put(coordinatesTable, { Node: node.Node, Segment: segment, Coord: coord, CreateIndex: 0, ModifyIndex: 0 });
  }
  return null;
}

function isBatchBody(value: unknown): value is CoordinateBatchBody {
  return hasUpdates(value) && value.updates.every((update) => isName(update.Node) && isName(update.Segment));
}

/** Replaces the manual addresses of the service and takes them from other services. Nothing changes when the service has no virtual IP. */
function applyAssign(txn: StateTxn, { service, addresses }: AssignManualIpsBody): ManualIpsReply {
  const row = txn.get(virtualIpsTable, virtualIpKey(service));
  if (row === undefined) return { found: false, unassignedFrom: [] };
  const unassignedFrom = new Set<string>();
  for (const address of addresses) {
    for (const other of txn.find(virtualIpsTable, 'manual', address)) {
      if (other.Service === row.Service) continue;
      txn.put(virtualIpsTable, { ...other, ManualIps: (other.ManualIps ?? []).filter((kept) => kept !== address) });
      unassignedFrom.add(other.Service);
    }
  }
  if (!sameValue(row.ManualIps ?? [], addresses)) txn.put(virtualIpsTable, { ...row, ManualIps: [...addresses] });
  return { found: true, unassignedFrom: [...unassignedFrom].sort() };
}
