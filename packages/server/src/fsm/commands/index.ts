import type { CommandHandlers } from '../types.ts';
import { aclCommands } from './acl.ts';
import { aclAuthCommands } from './acl-auth.ts';
import { aclLearningCommands } from './acl-learning.ts';
import { aclReplicationCommands } from './acl-replication.ts';
import { autopilotCommands } from './autopilot.ts';
import { catalogCommands } from './catalog.ts';
import { configEntryCommands } from './config-entry.ts';
import { configEntryBatchCommands } from './config-entry-batch.ts';
import { configEntryReplicationCommands } from './config-entry-replication.ts';
import { connectCaCommands } from './connect-ca.ts';
import { coordinateCommands } from './coordinate.ts';
import { featureLevelCommands } from './feature-level.ts';
import { gatewayStatusCommands } from './gateway-status.ts';
import { intentionCommands } from './intention.ts';
import { kvCommands } from './kv.ts';
import { peeringCommands } from './peering.ts';
import { preparedQueryCommands } from './prepared-query.ts';
import { restoreCommands } from './restore.ts';
import { sessionCommands } from './session.ts';
import { snapshotScheduleCommands } from './snapshot-schedule.ts';
import { tombstoneCommands } from './tombstone.ts';
import { txnCommands } from './txn.ts';
import { virtualIpCommands } from './virtual-ip.ts';

/** The handlers of all commands in the log, by command type. */
export const COMMAND_HANDLERS: CommandHandlers = {
  ...aclCommands,
  ...aclAuthCommands,
  ...aclLearningCommands,
  ...aclReplicationCommands,
  ...autopilotCommands,
  ...catalogCommands,
  ...configEntryCommands,
  ...configEntryBatchCommands,
  ...configEntryReplicationCommands,
  ...connectCaCommands,
  ...coordinateCommands,
  ...featureLevelCommands,
  ...gatewayStatusCommands,
  ...intentionCommands,
  ...kvCommands,
  ...peeringCommands,
  ...preparedQueryCommands,
  ...restoreCommands,
  ...sessionCommands,
  ...snapshotScheduleCommands,
  ...tombstoneCommands,
  ...txnCommands,
  ...virtualIpCommands,
};
