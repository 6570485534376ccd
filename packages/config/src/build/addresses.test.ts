import { describe, expect, it } from 'vitest';
import { loadConfig, NOTHING_REQUESTED } from '../load.ts';
import type { InterfaceAddress } from '../sockaddr/index.ts';
import { LOOPBACK, PRIVATE, testEnvironment } from '../testing/environment.ts';

const address = (cidr: string, name = 'eth0'): InterfaceAddress => ({
  name,
  address: cidr.split('/', 1)[0] ?? '',
  isIpv4: !cidr.includes(':'),
  cidr,
  isLoopback: name === 'lo',
});
const REQUEST = { ...NOTHING_REQUESTED, configPaths: ['/a.hcl'] };
const load = (hcl: string, interfaces: InterfaceAddress[] = [LOOPBACK, PRIVATE]) =>
  loadConfig(REQUEST, testEnvironment({ '/a.hcl': `data_dir = "/data" ${hcl}` }, interfaces));

describe('an agent that is bound to every address', () => {
  it.each([
    ['10.1.2.3/8', '10.1.2.3'],
    ['172.31.0.9/16', '172.31.0.9'],
    ['192.168.0.7/24', '192.168.0.7'],
    ['100.64.3.7/16', '100.64.3.7'],
    ['100.127.255.1/10', '100.127.255.1'],
    ['169.254.7.7/16', '169.254.7.7'],
    ['192.0.0.8/24', '192.0.0.8'],
    ['192.0.2.2/24', '192.0.2.2'],
    ['fd00::7/64', 'fd00::7'],
  ])('advertises its only private address, %s', (cidr, expected) => {
    expect(load('', [LOOPBACK, address(cidr)]).advertiseAddress).toBe(expected);
  });

  it('advertises loopback when the machine has no other address', () => {
    expect(load('', [LOOPBACK, address('::1/128', 'lo')]).advertiseAddress).toBe('127.0.0.1');
  });

  it('ignores a bridge without a carrier', () => {
    const bridge = { ...address('172.17.0.1/16', 'docker0'), isIdle: true };
    expect(load('', [LOOPBACK, PRIVATE, bridge]).advertiseAddress).toBe('10.0.0.5');
    expect(load('client_addr = "{{ GetInterfaceIP \\"docker0\\" }}"', [LOOPBACK, PRIVATE, bridge]).clientAddresses).toEqual(['172.17.0.1']);
  });

  it.each([
    ['100.128.0.1/10', 'No private IPv4 address found'],
    ['8.8.8.8/24', 'No private IPv4 address found'],
    ['fe80::1/64', 'No private IPv4 address found'],
  ])('does not fall back to loopback on a machine with %s', (cidr, message) => {
    expect(() => load('', [LOOPBACK, address(cidr)])).toThrow(message);
  });

  it.each([
    ['2600:1f14::7/64', '2600:1f14::7'],
    ['2a00::1/64', '2a00::1'],
  ])('advertises its only public address with IPv6, %s', (cidr, expected) => {
    const interfaces = [address('::1/128', 'lo'), address('fe80::1/64'), address('fd00::1/64'), address('2001:db8::1/64'), address(cidr)];
    expect(load('bind_addr = "::"', interfaces).advertiseAddress).toBe(expected);
  });
});

