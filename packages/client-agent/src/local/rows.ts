import { isIPv4, isIPv6 } from 'node:net';
import { checkType, emptyCheckRow, NODE_MAINTENANCE_ID, serviceMaintenanceId } from '@lictor/mesh/internal';
import { type CheckDefinition, type CheckStatus, formatDuration, type HealthCheck, type NodeService } from '@lictor/protocol/internal';

const FAMILY_TAGS = { ipv4: ['lan_ipv4', 'wan_ipv4'], ipv6: ['lan_ipv6', 'wan_ipv6'] } as const;

/** Adds a service's IP address to its tagged addresses for its family, unless the registration sets them. */
export function withFamilyAddresses(service: NodeService): NodeService {
  const tags = isIPv4(service.Address) ? FAMILY_TAGS.ipv4 : isIPv6(service.Address) ? FAMILY_TAGS.ipv6 : [];
  const own = { Address: service.Address, Port: service.Port };
  const missing = tags.filter((tag) => service.TaggedAddresses?.[tag] === undefined);
  if (missing.length === 0) return service;
  return { ...service, TaggedAddresses: { ...service.TaggedAddresses, ...Object.fromEntries(missing.map((tag) => [tag, own])) } };
}

/**
 * How a check was registered: by itself or inside a service. Consul shows zero durations as `0s` in the first case, and as empty in the
 * second.
 */
export type RowOrigin = 'check' | 'service';

/** Creates a check's row. It keeps the status and output of an earlier row with the same ID. */
export function createCheckRow(
  nodeName: string,
  definition: CheckDefinition,
  service: NodeService | undefined,
  previous: HealthCheck | undefined,
  origin: RowOrigin,
): HealthCheck {
  const duration = (ms: number): string => (ms === 0 && origin === 'service' ? '' : formatDuration(ms));
  const given: CheckStatus = isStatus(definition.Status) ? definition.Status : 'critical';
  return {
    ...emptyCheckRow(nodeName, definition.CheckID, service),
    Name: definition.Name,
    Status: previous?.Status ?? given,
    Output: previous?.Output ?? '',
    Notes: definition.Notes,
    Type: checkType(definition),
    Interval: duration(definition.Interval),
    Timeout: duration(definition.Timeout),
  };
}

/** The critical check of maintenance mode. */
export function createMaintenanceRow(nodeName: string, service: NodeService | undefined, reason: string): HealthCheck {
  const isNode = service === undefined;
  const standard = isNode
    ? 'Maintenance mode is enabled for this node, but no reason was provided. This is a default message.'
    : 'Maintenance mode is enabled for this service, but no reason was provided. This is a default message.';
  return {
    ...emptyCheckRow(nodeName, isNode ? NODE_MAINTENANCE_ID : serviceMaintenanceId(service.ID), service),
    Name: isNode ? 'Node Maintenance Mode' : 'Service Maintenance Mode',
    Notes: reason === '' ? standard : reason,
    Status: 'critical',
    Type: 'maintenance',
  };
}

function isStatus(text: string): text is 'passing' | 'warning' | 'critical' {
  return text === 'passing' || text === 'warning' || text === 'critical';
}
