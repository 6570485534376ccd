import {
  type CheckServiceNode,
  type CheckStatus,
  type Coordinate,
  type CoordinateUpdateRequest,
  coordinateUpdateRequest,
  type DeregisterRequest,
  deregisterRequest,
  type GatewayService,
  type HealthCheck,
  type Node,
  type NodeCoordinate,
  type NodeService,
  type NodeServices,
  type RegisterRequest,
  registerRequest,
} from '../../api/index.ts';
import type { StrictService } from '../../api/sidecar-snapshot.ts';
import { boolean, guard, integer, list, object, optional, record, type Schema, string } from '../../schema/index.ts';
import { accessTo, checked, filtered, open, readableInstances, required } from '../acl-rule.ts';
import { LOOKUP, type MethodTable, nothing, READ, SERVER_READ, WRITE } from '../method-rules.ts';
import type { Read, Write } from '../reply.ts';

/** Arguments shared by lists of nodes and instances. `filter` runs after ACL filtering. */
export interface CatalogFilter {
  /** A filter expression (`Meta.env == prod`). */
  readonly filter?: string;
  readonly nodeMeta?: Readonly<Record<string, string>>;
  /** Sort by round-trip time from this node; `_agent` is resolved by the agent before the call. */
  readonly near?: string;
  /** Reads what this peer exports instead of the local catalog. */
  readonly peer?: string;
}

export interface ServiceQuery extends CatalogFilter {
  readonly service: string;
  /** Tags that an instance must have. Case is ignored. */
  readonly tags?: readonly string[];
  /** Returns the proxies and Connect-native instances of the service. */
  readonly connect?: boolean;
  /** Returns the ingress gateways that expose the service. */
  readonly ingress?: boolean;
  /** Merges central configuration (proxy-defaults, service-defaults) into the instances. */
  readonly mergeCentralConfig?: boolean;
  /** For health reads: excludes instances with a check that is not passing. */
  readonly passingOnly?: boolean;
}

/** A service instance with its node, as /v1/catalog/service/:name shows it. */
export interface ServiceInstance {
  readonly node: Node;
  readonly service: NodeService;
}

export interface ManualIpsReply {
  /** False when the service has no virtual IP. Nothing was changed then. */
  readonly found: boolean;
  /** Services that lost one of the addresses. */
  readonly unassignedFrom: readonly string[];
}

export interface AddressOwner {
  readonly kind: 'node' | 'service';
  readonly name: string;
}

/** The RPC methods of the catalog, its health checks and its network coordinates. */
export interface CatalogContract {
  'Catalog.Register': Write<RegisterRequest, void>;
  'Catalog.Deregister': Write<DeregisterRequest, void>;
  'Catalog.ListDatacenters': Read<object, readonly string[]>;
  'Catalog.ListNodes': Read<CatalogFilter, readonly Node[]>;
  /** Service name to the union of its tags. */
  'Catalog.ListServices': Read<CatalogFilter, Readonly<Record<string, readonly string[]>>>;
  'Catalog.ServiceNodes': Read<ServiceQuery, readonly ServiceInstance[]>;
  /** Null when the node is unknown. With `serviceId` only that instance is read. */
  'Catalog.NodeServices': Read<
    CatalogFilter & { readonly node: string; readonly serviceId?: string; readonly mergeCentralConfig?: boolean },
    NodeServices | null
  >;
  /** By service, then port. */
  'Catalog.GatewayServices': Read<{ readonly gateway: string }, readonly GatewayService[]>;
  /** The virtual IP of a service in the mesh; empty for one without. */
  'Catalog.VirtualIp': Read<{ readonly service: string }, string>;
  /** The answer does not depend on who calls these services, so proxies can share it. */
  'Catalog.StrictServices': Read<
    { readonly at?: { readonly address: string; readonly port: number } | undefined },
    readonly StrictService[]
  >;
  /** Assigns further virtual IPs, chosen by the operator, to a service. Services that had them lose them. */
  'Catalog.AssignManualIps': Write<{ readonly service: string; readonly addresses: readonly string[] }, ManualIpsReply>;
  /** The node with that IP address, or else the service with an instance at it. */
  'Catalog.AddressOwner': Read<{ readonly address: string }, AddressOwner | null>;

  'Health.NodeChecks': Read<CatalogFilter & { readonly node: string }, readonly HealthCheck[]>;
  'Health.ServiceChecks': Read<CatalogFilter & { readonly service: string }, readonly HealthCheck[]>;
  'Health.ChecksInState': Read<CatalogFilter & { readonly state: CheckStatus | 'any' }, readonly HealthCheck[]>;
  'Health.ServiceNodes': Read<ServiceQuery, readonly CheckServiceNode[]>;

