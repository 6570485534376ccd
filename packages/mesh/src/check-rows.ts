import type { HealthCheck, NodeService } from '@lictor/protocol/internal';

export const LIVENESS_CHECK_ID = 'serfHealth';
export const NODE_MAINTENANCE_ID = '_node_maintenance';

export function serviceMaintenanceId(serviceId: string): string {
  return `_service_maintenance:${serviceId}`;
}

/** A critical check without a name, which the caller completes. */
export function emptyCheckRow(nodeName: string, checkId: string, service: NodeService | undefined): HealthCheck {
  return {
    Node: nodeName,
    CheckID: checkId,
    Name: '',
    Status: 'critical',
    Notes: '',
    Output: '',
    ServiceID: service?.ID ?? '',
    ServiceName: service?.Service ?? '',
    ServiceTags: service?.Tags ?? [],
    Type: '',
    Interval: '',
    Timeout: '',
    ExposedPort: 0,
    Definition: {},
    PeerName: '',
    CreateIndex: 0,
    ModifyIndex: 0,
  };
}

/** Whether a check shows that its service runs. An alias repeats the health of another service, and maintenance is an operator's wish. */
export function probesItsService({ ServiceID, Type }: { readonly ServiceID: string; readonly Type: string }): boolean {
  return ServiceID !== '' && Type !== 'alias' && Type !== 'maintenance';
}
