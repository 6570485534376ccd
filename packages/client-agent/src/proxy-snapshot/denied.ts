import { type DeniedSnapshot, foldName } from '@lictor/protocol/internal';
import type { CompletedProxy } from './implied-upstreams.ts';
import { isSet, type SnapshotReads } from './reads.ts';

/**
 * Reads the services that a transparent proxy may not call. No snapshot waits for them or fails without them, because their own sidecars
 * refuse the calls too, and older servers do not know the method.
 */
export function readDenied({ Proxy, allowed }: CompletedProxy, { read, token, config, last }: SnapshotReads): DeniedSnapshot {
  const options = { token, datacenter: config.datacenter };
  const strict = read('Catalog.StrictServices', {}, options).value;
  const intentions = read('Intention.Match', { by: 'source', names: [Proxy.DestinationServiceName] }, options).value?.[0];
  if (strict === undefined || intentions === undefined) return last?.Denied ?? { Services: [], Intentions: [] };
  const callable = new Set(allowed.filter(({ Peer }) => !Peer).map(({ Name }) => foldName(Name)));
  // A manual virtual IP may lead to a port without a sidecar, so a call to it in plain text may have worked.
  const refusesDeniedCalls = isSet(Proxy.Config, 'refuse_denied_calls');
  return {
    Services: strict
      .filter(({ Name }) => !callable.has(foldName(Name)))
      .map((service) => (refusesDeniedCalls ? service : { ...service, ManualVirtualIPs: [] })),
    Intentions: intentions.filter(({ SourcePeer }) => !SourcePeer),
    ...(refusesDeniedCalls && { RefusesInstances: true }),
  };
}
