import type { MethodRules, MethodTable } from './method-rules.ts';
import { ACL_METHODS, type AclContract } from './methods/acl.ts';
import { CATALOG_METHODS, type CatalogContract } from './methods/catalog.ts';
import { CONFIG_ENTRY_METHODS, type ConfigEntryContract } from './methods/config-entry.ts';
import { CONNECT_CA_METHODS, type ConnectCaContract } from './methods/connect-ca.ts';
import { FEDERATION_METHODS, type FederationContract } from './methods/federation.ts';
import { INTENTION_METHODS, type IntentionContract } from './methods/intention.ts';
import { INTERNAL_METHODS, type InternalContract } from './methods/internal.ts';
import { KV_METHODS, type KvContract } from './methods/kv.ts';
import { OPERATOR_METHODS, type OperatorContract } from './methods/operator.ts';
import { PEERING_METHODS, type PeeringContract } from './methods/peering.ts';
import { PREPARED_QUERY_METHODS, type PreparedQueryContract } from './methods/prepared-query.ts';
import type { CallOptions } from './query.ts';

/**
 * The RPC methods of the servers with their types. `read` methods can block and return a `QueryMeta`; `write` methods go through Raft and
 * return the applied index. In-process servers, connections to other servers and test doubles implement `ServerRpc` with them. `METHODS` says
 * who may call each method, and where it runs.
 */
export interface RpcContract
  extends AclContract,
    CatalogContract,
    ConfigEntryContract,
    ConnectCaContract,
    FederationContract,
    IntentionContract,
    InternalContract,
    KvContract,
    OperatorContract,
    PeeringContract,
    PreparedQueryContract {}

export type RpcMethod = keyof RpcContract;
export type RpcRequest<M extends RpcMethod> = RpcContract[M]['request'];
export type RpcReply<M extends RpcMethod> = RpcContract[M]['reply'];
export type RpcValue<M extends RpcMethod> = RpcReply<M>['value'];
/** The methods that answer with a `ReadReply`, idempotent ones included. */
export type ReadMethod = { [M in RpcMethod]: RpcContract[M]['kind'] extends 'read' ? M : never }[RpcMethod];
export type WriteMethod = Exclude<RpcMethod, ReadMethod>;
export type IdempotentMethod = { [M in RpcMethod]: 'isIdempotent' extends keyof RpcContract[M] ? M : never }[RpcMethod];

/**
 * Calls the RPC methods of the servers: in the same process on a server, over a connection on a client agent.
 * @throws LictorError for every failure
 */
export interface ServerRpc {
  call<M extends RpcMethod>(method: M, request: RpcRequest<M>, options?: CallOptions): Promise<RpcReply<M>>;
}

/** Who may call each method, what it does, and where it runs. Dispatcher, forwarding and the agents' routing all follow this table. */
export const METHODS: MethodTable<RpcContract> = {
  ...ACL_METHODS,
  ...CATALOG_METHODS,
  ...CONFIG_ENTRY_METHODS,
  ...CONNECT_CA_METHODS,
  ...FEDERATION_METHODS,
  ...INTENTION_METHODS,
  ...INTERNAL_METHODS,
  ...KV_METHODS,
  ...OPERATOR_METHODS,
  ...PEERING_METHODS,
  ...PREPARED_QUERY_METHODS,
};

const BY_NAME: ReadonlyMap<string, MethodRules<unknown>> = new Map(Object.entries(METHODS) as [string, MethodRules<unknown>][]);

/** The rules of a method that was named by a caller; undefined for an unknown one. */
export function rulesOf(method: string): MethodRules<unknown> | undefined {
  return BY_NAME.get(method);
}
