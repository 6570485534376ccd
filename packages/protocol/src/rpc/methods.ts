import {
  autopilotSettings,
  caConfigurationRequest,
  chainOverrides,
  type CheckStatus,
  coordinateUpdateRequest,
  deregisterRequest,
  EDGE_KINDS,
  firedEvent,
  healthCheck,
  intentionRequest,
  KEYRING_OPERATIONS,
  KV_OPERATIONS,
  kvWrite,
  node,
  nodeService,
  preparedQueryDefinition,
  registerRequest,
  sessionCreateRequest,
  tapQuery,
  trafficQuery,
  trafficReport,
} from '../api/index.ts';
import { boolean, bytes, guard, integer, list, object, oneOf, optional, record, type Schema, string, unknown } from '../schema/index.ts';
import { ACL_METHODS } from './acl-methods.ts';
import { accessBelow, accessTo, checked, filtered, named, open, required } from './acl-rule.ts';
import type { RpcContract, RpcMethod, RpcRequest } from './contract.ts';
import { DOCTOR_METHODS } from './doctor-methods.ts';
import { FEDERATION_METHODS } from './federation-methods.ts';
import { INTERNAL_METHODS } from './internal-methods.ts';
import { byId, IDEMPOTENT, LOOKUP, type MethodRules, type MethodTable, nothing, READ, SERVER_READ, WRITE } from './method-rules.ts';
import { PEERING_METHODS } from './peering-methods.ts';

const catalogFilter = {
  filter: optional(string()),
  nodeMeta: optional(record(string())),
  near: optional(string()),
  peer: optional(string()),
};
const serviceQuery = object({
  ...catalogFilter,
  service: string(),
  tags: optional(list(string())),
  connect: optional(boolean()),
  ingress: optional(boolean()),
  mergeCentralConfig: optional(boolean()),
  passingOnly: optional(boolean()),
});
const intentionPair = { source: string(), destination: string() };
const writesDestination = required(({ destination }: { readonly destination: string }) => accessTo('service', 'write', destination));
const configEntryName = { kind: string(), name: string() };
const executeRequest = guard(
  object({
    idOrName: string(),
    limit: integer(),
    connect: boolean(),
    near: string(),
    ip: string(),
    agent: object({ node: string(), datacenter: string(), segment: string() }),
  }),
);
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

function isTxnRequest(value: unknown): value is RpcRequest<'Txn.Apply'> {
  return hasOperations(value);
}

