import { isIPv6 } from 'node:net';

/**
 * Returns the hosts at which Envoy listens. A proxy without an address of its own is called at its node's address, and Envoy's `0.0.0.0`
 * does not include IPv6. Only an IPv6 node gets `::`, because Envoy rejects it on a machine without IPv6.
 */
export function listenHosts(ownAddress: string, nodeAddress = ''): readonly string[] {
  if (ownAddress !== '') return [ownAddress];
  return isIPv6(nodeAddress) ? ['0.0.0.0', '::'] : ['0.0.0.0'];
}
