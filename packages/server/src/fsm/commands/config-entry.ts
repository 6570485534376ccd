import { isObject } from '@lictor/base';
import type { GatewayWrite } from '@lictor/mesh/internal';
import { type ConfigEntry, type ConfigEntryId, foldName } from '@lictor/protocol/internal';
import { configEntriesTable, configEntryKey } from '../../state/tables/config-entries.ts';
import type { StateTxn } from '../../state/types.ts';
import { isName } from '../catalog/guards.ts';
import { findGraphProblem, mutualTlsProblem, type ProposedChange } from '../config-entries/graph.ts';
import { isConfigEntry } from '../config-entries/guards.ts';
import { nameKeyOf, type NameRule } from '../config-entries/name-rule.ts';
import { putConfigEntry, readConfigEntry, removeConfigEntry, removeStoredEntry, storeConfigEntry } from '../config-entries/write.ts';
import { CommandFailure, type CommandHandlers, nonThrowingHandler } from '../command.ts';

export const CONFIG_ENTRY_APPLY = 'config-entry.apply';
export const CONFIG_ENTRY_DELETE = 'config-entry.delete';
export const CONFIG_ENTRY_BATCH = 'config-entry.batch';
export const CONFIG_ENTRY_REPLICATE = 'config-entry.replicate';
export const GATEWAY_STATUS = 'config-entry.gateway-status';

export interface ConfigEntryApplyBody extends NameRule {
  /** The normalised and validated entry. */
  readonly entry: ConfigEntry;
  /** Write only when the entry has this ModifyIndex; 0 requires that there is no entry. */
  readonly cas?: number;
}

export interface ConfigEntryDeleteBody extends NameRule {
  readonly kind: string;
  readonly name: string;
  readonly cas?: number;
}

export interface ConfigEntryBatchBody {
  /** `cas` is the ModifyIndex of the entry that is replaced, or 0. */
  readonly writes: readonly { readonly entry: ConfigEntry; readonly cas: number }[];
}

export interface ConfigEntryReplicateBody {
  readonly writes: readonly ConfigEntry[];
  readonly deletions: readonly ConfigEntryId[];
}

export interface GatewayStatusBody {
  readonly writes: readonly GatewayWrite[];
}

const CONTROLLED_KINDS = new Set(['api-gateway', 'bound-api-gateway', 'http-route', 'tcp-route']);

export const configEntryCommands = {
  [CONFIG_ENTRY_APPLY]: nonThrowingHandler(CONFIG_ENTRY_APPLY, isApplyBody, applyConfigEntry),
  [CONFIG_ENTRY_DELETE]: nonThrowingHandler(CONFIG_ENTRY_DELETE, isDeleteBody, deleteConfigEntry),
  [CONFIG_ENTRY_BATCH]: nonThrowingHandler(CONFIG_ENTRY_BATCH, isBatchBody, applyBatch),
  [CONFIG_ENTRY_REPLICATE]: nonThrowingHandler(CONFIG_ENTRY_REPLICATE, isReplicateBody, applyReplicatedEntries),
  [GATEWAY_STATUS]: nonThrowingHandler(GATEWAY_STATUS, isStatusBody, applyStatuses),
} satisfies CommandHandlers;

/** Returns false when the compare-and-set did not apply. */
function applyConfigEntry(txn: StateTxn, body: ConfigEntryApplyBody): boolean | CommandFailure {
  const { entry } = body;
  if (!isCurrent(txn, entry.Kind, entry.Name, body)) return false;
  return putConfigEntry(txn, entry, nameKeyOf(body)) ?? true;
}

function deleteConfigEntry(txn: StateTxn, body: ConfigEntryDeleteBody): boolean | CommandFailure {
  const { kind, name } = body;
  if (!isCurrent(txn, kind, name, body)) return false;
  return removeConfigEntry(txn, kind, name, nameKeyOf(body)) ?? true;
}

function isCurrent(txn: StateTxn, kind: string, name: string, body: NameRule & { readonly cas?: number }): boolean {
  if (body.cas === undefined) return true;
  return (readConfigEntry(txn, kind, name, nameKeyOf(body))?.ModifyIndex ?? 0) === body.cas;
}

function isApplyBody(value: unknown): value is ConfigEntryApplyBody {
  return isObject(value) && isStorableEntry(value.entry) && isCas(value.cas);
}

function isStorableEntry(value: unknown): value is ConfigEntry {
  return isConfigEntry(value) && isName(value.Name) && (value.Kind !== 'service-intentions' || areSources(value.Sources));
}

/**
 * Checks only the types of the fields that lists of intentions read. Rules about their content may change between versions, and old logs
 * must still apply.
 */
function areSources(value: unknown): boolean {
  return Array.isArray(value) && value.every((source) => isObject(source) && typeof source.Name === 'string');
}

function isDeleteBody(value: unknown): value is ConfigEntryDeleteBody {
  return isObject(value) && typeof value.kind === 'string' && typeof value.name === 'string' && isCas(value.cas);
}

function isCas(value: unknown): boolean {
  return value === undefined || typeof value === 'number';
}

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

function isReplicateBody(value: unknown): value is ConfigEntryReplicateBody {
  return (
    isObject(value) &&
    Array.isArray(value.writes) &&
    value.writes.every(isStorableEntry) &&
    Array.isArray(value.deletions) &&
    value.deletions.every((id) => isObject(id) && typeof id.kind === 'string' && typeof id.name === 'string')
  );
}

/** Writes the controller's statuses. An entry that a user has changed or deleted since the controller read it is skipped. */
function applyStatuses(txn: StateTxn, { writes }: GatewayStatusBody): void {
  for (const { entry, isRemoval } of writes) {
    const key = configEntryKey(entry.Kind, entry.Name);
    if ((txn.get(configEntriesTable, key)?.ModifyIndex ?? 0) !== entry.ModifyIndex) continue;
    if (isRemoval) txn.remove(configEntriesTable, key);
    else txn.put(configEntriesTable, entry);
  }
}

function isStatusBody(value: unknown): value is GatewayStatusBody {
  return isObject(value) && Array.isArray(value.writes) && value.writes.every(isStatusWrite);
}

function isStatusWrite(value: unknown): boolean {
  return isObject(value) && typeof value.isRemoval === 'boolean' && isStorableEntry(value.entry) && CONTROLLED_KINDS.has(value.entry.Kind);
}
