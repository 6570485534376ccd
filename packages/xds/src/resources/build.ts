import type { ProxySnapshot, ServiceKind } from '@lictor/protocol';
import type { Resources } from '../proto/index.ts';
import { addUpstreamListeners } from './outbound.ts';
import { addPublicListener } from './public-listener.ts';
import { ResourceSet } from './resource-set.ts';

/** The parts of each kind of proxy. */
const PARTS: Readonly<Partial<Record<ServiceKind, readonly ((set: ResourceSet) => void)[]>>> = {
  'connect-proxy': [addPublicListener, addUpstreamListeners],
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
