import { isObject } from '@lictor/base';
import { type ConfigEntry, foldName } from '@lictor/protocol/internal';
import type { StateTxn } from '../../state/types.ts';
import { findGraphProblem, mutualTlsProblem, type ProposedChange } from '../config-entries/graph.ts';
import { readConfigEntry, storeConfigEntry } from '../config-entries/write.ts';
import { CommandFailure, type CommandHandlers } from '../types.ts';
import { isStorableEntry } from './config-entry.ts';
import { nonThrowingHandler } from './non-throwing-handler.ts';

export const CONFIG_ENTRY_BATCH = 'config-entry.batch';

export interface ConfigEntryBatchBody {
  /** `cas` is the ModifyIndex of the entry that is replaced, or 0. */
  readonly writes: readonly { readonly entry: ConfigEntry; readonly cas: number }[];
}

export const configEntryBatchCommands = {
  [CONFIG_ENTRY_BATCH]: nonThrowingHandler(CONFIG_ENTRY_BATCH, isBatchBody, applyBatch),
} satisfies CommandHandlers;

/**
 * Writes all entries or none. The entries are checked against each other only at the end, so that two services can change their protocol in
 * one step.
 */
export function applyBatch(txn: StateTxn, { writes }: ConfigEntryBatchBody): CommandFailure | undefined {
  const changeOf = (entry: ConfigEntry): ProposedChange => ({ kind: entry.Kind, name: entry.Name, next: entry, keyOf: foldName });
  // The mesh entry is written first, because it decides whether the others may enable permissive mTLS, and that is checked before each
  // write.
  for (const { entry, cas } of writes.toSorted((a, b) => Number(b.entry.Kind === 'mesh') - Number(a.entry.Kind === 'mesh'))) {
    const existing = readConfigEntry(txn, entry.Kind, entry.Name);
    if ((existing?.ModifyIndex ?? 0) !== cas) return new CommandFailure('conflict', `${entry.Kind}/${entry.Name} has changed meanwhile`);
    const failure = refusal(entry, mutualTlsProblem(txn, changeOf(entry))) ?? storeConfigEntry(txn, entry, existing);
    if (failure !== undefined) return failure;
  }
  return writes
    .values()
    .map(({ entry }) => refusal(entry, findGraphProblem(txn, changeOf(entry))))
    .find(Boolean);
}

function refusal({ Kind, Name }: ConfigEntry, problem: string | undefined): CommandFailure | undefined {
  return problem === undefined ? undefined : new CommandFailure('rejected', `${Kind}/${Name}: ${problem}`);
}

function isBatchBody(value: unknown): value is ConfigEntryBatchBody {
  return (
    isObject(value) &&
    Array.isArray(value.writes) &&
    value.writes.every((each) => isObject(each) && isStorableEntry(each.entry) && typeof each.cas === 'number')
  );
}
