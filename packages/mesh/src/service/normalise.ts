import {
  type CheckDefinition,
  type ConnectProxyConfig,
  connectProxyConfig,
  decode,
  type NodeService,
  nodeService,
  schema,
  type ServiceDefinition,
} from '@lictor/protocol/internal';
import { isEmptyCheck } from './check.ts';
import { normaliseUpstream } from './upstream.ts';

export interface NormalisedService {
  readonly service: NodeService;
  /** The checks. Those without an id get one from `assignCheckIds`. */
  readonly checks: readonly CheckDefinition[];
}

/** Converts a user's definition to a complete service instance. Its sidecar is not included (see `expandSidecar`). */
export function normaliseService(definition: ServiceDefinition): NormalisedService {
  return { service: toNodeService(definition), checks: collectChecks(definition) };
}

export function collectChecks(definition: ServiceDefinition): CheckDefinition[] {
  const checks = definition.Check === undefined || isEmptyCheck(definition.Check) ? [] : [definition.Check];
  return [...checks, ...definition.Checks];
}

/** Assigns check ids like Consul: `service:<id>` for a single check, `service:<id>:<n>` (from 1) for several. Given ids are kept. */
export function assignCheckIds(service: Pick<NodeService, 'ID' | 'Service'>, checks: readonly CheckDefinition[]): CheckDefinition[] {
  return checks.map((check, index) => {
    const given = check.CheckID === '' ? check.ID : check.CheckID;
    const own = checks.length > 1 ? `service:${service.ID}:${index + 1}` : `service:${service.ID}`;
    const id = given === '' ? own : given;
    return {
      ...check,
      ID: id,
      CheckID: id,
      ServiceID: service.ID,
      Name: check.Name === '' ? `Service '${service.Service}' check` : check.Name,
    };
  });
}

const optionalServiceFields = schema.optionalFields(nodeService);

function toNodeService(definition: ServiceDefinition): NodeService {
  const defaultPort = definition.Ports.find((port) => port.Default)?.Port;
  const tagged = definition.TaggedAddresses;
  return {
    Kind: definition.Kind,
    ID: definition.ID === '' ? definition.Name : definition.ID,
    Service: definition.Name,
    Tags: [...definition.Tags],
    Address: definition.Address,
    TaggedAddresses: Object.keys(tagged).length === 0 ? null : tagged,
    Meta: definition.Meta,
    // Clients that do not know named ports see the default port.
    Port: definition.Port === 0 ? (defaultPort ?? 0) : definition.Port,
    SocketPath: definition.SocketPath,
    Weights: definition.Weights ?? { Passing: 1, Warning: 1 },
    EnableTagOverride: definition.EnableTagOverride,
    Proxy: normaliseProxy(definition.Proxy),
    Connect: { Native: definition.Connect?.Native ?? false },
    ...optionalServiceFields(definition),
    PeerName: '',
    CreateIndex: 0,
    ModifyIndex: 0,
  };
}

export function normaliseProxy(proxy: ConnectProxyConfig | undefined): ConnectProxyConfig {
  if (proxy === undefined) return decode(connectProxyConfig, {});
  return { ...proxy, Upstreams: proxy.Upstreams.map(normaliseUpstream) };
}
