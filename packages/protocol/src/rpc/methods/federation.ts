import type { CheckServiceNode, ConfigEntry } from '../../api/index.ts';
import { guard, integer, list, object, string } from '../../schema/index.ts';
import { checked, operatorRead, readableInstances } from '../acl-rule.ts';
import { LOOKUP, type MethodTable, nothing, READ } from '../method-rules.ts';
import type { Read } from '../reply.ts';

export interface ConfigEntryId {
  readonly kind: string;
  readonly name: string;
}

export interface ConfigEntryHash extends ConfigEntryId {
  readonly hash: number;
}

/** The answer of GET /v1/config-replication. Times have the format of RFC 3339, and the year 1 before the first event. */
export interface ConfigReplicationStatus {
  readonly Enabled: boolean;
  readonly SourceDatacenter: string;
  readonly Running: boolean;
  /** The index of the primary datacenter up to which all entries have been copied. */
  readonly ReplicatedIndex: number;
  readonly LastSuccess: string;
  readonly LastError: string;
  readonly LastErrorMessage: string;
}

/** The methods by which federated datacenters learn of each other's config entries and mesh gateways. */
export interface FederationContract {
  'ConfigEntry.ReplicationStatus': Read<object, ConfigReplicationStatus>;
  /** `knownIndex` is the index of the caller's last answer. The call fails when the server has not reached it. */
  'ConfigEntry.ReplicaList': Read<{ readonly knownIndex: number }, readonly ConfigEntryHash[]>;
  /** The stored entries in the order of `ids`, with null for those that are gone. A large answer ends early. */
  'ConfigEntry.ReplicaRead': Read<{ readonly ids: readonly ConfigEntryId[] }, readonly (ConfigEntry | null)[]>;
  /** All mesh gateways of the datacenter that answers. */
  'FederationState.Get': Read<object, readonly CheckServiceNode[]>;
  /** Those of them that the caller may read. */
  'FederationState.MeshGateways': Read<object, readonly CheckServiceNode[]>;
}

const readsAllEntries = checked('mesh:read, and service:read for all services');

export const FEDERATION_METHODS: MethodTable<FederationContract> = {
  'ConfigEntry.ReplicationStatus': { ...READ, runsOn: 'leader', isRequest: nothing, acl: operatorRead },
  'ConfigEntry.ReplicaList': { ...READ, isRequest: guard(object({ knownIndex: integer() })), acl: readsAllEntries },
  'ConfigEntry.ReplicaRead': {
    ...LOOKUP,
    isRequest: guard(object({ ids: list(object({ kind: string(), name: string() })) })),
    acl: readsAllEntries,
  },
  'FederationState.Get': { ...READ, isRequest: nothing, acl: operatorRead },
  'FederationState.MeshGateways': { ...READ, isRequest: nothing, acl: readableInstances },
};
