import { isSameName, LictorError, type Node, type NodeService, type NodeServices } from '@lictor/protocol/internal';

/** A proxy on a node without an agent. */
export interface CatalogProxy {
  readonly node: Node;
  readonly proxy: NodeService;
}

/** Takes a proxy from an answer of `Catalog.NodeServices`. @throws LictorError `not-found`, `invalid-argument` */
export function catalogProxyOf(answer: NodeServices | null, id: string): CatalogProxy {
  if (answer === null) throw new LictorError('not-found', 'the node is not in the catalog, or the token lacks node:read for it');
  const proxy = Object.values(answer.Services).find(({ ID }) => isSameName(ID, id));
  if (proxy === undefined)
    throw new LictorError('not-found', `the node has no service with the ID ${id}, or the token lacks service:read for it`);
  if (proxy.Kind === '') throw new LictorError('invalid-argument', 'service is not a valid connect proxy');
  return { node: answer.Node, proxy };
}

/** Returns the name of the service whose certificate a proxy or gateway presents. */
export function representedBy({ Kind, Service, Proxy }: Pick<NodeService, 'Kind' | 'Service' | 'Proxy'>): string {
  return Kind === 'connect-proxy' ? Proxy.DestinationServiceName : Service;
}