/** Who may call each method, what it does, and where it runs. Dispatcher, forwarding and the agents' routing all follow this table. */
export const METHODS: MethodTable = {
  ...ACL_METHODS,
  ...DOCTOR_METHODS,
  ...FEDERATION_METHODS,
  ...INTERNAL_METHODS,
  ...PEERING_METHODS,

  'Catalog.Register': {
    ...WRITE,
    isRequest: guard(registerRequest),
    acl: checked(
      'node:write unless the node stays as it is, service:write for the instance and for the one that had its id, and either for each check',
    ),
  },
  'Catalog.Deregister': {
    ...WRITE,
    isRequest: guard(deregisterRequest),
    acl: checked('node:write, or service:write for the service of the instance or check'),
  },
  'Catalog.ListDatacenters': { ...SERVER_READ, isRequest: nothing, acl: open },
  'Catalog.ListNodes': { ...READ, isRequest: guard(object(catalogFilter)), acl: filtered('node:read') },
  'Catalog.ListServices': { ...READ, isRequest: guard(object(catalogFilter)), acl: filtered('node:read', 'service:read') },
  'Catalog.ServiceNodes': { ...READ, isRequest: guard(serviceQuery), acl: filtered('node:read', 'service:read') },
  'Catalog.NodeServices': {
    ...READ,
    isRequest: guard(object({ ...catalogFilter, node: string(), serviceId: optional(string()), mergeCentralConfig: optional(boolean()) })),
    acl: filtered('node:read', 'service:read'),
  },
  'Catalog.GatewayServices': {
    ...READ,
    isRequest: guard(object({ gateway: string() })),
    // The services behind the gateway are filtered by service:read, too.
    acl: required(({ gateway }) => accessTo('service', 'read', gateway)),
  },
  'Catalog.VirtualIp': {
    ...LOOKUP,
    isRequest: guard(object({ service: string() })),
    acl: required(({ service }) => accessTo('service', 'read', service)),
  },
  'Catalog.StrictServices': {
    ...READ,
    isRequest: guard(object({ at: optional(object({ address: string(), port: integer() })) })),
    acl: filtered('service:read'),
  },
  'Catalog.AssignManualIps': {
    ...WRITE,
    isRequest: guard(object({ service: string(), addresses: list(string()) })),
    acl: required(() => accessTo('mesh', 'write')),
  },
  'Catalog.AddressOwner': { ...LOOKUP, isRequest: guard(object({ address: string() })), acl: filtered('node:read', 'service:read') },

  'Health.NodeChecks': {
    ...READ,
    isRequest: guard(object({ ...catalogFilter, node: string() })),
    acl: filtered('node:read', 'service:read'),
  },
  'Health.ServiceChecks': {
    ...READ,
    isRequest: guard(object({ ...catalogFilter, service: string() })),
    acl: filtered('node:read', 'service:read'),
  },
  'Health.ChecksInState': {
    ...READ,
    isRequest: guard(object({ ...catalogFilter, state: string() as Schema<CheckStatus | 'any'> })),
    acl: filtered('node:read', 'service:read'),
  },
  'Health.ServiceNodes': { ...READ, isRequest: guard(serviceQuery), acl: filtered('node:read', 'service:read') },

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

  'Coordinate.Update': {
    ...WRITE,
    isRequest: guard(coordinateUpdateRequest),
    acl: required(({ Node: node }) => accessTo('node', 'write', node)),
  },
  'Coordinate.ListNodes': { ...READ, isRequest: nothing, acl: filtered('node:read') },
  'Coordinate.Node': {
    ...READ,
    isRequest: guard(object({ node: string() })),
    acl: required(({ node }) => accessTo('node', 'read', node)),
  },
  'Coordinate.ListDatacenters': { ...SERVER_READ, isRequest: nothing, acl: open },
  'Event.Fire': { ...IDEMPOTENT, isRequest: guard(firedEvent), acl: required(({ Name: name }) => accessTo('event', 'write', name)) },

  'ConfigEntry.Apply': {
    ...WRITE,
    isRequest: guard(object({ entry: record(unknown()), cas: optional(integer()) })),
    acl: checked('the write permission of the kind, and service:read for the services that the entry leads to'),
  },
  'ConfigEntry.ApplyBatch': {
    ...WRITE,
    isRequest: guard(object({ entries: list(record(unknown())), isPlan: boolean() })),
    acl: checked('for each entry what ConfigEntry.Apply asks for, and the read permission of one that exists'),
  },
  'ConfigEntry.Delete': {
    ...WRITE,
    isRequest: guard(object({ ...configEntryName, cas: optional(integer()) })),
    acl: checked('the write permission of the kind'),
  },
  'ConfigEntry.Get': { ...LOOKUP, isRequest: guard(object(configEntryName)), acl: checked('the read permission of the kind') },
  'ConfigEntry.List': {
    ...READ,
    isRequest: guard(object({ kind: string(), filter: optional(string()) })),
    acl: checked('entries without the read permission of their kind are left out'),
  },
  'ConfigEntry.ResolveServiceConfig': {
    ...READ,
    isRequest: guard(object({ service: string(), upstreams: list(string()), mode: optional(string()) })),
    acl: required(({ service }) => accessTo('service', 'read', service)),
  },
  'ConfigEntry.ResolveEdgeGateway': {
    ...READ,
    isRequest: guard(object({ kind: oneOf(...EDGE_KINDS), name: string() })),
    acl: checked(
      'service:write on the gateway, and mesh:read for an API gateway; the services of an ingress gateway are filtered by service:read',
    ),
  },
  'DiscoveryChain.Get': {
    ...READ,
    isRequest: guard(object({ service: string(), compileDatacenter: string(), overrides: optional(chainOverrides) })),
    acl: required(({ service }) => accessTo('service', 'read', named(service, 'Must provide service name'))),
  },
  'Intention.Create': {
    ...WRITE,
    isRequest: guard(intentionRequest),
    acl: required(({ DestinationName: name }) => accessTo('intention', 'write', name)),
  },
  'Intention.Update': {
    ...WRITE,
    isRequest: guard(object({ id: string(), intention: intentionRequest })),
    acl: checked('intention:write for the destination that the intention has'),
  },
  'Intention.Delete': { ...WRITE, isRequest: byId, acl: checked('intention:write for the destination that the intention has') },
  'Intention.UpsertExact': {
    ...WRITE,
    isRequest: guard(object({ ...intentionPair, intention: intentionRequest })),
    acl: checked('intention:write for the destination, once its name is parsed'),
  },
  'Intention.DeleteExact': {
    ...WRITE,
    isRequest: guard(object(intentionPair)),
    acl: checked('intention:write for the destination, once its name is parsed'),
  },
  'Intention.List': {
    ...READ,
    isRequest: guard(object({ filter: optional(string()) })),
    acl: checked('intentions without intention:read for their source or destination are left out'),
  },
  'Intention.Get': { ...READ, isRequest: byId, acl: checked('intention:read for the source or destination') },
  'Intention.GetExact': {
    ...READ,
    isRequest: guard(object(intentionPair)),
    acl: checked('intention:read for the source or destination'),
  },
  'Intention.Match': {
    ...READ,
    isRequest: guard(object({ by: oneOf('source', 'destination'), names: list(string()), withDefault: optional(boolean()) })),
    acl: checked('intention:read for each name, once it is parsed'),
  },
  'Intention.Upstreams': {
    ...READ,
    isRequest: guard(object({ service: string() })),
    // The upstreams are filtered by service:read, too.
    acl: required(({ service }) => accessTo('service', 'read', service)),
  },
  'Intention.Check': {
    ...READ,
    isRequest: guard(object({ ...intentionPair, sourceType: optional(string()) })),
    acl: checked('service:read for the destination, once its name is parsed'),
  },

  'PreparedQuery.Create': {
    ...WRITE,
    isRequest: guard(preparedQueryDefinition),
    acl: checked('query:write for the name; a query without one needs no permission'),
  },
  'PreparedQuery.Update': {
    ...WRITE,
    isRequest: guard(preparedQueryDefinition),
    acl: checked('query:write for the old and the new name; a query without one needs no permission'),
  },
  'PreparedQuery.Delete': { ...WRITE, isRequest: byId, acl: checked('query:write for the name; a query without one needs no permission') },
  'PreparedQuery.Get': { ...READ, isRequest: byId, acl: checked('query:read for the name; tokens are shown only with acl:write') },
  'PreparedQuery.List': { ...READ, isRequest: nothing, acl: checked('queries without query:read for their name are left out') },
  'PreparedQuery.Explain': { ...READ, isRequest: executeRequest, acl: checked('query:read for the name') },
  'PreparedQuery.Execute': {
    ...READ,
    isRequest: executeRequest,
    acl: checked("instances are filtered by the query's token, or by the caller's"),
  },
  'PreparedQuery.ExecuteRemote': {
    ...READ,
    isRequest: guard(object({ query: preparedQueryDefinition, limit: integer(), connect: boolean() })),
    acl: checked("instances are filtered by the query's token, or by the caller's"),
  },

  'ConnectCA.Roots': { ...READ, isRequest: nothing, acl: open },
  // The configuration can contain secrets (CVE-2020-28053).
  'ConnectCA.ConfigurationGet': { ...READ, isRequest: nothing, acl: required(() => accessTo('operator', 'write')) },
  'ConnectCA.ConfigurationSet': { ...WRITE, isRequest: guard(caConfigurationRequest), acl: required(() => accessTo('operator', 'write')) },
  'ConnectCA.Sign': {
    ...WRITE,
    isRequest: guard(object({ csr: string() })),
    acl: checked('write permission for the identity in the request'),
  },
  'AutoConfig.InitialConfiguration': {
    ...WRITE,
    isRequest: guard(object({ node: string(), datacenter: string(), jwt: string(), csr: optional(string()) })),
    // The intro token in the request takes the place of an ACL token.
    acl: open,
  },
  'AutoConfig.Settings': {
    ...READ,
    isRequest: guard(object({ node: string() })),
    acl: required(({ node }) => accessTo('node', 'write', node)),
  },
  'AutoEncrypt.Sign': {
    ...WRITE,
    isRequest: guard(object({ csr: string(), datacenter: string() })),
    acl: checked('node:write for the agent in the request'),
  },

  'Traffic.Report': {
    ...IDEMPOTENT,
    isRequest: guard(trafficReport),
    acl: checked('service:write for the destination of each edge and tap, or for the source of an edge with only denials'),
  },
  'Traffic.List': { ...READ, isRequest: guard(trafficQuery), acl: filtered('service:read') },
  'Tap.Read': { ...READ, isRequest: guard(tapQuery), acl: writesDestination },
  'Tap.Marks': { ...READ, isRequest: nothing, acl: open },
  'Tap.Orders': { ...READ, isRequest: guard(object({ destination: string() })), acl: writesDestination },

  'Status.Leader': { ...SERVER_READ, isRequest: nothing, acl: open },
  'Status.Peers': { ...SERVER_READ, isRequest: nothing, acl: open },
  'Status.RaftStats': { ...SERVER_READ, isRequest: nothing, acl: open },
  'Operator.RaftGetConfiguration': { ...READ, isRequest: nothing, acl: required(() => accessTo('operator', 'read')) },
  'Operator.RaftRemovePeer': {
    ...WRITE,
    isRequest: guard(object({ id: optional(string()), address: optional(string()) })),
    acl: required(() => accessTo('operator', 'write')),
  },
  'Operator.RaftTransferLeader': { ...WRITE, isRequest: byId, acl: required(() => accessTo('operator', 'write')) },
  'Operator.AutopilotGetConfiguration': { ...LOOKUP, isRequest: nothing, acl: required(() => accessTo('operator', 'read')) },
  'Operator.AutopilotSetConfiguration': {
    ...WRITE,
    isRequest: guard(object({ config: autopilotSettings, cas: optional(integer()) })),
    acl: required(() => accessTo('operator', 'write')),
  },
  'Operator.AutopilotState': { ...READ, isRequest: nothing, acl: required(() => accessTo('operator', 'read')) },
  'Operator.Usage': { ...READ, isRequest: nothing, acl: required(() => accessTo('operator', 'read')) },
  'Operator.Keyring': {
    ...IDEMPOTENT,
    isRequest: guard(object({ operation: oneOf(...KEYRING_OPERATIONS), key: string(), relays: integer(), wan: boolean() })),
    acl: required(({ operation }) => accessTo('keyring', operation === 'list' ? 'read' : 'write')),
  },
  'Snapshot.Save': { ...READ, isRequest: nothing, acl: required(() => accessTo('acl', 'write')) },
  'Snapshot.Download': { ...READ, isRequest: nothing, acl: required(() => accessTo('acl', 'write')) },
  'Snapshot.Upload': { ...WRITE, isRequest: nothing, acl: required(() => accessTo('acl', 'write')) },
  'Snapshot.Restore': { ...WRITE, isRequest: guard(object({ archive: bytes() })), acl: required(() => accessTo('acl', 'write')) },
};

const BY_NAME: ReadonlyMap<string, MethodRules<unknown>> = new Map(Object.entries(METHODS) as [string, MethodRules<unknown>][]);

/** The rules of a method that was named by a caller; undefined for an unknown one. */
export function rulesOf(method: string): MethodRules<unknown> | undefined {
  return BY_NAME.get(method);
}

/** @deprecated Use `METHODS`, which tells apart what a method does and whether it may be repeated. */
export const METHOD_KINDS = Object.fromEntries(
  Object.entries(METHODS).map(([method, { isRepeatable }]) => [method, isRepeatable ? 'read' : 'write']),
) as { readonly [M in RpcMethod]: RpcContract[M]['kind'] };
