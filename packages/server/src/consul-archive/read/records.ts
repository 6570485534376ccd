import {
  aclAuthMethod,
  aclBindingRule,
  aclPolicy,
  aclRole,
  aclToken,
  autopilotConfiguration,
  caConfiguration,
  caRoot,
  type ConfigEntry,
  healthCheck,
  intention,
  kvEntry,
  node,
  nodeCoordinate,
  nodeService,
  preparedQueryDefinition,
  raftIndex,
  schema,
  session,
} from '@lictor/protocol/internal';
import type { Message } from './protobuf.ts';

const { boolean, completeObject, integer, list, nullable, object, optional, record, string, tag, uint64, unknown } = schema;

/** The names that Consul prints for its types of records, at the positions of their numbers. Some types occur only in its log. */
const NAMES = `Register Deregister KVS Session ACL Tombstone CoordinateBatchUpdate PreparedQuery Txn Autopilot Area ACLBootstrap Intention
  ConnectCA ConnectCAProviderState ConnectCAConfig Index ACLToken ACLTokenDelete ACLPolicy ACLPolicyDelete ConnectCALeaf ConfigEntry ACLRole
  ACLRoleDelete ACLBindingRule ACLBindingRuleDelete ACLAuthMethod ACLAuthMethodDelete ChunkingState FederationState SystemMetadata
  ServiceVirtualIP FreeVirtualIP KindServiceName Peering PeeringDelete - PeeringTrustBundle PeeringTrustBundleDelete PeeringSecret
  RaftLogVerifierCheckpoint Resource UpdateManualVirtualIPRequestType`.split(/\s+/);

export function recordNameOf(type: number): string {
  const name = NAMES[type] ?? '-';
  return name === '-' ? `Unknown(${type})` : name;
}

/** A node, alone or with one of its instances or checks. */
const registration = completeObject({
  Datacenter: string(),
  ID: string(),
  Node: string(),
  Address: string(),
  TaggedAddresses: nullable(record(string())),
  NodeMeta: nullable(record(string())),
  Service: nullable(nodeService),
  Check: nullable(healthCheck),
  Checks: nullable(list(healthCheck)),
  Locality: nullable(record(string())),
  SkipNodeUpdate: boolean(),
  PeerName: string(),
  Token: string(),
  ...raftIndex,
});

const serviceName = completeObject({ Name: string() });

const federationState = completeObject({
  Datacenter: string(),
  MeshGateways: tag({ json: 'set' }, list(completeObject({ Node: node, Service: nodeService, Checks: list(healthCheck) }))),
  UpdatedAt: string(),
  PrimaryModifyIndex: integer(),
  ...raftIndex,
});

/** The records that are msgpack, described by Lictor's own types wherever those have the same fields. */
export const MSGPACK_RECORDS = {
  Register: registration,
  KVS: kvEntry,
  /** `Checks` is the old name of `NodeChecks`. */
  Session: object({ ...session.fields, Checks: list(string()) }),
  /** Only `Key` and `ModifyIndex` are set. */
  Tombstone: kvEntry,
  CoordinateBatchUpdate: list(nodeCoordinate),
  PreparedQuery: preparedQueryDefinition,
  Autopilot: autopilotConfiguration,
  /** An intention from before Consul 1.9. */
  Intention: intention,
  ConnectCA: caRoot,
  ConnectCAProviderState: completeObject({
    ID: string(),
    PrivateKey: string(),
    RootCert: string(),
    /** Only a secondary datacenter has one. */
    IntermediateCert: string(),
    ...raftIndex,
  }),
  ConnectCAConfig: caConfiguration,
  Index: completeObject({ Key: string(), Value: uint64() }),
  /** A token of the legacy ACL system has a `Type`, and its own `Rules`. */
  ACLToken: object({ ...aclToken.fields, Type: string(), Rules: string() }),
  ACLPolicy: aclPolicy,
  ACLRole: aclRole,
  ACLBindingRule: aclBindingRule,
  ACLAuthMethod: aclAuthMethod,
  /** The parts of large writes that had not arrived completely. */
  ChunkingState: completeObject({ ChunkMap: nullable(record(unknown())) }),
  FederationState: completeObject({ Datacenter: string(), Op: string(), State: federationState, Token: string() }),
  SystemMetadata: completeObject({ Key: string(), Value: tag({ json: 'set' }, string()), ...raftIndex }),
  ServiceVirtualIP: completeObject({
    /** Before Consul 1.13 this was the service's name, without a peer. */
    Service: completeObject({ ServiceName: serviceName, Peer: string(), Name: optional(string()) }),
    IP: string(),
    ManualIPs: nullable(list(string())),
    ...raftIndex,
  }),
  FreeVirtualIP: completeObject({ IP: string(), IsCounter: boolean() }),
  /** An index of the catalog's names. */
  KindServiceName: unknown(),
};

