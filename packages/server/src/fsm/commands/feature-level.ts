import { isObject } from '@lictor/base';
import { systemMetadataTable } from '../../state/tables/system.ts';
import type { StateTxn } from '../../state/types.ts';
import { FEATURE_LEVEL, featureLevelOf, featureLevelRow } from '../features.ts';
import { CommandFailure, type CommandHandlers, UnknownToThisVersion } from '../types.ts';

export const FEATURE_LEVEL_RAISE = 'feature-level.raise';

export interface RaiseFeatureLevelBody {
  readonly level: number;
}

export const featureLevelCommands = { [FEATURE_LEVEL_RAISE]: applyRaise } satisfies CommandHandlers;

/** Returns the cluster's level, which never falls. */
function applyRaise(txn: StateTxn, body: RaiseFeatureLevelBody): number | CommandFailure {
  if (!isObject(body) || !Number.isSafeInteger(body.level)) {
    return new CommandFailure('invalid-argument', `malformed command ${FEATURE_LEVEL_RAISE}`);
  }
  if (body.level > FEATURE_LEVEL) throw new UnknownToThisVersion(`feature level ${body.level}`);
  const current = featureLevelOf(txn);
  if (body.level <= current) return current;
  txn.put(systemMetadataTable, featureLevelRow(body.level));
  return body.level;
}
