import { describe, expect, it } from 'vitest';
import type { InterfaceAddress } from './interfaces.ts';
import { expandTemplate } from './functions.ts';

const ETHERNET = ['broadcast', 'multicast'];
const entry = (index: number, name: string, cidr: string, flags: readonly string[] = ETHERNET): InterfaceAddress => ({
  name,
  address: cidr.split('/', 1)[0] ?? '',
  isIpv4: !cidr.includes(':'),
  cidr,
  isLoopback: name === 'lo',
  flags,
  index,
  mtu: 1500,
});
const MACHINE = [
  entry(1, 'lo', '127.0.0.1/8', ['loopback']),
  entry(1, 'lo', '::1/128', ['loopback']),
  entry(2, 'eth0', '10.0.0.5/16'),
  entry(2, 'eth0', 'fe80::5054:ff:fe12:3456/64'),
  entry(2, 'eth0', '2600:1f14::7/64'),
  entry(3, 'eth1', '192.168.1.9/24'),
  entry(4, 'wan0', '8.8.4.4/30', ['pointtopoint', 'multicast']),
  entry(5, 'docker0', '172.17.0.1/16'),
];
const on = (machine: readonly InterfaceAddress[], text: string): string => expandTemplate(text, () => machine);
const withDefault = (name: string): readonly InterfaceAddress[] =>
  MACHINE.map((address) => ({ ...address, hasDefaultRoute: address.name === name }));

