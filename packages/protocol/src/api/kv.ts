import {
  bytes,
  completeObject,
  duration,
  type Immutable,
  type Infer,
  integer,
  list,
  nanoseconds,
  nullWhenEmpty,
  object,
  oneOf,
  optional,
  string,
  tag,
  uint64,
} from '../schema/index.ts';
import type { HealthCheck, Node } from './catalog.ts';
import { raftIndex } from './common.ts';
import type { NodeService } from './service.ts';

/** A key with its value. */
export const kvEntry = completeObject({
  /** How often the key's lock was acquired. It can be used as a fencing token. */
  LockIndex: integer(0),
  Key: string(),
  /** A uint64 that the store does not interpret. Values above 2^53 are bigints. */
  Flags: uint64(),
  Value: nullWhenEmpty(bytes()),
  /** The session that holds the lock, or empty. */
  Session: tag({ json: 'set' }, string()),
  ...raftIndex,
});
export type KvEntry = Immutable<Infer<typeof kvEntry>>;

export const KV_OPERATIONS = ['set', 'cas', 'delete', 'delete-cas', 'delete-tree', 'lock', 'unlock'] as const;
export type KvOperation = (typeof KV_OPERATIONS)[number];

export const kvWrite = object({
  Key: string(),
  Value: bytes(),
  Flags: uint64(),
  Session: string(),
  /** For `cas` and `delete-cas`. */
  ModifyIndex: integer(),
});
export type KvWrite = Immutable<Infer<typeof kvWrite>>;

const serviceCheckReference = completeObject({ ID: string(), Namespace: string() }, { ignoresUnknownKeys: true });
export type ServiceCheckReference = Immutable<Infer<typeof serviceCheckReference>>;

export const session = completeObject({
  ID: string(),
  Name: string(),
  Node: string(),
  /** In ms; the JSON API uses nanoseconds. */
  LockDelay: nanoseconds(),
  /** Whether locked keys are released or deleted when the session ends. */
  Behavior: oneOf('release', 'delete'),
  /** A Go duration, or empty for none. */
  TTL: string(),
  NodeChecks: list(string()),
  ServiceChecks: nullWhenEmpty(list(serviceCheckReference)),
  ...raftIndex,
});
export type Session = Immutable<Infer<typeof session>>;

/** Body of PUT /v1/session/create. LockDelay can also be given in seconds. Unknown fields are ignored, as in Consul. */
export const sessionCreateRequest = object(
  {
    ID: string(),
    Name: string(),
    Node: string(),
    LockDelay: optional(duration()),
    Behavior: string(),
    TTL: string(),
    Checks: optional(list(string())),
    NodeChecks: optional(list(string())),
    ServiceChecks: optional(list(serviceCheckReference)),
  },
  { ignoresUnknownKeys: true },
);
export type SessionCreateRequest = Infer<typeof sessionCreateRequest>;

export const TXN_KV_VERBS = [
  'set',
  'cas',
  'lock',
  'unlock',
  'get',
  'get-or-empty',
  'get-tree',
  'check-index',
  'check-session',
  'check-not-exists',
  'delete',
  'delete-tree',
  'delete-cas',
] as const;
export const TXN_CATALOG_VERBS = ['set', 'cas', 'get', 'delete', 'delete-cas'] as const;

/** One operation of PUT /v1/txn. It has exactly one of these members. */
export type TxnOperation =
  | { readonly KV: KvWrite & { readonly Verb: (typeof TXN_KV_VERBS)[number] } }
  | { readonly Node: { readonly Verb: (typeof TXN_CATALOG_VERBS)[number]; readonly Node: Node } }
  | { readonly Service: { readonly Verb: (typeof TXN_CATALOG_VERBS)[number]; readonly Node: string; readonly Service: NodeService } }
  | { readonly Check: { readonly Verb: (typeof TXN_CATALOG_VERBS)[number]; readonly Check: HealthCheck } };

export type TxnResult =
  /** `Value` is null after a write, and for a missing key with `get-or-empty`. */
  | { readonly KV: Omit<KvEntry, 'Value'> & { readonly Value: Uint8Array | null } }
  | { readonly Node: Node }
  | { readonly Service: NodeService }
  | { readonly Check: HealthCheck };

export interface TxnError {
  readonly OpIndex: number;
  readonly What: string;
}

export interface TxnReply {
  readonly Results: readonly TxnResult[];
  /** When this is not empty, nothing was applied. */
  readonly Errors: readonly TxnError[];
}
