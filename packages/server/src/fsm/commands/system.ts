import { isObject } from '@lictor/base';
import { autopilotConfiguration, type AutopilotFields, type ScheduleStatus, scheduleStatus, schema } from '@lictor/protocol/internal';
import { lockDelaysTable } from '../../state/tables/kv.ts';
import { AUTOPILOT_KEY, autopilotTable, systemMetadataTable } from '../../state/tables/system.ts';
import type { StateReader, StateTxn } from '../../state/types.ts';
import { FEATURE_LEVEL, featureLevelOf, featureLevelRow } from '../features.ts';
import { CommandFailure, type CommandHandlers, nonThrowingHandler, UnknownToThisVersion, withoutIndexes } from '../command.ts';
import { isLockDelayed } from './kv.ts';

const { boolean, integer, object, optional } = schema;

export const FEATURE_LEVEL_RAISE = 'feature-level.raise';
export const AUTOPILOT_SET_CONFIG = 'autopilot.set-config';
export const SNAPSHOT_SCHEDULE_RECORD = 'snapshot-schedule.record';
export const TOMBSTONE_REAP = 'tombstone.reap';

export interface RaiseFeatureLevelBody {
  readonly level: number;
}

export interface SetAutopilotBody {
  readonly config: AutopilotFields;
  /** Write only when the configuration has this ModifyIndex. */
  readonly cas?: number;
  /** Write only when there is no configuration yet. */
  readonly ifAbsent?: boolean;
}

const hasConfig = schema.guard(
  object({ config: object(withoutIndexes(autopilotConfiguration)), cas: optional(integer()), ifAbsent: optional(boolean()) }),
);

/** The status is system metadata, which backups leave out and restores keep: it describes this cluster, not its data. */
const STATUS_KEY = 'snapshot-schedule';
const NOTHING_YET: ScheduleStatus = { last: null, failures: 0, error: '' };
const isStatus = schema.guard(scheduleStatus);

export const systemCommands = {
  [FEATURE_LEVEL_RAISE]: raiseFeatureLevel,
  [AUTOPILOT_SET_CONFIG]: nonThrowingHandler(AUTOPILOT_SET_CONFIG, isSetConfig, setAutopilotConfig),
  [SNAPSHOT_SCHEDULE_RECORD]: recordScheduleStatus,
  [TOMBSTONE_REAP]: reapTombstones,
} satisfies CommandHandlers;

/** Returns the cluster's level, which never falls. */
function raiseFeatureLevel(txn: StateTxn, body: RaiseFeatureLevelBody): number | CommandFailure {
  if (!isObject(body) || !Number.isSafeInteger(body.level)) {
    return new CommandFailure('invalid-argument', `malformed command ${FEATURE_LEVEL_RAISE}`);
  }
  if (body.level > FEATURE_LEVEL) throw new UnknownToThisVersion(`feature level ${body.level}`);
  const current = featureLevelOf(txn);
  if (body.level <= current) return current;
  txn.put(systemMetadataTable, featureLevelRow(body.level));
  return body.level;
}

/** Returns false when the condition did not hold; nothing was written then. */
function setAutopilotConfig(txn: StateTxn, { config, cas, ifAbsent = false }: SetAutopilotBody): boolean {
  const existing = txn.peek(autopilotTable, AUTOPILOT_KEY);
  if (ifAbsent && existing !== undefined) return false;
  if (cas !== undefined && existing?.ModifyIndex !== cas) return false;
  txn.put(autopilotTable, {
    CleanupDeadServers: config.CleanupDeadServers,
    LastContactThreshold: config.LastContactThreshold,
    MaxTrailingLogs: config.MaxTrailingLogs,
    MinQuorum: config.MinQuorum,
    ServerStabilizationTime: config.ServerStabilizationTime,
    RedundancyZoneTag: config.RedundancyZoneTag,
    DisableUpgradeMigration: config.DisableUpgradeMigration,
    UpgradeVersionTag: config.UpgradeVersionTag,
    CreateIndex: 0,
    ModifyIndex: 0,
  });
  return true;
}

function isSetConfig(value: unknown): value is SetAutopilotBody {
  if (!hasConfig(value)) return false;
  const { LastContactThreshold, ServerStabilizationTime, MaxTrailingLogs, MinQuorum } = value.config;
  return [LastContactThreshold, ServerStabilizationTime, MaxTrailingLogs, MinQuorum].every((amount) => amount >= 0);
}

export function readScheduleStatus(reader: StateReader): ScheduleStatus {
  const row = reader.get(systemMetadataTable, STATUS_KEY);
  return row === undefined ? NOTHING_YET : (JSON.parse(row.Value) as ScheduleStatus);
}

function recordScheduleStatus(txn: StateTxn, body: ScheduleStatus): undefined | CommandFailure {
  if (!isStatus(body)) return new CommandFailure('invalid-argument', `malformed command ${SNAPSHOT_SCHEDULE_RECORD}`);
  txn.put(systemMetadataTable, { Key: STATUS_KEY, Value: JSON.stringify(body), CreateIndex: 0, ModifyIndex: 0 });
  return undefined;
}

/** Removes tombstones up to and including `index`, and expired lock delays. Returns the number of removed tombstones. */
function reapTombstones(txn: StateTxn, body: { readonly index: number }): number | CommandFailure {
  if (!Number.isSafeInteger(body?.index)) return new CommandFailure('invalid-argument', `malformed command ${TOMBSTONE_REAP}`);
  for (const delay of txn.scan(lockDelaysTable)) if (!isLockDelayed(txn, delay.Key, txn.timeMs)) txn.remove(lockDelaysTable, delay.Key);
  return txn.reapTombstones(body.index);
}
