import type { ProxySnapshot, ServiceKind } from '@lictor/protocol';
import type { Resources } from '../proto/index.ts';
import { addEdgeListeners } from './edge/listeners.ts';
import { addMeshGateway } from './mesh-gateway.ts';
import { addUpstreamListeners } from './outbound.ts';
import { addPublicListener } from './public-listener.ts';
import { ResourceSet } from './resource-set.ts';
import { addTerminatingGateway } from './terminating-gateway.ts';

/** The parts of each kind of proxy. */
const PARTS: Readonly<Partial<Record<ServiceKind, readonly ((set: ResourceSet) => void)[]>>> = {
  'connect-proxy': [addPublicListener, addUpstreamListeners],
  'ingress-gateway': [addEdgeListeners],
  'api-gateway': [addEdgeListeners],
  'mesh-gateway': [addMeshGateway],
  'terminating-gateway': [addTerminatingGateway],
};

/**
 * Translates a snapshot into Envoy's configuration.
 * @throws Error when there is no safe translation; Envoy should then keep what it has
 */
export function buildResources(snapshot: ProxySnapshot): Resources {
  const set = new ResourceSet(snapshot);
  const parts = PARTS[set.registration.Kind];
  if (parts === undefined) throw new Error(`Envoy cannot run a service of the kind "${set.registration.Kind}"`);
  for (const add of parts) add(set);
  return set.finish();
}