describe('a template', () => {
  const BOTH = '{{ GetAllInterfaces | include \\"type\\" \\"IPv4\\" | join \\"address\\" \\" \\" }}';
  const ETH0 = '{{ GetInterfaceIP \\"eth0\\" }}';

  it('works in every option for which Consul expands one', () => {
    const config = load(`server = true bootstrap = true
      bind_addr = "${ETH0}" advertise_addr = "${ETH0}" advertise_addr_wan = "${ETH0}" serf_lan = "${ETH0}" serf_wan = "${ETH0}"
      client_addr = "${BOTH}" addresses { dns = "${ETH0}" http = "${BOTH}" https = "${ETH0} 127.0.0.1" grpc = "${ETH0}" } ports { https = 8501 }
      retry_join = ["${BOTH}", "a name"] retry_join_wan = ["${ETH0}"] recursors = ["${BOTH}", "10.0.0.5", "8.8.8.8"]`);
    expect(config).toMatchObject({
      bindAddress: '10.0.0.5',
      advertiseAddress: '10.0.0.5',
      advertiseAddressWan: '10.0.0.5',
      clientAddresses: ['127.0.0.1', '10.0.0.5'],
      dnsListen: [{ host: '10.0.0.5' }],
      httpListen: [{ host: '127.0.0.1' }, { host: '10.0.0.5' }],
      httpsListen: [{ host: '10.0.0.5' }, { host: '127.0.0.1' }],
    });
    expect(config.gossip.lan).toMatchObject({ bindAddress: '10.0.0.5', join: { addresses: ['127.0.0.1', '10.0.0.5', 'a name'] } });
    expect(config.gossip.wan).toMatchObject({ bindAddress: '10.0.0.5', join: { addresses: ['10.0.0.5'] } });
    expect(config.dns.recursors).toEqual(['127.0.0.1', '10.0.0.5', '8.8.8.8']);
  });

  it.each([
    [`bind_addr = "${BOTH}"`, 'bind_addr cannot contain multiple addresses'],
    [`advertise_addr = "${BOTH}"`, 'advertise_addr: multiple addresses found: 127.0.0.1 10.0.0.5'],
    [`serf_lan = "${BOTH}"`, 'serf_lan: multiple addresses found: 127.0.0.1 10.0.0.5'],
    ['serf_wan = "unix:///x"', 'serf_wan cannot be a unix socket'],
    ['bind_addr = "{{ GetInterfaceIP \\"eth7\\" }}"', 'bind_addr cannot be empty: {{ GetInterfaceIP "eth7" }} finds no address'],
    ['bind_addr = "{{ GetDefaultInterfaces | attr \\"address\\" }}"', 'no default interface found'],
    ['addresses { grpc = "x" }', 'addresses.grpc: invalid ip address: x'],
    ['recursors = ["{{ GetX }}"]', 'recursors: error parsing "{{ GetX }}": function "GetX" not defined'],
    ['recursors = ["unix:///x"]', 'DNS Recursors cannot be unix sockets: unix:///x'],
  ])('is refused: %s', (hcl, message) => {
    expect(() => load(hcl)).toThrow(message);
  });
});

describe('a configuration that may be for another machine', () => {
  const validate = (hcl: string, interfaces: InterfaceAddress[]) => {
    const problems: string[] = [];
    const environment = testEnvironment({ '/a.hcl': `data_dir = "/data" ${hcl}` }, interfaces);
    loadConfig(REQUEST, { ...environment, onMachineProblem: (problem) => void problems.push(problem) });
    return problems;
  };

  it.each([
    ['', [], 'No private IPv4 address found'],
    ['', [PRIVATE, address('192.168.0.7/24')], 'Multiple private IPv4 addresses found'],
    ['bind_addr = "::"', [LOOPBACK], 'No public IPv6 address found'],
    ['bind_addr = "{{ GetInterfaceIP \\"eth7\\" }}"', [LOOPBACK], 'bind_addr cannot be empty'],
    ['bind_addr = "{{ GetPrivateIPs }}"', [PRIVATE, address('192.168.0.7/24')], 'bind_addr cannot contain multiple addresses'],
    ['client_addr = "{{ GetDefaultInterfaces | attr \\"address\\" }}"', [LOOPBACK, PRIVATE], 'no default interface found'],
  ])('is valid with a warning about this machine: %s', (hcl, interfaces, problem) => {
    expect(validate(hcl, interfaces)).toEqual([expect.stringContaining(problem)]);
  });

  it('is refused for errors that exist on every machine', () => {
    expect(() => validate('bind_addr = "10.0.0.1 10.0.0.2"', [])).toThrow('bind_addr cannot contain multiple addresses');
    expect(() => validate('bind_addr = "{{ GetX }}"', [])).toThrow('function "GetX" not defined');
  });
});
