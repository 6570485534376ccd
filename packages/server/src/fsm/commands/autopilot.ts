import { autopilotConfiguration, type AutopilotFields, schema } from '@lictor/protocol/internal';
import { AUTOPILOT_KEY, autopilotTable } from '../../state/tables/autopilot.ts';
import type { StateTxn } from '../../state/types.ts';
import type { CommandHandlers } from '../types.ts';
import { withoutIndexes } from '../without-indexes.ts';
import { nonThrowingHandler } from './non-throwing-handler.ts';

export const AUTOPILOT_SET_CONFIG = 'autopilot.set-config';

export interface SetAutopilotBody {
  readonly config: AutopilotFields;
  /** Write only when the configuration has this ModifyIndex. */
  readonly cas?: number;
  /** Write only when there is no configuration yet. */
  readonly ifAbsent?: boolean;
}

export const autopilotCommands = {
  [AUTOPILOT_SET_CONFIG]: nonThrowingHandler(AUTOPILOT_SET_CONFIG, isSetConfig, setConfig),
} satisfies CommandHandlers;

/** Returns false when the condition did not hold; nothing was written then. */
function setConfig(txn: StateTxn, { config, cas, ifAbsent = false }: SetAutopilotBody): boolean {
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

const { boolean, integer, object, optional } = schema;
const hasConfig = schema.guard(
  object({ config: object(withoutIndexes(autopilotConfiguration)), cas: optional(integer()), ifAbsent: optional(boolean()) }),
);

function isSetConfig(value: unknown): value is SetAutopilotBody {
  if (!hasConfig(value)) return false;
  const { LastContactThreshold, ServerStabilizationTime, MaxTrailingLogs, MinQuorum } = value.config;
  return [LastContactThreshold, ServerStabilizationTime, MaxTrailingLogs, MinQuorum].every((amount) => amount >= 0);
}