// The expected texts are those of go-sockaddr 1.0.7 for the same interfaces.
describe('a go-sockaddr template', () => {
  it.each([
    ['{{ . | include "name" "eth" | join "address" " " }}', '10.0.0.5 fe80::5054:ff:fe12:3456 2600:1f14::7 192.168.1.9'],
    ['{{ . | include "name" "^eth0$|^lo" | join "name" " " }}', 'lo lo eth0 eth0 eth0'],
    ['{{ . | include "name" "(?i)ETH1" | attr "address" }}', '192.168.1.9'],
    ['{{ . | include "address" "^192\\\\.168" | join "string" " " }}', '192.168.1.9/24'],
    ['{{ . | include "type" "IPv6" | join "address" " " }}', '::1 fe80::5054:ff:fe12:3456 2600:1f14::7'],
    ['{{ . | exclude "type" "ipv6" | join "address" " " }}', '127.0.0.1 10.0.0.5 192.168.1.9 8.8.4.4 172.17.0.1'],
    ['{{ . | include "network" "10.0.0.0/8|8.0.0.0/8" | join "address" " " }}', '10.0.0.5 8.8.4.4'],
    ['{{ . | include "network" "10.0.0.0/24" | join "address" " " }}', ''],
    ['{{ . | include "rfc" "1918" | join "address" " " }}', '10.0.0.5 192.168.1.9 172.17.0.1'],
    ['{{ . | exclude "RFC" "6890" | join "address" " " }}', '2600:1f14::7 8.8.4.4'],
    ['{{ . | include "size" "16" | join "address" " " }}', '10.0.0.5 172.17.0.1'],
    ['{{ . | include "flags" "loopback" | join "address" " " }}', '127.0.0.1 ::1'],
    ['{{ . | include "flags" "forwardable" | join "address" " " }}', '10.0.0.5 2600:1f14::7 192.168.1.9 8.8.4.4 172.17.0.1'],
    [
      '{{ . | include "flags" "forwardable|up" | join "address" " " }}',
      '127.0.0.1 ::1 10.0.0.5 fe80::5054:ff:fe12:3456 2600:1f14::7 192.168.1.9 8.8.4.4 172.17.0.1',
    ],
    ['{{ . | include "flags" "link-local unicast" | join "address" " " }}', 'fe80::5054:ff:fe12:3456'],
    ['{{ . | include "flags" "point-to-point" | join "address" " " }}', '8.8.4.4'],
    [
      '{{ . | sort "type,-address" | join "address" " " }}',
      '192.168.1.9 172.17.0.1 127.0.0.1 10.0.0.5 8.8.4.4 fe80::5054:ff:fe12:3456 2600:1f14::7 ::1',
    ],
    ['{{ . | sort "-size" | limit 2 | join "string" " " }}', '127.0.0.1/8 ::1'],
    ['{{ . | sort "+name,-type" | unique "name" | join "name" " " }}', 'docker0 eth0 eth1 lo wan0'],
    ['{{ . | sort "private" | attr "address" }}', '::1'],
    ['{{ . | offset 2 | limit 1 | attr "string" }}', '10.0.0.5/16'],
    ['{{ . | offset -1 | attr "name" }}', 'docker0'],
    ['{{ . | include "name" "eth0" | math "network" "+2" | join "address" " " }}', '10.0.0.2 fe80::2 2600:1f14::2'],
    [
      '{{ . | include "name" "eth0" | math "network" "-1" | join "address" " " }}',
      '10.0.255.255 fe80::ffff:ffff:ffff:ffff 2600:1f14::ffff:ffff:ffff:ffff',
    ],
    ['{{ . | include "name" "eth0" | math "address" "-6" | join "address" " " }}', '9.255.255.255 fe80::5054:ff:fe12:3450 2600:1f14::1'],
    ['{{ . | include "name" "eth0" | math "mask" "8" | join "string" " " }}', '10.0.0.0/8 fe00::/8 2600::/8'],
    ['{{ . | include "name" "eth0" | join "netmask" "," }}', '255.255.0.0,ffff:ffff:ffff:ffff::,ffff:ffff:ffff:ffff::'],
    ['{{ . | include "name" "eth0" | join "network" "," }}', '10.0.0.0,fe80::,2600:1f14::'],
    ['{{ . | include "name" "eth0" | join "mask_bits" "," }}', '16,64,64'],
    [
      '{{ . | include "name" "eth0" | join "binary" "," }}',
      '00001010000000000000000000000101,11111110100000000000000000000000000000000000000000000000000000000101000001010100000000001111111111111110000100100011010001010110,00100110000000000001111100010100000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000111',
    ],
    ['{{ . | include "name" "eth0" | join "hex" "," }}', '0a000005,fe80000000000000505400fffe123456,26001f14000000000000000000000007'],
    ['{{ . | include "name" "eth0" | join "first_usable" "," }}', '10.0.0.1,fe80::,2600:1f14::'],
    ['{{ . | include "name" "eth0" | join "last_usable" "," }}', '10.0.255.254,fe80::ffff:ffff:ffff:ffff,2600:1f14::ffff:ffff:ffff:ffff'],
    [
      '{{ . | include "name" "eth0" | join "octets" "," }}',
      '10 0 0 5,254 128 0 0 0 0 0 0 80 84 0 255 254 18 52 86,38 0 31 20 0 0 0 0 0 0 0 0 0 0 0 7',
    ],
    ['{{ . | include "name" "eth0" | join "size" "," }}', '65536,18446744073709551616,18446744073709551616'],
    ['{{ . | include "name" "eth0" | join "type" "," }}', 'IPv4,IPv6,IPv6'],
    ['{{ . | include "name" "eth0" | join "flags" "," }}', 'up|broadcast|multicast,up|broadcast|multicast,up|broadcast|multicast'],
    ['{{ . | include "name" "eth0" | join "port" "," }}', '0,0,0'],
    ['{{ . | include "name" "wan0" | attr "broadcast" }} {{ . | include "name" "wan0" | attr "uint32" }}', '8.8.4.7 134743044'],
    ['{{ . | include "name" "none" | attr "address" }}', ''],
    [
      '{{ range . | include "name" "eth" }}{{ .Name }}/{{ .SockAddr }} {{ end }}',
      'eth0/10.0.0.5/16 eth0/fe80::5054:ff:fe12:3456/64 eth0/2600:1f14::7/64 eth1/192.168.1.9/24 ',
    ],
    [
      '{{ with $eth := . | include "name" "^eth" }}{{ range $i, $a := $eth }}{{ if gt $i 0 }},{{ end }}{{ attr "address" $a }}{{ end }}{{ end }}',
      '10.0.0.5,fe80::5054:ff:fe12:3456,2600:1f14::7,192.168.1.9',
    ],
    ['{{ if eq (. | include "name" "eth9" | len) 0 }}none{{ else }}some{{ end }}', 'none'],
    ['{{ printf "%s:%d" (. | include "name" "eth1" | attr "address") 8301 }}', '192.168.1.9:8301'],
    ['{{/* the office */}}10.0.0.1 {{- " " }}{{ . | attr `name` -}} ', '10.0.0.1 lo'],
    ['{{ (index . 2).SockAddr }}', '10.0.0.5/16'],
  ])('%s', (text, expected) => {
    expect(on(MACHINE, text)).toBe(expected);
  });

  it.each([
    ['{{ GetPrivateIP }}', 'eth1', '192.168.1.9'],
    ['{{ GetPrivateIP }}', 'docker0', '172.17.0.1'],
    ['{{ GetPrivateIP }}', 'wan0', '10.0.0.5'],
    ['{{ GetPrivateInterfaces | join "address" " " }}', 'eth1', '192.168.1.9 10.0.0.5 172.17.0.1'],
    ['{{ GetDefaultInterfaces | join "address" " " }}', 'eth0', '10.0.0.5 fe80::5054:ff:fe12:3456 2600:1f14::7'],
    ['{{ GetAllInterfaces | sort "default" | attr "name" }}', 'wan0', 'wan0'],
    ['{{ GetPublicIP }}', 'eth0', '2600:1f14::7'],
    ['{{ GetPublicIP }}', 'wan0', '8.8.4.4'],
    ['{{ GetPublicInterfaces | join "address" " " }}', 'wan0', '8.8.4.4 2600:1f14::7'],
    ['{{ GetPrivateIPs }}', 'eth1', '10.0.0.5 172.17.0.1 192.168.1.9'],
    ['{{ GetPublicIPs }}', 'eth1', '8.8.4.4 2600:1f14::7'],
    ['{{ GetInterfaceIP "eth" }}', 'eth1', '10.0.0.5'],
    ['{{ GetInterfaceIP "^lo$" }}', 'eth1', ''],
    ['{{ GetInterfaceIPs "eth0" }}', 'eth1', '10.0.0.5 fe80::5054:ff:fe12:3456 2600:1f14::7'],
    ['{{ GetInterfaceIP "nope" }}', 'eth1', ''],
  ])('%s, with the default route through %s', (text, name, expected) => {
    expect(on(withDefault(name), text)).toBe(expected);
  });

  it.each([
    ['100.64.3.7/16', '100.64.3.7'],
    ['fd00::7/64', 'fd00::7'],
    // Routers do not forward this address.
    ['169.254.7.7/16', ''],
  ])('GetPrivateIP of a machine with %s alone is %j', (cidr, expected) => {
    expect(on([...MACHINE.slice(0, 2), entry(2, 'eth0', cidr)], '{{ GetPrivateIP }}')).toBe(expected);
  });

  it('is returned unchanged when it has no action', () => {
    expect(expandTemplate('a }} b', () => [])).toBe('a }} b');
  });

  it('calculates IPv6 addresses from the network, where go-sockaddr 1.0.7 leaves the address space', () => {
    expect(on(MACHINE, '{{ GetInterfaceIPs "eth0" }} {{ . | include "name" "eth0" | math "network" "+0" | join "address" " " }}')).toBe(
      '10.0.0.5 fe80::5054:ff:fe12:3456 2600:1f14::7 10.0.0.0 fe80:: 2600:1f14::',
    );
  });

  it.each([
    ['{{ GetX }}', 'function "GetX" not defined'],
    ['{{ GetDefaultInterfaces }}', 'no default interface found'],
    ['{{ GetAllInterfaces | shuffle }}', 'function "shuffle" not defined'],
    ['{{ . | include "moon" "x" }}', 'invalid selector "moon"'],
    ['{{ . | include "name" "(" }}', 'error calling include'],
    ['{{ . | include "rfc" "1" }}', 'unsupported RFC "1"'],
    ['{{ . | include "flags" "sideways" }}', 'unknown interface flag: "sideways"'],
    ['{{ . | include "type" "IPX" }}', 'unsupported type "ipx"'],
    ['{{ . | sort "beauty" }}', 'unknown sort type: "beauty"'],
    ['{{ . | attr "moon" }}', 'unsupported attribute name "moon"'],
    ['{{ . | unique "size" }}', 'unsupported unique constraint "size"'],
    ['{{ . | offset 9 }}', 'exceeds the number of interfaces (8)'],
    ['{{ . | math "address" "2" }}', 'a whole number with its sign is needed'],
    ['{{ limit 1 }}', 'wrong number of args for limit: want 2 got 1'],
    ['{{ GetPrivateIP | limit 1 }}', 'expected a list of interfaces; found 10.0.0.5'],
    ['{{ GetPrivateIP', 'unclosed action'],
    ['{{ if . }}', '{{if}} is not ended'],
    ['{{ end }}', 'unexpected {{end}}'],
    ['{{ .Foo }}', "can't evaluate field Foo"],
    ['{{ $x }}', 'variable "$x" is not declared'],
    ['{{ range 99999999 }}{{ end }}', 'more than 100000 steps'],
    [`${'{{ if . }}'.repeat(60)}`, 'nested more than 50 deep'],
    ['{{ printf "%999999999d" 1 }}', 'wider than 256'],
  ])('is refused: %s', (text, message) => {
    expect(() => on(MACHINE, text)).toThrow(message);
  });
});
