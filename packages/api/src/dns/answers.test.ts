import * as dnsPacket from 'dns-packet';
import { describe, expect, it } from 'vitest';
import { createDnsTester, dnsInstance, dnsNode } from '../testing/dns.ts';

const host = (name: string, service = 'ext') => dnsInstance(dnsNode(name, `${name}.example.test`), service);
const at = (name: string, address: string, service: string, own = '') => dnsInstance(dnsNode(name, address), service, { Address: own });

describe('instances whose address is a host name', () => {
  it('result in a single CNAME (RFC 1034 section 3.6.2)', async () => {
    const ask = createDnsTester([host('e1'), host('e2'), host('e3')]);
    for (const type of ['A', 'AAAA', 'ANY', 'MX'] as const) {
      const { answers } = await ask('ext.service.consul', type);
      expect([type, answers.length, answers[0]]).toEqual([type, 1, expect.stringMatching(/^ext.service.consul CNAME e\d.example.test$/)]);
    }
  });

  it('are left out when other instances have addresses of any family', async () => {
    const ask = createDnsTester([host('e1'), at('n1', '10.0.0.1', 'ext'), host('e2')]);
    expect((await ask('ext.service.consul', 'A')).answers).toEqual(['ext.service.consul A 10.0.0.1']);
    expect((await ask('ext.service.consul', 'ANY')).answers).toEqual(['ext.service.consul A 10.0.0.1']);
    expect(await ask('ext.service.consul', 'AAAA')).toMatchObject({ code: 'NOERROR', answers: [], authorities: ['consul SOA data'] });
  });

  it('are the target of SRV answers, which must not be an alias (RFC 2782)', async () => {
    const ask = createDnsTester([host('e1'), at('n1', '10.0.0.1', 'ext')]);
    const { answers, additionals } = await ask('ext.service.consul', 'SRV');
    expect(answers.toSorted()).toEqual(['ext.service.consul SRV 80 e1.example.test', 'ext.service.consul SRV 80 n1.node.dc1.consul']);
    expect(additionals).toEqual(['n1.node.dc1.consul A 10.0.0.1']);
  });

  it('come with their addresses when the name is in the agent’s domain', async () => {
    const ask = createDnsTester([
      at('n1', '10.0.0.1', 'db'),
      at('n2', '2001:db8::2', 'db'),
      at('n3', '10.0.0.3', 'alias', 'DB.service.consul.'),
    ]);
    expect((await ask('alias.service.consul', 'A')).answers).toEqual([
      'alias.service.consul CNAME DB.service.consul',
      'DB.service.consul A 10.0.0.1',
    ]);
    const { answers, additionals } = await ask('alias.service.consul', 'SRV');
    expect(answers).toEqual(['alias.service.consul SRV 80 DB.service.consul']);
    expect(additionals.toSorted()).toEqual(['DB.service.consul A 10.0.0.1', 'DB.service.consul AAAA 2001:db8::2']);
  });

  it('are skipped when a message cannot contain them', async () => {
    const ask = createDnsTester([at('n1', '10.0.0.1', 'odd', 'a..b'), at('n2', '10.0.0.2', 'odd', `${'x'.repeat(64)}.test`)]);
    expect((await ask('odd.service.consul', 'A')).answers).toEqual([]);
    expect((await ask('odd.service.consul', 'SRV')).answers).toEqual([]);
  });
});

