import type { Logger } from '@lictor/base';
import { parseConfigEntry, validateExtensions } from '@lictor/mesh/internal';
import { type ConfigEntry, LictorError, rejected } from '@lictor/protocol/internal';
import { CONFIG_ENTRY_APPLY, type ConfigEntryApplyBody } from '../fsm/commands/config-entry.ts';
import { currentNameRule } from '../fsm/config-entries/name-rule.ts';
import { readConfigEntry } from '../fsm/config-entries/write.ts';
import { findEntryConflict } from '../queries/config-changes.ts';
import { requireFeaturesOf } from '../queries/entry-features.ts';
import { isReplicatedKind } from '../replication/config-entries/entries.ts';
import type { StateReader } from '../state/types.ts';

export interface BootstrapDeps {
  readonly logger: Logger;
  readonly datacenter: string;
  /** Whether the entries of the replicated kinds come from the primary datacenter, which skips them here. Default: false. */
  readonly isReplicating?: boolean;
  reader(): StateReader;
  propose(type: string, body: unknown): Promise<unknown>;
}

/**
 * Writes the entries of `config_entries.bootstrap` that do not exist yet. Existing entries are never overwritten, because an operator may have
 * changed them. It runs when leadership is gained, and has to be repeated after a rejection. A refused entry does not stop the others.
 * @throws LictorError for an entry that is invalid or that the state refuses
 */
export async function bootstrapConfigEntries(entries: readonly Readonly<Record<string, unknown>>[], deps: BootstrapDeps): Promise<void> {
  const failures: unknown[] = [];
  for (const entry of entries.map(parseBootstrapEntry)) await writeIfAbsent(entry, deps).catch((error: unknown) => failures.push(error));
  if (failures.length > 0) throw LictorError.from(failures[0]);
}

async function writeIfAbsent(entry: ConfigEntry, deps: BootstrapDeps): Promise<void> {
  const { Kind: kind, Name: name } = entry;
  if (deps.isReplicating === true && isReplicatedKind(kind)) return;
  const reader = deps.reader();
  if (readConfigEntry(reader, kind, name) !== undefined) return;
  requireFeaturesOf(entry, reader);
  validateExtensions(entry);
  const conflict = findEntryConflict(reader, [{ kind, name, next: entry }], deps.datacenter);
  if (conflict !== undefined) throw rejected(`${kind}/${name}: ${conflict.problem}`);
  const body: ConfigEntryApplyBody = { ...currentNameRule(reader), entry, cas: 0 };
  await deps.propose(CONFIG_ENTRY_APPLY, body);
  deps.logger.info('Bootstrapped config entry', { kind, name });
}

function parseBootstrapEntry(entry: Readonly<Record<string, unknown>>, position: number): ConfigEntry {
  try {
    return parseConfigEntry(entry);
  } catch (thrown) {
    const error = LictorError.from(thrown);
    throw new LictorError(error.code, `config_entries.bootstrap[${position}]: ${error.message}`, { cause: thrown });
  }
}