const timestamp: Message = { 1: ['seconds', 'number'], 2: ['nanos', 'number'] };
const resourceId: Message = {
  1: ['uid', 'text'],
  2: ['name', 'text'],
  3: ['type', { 1: ['group', 'text'], 2: ['group_version', 'text'], 3: ['kind', 'text'] }],
  4: ['tenancy', { 1: ['partition', 'text'], 2: ['namespace', 'text'] }],
};

export const PROTOBUF_RECORDS = {
  Peering: {
    1: ['ID', 'text'],
    2: ['Name', 'text'],
    3: ['Partition', 'text'],
    4: ['DeletedAt', timestamp],
    5: ['Meta', 'map'],
    6: ['State', 'number'],
    7: ['PeerID', 'text'],
    8: ['PeerCAPems', 'texts'],
    9: ['PeerServerName', 'text'],
    10: ['PeerServerAddresses', 'texts'],
    11: ['CreateIndex', 'number'],
    12: ['ModifyIndex', 'number'],
    17: [
      'Remote',
      { 1: ['Partition', 'text'], 2: ['Datacenter', 'text'], 3: ['Locality', { 1: ['Region', 'text'], 2: ['Zone', 'text'] }] },
    ],
    18: ['ManualServerAddresses', 'texts'],
  },
  PeeringTrustBundle: {
    1: ['TrustDomain', 'text'],
    2: ['PeerName', 'text'],
    3: ['Partition', 'text'],
    4: ['RootPEMs', 'texts'],
    5: ['ExportedPartition', 'text'],
    6: ['CreateIndex', 'number'],
    7: ['ModifyIndex', 'number'],
  },
  PeeringSecret: {
    1: ['PeerID', 'text'],
    2: ['establishment', { 1: ['SecretID', 'text'] }],
    3: ['stream', { 1: ['ActiveSecretID', 'text'], 2: ['PendingSecretID', 'text'] }],
  },
  Resource: {
    1: ['id', resourceId],
    2: ['owner', resourceId],
    3: ['version', 'text'],
    4: ['generation', 'text'],
    5: ['metadata', 'map'],
    7: ['data', { 1: ['type_url', 'text'], 2: ['value', 'bytes'] }],
  },
} satisfies Readonly<Record<string, Message>>;

type MsgpackRecords = typeof MSGPACK_RECORDS;

export type RecordData<Name extends keyof MsgpackRecords> = schema.Infer<MsgpackRecords[Name]>;

/** One record of Consul's state. */
export type ConsulRecord =
  | { [Name in keyof MsgpackRecords]: { readonly name: Name; readonly data: RecordData<Name> } }[keyof MsgpackRecords]
  | { readonly name: keyof typeof PROTOBUF_RECORDS; readonly data: Readonly<Record<string, unknown>> }
  /** The entry has Lictor's hash. */
  | { readonly name: 'ConfigEntry'; readonly data: ConfigEntry; readonly consulHash: number | bigint }
  /** A record that no snapshot of Consul 1.8 to 1.21 has. */
  | { readonly name: 'unknown'; readonly data: unknown; readonly type: number };
