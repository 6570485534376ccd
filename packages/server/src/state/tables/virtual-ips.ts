import { raftIndex, schema } from '@lictor/protocol/internal';
import type { Table } from '../types.ts';
import { rowKey } from './keys.ts';

const { boolean, integer, list, object, optional, string } = schema;

/** The virtual IP of a mesh service, stored as an offset from 240.0.0.0. */
const virtualIp = object({
  Service: string(),
  Offset: integer(),
  /** Addresses that an operator assigned (PUT /v1/internal/service-virtual-ip), sorted. An address belongs to at most one service. */
  ManualIps: optional(list(string())),
  ...raftIndex,
});
export type VirtualIpRow = schema.Immutable<schema.Infer<typeof virtualIp>>;

export const virtualIpsTable: Table<VirtualIpRow> = {
  name: 'virtual-ips',
  schema: virtualIp,
  key: (row) => virtualIpKey(row.Service),
  indexes: { manual: (row) => row.ManualIps ?? [] },
};

export function virtualIpKey(service: string): string {
  return rowKey(service);
}

/** Offsets that were released and can be assigned again, and one counter row with the highest offset ever assigned. */
const freeVirtualIp = object({ Offset: integer(), IsCounter: boolean(), ...raftIndex });
export type FreeVirtualIpRow = schema.Immutable<schema.Infer<typeof freeVirtualIp>>;

const OFFSET_DIGITS = 10;
export const VIRTUAL_IP_COUNTER_KEY = 'counter';
export const FREE_VIRTUAL_IP_PREFIX = 'free:';

export const freeVirtualIpsTable: Table<FreeVirtualIpRow> = {
  name: 'free-virtual-ips',
  schema: freeVirtualIp,
  key: (row) => (row.IsCounter ? VIRTUAL_IP_COUNTER_KEY : FREE_VIRTUAL_IP_PREFIX + String(row.Offset).padStart(OFFSET_DIGITS, '0')),
  indexes: {},
};
