import type { CheckServiceNode } from '@lictor/protocol';
import type { Instance } from '@lictor/traffic';

/**
 * Converts catalog entries to instances. An entry without an address of its own has its node's address.
 * @param service The identity that all instances must have. Undefined for prepared queries, which may find instances of several services
 */
export function instancesOf(entries: readonly CheckServiceNode[], service: string | undefined): Instance[] {
  return entries.flatMap(({ Node, Service, Checks }) => {
    const port = Service.Port;
    const identity = service ?? meshServiceOf(Service);
    if (port < 1 || port > 65_535 || identity === '') return [];
    const warning = Checks.some((check) => check.Status === 'warning');
    const weight = warning ? Service.Weights.Warning : Service.Weights.Passing;
    return [
      {
        id: `${Node.Node}/${Service.ID}`,
        host: Service.Address || Node.Address,
        port,
        datacenter: Node.Datacenter,
        service: identity,
        weight: Math.max(1, weight),
      },
    ];
  });
}

/** Returns the service that an entry represents in the mesh; empty for gateways and services outside the mesh. */
function meshServiceOf({ Kind: kind, Service: name, Proxy: proxy, Connect: connect }: Partial<CheckServiceNode['Service']>): string {
  if (connect?.Native === true) return name ?? '';
  return kind === 'connect-proxy' ? (proxy?.DestinationServiceName ?? '') : '';
}
