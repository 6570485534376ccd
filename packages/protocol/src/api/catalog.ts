import {
  always,
  boolean,
  completeObject,
  float,
  type Immutable,
  type Infer,
  integer,
  list,
  nullable,
  object,
  oneOf,
  optional,
  record,
  type Schema,
  string,
  tag,
} from '../schema/index.ts';
import { raftIndex } from './common.ts';
import {
  type CheckStatus,
  healthCheckDefinition,
  type NodeService,
  nodeService,
  registerService,
  storedCheckDefinition,
} from './service.ts';

export const node = object({
  /** UUID, or empty for nodes registered by hand. */
  ID: always(string()),
  Node: always(string()),
  Address: always(string()),
  Datacenter: always(string()),
  TaggedAddresses: always(nullable(record(string()))),
  Meta: always(nullable(record(string()))),
  /** The region and zone. */
  Locality: tag({ json: { flat: 'never' }, isSelectable: false, since: 1 }, optional(record(string()))),
  ...raftIndex,
});
export type Node = Immutable<Infer<typeof node>>;

/** A health check in the catalog. */
export const healthCheck = object({
  Node: always(string()),
  CheckID: always(string()),
  Name: always(string()),
  Status: always(string() as Schema<CheckStatus>),
  Notes: always(string()),
  Output: always(string()),
  /** Empty for a node check. */
  ServiceID: always(string()),
  ServiceName: always(string()),
  ServiceTags: always(list(string())),
  /** `tcp`, `http`, `ttl`, `alias`, ... or empty. */
  Type: always(string()),
  /** Go durations as text, empty when unset. */
  Interval: always(string()),
  Timeout: always(string()),
  ExposedPort: always(integer()),
  Definition: tag({ json: 'filled', isSelectable: false }, storedCheckDefinition),
  PeerName: string(),
  ...raftIndex,
});
type StoredCheck = Infer<typeof healthCheck>;
export type HealthCheck = Immutable<Omit<StoredCheck, 'Definition'>> & Readonly<Pick<StoredCheck, 'Definition'>>;

/** The field names of /v1/catalog/service/:name, which flattens an instance and its node into one object. */
export const flatInstance = {
  node: {
    schema: node,
    nameOf: (field: string): string | undefined => (field === 'Meta' ? 'NodeMeta' : field in raftIndex ? undefined : field),
  },
  service: {
    schema: nodeService,
    nameOf: (field: string): string => {
      if (field === 'Service') return 'ServiceName';
      return field === 'PeerName' || field in raftIndex ? field : `Service${field}`;
    },
  },
};

/** A service instance with its node and the checks of both. */
export interface CheckServiceNode {
  readonly Node: Node;
  readonly Service: NodeService;
  readonly Checks: readonly HealthCheck[];
}

/** A node with its service instances by id. */
export interface NodeServices {
  readonly Node: Node;
  readonly Services: Readonly<Record<string, NodeService>>;
}

/** A check in a request that writes to the catalog. */
export const registerCheck = object({
  ...healthCheck.fields,
  Status: string(),
  Definition: optional(healthCheckDefinition),
  Namespace: string(),
  Partition: string(),
});

const { Meta: nodeMeta, CreateIndex: _created, ModifyIndex: _modified, ...nodeFields } = node.fields;
/** Body of PUT /v1/catalog/register. */
export const registerRequest = object({
  ...nodeFields,
  NodeMeta: nodeMeta,
  Service: optional(registerService),
  Check: optional(registerCheck),
  Checks: list(registerCheck),
  SkipNodeUpdate: boolean(),
  Namespace: string(),
  Partition: string(),
  PeerName: string(),
});
export type RegisterRequest = Infer<typeof registerRequest>;
export type RegisterCheck = Infer<typeof registerCheck>;

/** Body of PUT /v1/catalog/deregister. */
export const deregisterRequest = object({
  Node: string(),
  ServiceID: string(),
  CheckID: string(),
  Datacenter: string(),
  Namespace: string(),
  Partition: string(),
});
export type DeregisterRequest = Infer<typeof deregisterRequest>;

/** A Vivaldi network coordinate. All values are in seconds. */
export const coordinate = completeObject({ Vec: list(float(), 64), Error: float(), Adjustment: float(), Height: float() });
export type Coordinate = Infer<typeof coordinate>;

export const nodeCoordinate = completeObject({ Node: string(), Segment: string(), Coord: coordinate });
export type NodeCoordinate = Readonly<Infer<typeof nodeCoordinate>>;

/** Body of PUT /v1/coordinate/update. */
export const coordinateUpdateRequest = object({ Node: string(), Segment: string(), Partition: string(), Coord: coordinate });
export type CoordinateUpdateRequest = Infer<typeof coordinateUpdateRequest>;

/** A service that a gateway exposes, as GET /v1/catalog/gateway-services/:gateway lists it. Empty fields are omitted. */
export const gatewayService = object({
  Gateway: object({ Name: string() }),
  Service: object({ Name: string() }),
  GatewayKind: oneOf('ingress-gateway', 'terminating-gateway'),
  /** The listener's port; only for ingress gateways. */
  Port: optional(integer()),
  Protocol: optional(string()),
  Hosts: optional(list(string())),
  /** The TLS files for connections to the service; only for terminating gateways. */
  CAFile: optional(string()),
  CertFile: optional(string()),
  KeyFile: optional(string()),
  SNI: optional(string()),
  AutoHostRewrite: optional(boolean() as Schema<true>),
  /** Set when the gateway's entry exposes the service through the wildcard. */
  FromWildcard: optional(boolean() as Schema<true>),
  /** `service` when it has instances, `destination` when it is only defined by the `Destination` of service-defaults. */
  ServiceKind: optional(oneOf('service', 'destination')),
  ...raftIndex,
});
export type GatewayService = Immutable<Infer<typeof gatewayService>>;
