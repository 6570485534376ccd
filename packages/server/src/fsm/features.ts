import { type SystemMetadata, systemMetadataTable } from '../state/tables/system.ts';
import type { StateReader } from '../state/types.ts';

/**
 * The replicated features that earlier versions do not know, each with the feature level that it needs.
 *
 * Every server announces the highest level that it knows. Once all servers of the cluster know a level, the leader raises the cluster to it by
 * an entry in the log. From that entry on commands may use the feature, and servers that do not know it can no longer take part.
 *
 * 1. A feature is whatever an earlier version would apply in another way: a command type, a field that changes what a command does, a table, a
 *    kind of config entry, a higher limit.
 * 2. A level never changes its meaning. The features of one release share a level.
 */
const FEATURES = {
  /** Commands can say that service names ignore case (`NameRule`). */
  'names-ignore-case': 1,
  /** Leaders restore only backups that they can read themselves. */
  'restores-are-checked': 1,
  /** Nodes of the catalog have a locality. The field's schema repeats the level in `since`. */
  'nodes-have-locality': 1,
  /** The tables and commands of the ACL system. */
  acls: 2,
  /** One command can write several config entries. */
  'config-entry-batches': 2,
  /** The leader writes the statuses of API gateways and their routes, and bound-api-gateway entries. */
  'gateway-statuses': 3,
  /** The tables and commands of cluster peering. */
  peering: 3,
  /** Intentions, their entries and the mesh entry have the switches of audit mode. */
  'audit-mode': 3,
  /** Policies may have parts that are skipped with a warning. Earlier servers cannot resolve a token that has such a policy. */
  'tolerant-policies': 4,
  /** The CA records for each root until when its leaves are valid. */
  'roots-outlive-leaves': 4,
  /** The leader records the outcome of each scheduled snapshot. */
  'snapshot-schedule': 4,
  /** A restored state may come from Consul, and then says whether its ACL system was bootstrapped. */
  'consul-archives': 4,
  /** One command can write and delete the config entries that come from the primary datacenter. */
  'config-entry-replication': 4,
  /** Servers keep large entries of their logs in files beside LevelDB, so no server may need to go back to an earlier version. */
  'entry-files': 5,
  /** API gateways and their routes have fields that Consul lacks, which `findOwnField` lists. */
  'gateway-fields': 5,
} as const;

/** The highest feature level that this version knows. The first release knows none and has level 0. */
export const FEATURE_LEVEL = Math.max(...Object.values(FEATURES));

const LEVEL_KEY = 'feature-level';

/** The feature level of the cluster. It is 0 until all servers know a higher one. */
export function featureLevelOf(reader: StateReader): number {
  return Number(reader.peek(systemMetadataTable, LEVEL_KEY)?.Value ?? 0);
}

/** Whether the cluster's feature level allows new commands to use the feature. */
export function hasFeature(reader: StateReader, feature: keyof typeof FEATURES): boolean {
  return featureLevelOf(reader) >= FEATURES[feature];
}

export function featureLevelRow(level: number): SystemMetadata {
  return { Key: LEVEL_KEY, Value: String(level), CreateIndex: 0, ModifyIndex: 0 };
}
