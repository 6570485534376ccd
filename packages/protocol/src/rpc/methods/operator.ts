import {
  type AutopilotConfiguration,
  type AutopilotFields,
  autopilotSettings,
  type AutopilotState,
  type DeniedUpstream,
  type Excerpt,
  type InvalidRow,
  type FiredEvent,
  firedEvent,
  KEYRING_OPERATIONS,
  type KeyringOperation,
  type KeyringReport,
  type RaftStats,
  type ScheduleStatus,
  type StoppedProxy,
  type UnusedEntry,
} from '../../api/index.ts';
import { boolean, bytes, guard, integer, object, oneOf, optional, string } from '../../schema/index.ts';
import { accessTo, aclWrite, checked, open, operatorRead, operatorWrite, required } from '../acl-rule.ts';
import { byId, IDEMPOTENT, LOOKUP, type MethodTable, nothing, READ, SERVER_READ, WRITE } from '../method-rules.ts';
import type { Idempotent, Read, Write } from '../reply.ts';

export interface RaftConfiguration {
  readonly Servers: readonly {
    readonly ID: string;
    readonly Node: string;
    readonly Address: string;
    readonly Leader: boolean;
    readonly ProtocolVersion: string;
    readonly Voter: boolean;
    readonly LastIndex: number;
  }[];
  readonly Index: number;
}

export interface Usage {
  readonly Nodes: number;
  readonly Services: number;
  readonly ServiceInstances: number;
  readonly ConnectServiceInstances: Readonly<Record<string, number>>;
  readonly BillableServiceInstances: number;
}

/**
 * The value of a call that moves more bytes than fit into memory, one part with each call of this function.
 *
 * 1. All parts take the way of the call that has returned it, and are never repeated.
 * 2. It lasts until the signal of that call aborts, which the caller has to do in the end, or until a connection on its way is lost.
 */
export type Transfer<Answer> = (part: Uint8Array) => Promise<Answer>;

/** The RPC methods of operators: status, Raft, snapshots, user events and `lictor doctor`. */
export interface OperatorContract {
  /** Sends a user event to all agents of the datacenter. Any server can do it. Agents ignore duplicates. */
  'Event.Fire': Idempotent<FiredEvent, null>;

  /** `ip:port`, empty without a leader. */
  'Status.Leader': Read<object, string>;
  'Status.Peers': Read<object, readonly string[]>;
  /** The statistics of the server that answers. */
  'Status.RaftStats': Read<object, RaftStats>;

  'Operator.RaftGetConfiguration': Read<object, RaftConfiguration>;
  /** The request has either `id` or `address`. */
  'Operator.RaftRemovePeer': Write<{ readonly id?: string; readonly address?: string }, void>;
  /** With an empty `id`, the server with the most complete log becomes leader. */
  'Operator.RaftTransferLeader': Write<{ readonly id: string }, void>;
  'Operator.AutopilotGetConfiguration': Read<object, AutopilotConfiguration>;
  /** Returns false when the ModifyIndex is not `cas`. */
  'Operator.AutopilotSetConfiguration': Write<{ readonly config: AutopilotFields; readonly cas?: number }, boolean>;
  'Operator.AutopilotState': Read<object, AutopilotState>;
  'Operator.Usage': Read<object, Usage>;
  /**
   * Manages the gossip keys of the LAN pool and, with `wan`, of the WAN pool, which is reported first. Any server can do it for its own
   * datacenter. `relays` is the number of members that forward each answer as well.
   */
  'Operator.Keyring': Idempotent<
    { readonly operation: KeyringOperation; readonly key: string; readonly relays: number; readonly wan: boolean },
    readonly KeyringReport[]
  >;

