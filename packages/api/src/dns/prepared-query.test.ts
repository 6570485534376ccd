import { seededRandom, silentLogger, silentMetrics } from '@lictor/base';
import { FakeClock } from '@lictor/base/testing';
import { createTestConfig } from '@lictor/config/internal/testing';
import { LictorError, NO_TOKEN, type PreparedQueryExecuteRequest, type PreparedQueryResult } from '@lictor/protocol/internal';
import * as dnsPacket from 'dns-packet';
import { describe, expect, it } from 'vitest';
import { FakeServerRpc, readReply } from '../testing/server-rpc.ts';
import { createDnsHandler } from './handler.ts';

const NODES = ['n1', 'n2', 'n3'].map((name, at) => ({
  Node: { Node: name, Address: `10.0.0.${at + 1}`, Datacenter: 'dc2', TaggedAddresses: { wan: `192.0.2.${at + 1}` }, Meta: null },
  Service: { ID: name, Service: 'web', Tags: [], Address: '', TaggedAddresses: null, Port: 80 + at, Weights: { Passing: 1, Warning: 1 } },
  Checks: [],
}));
const FOUND = {
  Service: 'web',
  Nodes: NODES,
  DNS: { TTL: '1m' },
  Datacenter: 'dc2',
  PeerName: '',
  Failovers: 1,
} as unknown as PreparedQueryResult;

function setUp(result: PreparedQueryResult = FOUND, dns: Record<string, unknown> = {}, translateWanAddresses = true) {
  const server = new FakeServerRpc({
    'PreparedQuery.Execute': ({ idOrName }) => {
      if (idOrName !== 'geo-web' && idOrName !== 'geo.web') throw new LictorError('not-found', 'Query not found');
      return readReply(result);
    },
  });
  const base = createTestConfig();
  const config = {
    ...base,
    translateWanAddresses,
    dns: { ...base.dns, ...dns },
    tokens: { ...base.tokens, dns: NO_TOKEN, default: NO_TOKEN },
  };
  const deps = { clock: new FakeClock(), random: seededRandom(1), logger: silentLogger, metrics: silentMetrics };
  const handler = createDnsHandler({ config: () => config, server, ...deps });
  const ask = async (name: string, type: dnsPacket.RecordType, more: Partial<dnsPacket.Packet> = {}, peer = '::ffff:198.51.100.7') => {
    const reply = await handler(dnsPacket.encode({ type: 'query', id: 1, questions: [{ name, type }], ...more }), 'tcp', peer);
    if (reply === undefined) throw new Error('no reply');
    return dnsPacket.decode(reply) as dnsPacket.DecodedPacket & { rcode: string };
  };
  const asked = (): PreparedQueryExecuteRequest => server.calls.at(-1)?.request as PreparedQueryExecuteRequest;
  return { ask, asked, server, config };
}

describe('names under `query`', () => {
  it('answer with the instances of the query, in its order, with its TTL, and with WAN addresses of another datacenter', async () => {
    const { ask, asked, config } = setUp();
    const { answers } = await ask('geo-web.query.consul', 'A');
    expect(answers).toMatchObject(['192.0.2.1', '192.0.2.2', '192.0.2.3'].map((data) => ({ name: 'geo-web.query.consul', ttl: 60, data })));
    const agent = { node: config.nodeName, datacenter: config.datacenter, segment: '' };
    expect(asked()).toEqual({ idOrName: 'geo-web', limit: 0, connect: false, near: '', ip: '198.51.100.7', agent });
    const srv = await ask('geo-web.query.consul', 'SRV');
    expect(srv.answers).toMatchObject([80, 81, 82].map((port, at) => ({ data: { port, target: `c000020${at + 1}.addr.dc2.consul` } })));
  });

  it('answer with registered addresses unless translate_wan_addrs says otherwise', async () => {
    const { ask } = setUp(FOUND, {}, false);
    const addresses = ['10.0.0.1', '10.0.0.2', '10.0.0.3'].map((data) => ({ data }));
    expect((await ask('geo-web.query.consul', 'A')).answers).toMatchObject(addresses);
    const srv = await ask('geo-web.query.consul', 'SRV');
    expect(srv.answers).toMatchObject([1, 2, 3].map((at) => ({ data: { target: `n${at}.node.dc2.consul` } })));
  });

  it('may contain dots and another datacenter, and may have RFC 2782’s form', async () => {
    const { ask, asked, server } = setUp();
    expect((await ask('Geo.Web.query.consul', 'A')).answers).toHaveLength(3);
    for (const name of ['_geo-web._tcp.query.consul', '_geo.web._udp.query.consul']) {
      expect((await ask(name, 'SRV')).answers).toHaveLength(3);
    }
    await ask('geo-web.query.dc2.consul', 'A');
    expect([asked().idOrName, server.calls.at(-1)?.options.datacenter]).toEqual(['geo-web', 'dc2']);
    expect((await ask('nope.query.consul', 'A')).rcode).toBe('NXDOMAIN');
  });

  it('have the TTL of their service when the query has none, and do not exist without instances', async () => {
    const plain = setUp({ ...FOUND, DNS: { TTL: '' } }, { serviceTtlMs: { web: 7000 } });
    expect((await plain.ask('geo-web.query.consul', 'A')).answers).toMatchObject([{ ttl: 7 }, { ttl: 7 }, { ttl: 7 }]);
    expect((await setUp({ ...FOUND, Nodes: [] }).ask('geo-web.query.consul', 'A')).rcode).toBe('NXDOMAIN');
  });

  it.each([
    [1, 24, [203, 0, 113], '203.0.113.0'],
    [2, 40, [0x20, 0x01, 0x0d, 0xb8, 0xff], '2001:db8:ff00:0:0:0:0:0'],
    [7, 8, [1], '198.51.100.7'],
  ])('use the client subnet that a resolver sends (RFC 7871, family %i)', async (family, prefix, address, ip) => {
    const { ask, asked } = setUp();
    const data = Buffer.from([0, family, prefix, 0, ...address]);
    const options = [{ code: 8, data }] as unknown as dnsPacket.PacketOpt[];
    const opt = {
      type: 'OPT',
      name: '.',
      udpPayloadSize: 4096,
      extendedRcode: 0,
      ednsVersion: 0,
      flags: 0,
      flag_do: false,
      options,
    } as const;
    const { additionals } = await ask('geo-web.query.consul', 'A', { additionals: [opt] });
    expect(asked().ip).toBe(ip);
    // The scope prefix limits the answer to this subnet, so that a resolver does not cache it for others.
    const echoed = additionals?.[0] as unknown as { readonly options: readonly { readonly data: Buffer }[] } | undefined;
    expect(echoed?.options[0]?.data.readUInt8(3)).toBe(prefix);
  });
});
