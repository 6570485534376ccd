import {
  always,
  boolean,
  duration,
  type Immutable,
  type Infer,
  integer,
  type JsonRule,
  lazy,
  list,
  nanoseconds,
  nullable,
  object,
  type ObjectOf,
  optional,
  partial,
  port,
  record,
  type Schema,
  string,
  tag,
  unknown,
} from '../schema/index.ts';
import { raftIndex } from './common.ts';
import { serviceAi } from './service-ai.ts';

const MAX_PORT = 65_535;

export const SERVICE_KINDS = ['', 'connect-proxy', 'mesh-gateway', 'terminating-gateway', 'ingress-gateway', 'api-gateway'] as const;
export type ServiceKind = (typeof SERVICE_KINDS)[number];

/** The three JSON forms of a service. An agent's differs a little from the catalog's, and `flat` is that of /v1/catalog/service/:name. */
export type ServiceForm = 'catalog' | 'agent' | 'flat';
type Rules = Readonly<Partial<Record<ServiceForm, JsonRule>>>;
const written = <S extends Schema<unknown>>(rules: Rules, field: S): S => tag({ json: rules }, field);

export const serviceAddress = object({ Address: always(string()), Port: always(port()) }, { json: { goName: 'ServiceAddress' } });
export type ServiceAddress = Infer<typeof serviceAddress>;

const weightsInRequests = object({ Passing: always(integer()), Warning: always(integer()) }, { json: { goName: 'AgentWeights' } });
const weightsInFiles = object({ Passing: optional(integer()), Warning: optional(integer()) });
/** DNS SRV weights by health state. In Consul's API a weight that is left out is 0, in its files 1. */
export const weights: typeof weightsInRequests = {
  ...weightsInRequests,
  decode: (value, context) => {
    if (context.options.source === undefined) return weightsInRequests.decode(value, context);
    return { Passing: 1, Warning: 1, ...weightsInFiles.decode(value, context) };
  },
};
export type Weights = Infer<typeof weights>;

/** One named port of a multi-port service (Consul 2.x). */
export const servicePort = object(
  { Name: always(string()), Port: always(port()), Default: always(boolean()) },
  { json: { goName: 'ServicePort' } },
);
export type ServicePort = Infer<typeof servicePort>;

export const meshGatewayConfig = object({ Mode: string() }, { json: { goName: 'MeshGatewayConfig' } });
export type MeshGatewayConfig = Infer<typeof meshGatewayConfig>;

export const exposePath = object(
  {
    ListenerPort: port(),
    Path: string(),
    LocalPathPort: port(),
    Protocol: string(),
    ParsedFromCheck: written({ agent: 'always' }, boolean()),
  },
  { json: { goName: 'ExposePath' } },
);
export type ExposePath = Infer<typeof exposePath>;

export const exposeConfig = object({ Checks: boolean(), Paths: list(exposePath) }, { json: { goName: 'ExposeConfig' } });
export type ExposeConfig = Infer<typeof exposeConfig>;

export const upstream = object(
  {
    /** `service` or `prepared_query`. */
    DestinationType: written({ catalog: 'always' }, string()),
    DestinationPartition: string(),
    DestinationNamespace: string(),
    DestinationPeer: string(),
    DestinationName: always(string()),
    /** A named port of a multi-port destination (Consul 2.x). */
    DestinationPort: tag({ isSelectable: false }, string()),
    Datacenter: written({ catalog: 'always' }, string()),
    LocalBindAddress: string(),
    LocalBindPort: integer(0, MAX_PORT),
    LocalBindSocketPath: string(),
    LocalBindSocketMode: string(),
    /** Opaque to the control plane. */
    Config: nullable(record(unknown())),
    MeshGateway: meshGatewayConfig,
  },
  // Consul's API has this field, and its Go client sends it back. Here, no upstream of a registration comes from a config entry.
  { ignoresUnknownKeys: ['CentrallyConfigured'], json: { goName: 'Upstream' } },
);
export type Upstream = Infer<typeof upstream>;

export const transparentProxyConfig = object(
  { OutboundListenerPort: integer(0, MAX_PORT), DialedDirectly: boolean() },
  { json: { goName: 'TransparentProxyConfig' } },
);

