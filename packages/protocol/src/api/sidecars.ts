import { foldName } from '../service-name.ts';
import type { NodeService } from './service.ts';

/** A registration on a node. The API's JSON leaves out `Proxy` and its fields when they are empty. */
interface Placed {
  readonly Node: { readonly Node: string };
  readonly Service: Pick<NodeService, 'ID' | 'Service' | 'Kind' | 'Port'> & { readonly Proxy?: Partial<NodeService['Proxy']> };
}

/**
 * Returns a function that finds the sidecars of an instance: the proxies on its node that name its service and its ID. The ID is optional in
 * a proxy's registration, and a proxy without one belongs to the instance at whose port it delivers.
 */
export function createSidecarLookup<Proxy extends Placed>(proxies: readonly Proxy[]): (instance: Placed) => readonly Proxy[] {
  const byInstance = Map.groupBy(
    proxies.filter(({ Service }) => Service.Kind === 'connect-proxy'),
    ({ Node, Service: { Proxy = {} } }) =>
      keyOf(Node.Node, Proxy.DestinationServiceName ?? '', Proxy.DestinationServiceID || (Proxy.LocalServicePort ?? 0)),
  );
  return ({ Node, Service }) =>
    byInstance.size === 0
      ? []
      : [Service.ID, Service.Port ?? 0].flatMap((mark) => byInstance.get(keyOf(Node.Node, Service.Service, mark)) ?? []);
}

function keyOf(node: string, service: string, idOrPort: string | number): string {
  return foldName(JSON.stringify([node, service, idOrPort]));
}