  'Coordinate.Update': Write<CoordinateUpdateRequest, void>;
  'Coordinate.ListNodes': Read<object, readonly NodeCoordinate[]>;
  'Coordinate.Node': Read<{ readonly node: string }, readonly NodeCoordinate[]>;
  'Coordinate.ListDatacenters': Read<
    object,
    readonly {
      readonly Datacenter: string;
      readonly AreaID: string;
      readonly Coordinates: readonly { readonly Node: string; readonly Coord: Coordinate }[];
    }[]
  >;
}

const catalogFilter = {
  filter: optional(string()),
  nodeMeta: optional(record(string())),
  near: optional(string()),
  peer: optional(string()),
};
const serviceQuery = object({
  ...catalogFilter,
  service: string(),
  tags: optional(list(string())),
  connect: optional(boolean()),
  ingress: optional(boolean()),
  mergeCentralConfig: optional(boolean()),
  passingOnly: optional(boolean()),
});

export const CATALOG_METHODS: MethodTable<CatalogContract> = {
  'Catalog.Register': {
    ...WRITE,
    isRequest: guard(registerRequest),
    acl: checked(
      'node:write unless the node stays as it is, service:write for the instance and for the one that had its id, and either for each check',
    ),
  },
  'Catalog.Deregister': {
    ...WRITE,
    isRequest: guard(deregisterRequest),
    acl: checked('node:write, or service:write for the service of the instance or check'),
  },
  'Catalog.ListDatacenters': { ...SERVER_READ, isRequest: nothing, acl: open },
  'Catalog.ListNodes': { ...READ, isRequest: guard(object(catalogFilter)), acl: filtered('node:read') },
  'Catalog.ListServices': { ...READ, isRequest: guard(object(catalogFilter)), acl: readableInstances },
  'Catalog.ServiceNodes': { ...READ, isRequest: guard(serviceQuery), acl: readableInstances },
  'Catalog.NodeServices': {
    ...READ,
    isRequest: guard(object({ ...catalogFilter, node: string(), serviceId: optional(string()), mergeCentralConfig: optional(boolean()) })),
    acl: readableInstances,
  },
  'Catalog.GatewayServices': {
    ...READ,
    isRequest: guard(object({ gateway: string() })),
    // The services behind the gateway are filtered by service:read, too.
    acl: required(({ gateway }) => accessTo('service', 'read', gateway)),
  },
  'Catalog.VirtualIp': {
    ...LOOKUP,
    isRequest: guard(object({ service: string() })),
    acl: required(({ service }) => accessTo('service', 'read', service)),
  },
  'Catalog.StrictServices': {
    ...READ,
    isRequest: guard(object({ at: optional(object({ address: string(), port: integer() })) })),
    acl: filtered('service:read'),
  },
  'Catalog.AssignManualIps': {
    ...WRITE,
    isRequest: guard(object({ service: string(), addresses: list(string()) })),
    acl: required(() => accessTo('mesh', 'write')),
  },
  'Catalog.AddressOwner': { ...LOOKUP, isRequest: guard(object({ address: string() })), acl: readableInstances },

  'Health.NodeChecks': {
    ...READ,
    isRequest: guard(object({ ...catalogFilter, node: string() })),
    acl: readableInstances,
  },
  'Health.ServiceChecks': {
    ...READ,
    isRequest: guard(object({ ...catalogFilter, service: string() })),
    acl: readableInstances,
  },
  'Health.ChecksInState': {
    ...READ,
    isRequest: guard(object({ ...catalogFilter, state: string() as Schema<CheckStatus | 'any'> })),
    acl: readableInstances,
  },
  'Health.ServiceNodes': { ...READ, isRequest: guard(serviceQuery), acl: readableInstances },

  'Coordinate.Update': {
    ...WRITE,
    isRequest: guard(coordinateUpdateRequest),
    acl: required(({ Node: node }) => accessTo('node', 'write', node)),
  },
  'Coordinate.ListNodes': { ...READ, isRequest: nothing, acl: filtered('node:read') },
  'Coordinate.Node': {
    ...READ,
    isRequest: guard(object({ node: string() })),
    acl: required(({ node }) => accessTo('node', 'read', node)),
  },
  'Coordinate.ListDatacenters': { ...SERVER_READ, isRequest: nothing, acl: open },
};
