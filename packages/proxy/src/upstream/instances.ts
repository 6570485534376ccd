import type { CheckServiceNode } from '@lictor/protocol';
import type { MeshEndpoint } from '@lictor/protocol/internal';

/**
 * Converts the catalog's entries to endpoints, at an agent that sends no snapshots. An entry without an address of its own has its node's.
 * @param service The identity that all instances must have. Undefined for prepared queries, which may find instances of several services
 */
export function endpointsOf(entries: readonly CheckServiceNode[], service: string | undefined): MeshEndpoint[] {
  return entries.flatMap(({ Node, Service, Checks }) => {
    const { Port, Weights } = Service;
    const identity = service ?? meshServiceOf(Service);
    const Weight = Checks.some((check) => check.Status === 'warning') ? Weights.Warning : Math.max(1, Weights.Passing);
    if (Weight < 1 || Port < 1 || Port > 65_535 || identity === '') return [];
    const Host = Service.Address || Node.Address;
    return { ID: `${Node.Node}/${Service.ID}`, Host, Port, Service: identity, Datacenter: Node.Datacenter, Weight };
  });
}

/** Returns the service that an entry represents in the mesh; empty for gateways and services outside the mesh. */
function meshServiceOf({ Kind: kind, Service: name, Proxy: proxy, Connect: connect }: Partial<CheckServiceNode['Service']>): string {
  if (connect?.Native === true) return name ?? '';
  return kind === 'connect-proxy' ? (proxy?.DestinationServiceName ?? '') : '';
}
