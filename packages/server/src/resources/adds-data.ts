import type { KvWrite, TxnOperation } from '@lictor/protocol/internal';
import { SERF_HEALTH_CHECK_ID } from '../fsm/catalog/nodes.ts';
import { ACL_AUTH_METHOD_SET, ACL_BINDING_RULE_SET } from '../fsm/commands/acl-auth.ts';
import { ACL_POLICY_SET, ACL_ROLE_SET, ACL_TOKEN_SET } from '../fsm/commands/acl.ts';
import { CATALOG_REGISTER, type RegisterBody } from '../fsm/commands/catalog.ts';
import { CONFIG_ENTRY_APPLY, CONFIG_ENTRY_BATCH } from '../fsm/commands/config-entry.ts';
import { INTENTION_APPLY } from '../fsm/commands/intention.ts';
import { KV_APPLY, type KvApplyBody } from '../fsm/commands/kv.ts';
import { PREPARED_QUERY_SET } from '../fsm/commands/prepared-query.ts';
import { RESTORE_BEGIN, RESTORE_CHUNK } from '../fsm/commands/restore.ts';
import { SESSION_CREATE } from '../fsm/commands/session.ts';
import { TXN_APPLY, type TxnApplyBody } from '../fsm/commands/txn.ts';
import type { IntentionEdit } from '../fsm/config-entries/intentions.ts';
import type { Command } from '../fsm/command.ts';
import { checkKey, checksTable, nodeKey, nodesTable, serviceKey, servicesTable } from '../state/tables/catalog.ts';
import { kvTable } from '../state/tables/kv.ts';
import type { StateReader } from '../state/types.ts';

const ALWAYS: ReadonlySet<string> = new Set([
  ACL_AUTH_METHOD_SET,
  ACL_BINDING_RULE_SET,
  ACL_POLICY_SET,
  ACL_ROLE_SET,
  ACL_TOKEN_SET,
  CONFIG_ENTRY_APPLY,
  CONFIG_ENTRY_BATCH,
  PREPARED_QUERY_SET,
  RESTORE_BEGIN,
  RESTORE_CHUNK,
  SESSION_CREATE,
]);

/**
 * Whether a command lets its caller make the state larger. Deletions do not, nor do changes of existing checks and instances, on which traffic
 * depends, nor the commands of the CA and of the leader's own tasks.
 */
export function addsData({ type, body }: Command, reader: StateReader): boolean {
  switch (type) {
    case KV_APPLY:
      return kvAdds((body as KvApplyBody).operation, (body as KvApplyBody).entry, reader);
    case TXN_APPLY:
      return (body as TxnApplyBody).operations.some((operation) => operationAdds(operation, reader));
    case CATALOG_REGISTER:
      return registrationAdds(body as RegisterBody, reader);
    case INTENTION_APPLY:
      return !(body as IntentionEdit).operation.startsWith('delete');
    default:
      return ALWAYS.has(type);
  }
}

function kvAdds(verb: string, { Key, Value }: KvWrite, reader: StateReader): boolean {
  // The holder of a lock must always be able to release it.
  if (verb !== 'lock' && !isSet(verb)) return false;
  return Value.length > (reader.get(kvTable, Key)?.Value.length ?? -1);
}

function operationAdds(operation: TxnOperation, reader: StateReader): boolean {
  if ('KV' in operation) return kvAdds(operation.KV.Verb, operation.KV, reader);
  if ('Node' in operation) return isSet(operation.Node.Verb) && reader.get(nodesTable, nodeKey(operation.Node.Node.Node)) === undefined;
  if ('Service' in operation) {
    const { Verb, Node, Service } = operation.Service;
    return isSet(Verb) && reader.get(servicesTable, serviceKey(Node, Service.ID)) === undefined;
  }
  const { Verb, Check } = operation.Check;
  return isSet(Verb) && reader.get(checksTable, checkKey(Check.Node, Check.CheckID)) === undefined;
}

function registrationAdds({ node: { Node }, service, checks }: RegisterBody, reader: StateReader): boolean {
  // The leader registers the members of gossip, among which may be the larger server that is to replace this one.
  if (checks.length === 1 && checks[0]?.CheckID === SERF_HEALTH_CHECK_ID) return false;
  if (reader.get(nodesTable, nodeKey(Node)) === undefined) return true;
  if (service !== undefined && reader.get(servicesTable, serviceKey(Node, service.ID)) === undefined) return true;
  return checks.some(({ CheckID }) => reader.get(checksTable, checkKey(Node, CheckID)) === undefined);
}

function isSet(verb: string): boolean {
  return verb === 'set' || verb === 'cas';
}
