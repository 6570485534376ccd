import { isObject, sameValue } from '@lictor/base';
import type { ManualIpsReply } from '@lictor/protocol/internal';
import { virtualIpKey, virtualIpsTable } from '../../state/tables/virtual-ips.ts';
import type { StateTxn } from '../../state/types.ts';
import { nonThrowingHandler } from './non-throwing-handler.ts';
import type { CommandHandlers } from '../types.ts';

export const VIRTUAL_IP_ASSIGN_MANUAL = 'virtual-ip.assign-manual';

export interface AssignManualIpsBody {
  readonly service: string;
  /** Distinct addresses, sorted. */
  readonly addresses: readonly string[];
}

export const virtualIpCommands = {
  [VIRTUAL_IP_ASSIGN_MANUAL]: nonThrowingHandler(VIRTUAL_IP_ASSIGN_MANUAL, isAssignBody, applyAssign),
} satisfies CommandHandlers;

/** Replaces the manual addresses of the service and takes them from other services. Nothing changes when the service has no virtual IP. */
function applyAssign(txn: StateTxn, { service, addresses }: AssignManualIpsBody): ManualIpsReply {
  const row = txn.get(virtualIpsTable, virtualIpKey(service));
  if (row === undefined) return { found: false, unassignedFrom: [] };
  const unassignedFrom = new Set<string>();
  for (const address of addresses) {
    for (const other of txn.find(virtualIpsTable, 'manual', address)) {
      if (other.Service === row.Service) continue;
      txn.put(virtualIpsTable, { ...other, ManualIps: (other.ManualIps ?? []).filter((kept) => kept !== address) });
      unassignedFrom.add(other.Service);
    }
  }
  if (!sameValue(row.ManualIps ?? [], addresses)) txn.put(virtualIpsTable, { ...row, ManualIps: [...addresses] });
  return { found: true, unassignedFrom: [...unassignedFrom].sort() };
}

function isAssignBody(value: unknown): value is AssignManualIpsBody {
  if (!isObject(value) || typeof value.service !== 'string' || !Array.isArray(value.addresses)) return false;
  return value.addresses.every((address) => typeof address === 'string');
}
