import { type NodeService, nodeService, schema } from '@lictor/protocol/internal';
import type { Table } from '../types.ts';
import { compositeKey, foldAddress, foldName } from './keys.ts';

/** A service instance with the name of its node. It extends `NodeService`, so queries return rows without copying them. */
export interface ServiceRow extends NodeService {
  readonly Node: string;
}

/** Service instances by (node, service id). */
export const servicesTable: Table<ServiceRow> = {
  name: 'services',
  schema: schema.object({ Node: schema.string(), ...nodeService.fields }),
  key: (row) => serviceKey(row.Node, row.ID),
  indexes: {
    service: (row) => [foldName(row.Service)],
    connect: connectNames,
    gateway: (row) => (row.Kind === '' || row.Kind === 'connect-proxy' ? [] : [row.Kind]),
    address: (row) => (row.Address === '' ? [] : [foldAddress(row.Address)]),
  },
};

export function serviceKey(node: string, serviceId: string): string {
  return compositeKey(node, serviceId);
}

/**
 * The mesh service that an instance serves: a proxy's destination, or the service itself for a Connect-native instance. Empty for others.
 */
export function meshServiceOf(service: Pick<NodeService, 'Kind' | 'Service' | 'Proxy' | 'Connect'>): string {
  if (service.Kind === 'connect-proxy') return service.Proxy.DestinationServiceName;
  return service.Connect.Native ? service.Service : '';
}

function connectNames(row: ServiceRow): readonly string[] {
  const name = meshServiceOf(row);
  return name === '' ? [] : [foldName(name)];
}
