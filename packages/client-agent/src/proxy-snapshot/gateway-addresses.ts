import { OpaqueConfig } from '@lictor/mesh/internal';
import type { NodeService } from '@lictor/protocol';
import type { GatewayAddress } from '@lictor/protocol/internal';

/** The keys had `mesh_` in them while there was only that kind of gateway. */
const PREFIXES = ['envoy_gateway', 'envoy_mesh_gateway'];

/** Where a gateway listens, ordered by name. Of several names for one address, the first stays. */
export function gatewayAddresses({ Address, Port, TaggedAddresses, Proxy }: NodeService): readonly GatewayAddress[] {
  const config = new OpaqueConfig(Proxy.Config, () => undefined);
  const isSet = (key: string): boolean => PREFIXES.some((prefix) => config.flag(`${prefix}_${key}`));
  const tagged = Object.entries(isSet('bind_tagged_addresses') ? (TaggedAddresses ?? {}) : {});
  const named = PREFIXES.flatMap((prefix) => config.namedBlocks(`${prefix}_bind_addresses`));
  return [
    ...(isSet('no_default_bind') ? [] : [addressOf('default', Address, Port)]),
    ...tagged.map(([name, each]) => addressOf(name, each.Address, each.Port)),
    ...named.map(([name, block]) => addressOf(name, block.text('address'), block.count('port'))),
  ]
    .sort((a, b) => Number(a.Name > b.Name) - Number(a.Name < b.Name))
    .filter((each, _, all) => each === all.find((other) => other.Host === each.Host && other.Port === each.Port));
}

function addressOf(Name: string, host: string | undefined, Port = 0): GatewayAddress {
  return { Name, Host: host || '0.0.0.0', Port };
}
