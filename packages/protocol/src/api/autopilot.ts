import {
  boolean,
  completeObject,
  duration,
  type Immutable,
  type Infer,
  integer,
  list,
  nullable,
  object,
  oneOf,
  optional,
  partial,
  record,
  string,
} from '../schema/index.ts';
import { raftIndex } from './common.ts';

/** Autopilot's settings: how the leader manages the servers of the cluster. */
export const autopilotSettings = completeObject({
  /** Removes failed servers from Raft as long as enough are left. */
  CleanupDeadServers: boolean(),
  /** The time in ms without contact to the leader after which a server is unhealthy. */
  LastContactThreshold: duration(),
  /** The number of log entries behind the leader from which on a server is unhealthy. */
  MaxTrailingLogs: integer(0),
  /** Dead servers are removed only while at least this many voters are left. */
  MinQuorum: integer(0),
  /** The time in ms for which a new server must be healthy before it can vote. */
  ServerStabilizationTime: duration(),
  /** This and the next two are Enterprise settings: they are stored and returned, but have no effect. */
  RedundancyZoneTag: string(),
  DisableUpgradeMigration: boolean(),
  UpgradeVersionTag: string(),
});
export type AutopilotFields = Immutable<Infer<typeof autopilotSettings>>;

export const autopilotConfiguration = completeObject({ ...autopilotSettings.fields, ...raftIndex });
export type AutopilotConfiguration = Immutable<Infer<typeof autopilotConfiguration>>;

/** Consul's defaults. */
export const DEFAULT_AUTOPILOT: AutopilotFields = {
  CleanupDeadServers: true,
  LastContactThreshold: 200,
  MaxTrailingLogs: 250,
  MinQuorum: 0,
  ServerStabilizationTime: 10_000,
  RedundancyZoneTag: '',
  DisableUpgradeMigration: false,
  UpgradeVersionTag: '',
};

/** Body of PUT /v1/operator/autopilot/configuration. Missing fields get their defaults. */
export const autopilotConfigurationRequest = object(partial(autopilotSettings.fields));
export type AutopilotConfigurationRequest = Infer<typeof autopilotConfigurationRequest>;

/** The Raft state of one server, as reported by itself. */
export interface RaftStats {
  /** The id of the server that answered: another server may have taken over the address. */
  readonly id: string;
  readonly state: 'Leader' | 'Follower' | 'Candidate' | 'Shutdown';
  readonly term: number;
  readonly lastLogIndex: number;
  readonly lastLogTerm: number;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  readonly lastSnapshotIndex: number;
  readonly lastSnapshotTerm: number;
  /** The time since the last contact with the leader; 0 on the leader, undefined for never. */
  readonly lastContactMs: number | undefined;
  readonly numPeers: number;
  /** Whether the server knows a leader, has a vote unless it is a read replica, and is not far behind. Only `Status.RaftStats` sets it. */
  readonly isReady?: boolean;
  /** Whether the server asks not to get a vote. */
  readonly isReadReplica?: boolean;
  /** The code of the system's error, such as `ENOSPC`, while the server cannot write its log. */
  readonly logFault?: string;
  /** The free space on the disk of the log. It is absent when that is unknown. */
  readonly freeDiskBytes?: number;
  /** Whether the server is so near its memory limit that its state must not grow. */
  readonly isOutOfMemory?: boolean;
}

const autopilotServer = object({
  ID: string(),
  Name: string(),
  /** The server's RPC address, `ip:port`. */
  Address: string(),
  /** `unknown` when the server is in Raft, but not a member of the gossip pool. */
  NodeStatus: oneOf('alive', 'failed', 'left', 'unknown'),
  Version: string(),
  /** In ms. Negative when the server never had contact with the leader or does not answer. */
  LastContact: duration(),
  LastTerm: integer(),
  LastIndex: integer(),
  Healthy: boolean(),
  /** The time of the last change of `Healthy`, in ms since the epoch. */
  StableSince: integer(),
  /** `none` when the server is not in Raft yet. */
  Status: oneOf('leader', 'voter', 'non-voter', 'none'),
  Meta: nullable(record(string())),
  ReadReplica: optional(boolean()),
});
export type AutopilotServer = Immutable<Infer<typeof autopilotServer>>;

/** Autopilot's view of the servers. */
export const autopilotState = object({
  Healthy: boolean(),
  /** The number of healthy voters that can fail before the cluster loses its quorum. */
  FailureTolerance: integer(),
  /** In Consul Enterprise, redundancy zones can make this higher than `FailureTolerance`; here both are equal. */
  OptimisticFailureTolerance: integer(),
  /** Servers by id. */
  Servers: record(autopilotServer),
  /** The leader's id; empty without a leader. */
  Leader: string(),
  Voters: list(string()),
});
/** The type parameter exists because the HTTP API formats times as text. */
export type AutopilotState<Server = AutopilotServer> = Immutable<Omit<Infer<typeof autopilotState>, 'Servers'>> & {
  readonly Servers: Readonly<Record<string, Server>>;
};