export const accessLogsConfig = object(
  {
    Enabled: boolean(),
    DisableListenerLogs: boolean(),
    Type: string(),
    Path: string(),
    JSONFormat: string(),
    TextFormat: string(),
  },
  { json: { goName: 'AccessLogsConfig' } },
);

/** The proxy part of a registration with Kind `connect-proxy` (or a gateway). */
export const connectProxyConfig = object(
  {
    EnvoyExtensions: optional(list(record(unknown()))),
    DestinationServiceName: string(),
    DestinationServiceID: string(),
    LocalServiceAddress: string(),
    /** A sidecar inherits its service's port here, which Consul accepts in any range. */
    LocalServicePort: port(),
    /** Named ports of a multi-port local service (Consul 2.x). */
    LocalServicePorts: tag({ isSelectable: false }, optional(list(servicePort))),
    LocalServiceSocketPath: string(),
    Mode: written({ catalog: 'always' }, string()),
    /** Opaque to the control plane. */
    Config: nullable(record(unknown())),
    Upstreams: list(upstream),
    MeshGateway: meshGatewayConfig,
    Expose: exposeConfig,
    TransparentProxy: tag({ json: 'nonempty' }, transparentProxyConfig),
    MutualTLSMode: tag({ json: 'never' }, string()),
    AccessLogs: tag({ json: 'nonempty' }, optional(accessLogsConfig)),
  },
  {
    json: {
      goName: 'AgentServiceConnectProxyConfig',
      order: {
        agent: [
          'EnvoyExtensions',
          'DestinationServiceName',
          'DestinationServiceID',
          'LocalServiceAddress',
          'LocalServicePort',
          'LocalServicePorts',
          'LocalServiceSocketPath',
          'Mode',
          'TransparentProxy',
        ],
      },
    },
  },
);
export type ConnectProxyConfig = Infer<typeof connectProxyConfig>;

export const CHECK_STATUSES = ['passing', 'warning', 'critical', 'maintenance'] as const;
/** `maintenance` is only an aggregated status: a stored check is passing, warning or critical. */
export type CheckStatus = (typeof CHECK_STATUSES)[number];

/** The fields that the catalog keeps as the definition of a check. */
const checkSettings = {
  Interval: duration(),
  OutputMaxSize: integer(),
  Timeout: duration(),
  DeregisterCriticalServiceAfter: duration(),
  HTTP: string(),
  TLSServerName: string(),
  TLSSkipVerify: boolean(),
  Header: record(list(string())),
  Method: string(),
  Body: string(),
  DisableRedirects: boolean(),
  TCP: string(),
  TCPUseTLS: boolean(),
  UDP: string(),
  H2PING: string(),
  OSService: string(),
  H2PingUseTLS: optional(boolean(true)),
  ScriptArgs: list(string()),
  DockerContainerID: string(),
  Shell: string(),
  GRPC: string(),
  GRPCUseTLS: boolean(),
  AliasNode: string(),
  AliasService: string(),
  /** The name of the session whose end turns the check critical (Consul 2.x). */
  SessionName: string(),
  TTL: nanoseconds(),
  SuccessBeforePassing: tag({ json: 'never' }, integer()),
  FailuresBeforeWarning: tag({ json: 'never' }, integer()),
  FailuresBeforeCritical: tag({ json: 'never' }, integer()),
};
const checkFields = {
  ID: string(),
  CheckID: string(),
  Name: string(),
  Notes: string(),
  ServiceID: string(),
  Status: string(),
  Token: string(),
  ...checkSettings,
};
const checkAliases = { ScriptArgs: ['Args'], DockerContainerID: ['docker_container_id'] };

/** A check as users define it, in files (snake_case) and over the API. Durations in ms. */
export const checkDefinition = object(checkFields, { aliases: checkAliases });
/** A check definition in a catalog registration, where unknown fields are ignored, as in Consul. */
export const healthCheckDefinition = object(checkFields, { aliases: checkAliases, ignoresUnknownKeys: true });
export type CheckDefinition = Infer<typeof checkDefinition>;
/** The definition of a check as the catalog stores it. Only the fields that were set are present. Durations are in ms. */
export const storedCheckDefinition = object(partial(checkSettings));
export type HealthCheckDefinition = Infer<typeof storedCheckDefinition>;