  /** The snapshot archive: a gzipped tar with the same files as Consul's. */
  'Snapshot.Save': Read<object, Uint8Array>;
  'Snapshot.Restore': Write<{ readonly archive: Uint8Array }, void>;
  /** `Snapshot.Save` for any size. Each call of the transfer returns the next part, and an empty one at the end. */
  'Snapshot.Download': Read<object, Transfer<Uint8Array>>;
  /** `Snapshot.Restore` for any size. An empty part ends the archive, and its call returns the index of the restored state. */
  'Snapshot.Upload': Write<object, Transfer<number>>;

  // The facts of `lictor doctor` that come from the replicated state. The servers search it, so that no agent has to fetch the catalog.
  'Doctor.StoppedProxies': Read<object, Excerpt<StoppedProxy>>;
  'Doctor.DeniedUpstreams': Read<object, Excerpt<DeniedUpstream>>;
  'Doctor.UnusedEntries': Read<object, Excerpt<UnusedEntry>>;
  'Doctor.InvalidRows': Read<object, Excerpt<InvalidRow>>;
  'Doctor.SnapshotSchedule': Read<object, ScheduleStatus>;
}

export const OPERATOR_METHODS: MethodTable<OperatorContract> = {
  'Event.Fire': { ...IDEMPOTENT, isRequest: guard(firedEvent), acl: required(({ Name: name }) => accessTo('event', 'write', name)) },

  'Status.Leader': { ...SERVER_READ, isRequest: nothing, acl: open },
  'Status.Peers': { ...SERVER_READ, isRequest: nothing, acl: open },
  'Status.RaftStats': { ...SERVER_READ, isRequest: nothing, acl: open },

  'Operator.RaftGetConfiguration': { ...READ, isRequest: nothing, acl: operatorRead },
  'Operator.RaftRemovePeer': {
    ...WRITE,
    isRequest: guard(object({ id: optional(string()), address: optional(string()) })),
    acl: operatorWrite,
  },
  'Operator.RaftTransferLeader': { ...WRITE, isRequest: byId, acl: operatorWrite },
  'Operator.AutopilotGetConfiguration': { ...LOOKUP, isRequest: nothing, acl: operatorRead },
  'Operator.AutopilotSetConfiguration': {
    ...WRITE,
    isRequest: guard(object({ config: autopilotSettings, cas: optional(integer()) })),
    acl: operatorWrite,
  },
  'Operator.AutopilotState': { ...READ, isRequest: nothing, acl: operatorRead },
  'Operator.Usage': { ...READ, isRequest: nothing, acl: operatorRead },
  'Operator.Keyring': {
    ...IDEMPOTENT,
    isRequest: guard(object({ operation: oneOf(...KEYRING_OPERATIONS), key: string(), relays: integer(), wan: boolean() })),
    acl: required(({ operation }) => accessTo('keyring', operation === 'list' ? 'read' : 'write')),
  },

  'Snapshot.Save': { ...READ, isRequest: nothing, acl: aclWrite },
  'Snapshot.Download': { ...READ, isRequest: nothing, acl: aclWrite },
  'Snapshot.Upload': { ...WRITE, isRequest: nothing, acl: aclWrite },
  'Snapshot.Restore': { ...WRITE, isRequest: guard(object({ archive: bytes() })), acl: aclWrite },

  // These methods refuse a token that may read only a part, because a filtered answer would look like a healthy cluster.
  'Doctor.StoppedProxies': { ...READ, isRequest: nothing, acl: checked('node:read and service:read for all names') },
  'Doctor.DeniedUpstreams': { ...READ, isRequest: nothing, acl: checked('service:read and intention:read for all names') },
  'Doctor.InvalidRows': {
    ...READ,
    isRequest: nothing,
    acl: checked('mesh:read, and node:read, service:read and intention:read for all names'),
  },
  'Doctor.UnusedEntries': { ...READ, isRequest: nothing, acl: checked('mesh:read, and service:read and intention:read for all names') },
  'Doctor.SnapshotSchedule': { ...READ, isRequest: nothing, acl: operatorRead },
};
