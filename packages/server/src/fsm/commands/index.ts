import type { CommandHandlers } from '../command.ts';
import { aclCommands } from './acl.ts';
import { aclAuthCommands } from './acl-auth.ts';
import { aclLearningCommands } from './acl-learning.ts';
import { catalogCommands } from './catalog.ts';
import { configEntryCommands } from './config-entry.ts';
import { connectCaCommands } from './connect-ca.ts';
import { systemCommands } from './system.ts';
import { intentionCommands } from './intention.ts';
import { kvCommands } from './kv.ts';
import { peeringCommands } from './peering.ts';
import { preparedQueryCommands } from './prepared-query.ts';
import { restoreCommands } from './restore.ts';
import { sessionCommands } from './session.ts';
import { txnCommands } from './txn.ts';

/** The handlers of all commands in the log, by command type. */
export const COMMAND_HANDLERS: CommandHandlers = {
  ...aclCommands,
  ...aclAuthCommands,
  ...aclLearningCommands,
  ...catalogCommands,
  ...configEntryCommands,
  ...connectCaCommands,
  ...systemCommands,
  ...intentionCommands,
  ...kvCommands,
  ...peeringCommands,
  ...preparedQueryCommands,
  ...restoreCommands,
  ...sessionCommands,
  ...txnCommands,
};
