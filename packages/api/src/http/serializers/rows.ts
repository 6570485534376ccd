import { formatDuration, type HealthCheck, type Node, type NodeService, type ServiceInstance } from '@lictor/protocol/internal';

// This file is generated from the descriptions of nodes, services and checks in packages/protocol/src/api. After a change there, run:
// npx node --conditions=lictor-source packages/api/scripts/generate-rows.ts

export function nodeJson(value: Node): object {
  return {
    ID: value.ID,
    Node: value.Node,
    Address: value.Address,
    Datacenter: value.Datacenter,
    TaggedAddresses: value.TaggedAddresses,
    Meta: value.Meta,
    Locality: filled(value.Locality),
    CreateIndex: value.CreateIndex,
    ModifyIndex: value.ModifyIndex,
  };
}

function storedCheckJsonDefinition(value: NonNullable<HealthCheck['Definition']>): object {
  return {
    Interval: value.Interval ? formatDuration(value.Interval) : undefined,
    OutputMaxSize: value.OutputMaxSize || undefined,
    Timeout: value.Timeout ? formatDuration(value.Timeout) : undefined,
    DeregisterCriticalServiceAfter: value.DeregisterCriticalServiceAfter ? formatDuration(value.DeregisterCriticalServiceAfter) : undefined,
    HTTP: value.HTTP || undefined,
    TLSServerName: value.TLSServerName || undefined,
    TLSSkipVerify: value.TLSSkipVerify || undefined,
    Header: filled(value.Header),
    Method: value.Method || undefined,
    Body: value.Body || undefined,
    DisableRedirects: value.DisableRedirects || undefined,
    TCP: value.TCP || undefined,
    TCPUseTLS: value.TCPUseTLS || undefined,
    UDP: value.UDP || undefined,
    H2PING: value.H2PING || undefined,
    OSService: value.OSService || undefined,
    H2PingUseTLS: value.H2PingUseTLS || undefined,
    ScriptArgs: filled(value.ScriptArgs),
    DockerContainerID: value.DockerContainerID || undefined,
    Shell: value.Shell || undefined,
    GRPC: value.GRPC || undefined,
    GRPCUseTLS: value.GRPCUseTLS || undefined,
    AliasNode: value.AliasNode || undefined,
    AliasService: value.AliasService || undefined,
    SessionName: value.SessionName || undefined,
    TTL: value.TTL ? Math.round(value.TTL * 1e6) : undefined,
  };
}

export function storedCheckJson(value: HealthCheck): object {
  return {
    Node: value.Node,
    CheckID: value.CheckID,
    Name: value.Name,
    Status: value.Status,
    Notes: value.Notes,
    Output: value.Output,
    ServiceID: value.ServiceID,
    ServiceName: value.ServiceName,
    ServiceTags: value.ServiceTags,
    Type: value.Type,
    Interval: value.Interval,
    Timeout: value.Timeout,
    ExposedPort: value.ExposedPort,
    Definition: value.Definition ? storedCheckJsonDefinition(value.Definition) : {},
    PeerName: value.PeerName || undefined,
    CreateIndex: value.CreateIndex,
    ModifyIndex: value.ModifyIndex,
  };
}

function serviceJsonProxyUpstreamsMeshGateway(
  value: NonNullable<NonNullable<NonNullable<NodeService['Proxy']>['Upstreams']>[number]['MeshGateway']>,
): object {
  return {
    Mode: value.Mode || undefined,
  };
}

function serviceJsonProxyUpstreams(value: NonNullable<NonNullable<NodeService['Proxy']>['Upstreams']>[number]): object {
  return {
    DestinationType: value.DestinationType,
    DestinationPartition: value.DestinationPartition || undefined,
    DestinationNamespace: value.DestinationNamespace || undefined,
    DestinationPeer: value.DestinationPeer || undefined,
    DestinationName: value.DestinationName,
    DestinationPort: value.DestinationPort || undefined,
    Datacenter: value.Datacenter,
    LocalBindAddress: value.LocalBindAddress || undefined,
    LocalBindPort: value.LocalBindPort || undefined,
    LocalBindSocketPath: value.LocalBindSocketPath || undefined,
    LocalBindSocketMode: value.LocalBindSocketMode || undefined,
    Config: filled(value.Config),
    MeshGateway: serviceJsonProxyUpstreamsMeshGateway(value.MeshGateway),
  };
}

function serviceJsonProxyExposePaths(
  value: NonNullable<NonNullable<NonNullable<NodeService['Proxy']>['Expose']>['Paths']>[number],
): object {
  return {
    ListenerPort: value.ListenerPort || undefined,
    Path: value.Path || undefined,
    LocalPathPort: value.LocalPathPort || undefined,
    Protocol: value.Protocol || undefined,
    ParsedFromCheck: value.ParsedFromCheck || undefined,
  };
}

