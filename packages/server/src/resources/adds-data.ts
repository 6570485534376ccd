import { sameValue } from '@lictor/base';
import { NODE_MAINTENANCE_ID, serviceMaintenanceId } from '@lictor/mesh/internal';
import type { ConfigEntry, HealthCheck, KvWrite, TxnOperation } from '@lictor/protocol/internal';
import { SERF_HEALTH_CHECK_ID } from '../fsm/catalog/nodes.ts';
import { ACL_AUTH_METHOD_SET, ACL_BINDING_RULE_SET } from '../fsm/commands/acl-auth.ts';
import { ACL_POLICY_SET, ACL_ROLE_SET, ACL_TOKEN_SET, type AclSetBody } from '../fsm/commands/acl.ts';
import { CATALOG_REGISTER, type RegisterBody } from '../fsm/commands/catalog.ts';
import {
  CONFIG_ENTRY_APPLY,
  CONFIG_ENTRY_BATCH,
  type ConfigEntryApplyBody,
  type ConfigEntryBatchBody,
} from '../fsm/commands/config-entry.ts';
import { INTENTION_APPLY } from '../fsm/commands/intention.ts';
import { KV_APPLY, type KvApplyBody } from '../fsm/commands/kv.ts';
import { PREPARED_QUERY_SET } from '../fsm/commands/prepared-query.ts';
import { RESTORE_BEGIN, RESTORE_CHUNK } from '../fsm/commands/restore.ts';
import { SESSION_CREATE } from '../fsm/commands/session.ts';
import { TXN_APPLY, type TxnApplyBody } from '../fsm/commands/txn.ts';
import type { IntentionEdit } from '../fsm/config-entries/intentions.ts';
import { readConfigEntry } from '../fsm/config-entries/write.ts';
import type { Command } from '../fsm/command.ts';
import {
  checkGroupKey,
  checkGroupsTable,
  checkKey,
  checksTable,
  CONSUL_SERVICE,
  nodeKey,
  nodesTable,
  serviceKey,
  servicesTable,
} from '../state/tables/catalog.ts';
import { objectsOf } from '../state/tables/config-entries.ts';
import { kvTable } from '../state/tables/kv.ts';
import type { StateReader } from '../state/types.ts';

type IntentionRules = { readonly Action?: unknown; readonly Permissions?: unknown };

const ALWAYS: ReadonlySet<string> = new Set([
  ACL_AUTH_METHOD_SET,
  ACL_BINDING_RULE_SET,
  PREPARED_QUERY_SET,
  RESTORE_BEGIN,
  RESTORE_CHUNK,
  SESSION_CREATE,
]);
/** New checks begin as critical, so without this limit for each instance a runaway client could still fill the memory. */
const MAX_CHECKS_UNDER_PRESSURE = 16;

/**
 * Whether a command lets its caller make the state larger. These do not count:
 *
 * 1. Deletions, and the commands of the CA and of the leader's own tasks.
 * 2. Changes of existing checks and instances, on which traffic depends.
 * 3. Writes that can make the cluster safer: maintenance, failing checks, deny intentions, and updates of tokens, policies and roles.
 *
 * @param isMember tells whether gossip knows a node
 */
export function addsData({ type, body }: Command, reader: StateReader, isMember: (node: string) => boolean): boolean {
  switch (type) {
    case KV_APPLY:
      return kvAdds((body as KvApplyBody).operation, (body as KvApplyBody).entry, reader);
    case TXN_APPLY:
      return (body as TxnApplyBody).operations.some((operation) => operationAdds(operation, reader));
    case CATALOG_REGISTER:
      return !registersMember(body as RegisterBody, isMember) && registrationAdds(body as RegisterBody, reader);
    case INTENTION_APPLY:
      return intentionAdds(body as IntentionEdit);
    case CONFIG_ENTRY_APPLY:
      return entryAdds((body as ConfigEntryApplyBody).entry, reader);
    case CONFIG_ENTRY_BATCH:
      return (body as ConfigEntryBatchBody).writes.some(({ entry }) => entryAdds(entry, reader));
    case ACL_POLICY_SET:
    case ACL_ROLE_SET:
    case ACL_TOKEN_SET:
      return !(body as AclSetBody<unknown>).isUpdate;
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
  return isSet(Verb) && checkAdds(Check, 1, reader);
}

/** The leader registers the members of gossip, among which may be the larger server that is to replace this one. */
function registersMember({ node, service, checks }: RegisterBody, isMember: (node: string) => boolean): boolean {
  if (service !== undefined && service.ID !== CONSUL_SERVICE) return false;
  return checks.length === 1 && checks[0]?.CheckID === SERF_HEALTH_CHECK_ID && isMember(node.Node);
}

function registrationAdds({ node: { Node }, service, checks }: RegisterBody, reader: StateReader): boolean {
  if (reader.get(nodesTable, nodeKey(Node)) === undefined) return true;
  if (service !== undefined && reader.get(servicesTable, serviceKey(Node, service.ID)) === undefined) return true;
  return checks.some((check) => checkAdds(check, checks.length, reader));
}

/** @param count the number of checks that are written together */
function checkAdds(check: Pick<HealthCheck, 'Node' | 'CheckID' | 'ServiceID' | 'Status'>, count: number, reader: StateReader): boolean {
  const { Node, CheckID, ServiceID, Status } = check;
  if (reader.get(checksTable, checkKey(Node, CheckID)) !== undefined) return false;
  if (CheckID === (ServiceID === '' ? NODE_MAINTENANCE_ID : serviceMaintenanceId(ServiceID))) return false;
  const existing = reader.get(checkGroupsTable, checkGroupKey(Node, ServiceID))?.CheckIDs.length ?? 0;
  return Status === 'passing' || existing + count > MAX_CHECKS_UNDER_PRESSURE;
}

function intentionAdds(edit: IntentionEdit): boolean {
  return 'intention' in edit && !onlyDenies(edit.intention, undefined);
}

/** An entry that does not grow may be one that ends permissive mTLS, or takes an allowed source away. */
function entryAdds(entry: ConfigEntry, reader: StateReader): boolean {
  const stored = readConfigEntry(reader, entry.Kind, entry.Name);
  if (stored !== undefined && JSON.stringify(entry).length <= JSON.stringify(stored).length) return false;
  if (entry.Kind !== 'service-intentions') return true;
  const keyOf = ({ Name, Peer }: Readonly<Record<string, unknown>>): string => JSON.stringify([Name, Peer ?? '']);
  const before = new Map(objectsOf(stored?.Sources).map((source) => [keyOf(source), source]));
  return !objectsOf(entry.Sources).every((source) => onlyDenies(source, before.get(keyOf(source))));
}

/** Whether all that is new in an intention is a denial. */
function onlyDenies({ Action, Permissions }: IntentionRules, before: IntentionRules | undefined): boolean {
  if (Action === 'allow') return before?.Action === 'allow';
  const known = objectsOf(before?.Permissions);
  return objectsOf(Permissions).every((permission) => permission.Action === 'deny' || known.some((each) => sameValue(each, permission)));
}

function isSet(verb: string): boolean {
  return verb === 'set' || verb === 'cas';
}
