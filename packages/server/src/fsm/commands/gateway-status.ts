import { isObject } from '@lictor/base';
import type { GatewayWrite } from '@lictor/mesh/internal';
import { configEntriesTable, configEntryKey } from '../../state/tables/config-entries.ts';
import type { StateTxn } from '../../state/types.ts';
import type { CommandHandlers } from '../types.ts';
import { isStorableEntry } from './config-entry.ts';
import { nonThrowingHandler } from './non-throwing-handler.ts';

export const GATEWAY_STATUS = 'config-entry.gateway-status';

export interface GatewayStatusBody {
  readonly writes: readonly GatewayWrite[];
}

const CONTROLLED_KINDS = new Set(['api-gateway', 'bound-api-gateway', 'http-route', 'tcp-route']);

export const gatewayStatusCommands = {
  [GATEWAY_STATUS]: nonThrowingHandler(GATEWAY_STATUS, isBody, applyWrites),
} satisfies CommandHandlers;

/** Writes the controller's statuses. An entry that a user has changed or deleted since the controller read it is skipped. */
function applyWrites(txn: StateTxn, { writes }: GatewayStatusBody): void {
  for (const { entry, isRemoval } of writes) {
    const key = configEntryKey(entry.Kind, entry.Name);
    if ((txn.get(configEntriesTable, key)?.ModifyIndex ?? 0) !== entry.ModifyIndex) continue;
    if (isRemoval) txn.remove(configEntriesTable, key);
    else txn.put(configEntriesTable, entry);
  }
}

function isBody(value: unknown): value is GatewayStatusBody {
  return isObject(value) && Array.isArray(value.writes) && value.writes.every(isWrite);
}

function isWrite(value: unknown): boolean {
  return isObject(value) && typeof value.isRemoval === 'boolean' && isStorableEntry(value.entry) && CONTROLLED_KINDS.has(value.entry.Kind);
}
