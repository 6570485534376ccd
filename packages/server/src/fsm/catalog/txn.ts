import type { HealthCheck, Node, NodeService, TxnResult } from '@lictor/protocol/internal';
import { checkKey, checksTable, nodeKey, nodesTable, serviceKey, servicesTable } from '../../state/tables/catalog.ts';
import type { StateReader, StateTxn } from '../../state/types.ts';
import { CommandFailure } from '../command.ts';
import { ensureCheck, removeCheck } from './checks.ts';
import { isHealthCheck, isNodeFields, isServiceFields } from './guards.ts';
import { ensureNode, findNodeById, removeNode } from './nodes.ts';
import { ensureService, removeService } from './services.ts';

type Verb = 'set' | 'cas' | 'get' | 'delete' | 'delete-cas';
/** The row after the operation, or undefined after a removal. A string is the error for which the transaction must roll back. */
export type TxnOutcome = TxnResult | undefined | string;

/** Runs one node operation of a transaction. `op.Node` is a complete row. */
export function txnNode(txn: StateTxn, op: { readonly Verb: Verb; readonly Node: Node }): TxnOutcome {
  const { Verb: verb, Node: wanted } = op;
  if (!isNodeFields(wanted)) return 'malformed node';
  const existing = txn.get(nodesTable, nodeKey(wanted.Node));
  const name = JSON.stringify(wanted.Node);
  switch (verb) {
    case 'get': {
      const found = lookUpNode(txn, wanted);
      return found === undefined ? `node ${name} doesn't exist` : { Node: found };
    }
    case 'cas':
    case 'set': {
      if (verb === 'cas' && !isCurrent(existing, wanted)) return `failed to set node ${name}, index is stale`;
      const written = ensureNode(txn, wanted);
      return written instanceof CommandFailure ? written.message : { Node: lookUpNode(txn, wanted) ?? written };
    }
    case 'delete-cas':
    case 'delete':
      if (verb === 'delete-cas' && existing?.ModifyIndex !== wanted.ModifyIndex) return `failed to delete node ${name}, index is stale`;
      removeNode(txn, wanted.Node);
      return undefined;
    default:
      return `unknown Node verb ${JSON.stringify(verb)}`;
  }
}

function lookUpNode(reader: StateReader, wanted: Node): Node | undefined {
  return wanted.ID === '' ? reader.get(nodesTable, nodeKey(wanted.Node)) : findNodeById(reader, wanted.ID);
}

export function txnService(txn: StateTxn, op: { readonly Verb: Verb; readonly Node: string; readonly Service: NodeService }): TxnOutcome {
  const { Verb: verb, Node: node, Service: wanted } = op;
  if (typeof node !== 'string' || !isServiceFields(wanted)) return 'malformed service';
  const existing = txn.get(servicesTable, serviceKey(node, wanted.ID));
  const name = `service ${JSON.stringify(wanted.ID)} on node ${JSON.stringify(node)}`;
  switch (verb) {
    case 'get':
      return existing === undefined ? `${name} doesn't exist` : { Service: existing };
    case 'cas':
    case 'set': {
      if (verb === 'cas' && !isCurrent(existing, wanted)) return `failed to set ${name}, index is stale`;
      const written = ensureService(txn, node, wanted);
      return written instanceof CommandFailure ? written.message : { Service: written };
    }
    case 'delete-cas':
    case 'delete':
      if (verb === 'delete-cas' && existing?.ModifyIndex !== wanted.ModifyIndex) return `failed to delete ${name}, index is stale`;
      removeService(txn, node, wanted.ID);
      return undefined;
    default:
      return `unknown Service verb ${JSON.stringify(verb)}`;
  }
}

export function txnCheck(txn: StateTxn, op: { readonly Verb: Verb; readonly Check: HealthCheck }): TxnOutcome {
  const { Verb: verb, Check: wanted } = op;
  if (!isHealthCheck(wanted)) return 'malformed check';
  const existing = txn.get(checksTable, checkKey(wanted.Node, wanted.CheckID));
  const name = `check ${JSON.stringify(wanted.CheckID)} on node ${JSON.stringify(wanted.Node)}`;
  switch (verb) {
    case 'get':
      return existing === undefined ? `${name} doesn't exist` : { Check: existing };
    case 'cas':
    case 'set': {
      if (verb === 'cas' && !isCurrent(existing, wanted)) return `failed to set ${name}, index is stale`;
      const written = ensureCheck(txn, wanted);
      return written instanceof CommandFailure ? written.message : { Check: written };
    }
    case 'delete-cas':
    case 'delete':
      if (verb === 'delete-cas' && existing?.ModifyIndex !== wanted.ModifyIndex) return `failed to delete ${name}, index is stale`;
      removeCheck(txn, wanted.Node, wanted.CheckID);
      return undefined;
    default:
      return `unknown check verb ${JSON.stringify(verb)}`;
  }
}

/** The condition of a compare-and-set. Index 0 requires that the row does not exist. */
function isCurrent(existing: { readonly ModifyIndex: number } | undefined, wanted: { readonly ModifyIndex: number }): boolean {
  return wanted.ModifyIndex === (existing?.ModifyIndex ?? 0);
}
