import { compileChain } from '@lictor/mesh/internal';
import { virtualIpOf } from '../../fsm/catalog/virtual-ips.ts';
import { readConfigEntry } from '../../fsm/config-entries/write.ts';
import { virtualIpKey, virtualIpsTable } from '../../state/tables/virtual-ips.ts';
import type { ReadEndpoints } from '../types.ts';
import { readTrustDomain, requireEnabled } from './connect-ca.ts';

export function createDiscoveryChainReads(isConnectEnabled: boolean) {
  return {
    'DiscoveryChain.Get': (reader, { service, compileDatacenter, overrides }, context) => {
      requireEnabled(isConnectEnabled);
      const chain = compileChain({
        service,
        datacenter: compileDatacenter || context.datacenter,
        trustDomain: readTrustDomain(reader),
        overrides,
        lookUp: (kind, name) => readConfigEntry(reader, kind, name),
      });
      const address = virtualIpOf(reader, service);
      if (address === undefined) return chain;
      return { ...chain, AutoVirtualIPs: [address], ManualVirtualIPs: reader.get(virtualIpsTable, virtualIpKey(service))?.ManualIps ?? [] };
    },
  } satisfies ReadEndpoints;
}
