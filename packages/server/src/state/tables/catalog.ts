import {
  type HealthCheck,
  healthCheck,
  type Node,
  node,
  nodeCoordinate,
  type NodeService,
  nodeService,
  raftIndex,
  schema,
} from '@lictor/protocol/internal';
import type { Table } from '../types.ts';
import { compositeKey, foldAddress, foldName, rowKey } from './keys.ts';

const { boolean, integer, list, object, optional, string } = schema;

/**
 * Nodes by name.
 *
 * `name` repeats the primary key as an index: as in Consul, the answer about an unknown node carries the index at which a node was last
 * removed, not the index of the table (GET /v1/catalog/node/:name).
 */
export const nodesTable: Table<Node> = {
  name: 'nodes',
  schema: node,
  key: (row) => rowKey(row.Node),
  indexes: {
    name: (row) => [rowKey(row.Node)],
    id: (row) => (row.ID === '' ? [] : [rowKey(row.ID)]),
    address: (row) => (row.Address === '' ? [] : [foldAddress(row.Address)]),
  },
};

export function nodeKey(node: string): string {
  return rowKey(node);
}

/** The service under which the servers are registered. */
export const CONSUL_SERVICE = 'consul';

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

/** Checks by (node, check id). */
export const checksTable: Table<HealthCheck> = {
  name: 'checks',
  schema: healthCheck,
  key: (row) => checkKey(row.Node, row.CheckID),
  indexes: {
    service: (row) => (row.ServiceID === '' ? [] : [foldName(row.ServiceName)]),
    state: (row) => [foldName(row.Status)],
    session: (row) => {
      const { SessionName: name = '' } = row.Definition;
      return row.Type === 'session' && name !== '' ? [sessionChecksKey(row.Node, name)] : [];
    },
  },
};

/** The key that finds checks which follow sessions of that name on that node. It ignores case; the rows keep the exact name. */
export function sessionChecksKey(node: string, sessionName: string): string {
  return compositeKey(node, sessionName);
}

export function checkKey(node: string, checkId: string): string {
  return compositeKey(node, checkId);
}

/**
 * The checks of one service instance or, with an empty ServiceID, of a node.
 *
 * 1. A group exists as long as its instance or node, with or without checks: health queries read groups and checks by key, never an empty
 *    index bucket, whose index would move when other services change.
 * 2. A group changes when a check is added or removed. A change of a check changes only the check's row.
 */
const checkGroup = object({
  Node: string(),
  ServiceID: string(),
  /** The ids of the checks, in key order. */
  CheckIDs: list(string()),
  ...raftIndex,
});
export type CheckGroup = schema.Immutable<schema.Infer<typeof checkGroup>>;

export const checkGroupsTable: Table<CheckGroup> = {
  name: 'check-groups',
  schema: checkGroup,
  key: (row) => checkGroupKey(row.Node, row.ServiceID),
  indexes: {},
};

export function checkGroupKey(node: string, serviceId: string): string {
  return compositeKey(node, serviceId);
}

const coordinateRow = schema.object({ ...nodeCoordinate.fields, ...raftIndex });
export type CoordinateRow = Readonly<schema.Infer<typeof coordinateRow>>;

/** Network coordinates by (node, segment). */
export const coordinatesTable: Table<CoordinateRow> = {
  name: 'coordinates',
  schema: coordinateRow,
  key: (row) => coordinateKey(row.Node, row.Segment),
  indexes: {},
};

export function coordinateKey(node: string, segment: string): string {
  return compositeKey(node, segment);
}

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