describe('aliases of aliases', () => {
  const chain = (length: number) => [
    at('n0', '10.0.0.1', 's0'),
    ...Array.from({ length }, (_, step) => at('n1', '10.0.0.9', `s${step + 1}`, `s${step}.service.consul`)),
  ];

  it.each([1, 3, 4, 9, 15])('end in an address after %i steps, over UDP too', async (length) => {
    const { answers, isTruncated } = await createDnsTester(chain(length))(`s${length}.service.consul`, 'A');
    expect([answers.length, answers.at(-1), isTruncated]).toEqual([length + 1, 's0.service.consul A 10.0.0.1', false]);
  });

  it('have the TC bit when the address does not fit, and the address over TCP', async () => {
    const long = (step: number): string => `${'l'.repeat(50)}${step}`;
    const instances = [
      at('n0', '10.0.0.1', long(0)),
      ...Array.from({ length: 9 }, (_, step) => at('n1', '10.0.0.9', long(step + 1), `${long(step)}.service.consul`)),
    ];
    const ask = createDnsTester(instances);
    expect(await ask(`${long(9)}.service.consul`, 'A')).toMatchObject({ isTruncated: true });
    const whole = await ask(`${long(9)}.service.consul`, 'A', { transport: 'tcp' });
    expect([whole.answers.at(-1), whole.isTruncated]).toEqual([`${long(0)}.service.consul A 10.0.0.1`, false]);
  });

  it('end at the node’s address when they are circular', async () => {
    const ask = createDnsTester([at('n1', '10.0.0.1', 'a', 'b.service.consul'), at('n2', '10.0.0.2', 'b', 'a.service.consul')]);
    expect((await ask('a.service.consul', 'A')).answers).toEqual([
      'a.service.consul CNAME b.service.consul',
      'b.service.consul A 10.0.0.2',
    ]);
    const itself = createDnsTester([at('n1', '10.0.0.1', 'a', 'A.service.consul')]);
    expect((await itself('a.service.consul', 'SRV')).answers).toEqual(['a.service.consul SRV 80 n1.node.dc1.consul']);
  });
});

describe('tagged addresses', () => {
  const tags = { lan_ipv4: '10.0.0.55', lan_ipv6: '2001:db8::5', wan: '192.0.2.5', wan_ipv6: '2001:db8:1::5' };
  const serviceTags = Object.fromEntries(Object.entries(tags).map(([tag, Address]) => [tag, { Address, Port: 9000 }]));
  const instancesIn = (Datacenter: string) => {
    const node = dnsNode('n1', '10.0.0.5', { TaggedAddresses: tags, Datacenter });
    return [
      dnsInstance(node, 'plain'),
      dnsInstance(dnsNode('n2', '10.0.0.6', { Datacenter }), 'own', { Address: '10.0.0.7', TaggedAddresses: serviceTags }),
    ];
  };
  const ofBoth = async (ask: ReturnType<typeof createDnsTester>, name: string): Promise<string[]> =>
    [await ask(name, 'A'), await ask(name, 'AAAA')].flatMap(({ answers }) => answers.map((answer) => answer.split(' ')[2] ?? ''));

  it('answer questions for their family', async () => {
    const ask = createDnsTester(instancesIn('dc1'));
    for (const name of ['plain.service.consul', 'n1.node.consul', 'own.service.consul']) {
      expect([name, await ofBoth(ask, name)]).toEqual([name, ['10.0.0.55', '2001:db8::5']]);
    }
    expect((await ask('plain.service.consul', 'SRV')).additionals).toEqual([
      'n1.node.dc1.consul A 10.0.0.55',
      'n1.node.dc1.consul AAAA 2001:db8::5',
    ]);
    expect((await ask('own.service.consul', 'SRV')).answers).toEqual(['own.service.consul SRV 80 0a000007.addr.dc1.consul']);
  });

  it('of the WAN are used only for another datacenter with translate_wan_addrs', async () => {
    const lan = ['10.0.0.55', '2001:db8::5'];
    const wan = ['192.0.2.5', '2001:db8:1::5'];
    for (const [datacenter, translateWanAddresses, expected] of [
      ['dc1', true, lan],
      ['dc2', false, lan],
      ['dc2', true, wan],
    ] as const) {
      const ask = createDnsTester(instancesIn(datacenter), {}, { translateWanAddresses });
      for (const name of ['plain.service.consul', 'n1.node.consul', 'own.service.consul']) {
        expect([datacenter, name, await ofBoth(ask, name)]).toEqual([datacenter, name, expected]);
      }
    }
    const ask = createDnsTester(instancesIn('dc2'), {}, { translateWanAddresses: true });
    expect((await ask('own.service.consul', 'SRV')).answers).toEqual(['own.service.consul SRV 9000 c0000205.addr.dc2.consul']);
    expect((await ask('plain.service.consul', 'SRV')).answers).toEqual(['plain.service.consul SRV 80 c0000205.addr.dc2.consul']);
  });
});