/**
 * The fields of a service that users define, requests carry and the catalog stores. A new field is added here, as an optional one, because
 * the services that earlier versions stored do not have it.
 */
const serviceFields = {
  Kind: written({ flat: 'always' }, string() as Schema<ServiceKind>),
  ID: always(string()),
  Service: always(string()),
  Tags: always(list(string())),
  Address: always(string()),
  TaggedAddresses: nullable(record(serviceAddress)),
  Meta: written({ catalog: 'always', agent: 'filled', flat: 'filled' }, nullable(record(string()))),
  Port: written({ agent: 'always', flat: 'always' }, port()),
  Ports: optional(list(servicePort)),
  SocketPath: written({ flat: 'always' }, string()),
  Weights: weights,
  EnableTagOverride: always(boolean()),
  Locality: tag(
    { json: { catalog: 'present', agent: 'present', flat: 'always' }, isSelectable: false, isHashed: false },
    optional(record(string())),
  ),
  /** The role of an AI workload (Consul 2.x). The catalog stores it, and nothing else uses it. */
  AI: written({ catalog: 'present', agent: 'present', flat: 'never' }, optional(serviceAi)),
  Proxy: connectProxyConfig,
};

/** A definition has the service's name in `Name`, where the catalog has it in `Service`. */
const { Service: serviceName, ...fieldsBesideName } = serviceFields;
const definitionFields = {
  ...fieldsBesideName,
  Name: serviceName,
  TaggedAddresses: record(serviceAddress),
  Meta: record(string()),
  Ports: list(servicePort),
  Check: optional(checkDefinition),
  Checks: list(checkDefinition),
  Weights: optional(weights),
  Token: string(),
  Proxy: optional(connectProxyConfig),
  Namespace: string(),
  Partition: string(),
};
/**
 * A service as users define it, in files (snake_case) and over the API (CamelCase). `docs/reference/service.md` describes the fields.
 */
export const serviceDefinition: Schema<ServiceDefinition> = lazy(() =>
  object({
    ...definitionFields,
    Connect: optional(object({ Native: boolean(), SidecarService: optional(serviceDefinition) }, { ignoresUnknownKeys: true })),
  }),
);
export interface ServiceDefinition extends ObjectOf<typeof definitionFields> {
  Connect?: { Native: boolean; SidecarService?: ServiceDefinition };
}

const instanceFields = {
  ...serviceFields,
  Connect: written({ agent: 'nonempty' }, object({ Native: boolean() }, { json: { goName: 'AgentServiceConnect' } })),
  PeerName: written({ catalog: 'always' }, string()),
  CreateIndex: written({ catalog: 'always', flat: 'always' }, raftIndex.CreateIndex),
  ModifyIndex: written({ catalog: 'always', flat: 'always' }, raftIndex.ModifyIndex),
};

/** A service instance as agents and the catalog store it, with every default filled in. */
export const nodeService = object(
  {
    ...instanceFields,
    /** True for a sidecar that the agent registered with its parent service. It is removed with the parent. */
    LocallyRegisteredAsSidecar: tag({ json: 'never' }, optional(boolean())),
  },
  {
    json: {
      goName: 'AgentService',
      order: {
        flat: [
          'Kind',
          'ID',
          'Service',
          'Tags',
          'Address',
          'TaggedAddresses',
          'Weights',
          'Meta',
          'Port',
          'Ports',
          'SocketPath',
          'EnableTagOverride',
          'Proxy',
          'Connect',
          'Locality',
        ],
      },
    },
  },
);
type StoredService = Infer<typeof nodeService>;
export type NodeService = Immutable<Omit<StoredService, 'Proxy' | 'Weights'>> & Readonly<Pick<StoredService, 'Proxy' | 'Weights'>>;

/** A service in a request that writes to the catalog. */
export const registerService = object({
  ...instanceFields,
  Kind: string(),
  Ports: list(servicePort),
  Weights: optional(weights),
  Proxy: optional(connectProxyConfig),
  Connect: optional(object({ Native: boolean() }, { ignoresUnknownKeys: true })),
  Namespace: string(),
  Partition: string(),
});
export type RegisterService = Infer<typeof registerService>;
