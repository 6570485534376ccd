import type { FilterChain, Listener } from '../../proto/index.ts';
import { tcpProxy } from '../listeners.ts';
import type { ResourceSet } from '../resource-set.ts';
import { ORIGINAL_DESTINATION } from './original-destination.ts';

/** The chains of the public listener. In permissive mode, a connection that was meant for the application's own port passes unchecked. */
export function publicChains(set: ResourceSet, secured: FilterChain, cluster: string, publicPort: number): Listener {
  const { Mode, LocalServicePort: port, TransparentProxy } = set.registration.Proxy;
  // The filter is there in strict mode too, so that a change of the mode drains no connection of the mesh.
  const strict = { filter_chains: [secured], listener_filters: Mode === 'transparent' ? [ORIGINAL_DESTINATION] : undefined };
  if (!set.snapshot.Inbound.IsPermissive) return strict;
  if (Mode !== 'transparent' || port <= 0 || port === publicPort) {
    set.warn("MutualTLSMode permissive is ignored, because Envoy needs transparent mode and a service port other than the sidecar's");
    return strict;
  }
  if (TransparentProxy.DialedDirectly) set.warn("DialedDirectly does not work at the service's own port while MutualTLSMode is permissive");
  const plain = { filter_chain_match: { destination_port: port }, filters: [tcpProxy(set, 'permissive_public_listener', cluster)] };
  return { ...strict, filter_chains: [secured, plain] };
}
