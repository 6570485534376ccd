import { isObject } from '@lictor/base';
import { type ConfigEntry, type ConfigEntryId, foldName } from '@lictor/protocol/internal';
import type { StateTxn } from '../../state/types.ts';
import { findGraphProblem, type ProposedChange } from '../config-entries/graph.ts';
import { readConfigEntry, removeStoredEntry, storeConfigEntry } from '../config-entries/write.ts';
import { CommandFailure, type CommandHandlers } from '../types.ts';
import { isStorableEntry } from './config-entry.ts';
import { nonThrowingHandler } from './non-throwing-handler.ts';

export const CONFIG_ENTRY_REPLICATE = 'config-entry.replicate';

export interface ConfigEntryReplicateBody {
  readonly writes: readonly ConfigEntry[];
  readonly deletions: readonly ConfigEntryId[];
}

export const configEntryReplicationCommands = {
  [CONFIG_ENTRY_REPLICATE]: nonThrowingHandler(CONFIG_ENTRY_REPLICATE, isBody, applyReplicatedEntries),
} satisfies CommandHandlers;

/**
 * Applies all changes or none, and checks only the state after the last one. That also skips the rule for enabling permissive mTLS: the
 * primary datacenter has checked it at the time of the write, and its mesh entry may have withdrawn the permission since.
 */
export function applyReplicatedEntries(txn: StateTxn, { writes, deletions }: ConfigEntryReplicateBody): CommandFailure | undefined {
  const changes: ProposedChange[] = [];
  for (const { kind, name } of deletions) {
    const existing = readConfigEntry(txn, kind, name);
    if (existing === undefined) continue;
    removeStoredEntry(txn, existing);
    changes.push({ kind: existing.Kind, name: existing.Name, next: undefined, keyOf: foldName });
  }
  for (const entry of writes) {
    const failure = storeConfigEntry(txn, entry, readConfigEntry(txn, entry.Kind, entry.Name));
    if (failure !== undefined) return failure;
    changes.push({ kind: entry.Kind, name: entry.Name, next: entry, keyOf: foldName });
  }
  for (const change of changes) {
    const problem = findGraphProblem(txn, change);
    if (problem !== undefined) return new CommandFailure('rejected', problem);
  }
  return undefined;
}

function isBody(value: unknown): value is ConfigEntryReplicateBody {
  return (
    isObject(value) &&
    Array.isArray(value.writes) &&
    value.writes.every(isStorableEntry) &&
    Array.isArray(value.deletions) &&
    value.deletions.every((id) => isObject(id) && typeof id.kind === 'string' && typeof id.name === 'string')
  );
}