describe('node metadata in the additional section', () => {
  const meta = (count: number, length = 90) =>
    Object.fromEntries(Array.from({ length: count }, (_, key) => [`k${key}`, 'x'.repeat(length)]));
  const nodes = (count: number, Meta: Record<string, string>) =>
    Array.from({ length: count }, (_, node) => dnsInstance(dnsNode(`m${node}`, `10.0.0.${node + 1}`, { Meta }), 'web'));

  it('never replaces an instance, and is omitted without the TC bit', async () => {
    const five = await createDnsTester(nodes(5, meta(3)), { enableTruncate: true })('web.service.consul', 'SRV', { udpSize: 600 });
    expect([five.answers.length, five.additionals.length, five.isTruncated]).toEqual([5, 5, false]);
    const one = await createDnsTester(nodes(1, meta(8)), { enableTruncate: true })('web.service.consul', 'SRV');
    expect(one).toMatchObject({ answers: ['web.service.consul SRV 80 m0.node.dc1.consul'], isTruncated: false });
    const node = await createDnsTester(nodes(1, meta(8)), { enableTruncate: true })('m0.node.consul', 'A');
    expect(node).toMatchObject({ answers: ['m0.node.consul A 10.0.0.1'], additionals: [], isTruncated: false });
  });

  it('is included when it fits, with longer texts as several strings', async () => {
    const small = await createDnsTester(nodes(2, { k: 'v' }))('web.service.consul', 'SRV');
    expect(small.additionals.filter((record) => record.includes(' TXT '))).toHaveLength(2);
    const long = await createDnsTester(nodes(1, meta(1, 500)))('m0.node.consul', 'TXT', { transport: 'tcp' });
    expect(long.answers).toEqual([`m0.node.consul TXT k0=${'x'.repeat(252)},${'x'.repeat(248)}`]);
  });
});

describe('the TC bit', () => {
  const many = Array.from({ length: 900 }, (_, node) => at(`node-with-a-long-name-${node}`, `10.1.${node >> 8}.${node & 255}`, 'many'));

  it('is set over UDP only, when answers are missing', async () => {
    const ask = createDnsTester(many, { enableTruncate: true });
    expect(await ask('many.service.consul', 'A')).toMatchObject({ isTruncated: true });
    const tcp = await ask('many.service.consul', 'SRV', { transport: 'tcp' });
    expect([tcp.isTruncated, tcp.answers.length < 900, tcp.answers.length > 400]).toEqual([false, true, true]);
    // Two instances at one address are one answer.
    const twice = createDnsTester([at('n1', '10.0.0.1', 'web'), at('n1', '10.0.0.1', 'web')], { enableTruncate: true });
    expect(await twice('web.service.consul', 'A')).toMatchObject({ answers: ['web.service.consul A 10.0.0.1'], isTruncated: false });
  });

  it('is set when an answer exceeds the largest datagram without its headers', async () => {
    const { sizeBytes } = await createDnsTester(many)('many.service.consul', 'SRV', { udpSize: 65_535 });
    expect(sizeBytes).toBeLessThanOrEqual(65_507);
  });
});

