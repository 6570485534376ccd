import type { OriginalDestination } from '@lictor/base/system';
import { canonicalHost, type InterceptedAddress, type InterceptedDestination } from '@lictor/mesh/internal';

/** Where a redirected connection goes. */
export type Route =
  /** To the service, by its routes, splits and resolver. */
  | { readonly kind: 'upstream'; readonly upstreamId: string }
  /** To the very instance that was dialled, at this port. */
  | { readonly kind: 'instance'; readonly upstreamId: string; readonly port: number }
  | { readonly kind: 'destination'; readonly destination: InterceptedDestination }
  /** The port has destinations with host names, so the connection's first bytes decide. */
  | { readonly kind: 'by-name'; readonly tls: DestinationsByHost; readonly http: DestinationsByHost }
  | { readonly kind: 'outside' };

export type DestinationsByHost = ReadonlyMap<string, InterceptedDestination>;

const OUTSIDE: Route = { kind: 'outside' };

/** Returns the function that chooses the route for the address that the application has dialled. */
export function createRouter(
  addresses: ReadonlyMap<string, InterceptedAddress>,
  destinations: readonly InterceptedDestination[],
): (dialled: OriginalDestination) => Route {
  const ports = Map.groupBy(destinations, ({ port }) => port);
  const destinationsByPort = new Map(ports.entries().map(([port, atPort]) => [port, byRecognition(atPort)]));
  return ({ host: address, port }) => {
    const host = canonicalHost(address);
    const intercepted = addresses.get(host);
    const interceptor = intercepted?.byPort.get(port) ?? intercepted?.otherwise;
    if (interceptor !== undefined) {
      const { upstreamId, isDirect, sidecarPort } = interceptor;
      return isDirect ? { kind: 'instance', upstreamId, port: sidecarPort ?? port } : { kind: 'upstream', upstreamId };
    }
    const atPort = destinationsByPort.get(port);
    if (atPort === undefined) return OUTSIDE;
    const { tls, http } = atPort;
    const destination = atPort.address.get(host);
    if (destination !== undefined) return { kind: 'destination', destination };
    return tls.size + http.size === 0 ? OUTSIDE : { kind: 'by-name', tls, http };
  };
}

function byRecognition(destinations: readonly InterceptedDestination[]): Record<InterceptedDestination['recognition'], DestinationsByHost> {
  const byHost = (wanted: InterceptedDestination['recognition']): DestinationsByHost =>
    new Map(destinations.filter(({ recognition }) => recognition === wanted).map((each) => [each.host, each]));
  return { address: byHost('address'), tls: byHost('tls'), http: byHost('http') };
}
