import type { GatewayAddress, NodeService } from '@lictor/protocol';

type Fields = Readonly<Record<string, unknown>>;

/** Where a gateway listens, ordered by name. Of several names for one address, the first stays. */
export function gatewayAddresses({ Address, Port, TaggedAddresses, Proxy }: NodeService): readonly GatewayAddress[] {
  // The keys had `mesh_` in them while there was only that kind of gateway.
  const setting = (key: string): unknown => Proxy.Config?.[`envoy_gateway_${key}`] ?? Proxy.Config?.[`envoy_mesh_gateway_${key}`];
  const groups = [
    isTrue(setting('no_default_bind')) ? {} : { default: { Address, Port } },
    isTrue(setting('bind_tagged_addresses')) ? (TaggedAddresses ?? {}) : {},
    blockOf(setting('bind_addresses')),
  ];
  return groups
    .flatMap((group) => Object.entries(group).map(([name, value]) => addressOf(name, blockOf(value))))
    .sort((a, b) => Number(a.Name > b.Name) - Number(a.Name < b.Name))
    .filter((each, _, all) => each === all.find(({ Host, Port }) => Host === each.Host && Port === each.Port));
}

function addressOf(Name: string, fields: Fields): GatewayAddress {
  const host = fields['Address'] ?? fields['address'];
  return { Name, Host: typeof host === 'string' && host !== '' ? host : '0.0.0.0', Port: Number(fields['Port'] ?? fields['port']) || 0 };
}

/** HCL turns blocks into a list of objects. */
function blockOf(value: unknown): Fields {
  return Object.fromEntries([value].flat().flatMap((block) => (typeof block === 'object' && block !== null ? Object.entries(block) : [])));
}

function isTrue(value: unknown): boolean {
  return value === true || value === 'true';
}
