import { decode, nodeService } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import { gatewayAddresses } from './gateway.ts';

const TaggedAddresses = { wan: { Address: '192.0.2.1', Port: 2 }, lan: { Address: '192.0.2.1', Port: 2 } };

describe("a gateway's addresses", () => {
  it.each([
    [{}, ['default 0.0.0.0:1']],
    [{ envoy_gateway_bind_tagged_addresses: true }, ['default 0.0.0.0:1', 'lan 192.0.2.1:2']],
    [{ envoy_mesh_gateway_no_default_bind: true, envoy_gateway_bind_addresses: [{ own: [{ address: '::1', port: 3 }] }] }, ['own ::1:3']],
  ])('follow the config %j', (Config, expected) => {
    const addresses = gatewayAddresses(decode(nodeService, { Port: 1, TaggedAddresses, Proxy: { Config } }));
    expect(addresses.map(({ Name, Host, Port }) => `${Name} ${Host}:${Port}`)).toEqual(expected);
  });
});
