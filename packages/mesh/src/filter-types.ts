import { connectProxyConfig, flatInstance, healthCheck, node, nodeService, typeOf } from '@lictor/protocol/internal';
import { envoyExtensionSchema } from './config-entry/kinds/common.ts';
import { serviceDefaultsSchema } from './config-entry/kinds/service-defaults.ts';
import { at, fields, fieldsOf, type FilterType, INT, STRING, STRING_LIST, STRING_MAP } from './filter/field-type.ts';

const envoyExtension = fields(fieldsOf(envoyExtensionSchema));
const special = new Map([[typeOf(connectProxyConfig.fields.EnvoyExtensions), { kind: 'list', item: envoyExtension } as const]]);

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

export const healthCheckFilterType: FilterType = fields(fieldsOf(healthCheck));
export const agentCheckFilterType: FilterType = healthCheckFilterType;

export const checkServiceNodeFilterType: FilterType = fields({
  Node: nodeFilterType,
  Service: nodeServiceFilterType,
  Checks: { kind: 'list', item: healthCheckFilterType },
});

const { Datacenter: _datacenter, ...nodeInfo } = nodeFilterType.fields;
/** NodeInfo: /v1/internal/ui/nodes. */
export const nodeInfoFilterType: FilterType = fields({
  ...nodeInfo,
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

export const serviceDefaultsFilterType: FilterType = fields(fieldsOf(serviceDefaultsSchema));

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