function serviceJsonProxyExpose(value: NonNullable<NonNullable<NodeService['Proxy']>['Expose']>): object {
  return {
    Checks: value.Checks || undefined,
    Paths: filled(value.Paths) && value.Paths.map(serviceJsonProxyExposePaths),
  };
}

function serviceJsonProxyTransparentProxy(value: NonNullable<NonNullable<NodeService['Proxy']>['TransparentProxy']>): object {
  return {
    OutboundListenerPort: value.OutboundListenerPort || undefined,
    DialedDirectly: value.DialedDirectly || undefined,
  };
}

function serviceJsonProxyAccessLogs(value: NonNullable<NonNullable<NodeService['Proxy']>['AccessLogs']>): object {
  return {
    Enabled: value.Enabled || undefined,
    DisableListenerLogs: value.DisableListenerLogs || undefined,
    Type: value.Type || undefined,
    Path: value.Path || undefined,
    JSONFormat: value.JSONFormat || undefined,
    TextFormat: value.TextFormat || undefined,
  };
}

function serviceJsonProxy(value: NonNullable<NodeService['Proxy']>): object {
  return {
    EnvoyExtensions: filled(value.EnvoyExtensions),
    DestinationServiceName: value.DestinationServiceName || undefined,
    DestinationServiceID: value.DestinationServiceID || undefined,
    LocalServiceAddress: value.LocalServiceAddress || undefined,
    LocalServicePort: value.LocalServicePort || undefined,
    LocalServicePorts: filled(value.LocalServicePorts),
    LocalServiceSocketPath: value.LocalServiceSocketPath || undefined,
    Mode: value.Mode,
    Config: filled(value.Config),
    Upstreams: filled(value.Upstreams) && value.Upstreams.map(serviceJsonProxyUpstreams),
    MeshGateway: serviceJsonProxyUpstreamsMeshGateway(value.MeshGateway),
    Expose: serviceJsonProxyExpose(value.Expose),
    TransparentProxy: filled(serviceJsonProxyTransparentProxy(value.TransparentProxy)),
    AccessLogs: filled(value.AccessLogs && serviceJsonProxyAccessLogs(value.AccessLogs)),
  };
}

function serviceJsonConnect(value: NonNullable<NodeService['Connect']>): object {
  return {
    Native: value.Native || undefined,
  };
}

export function serviceJson(value: NodeService): object {
  return {
    Kind: value.Kind || undefined,
    ID: value.ID,
    Service: value.Service,
    Tags: value.Tags,
    Address: value.Address,
    TaggedAddresses: filled(value.TaggedAddresses),
    Meta: value.Meta,
    Port: value.Port || undefined,
    Ports: filled(value.Ports),
    SocketPath: value.SocketPath || undefined,
    Weights: value.Weights,
    EnableTagOverride: value.EnableTagOverride,
    Locality: value.Locality,
    AI: value.AI,
    Proxy: serviceJsonProxy(value.Proxy),
    Connect: serviceJsonConnect(value.Connect),
    PeerName: value.PeerName,
    CreateIndex: value.CreateIndex,
    ModifyIndex: value.ModifyIndex,
  };
}

export function instanceJson({ node, service }: ServiceInstance): object {
  return {
    ID: node.ID,
    Node: node.Node,
    Address: node.Address,
    Datacenter: node.Datacenter,
    TaggedAddresses: node.TaggedAddresses,
    NodeMeta: node.Meta,
    ServiceKind: service.Kind,
    ServiceID: service.ID,
    ServiceName: service.Service,
    ServiceTags: service.Tags,
    ServiceAddress: service.Address,
    ServiceTaggedAddresses: filled(service.TaggedAddresses),
    ServiceWeights: service.Weights,
    ServiceMeta: service.Meta ?? {},
    ServicePort: service.Port,
    ServicePorts: filled(service.Ports),
    ServiceSocketPath: service.SocketPath,
    ServiceEnableTagOverride: service.EnableTagOverride,
    ServiceProxy: serviceJsonProxy(service.Proxy),
    ServiceConnect: serviceJsonConnect(service.Connect),
    ServiceLocality: service.Locality ?? null,
    PeerName: service.PeerName || undefined,
    CreateIndex: service.CreateIndex,
    ModifyIndex: service.ModifyIndex,
  };
}

/** Undefined for an object or list without members. */
function filled<T extends object>(value: T | null | undefined): T | undefined {
  if (value === null || value === undefined) return undefined;
  for (const key in value) if (value[key] !== undefined) return value;
  return undefined;
}
