import { networkInterfaces } from 'node:os';
import { describe, expect, it } from 'vitest';
import { idleAddresses, listSystemInterfaces, parseLinuxRoutes } from './system-interfaces.ts';

const IPV4 = `Iface	Destination	Gateway 	Flags	RefCnt	Use	Metric	Mask		MTU	Window	IRTT
wlan0	00000000	0102A8C0	0003	0	0	600	00000000	0	0	0
eth0	00000000	010200C0	0003	0	0	100	00000000	0	0	0
tun0	00000000	00000000	0001	0	0	0	00000080	0	0	0
eth0	000200C0	00000000	0001	0	0	100	00FFFFFF	0	0	0
`;
const IPV6 = `fe800000000000000000000000000000 40 00000000000000000000000000000000 00 00000000000000000000000000000000 00000100 00000002 00000000 00000001     eth1
00000000000000000000000000000000 00 00000000000000000000000000000000 00 fd000000000000000000000000000001 00000400 00000002 00000000 00000003     eth1
00000000000000000000000000000000 00 00000000000000000000000000000000 00 00000000000000000000000000000000 ffffffff 00000001 00000000 00200200       lo
`;

describe("the interface of Linux's default route", () => {
  it.each([
    ['the one with the lowest metric', IPV4, IPV6, 'eth0'],
    ["IPv6's when IPv4 has none", IPV4.replaceAll(/^.*\t00000000\t0.*$/gm, ''), IPV6, 'eth1'],
    ['nothing without a route', '', '', ''],
  ])('is %s', (_, ipv4, ipv6, expected) => {
    expect(parseLinuxRoutes(ipv4, ipv6)).toBe(expected);
  });
});

describe('an interface that is up without a carrier', () => {
  const proc = {
    route: `Iface	Destination	Gateway 	Flags	RefCnt	Use	Metric	Mask		MTU	Window	IRTT
eth0	00000000	010200C0	0003	0	0	0	00000000	0	0	0
docker0	000011AC	00000000	0001	0	0	0	0000FFFF	0	0	0
eth0	000200C0	00000000	0001	0	0	0	00FFFFFF	0	0	0
`,
    fibTrie: `        |-- 172.17.0.1
           /32 host LOCAL
        |-- 172.17.255.255
           /32 link BROADCAST
        |-- 192.0.2.2
           /32 host LOCAL
`,
    ifInet6: 'fe8000000000000000427bfffe7b8465 06 40 20 80  docker0\nfe8000000000000000fc00fffe000001 04 40 20 80     eth0\n',
  };

  it('has the addresses from /proc/net', () => {
    expect(idleAddresses('docker0', proc)).toEqual(['172.17.0.1/16', 'fe80::42:7bff:fe7b:8465/64']);
    expect(idleAddresses('br0', proc)).toEqual([]);
  });
});

describe('the interfaces of this machine', () => {
  it('are all of them, with their networks and flags', () => {
    const interfaces = listSystemInterfaces();
    const running = interfaces.flatMap(({ address, isIdle = false }) => (isIdle ? [] : address));
    const expected = Object.values(networkInterfaces()).flatMap((all = []) => all.map(({ address }) => address));
    expect(running.sort()).toEqual(expected.sort());
    for (const { isLoopback, cidr, flags } of interfaces) {
      expect(cidr).toMatch(/\/\d+$/);
      if (flags !== undefined) expect(flags.includes('loopback')).toBe(isLoopback);
    }
  });
});