describe('names', () => {
  it('of RFC 2782 may omit `service` before a datacenter', async () => {
    const ask = createDnsTester([at('n1', '10.0.0.1', 'web')]);
    for (const name of ['_web._tcp.dc1.consul', '_web._tcp.dc1.dc.consul', '_web._tcp.service.dc1.consul']) {
      expect([name, (await ask(name, 'SRV')).answers]).toEqual([name, [`${name} SRV 80 n1.node.dc1.consul`]]);
    }
  });

  it('of the domain itself exist without an address: NXDOMAIN would cover every name below (RFC 8020)', async () => {
    const ask = createDnsTester([]);
    expect(await ask('consul', 'A')).toMatchObject({ code: 'NOERROR', answers: [], authorities: ['consul SOA data'] });
  });

  it('with names below them exist without records, for resolvers that ask for them first (RFC 9156)', async () => {
    const node = dnsNode('n1.Example.com', '10.0.0.1');
    const ask = createDnsTester([dnsInstance(node, 'web', { Tags: ['Build.1.2'] })]);
    const parents = [
      'service',
      'node',
      'addr',
      'query',
      'virtual',
      'connect',
      'ingress',
      'service.dc1',
      'node.dc1.dc',
      'dc1',
      'dc1.dc',
      'dc',
    ];
    const ofServices = [
      '_tcp',
      '_tcp.service',
      '_tcp.dc1',
      'com.node',
      'example.com.node.dc1',
      '2.web.service',
      '1.2.web.service',
      'service.dc2',
      'dc2',
    ];
    for (const name of [...parents, ...ofServices]) {
      const { code, answers, authorities } = await ask(`${name}.consul`, 'A');
      expect([name, code, answers, authorities]).toEqual([name, 'NOERROR', [], ['consul SOA data']]);
    }
    for (const name of [
      'web',
      'service.dc3',
      'dc3',
      'dc3.dc',
      'x.dc1',
      '1.web.service',
      'none.service',
      'none.node',
      'ple.com.node',
      'com.node.dc2',
    ]) {
      expect([name, (await ask(`${name}.consul`, 'A')).code]).toEqual([name, 'NXDOMAIN']);
    }
  });

  it('of addresses that the catalog does not have are NXDOMAIN without recursors, those of networks empty', async () => {
    const ask = createDnsTester([]);
    for (const name of ['9.2.0.192.in-addr.arpa', '300.1.1.1.in-addr.arpa', `${'0.'.repeat(32)}ip6.arpa`]) {
      expect([name, (await ask(name, 'PTR')).code, (await ask(name, 'A')).code]).toEqual([name, 'NXDOMAIN', 'NXDOMAIN']);
    }
    expect((await ask('10.in-addr.arpa', 'NS')).code).toBe('NOERROR');
  });

  it('too long for a message are replaced by the address of the node', async () => {
    const ask = createDnsTester([at('n'.repeat(70), '10.0.0.1', 'web')]);
    expect((await ask('web.service.consul', 'SRV')).answers).toEqual(['web.service.consul SRV 80 0a000001.addr.dc1.consul']);
  });
});

describe('the question', () => {
  it('is repeated byte by byte, also when it is not valid text', async () => {
    const ask = createDnsTester([at('n1', '10.0.0.1', 'web')]);
    const query = dnsPacket.encode({ type: 'query', id: 7, questions: [{ name: 'wEb.sErvice.consul', type: 'A' }] });
    expect((await ask.raw(query)).subarray(12, query.length)).toEqual(query.subarray(12));
    query[13] = 0xff;
    expect((await ask.raw(query)).subarray(12, query.length)).toEqual(query.subarray(12));
  });

  it('belongs to the longer domain when one contains the other', async () => {
    const ask = createDnsTester([at('n1', '10.0.0.1', 'web')], {}, { domain: 'consul.', altDomain: 'mesh.consul.' });
    expect((await ask('web.service.mesh.consul', 'SRV')).answers).toEqual(['web.service.mesh.consul SRV 80 n1.node.dc1.mesh.consul']);
    expect((await ask('web.service.consul', 'SRV')).answers).toEqual(['web.service.consul SRV 80 n1.node.dc1.consul']);
  });
});

describe('the header', () => {
  const ask = createDnsTester([at('n1', '10.0.0.1', 'web')]);

  it.each([1, 2, 4, 5, 15])('repeats opcode %i, which is not implemented (RFC 1035 section 4.1.1)', async (opcode) => {
    const answer = await ask('web.service.consul', 'A', { flags: opcode << 11 });
    expect(answer.code).toBe('NOTIMP');
    expect(answer.flags & 0x7800).toBe(opcode << 11);
  });

  it('repeats RD and CD', async () => {
    const flags = dnsPacket.RECURSION_DESIRED | dnsPacket.CHECKING_DISABLED;
    expect((await ask('web.service.consul', 'A', { flags })).flags & 0x0110).toBe(0x0110);
    expect((await ask('web.service.consul', 'A', { flags: 0 })).flags & 0x0110).toBe(0);
  });
});
