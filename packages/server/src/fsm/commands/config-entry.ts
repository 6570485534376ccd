import { isObject } from '@lictor/base';
import type { ConfigEntry } from '@lictor/protocol/internal';
import type { StateTxn } from '../../state/types.ts';
import { isName } from '../catalog/guards.ts';
import { isConfigEntry } from '../config-entries/guards.ts';
import { nameKeyOf, type NameRule } from '../config-entries/name-rule.ts';
import { putConfigEntry, readConfigEntry, removeConfigEntry } from '../config-entries/write.ts';
import type { CommandFailure, CommandHandlers } from '../types.ts';
import { nonThrowingHandler } from './non-throwing-handler.ts';

export const CONFIG_ENTRY_APPLY = 'config-entry.apply';
export const CONFIG_ENTRY_DELETE = 'config-entry.delete';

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

export const configEntryCommands = {
  [CONFIG_ENTRY_APPLY]: nonThrowingHandler(CONFIG_ENTRY_APPLY, isApplyBody, applyConfigEntry),
  [CONFIG_ENTRY_DELETE]: nonThrowingHandler(CONFIG_ENTRY_DELETE, isDeleteBody, deleteConfigEntry),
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

export function isStorableEntry(value: unknown): value is ConfigEntry {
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
