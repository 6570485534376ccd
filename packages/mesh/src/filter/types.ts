import {
  connectProxyConfig,
  exposeConfig,
  flatInstance,
  healthCheck,
  meshGatewayConfig,
  node,
  nodeService,
  transparentProxyConfig,
  typeOf,
} from '@lictor/protocol/internal';
import { at, BOOL, fields, fieldsOf, type FilterType, INT, STRING, STRING_LIST, STRING_MAP } from './field-type.ts';

const envoyExtension = fields({ Name: STRING, Required: BOOL, ConsulVersion: STRING, EnvoyVersion: STRING });
const special = new Map([[typeOf(connectProxyConfig.fields.EnvoyExtensions), { kind: 'list', item: envoyExtension } as const]]);

const meshGateway = fields(fieldsOf(meshGatewayConfig));
const expose = fields(fieldsOf(exposeConfig));
const transparentProxy = fields(fieldsOf(transparentProxyConfig));

export const nodeFilterType: FilterType = fields({ ...fieldsOf(node), Partition: STRING, PeerName: STRING });

const service = fieldsOf(nodeService, special);
/** NodeService: /v1/agent/services, and the entries of /v1/catalog/node/:node. `ServiceConnect` is what Consul's filters call `Connect`. */
export const nodeServiceFilterType: FilterType = fields({
  ...service,
  ...(service.Connect && { ServiceConnect: at(service.Connect, 'Connect') }),
});
/** The agent's own services have the same fields. */
export const agentServiceFilterType: FilterType = nodeServiceFilterType;

/** ServiceInstance of the RPC contract under the flat names of /v1/catalog/service/:name; also /v1/catalog/services. */
export const serviceInstanceFilterType: FilterType = fields(
  Object.fromEntries(
    Object.entries(flatInstance).flatMap(([part, { schema, nameOf }]) =>
      Object.entries(fieldsOf(schema, special)).map(([name, type]) => [nameOf(name) ?? name, at(type, part, name)]),
    ),
  ),
);
export const catalogServicesFilterType: FilterType = serviceInstanceFilterType;

export const healthCheckFilterType: FilterType = fields(fieldsOf(healthCheck));
export const agentCheckFilterType: FilterType = healthCheckFilterType;

export const checkServiceNodeFilterType: FilterType = fields({
  Node: nodeFilterType,
  Service: nodeServiceFilterType,
  Checks: { kind: 'list', item: healthCheckFilterType },
});

/** NodeInfo: /v1/internal/ui/nodes. */
export const nodeInfoFilterType: FilterType = fields({
  ID: STRING,
  Node: STRING,
  Partition: STRING,
  PeerName: STRING,
  Address: STRING,
  TaggedAddresses: STRING_MAP,
  Meta: STRING_MAP,
  Services: { kind: 'list', item: nodeServiceFilterType },
  Checks: { kind: 'list', item: healthCheckFilterType },
});

export const intentionFilterType: FilterType = fields({
  ID: STRING,
  Description: STRING,
  SourcePeer: STRING,
  SourceSamenessGroup: STRING,
  SourcePartition: STRING,
  SourceNS: STRING,
  SourceName: STRING,
  DestinationPartition: STRING,
  DestinationNS: STRING,
  DestinationName: STRING,
  SourceType: STRING,
  Action: STRING,
  Precedence: INT,
  Meta: STRING_MAP,
});

const upstreamLimits = fields({ MaxConnections: INT, MaxPendingRequests: INT, MaxConcurrentRequests: INT });
const upstreamConfig = fields({
  Name: STRING,
  Peer: STRING,
  EnvoyListenerJSON: STRING,
  EnvoyClusterJSON: STRING,
  Protocol: STRING,
  ConnectTimeoutMs: INT,
  Limits: upstreamLimits,
  PassiveHealthCheck: fields({
    Interval: INT,
    MaxFailures: INT,
    EnforcingConsecutive5xx: INT,
    MaxEjectionPercent: INT,
    BaseEjectionTime: INT,
  }),
  MeshGateway: meshGateway,
  BalanceOutboundConnections: STRING,
});

export const serviceDefaultsFilterType: FilterType = fields({
  Kind: STRING,
  Name: STRING,
  Protocol: STRING,
  Mode: STRING,
  TransparentProxy: transparentProxy,
  MutualTLSMode: STRING,
  MeshGateway: meshGateway,
  Expose: expose,
  ExternalSNI: STRING,
  UpstreamConfig: fields({ Overrides: { kind: 'list', item: upstreamConfig }, Defaults: upstreamConfig }),
  Destination: fields({ Addresses: STRING_LIST, Port: INT }),
  MaxInboundConnections: INT,
  LocalConnectTimeoutMs: INT,
  LocalRequestTimeoutMs: INT,
  BalanceInboundConnections: STRING,
  EnvoyExtensions: { kind: 'list', item: envoyExtension },
  Meta: STRING_MAP,
});

/** /v1/agent/members. */
export const agentMemberFilterType: FilterType = fields({
  Name: STRING,
  Addr: STRING,
  Port: INT,
  Tags: STRING_MAP,
  Status: INT,
  ProtocolMin: INT,
  ProtocolMax: INT,
  ProtocolCur: INT,
  DelegateMin: INT,
  DelegateMax: INT,
  DelegateCur: INT,
});

/** ExportedService: the command `services exported-services`. */
export const exportedServiceFilterType: FilterType = fields({ Service: STRING, Consumers: fields({ Peers: STRING_LIST }) });
