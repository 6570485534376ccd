import { type ConfigEntry, foldName } from '@lictor/protocol/internal';
import { configEntriesTable, configEntryKey, configEntryName } from '../../state/tables/config-entries.ts';
import type { StateReader, StateTxn } from '../../state/types.ts';
import { sameContent } from '../catalog/rows.ts';
import { assignVirtualIp, holdsVirtualIp, releaseVirtualIp } from '../catalog/virtual-ips.ts';
import { CommandFailure } from '../command.ts';
import { findGraphProblem } from './graph.ts';
import type { NameKey } from './name-rule.ts';

/** The entry of that kind for a service, or with that name for kinds that do not belong to a service. */
export function readConfigEntry(reader: StateReader, kind: string, name: string, keyOf: NameKey = foldName): ConfigEntry | undefined {
  return reader.get(configEntriesTable, configEntryKey(kind, name)) ?? findByName(reader, kind, name, keyOf)[0];
}

/** All entries of that kind for a service. There are several only when an earlier version, which compared names by case, stored them. */
export function readConfigEntries(reader: StateReader, kind: string, name: string): readonly ConfigEntry[] {
  const own = reader.get(configEntriesTable, configEntryKey(kind, name));
  const others = findByName(reader, kind, name, foldName).filter((entry) => entry !== own);
  return own === undefined ? others : [own, ...others];
}

function findByName(reader: StateReader, kind: string, name: string, keyOf: NameKey): readonly ConfigEntry[] {
  const key = keyOf(name);
  return [...reader.find(configEntriesTable, 'name', configEntryName(kind, name))].filter((entry) => keyOf(entry.Name) === key);
}

/** Writes a normalised entry. An unchanged entry is not written, and an entry that conflicts with others is rejected. */
export function putConfigEntry(txn: StateTxn, entry: ConfigEntry, keyOf: NameKey): CommandFailure | undefined {
  const existing = readConfigEntry(txn, entry.Kind, entry.Name, keyOf);
  if (existing !== undefined && isSameEntry(existing, entry)) return undefined;
  const problem = findGraphProblem(txn, { kind: entry.Kind, name: entry.Name, next: entry, keyOf });
  return problem === undefined ? storeConfigEntry(txn, entry, existing) : new CommandFailure('rejected', problem);
}

/** Writes an entry in place of `existing`, without checking it against other entries. */
export function storeConfigEntry(txn: StateTxn, entry: ConfigEntry, existing: ConfigEntry | undefined): CommandFailure | undefined {
  if (holdsVirtualIp(entry.Kind, entry.Name)) {
    const address = assignVirtualIp(txn, entry.Name);
    if (address instanceof CommandFailure) return address;
  }
  txn.put(configEntriesTable, entry);
  const isRenamed = existing !== undefined && configEntryKey(existing.Kind, existing.Name) !== configEntryKey(entry.Kind, entry.Name);
  if (isRenamed) removeStoredEntry(txn, existing);
  return undefined;
}

/** Removes an entry. Idempotent; an entry that others need is not removed. */
export function removeConfigEntry(txn: StateTxn, kind: string, name: string, keyOf: NameKey): CommandFailure | undefined {
  const existing = readConfigEntry(txn, kind, name, keyOf);
  if (existing === undefined) return undefined;
  const problem = findGraphProblem(txn, { kind: existing.Kind, name: existing.Name, next: undefined, keyOf });
  if (problem !== undefined) return new CommandFailure('rejected', problem);
  removeStoredEntry(txn, existing);
  return undefined;
}

/** Removes a stored entry, without checking whether others need it. */
export function removeStoredEntry(txn: StateTxn, entry: ConfigEntry): void {
  txn.remove(configEntriesTable, configEntryKey(entry.Kind, entry.Name));
  if (holdsVirtualIp(entry.Kind, entry.Name)) releaseVirtualIp(txn, entry.Name);
}

/**
 * Whether two entries are equal apart from `Status`, which the leader maintains. The hashes are compared first, which is cheap and usually
 * decides.
 */
export function isSameEntry(left: ConfigEntry, right: ConfigEntry): boolean {
  return left.Hash === right.Hash && sameContent({ ...left, Status: null }, { ...right, Status: null });
}
