import {
  healthCheck,
  KV_OPERATIONS,
  type KvEntry,
  type KvOperation,
  type KvWrite,
  kvWrite,
  node,
  nodeService,
  type Session,
  type SessionCreateRequest,
  sessionCreateRequest,
  type TxnOperation,
  type TxnReply,
} from '../../api/index.ts';
import { guard, list, object, oneOf, optional, string } from '../../schema/index.ts';
import { accessBelow, accessTo, checked, filtered, named, required } from '../acl-rule.ts';
import { byId, LOOKUP, type MethodTable, nothing, READ, WRITE } from '../method-rules.ts';
import type { Read, Write } from '../reply.ts';

/** The RPC methods of the KV store, sessions and transactions. */
export interface KvContract {
  'KVS.Get': Read<{ readonly key: string }, KvEntry | null>;
  'KVS.List': Read<{ readonly prefix: string }, readonly KvEntry[]>;
  /** Keys under a prefix, cut after the first separator that follows it. */
  'KVS.ListKeys': Read<{ readonly prefix: string; readonly separator: string }, readonly string[]>;
  /** False when a compare-and-set, lock or unlock did not apply. */
  'KVS.Apply': Write<{ readonly operation: KvOperation; readonly entry: KvWrite }, boolean>;

  'Session.Create': Write<SessionCreateRequest, string>;
  'Session.Destroy': Write<{ readonly id: string }, void>;
  /** Null when the session is unknown. */
  'Session.Renew': Write<{ readonly id: string }, Session | null>;
  'Session.Get': Read<{ readonly id: string }, Session | null>;
  'Session.List': Read<object, readonly Session[]>;
  'Session.NodeSessions': Read<{ readonly node: string }, readonly Session[]>;

  'Txn.Apply': Write<{ readonly operations: readonly TxnOperation[] }, TxnReply>;
  'Txn.Read': Read<{ readonly operations: readonly TxnOperation[] }, TxnReply>;
}

/**
 * This guard admits an operation without any of these members or with an unknown verb, because the endpoint has specific errors for them.
 */
const hasOperations = guard(
  object({
    operations: list(
      object({
        KV: optional(object({ ...kvWrite.fields, Verb: string() })),
        Node: optional(object({ Verb: string(), Node: node })),
        Service: optional(object({ Verb: string(), Node: string(), Service: nodeService })),
        Check: optional(object({ Verb: string(), Check: healthCheck })),
      }),
    ),
  }),
);

function isTxnRequest(value: unknown): value is KvContract['Txn.Apply']['request'] {
  return hasOperations(value);
}

export const KV_METHODS: MethodTable<KvContract> = {
  'KVS.Get': {
    ...LOOKUP,
    hasRowIndex: true,
    isRequest: guard(object({ key: string() })),
    acl: required(({ key }) => accessTo('key', 'read', key)),
  },
  'KVS.List': { ...READ, isRequest: guard(object({ prefix: string() })), acl: filtered('key:read') },
  'KVS.ListKeys': { ...READ, isRequest: guard(object({ prefix: string(), separator: string() })), acl: filtered('key:read') },
  'KVS.Apply': {
    ...WRITE,
    isRequest: guard(object({ operation: oneOf(...KV_OPERATIONS), entry: kvWrite })),
    acl: required(({ operation, entry: { Key: key } }) =>
      operation === 'delete-tree' ? accessBelow('key', 'write', key) : accessTo('key', 'write', named(key, 'Must provide key')),
    ),
  },

  'Session.Create': {
    ...WRITE,
    isRequest: guard(sessionCreateRequest),
    acl: required(({ Node: node }) => accessTo('session', 'write', named(node, 'Must provide Node'))),
  },
  'Session.Destroy': { ...WRITE, isRequest: byId, acl: checked("session:write for the session's node") },
  'Session.Renew': { ...WRITE, isRequest: byId, acl: checked("session:write for the session's node") },
  'Session.Get': { ...LOOKUP, isRequest: byId, acl: filtered('session:read') },
  'Session.List': { ...READ, isRequest: nothing, acl: filtered('session:read') },
  'Session.NodeSessions': { ...READ, isRequest: guard(object({ node: string() })), acl: filtered('session:read') },

  'Txn.Apply': { ...WRITE, isRequest: isTxnRequest, acl: checked('for each operation what its own method asks for; results are filtered') },
  // The answer can contain denials, which name the caller's token.
  'Txn.Read': {
    ...LOOKUP,
    isPerToken: true,
    isRequest: isTxnRequest,
    acl: checked('for each operation what its own method asks for; results are filtered'),
  },
};
