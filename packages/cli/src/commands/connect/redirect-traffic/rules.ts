import { isIP } from 'node:net';
import { joinHostPort } from '@lictor/base';
import { CommandFailure } from '../../../framework/command.ts';

const TABLE = 'inet lictor_proxy';
const IS_SYN = 'tcp flags & (syn | ack) == syn';
const MAX_PORT = 65_535;
const MAX_USER_ID = 2 ** 32 - 2;

export interface Redirection {
  readonly inboundPort: number;
  readonly outboundPort: number;
  /** Ports, or ranges such as `8000:8010`. */
  readonly excludedInboundPorts: readonly string[];
  readonly excludedOutboundPorts: readonly string[];
  /** IP addresses or CIDRs. */
  readonly excludedNetworks: readonly string[];
  /** The numeric ID of the user as which the proxy runs. */
  readonly proxyUser: string;
  /** The numeric IDs of further users whose outbound connections are not redirected. */
  readonly excludedUsers: readonly string[];
  /** The destination of DNS queries. With an empty address and a `dnsPort` of 0, they are not redirected. */
  readonly dnsAddress: string;
  readonly dnsPort: number;
  /** Whether `dnsPort` also gets the queries for other addresses than `dnsAddress`. */
  readonly takesAllDns: boolean;
}

/**
 * Returns a script for `nft` that replaces the rules of an earlier run in one transaction, for IPv4 and IPv6. Every value is validated
 * here, because some come from a registration and the script has the privilege to change the whole firewall.
 * @throws CommandFailure
 */
export function redirectionScript(redirection: Redirection): string {
  const { inboundPort, outboundPort, excludedInboundPorts, excludedOutboundPorts, excludedNetworks, proxyUser, excludedUsers } =
    redirection;
  const excluded = excludedInboundPorts.map((text) => `tcp dport ${portRange(text)} return`);
  const proxyPort = portRange(String(inboundPort));
  // This chain sees only the first packet of a connection. One that is no SYN belongs to a connection that the proxy opened before the rules
  // existed, such as the one to its server. A redirection would reset it, and a drop would hold up its updates until the proxy next writes.
  const inbound = [...excluded, `${IS_SYN} redirect to :${proxyPort}`];
  // A caller could send such a packet first, so that its SYN counts as part of a known connection and is not redirected.
  const guard = ['iifname "lo" return', ...excluded, `${IS_SYN} tcp dport != ${proxyPort} drop`];
  const outbound = [
    ...dnsRules(redirection),
    ...[proxyUser, ...excludedUsers].map((text) => `meta skuid ${userId(text)} return`),
    // The kernel routes all of the namespace's own addresses through this device, and not only those of loopback.
    'oifname "lo" return',
    ...excludedNetworks.map((text) => `${familyOf(text)} daddr ${text} return`),
    ...excludedOutboundPorts.map((text) => `tcp dport ${portRange(text)} return`),
    `meta l4proto tcp redirect to :${portRange(String(outboundPort))}`,
  ];
  const chains = [
    ...chain('inbound', 'nat hook prerouting', inbound),
    ...chain('guard', 'filter hook input', guard),
    ...chain('outbound', 'nat hook output', outbound),
  ];
  // Deleting fails for a table that does not exist, so it is added first.
  return [`add table ${TABLE}`, `delete table ${TABLE}`, `table ${TABLE} {`, ...chains, '}', ''].join('\n');
}

function chain(name: string, type: string, rules: readonly string[]): readonly string[] {
  return [`  chain ${name} {`, `    type ${type} priority -100;`, ...rules.map((rule) => `    ${rule}`), '  }'];
}

function dnsRules(redirection: Redirection): readonly string[] {
  const { dnsAddress, dnsPort } = redirection;
  if (dnsAddress === '' && dnsPort === 0) return [];
  const address = dnsAddress || '127.0.0.1';
  if (isIP(address) === 0) throw invalid(address, 'an IP address');
  const action = `dnat ${familyOf(address)} to ${joinHostPort(address, dnsPort || 53)}`;
  return dnsScopes(redirection, address).flatMap((scope) => ['udp', 'tcp'].map((protocol) => `${scope} ${protocol} dport 53 ${action}`));
}

/** Selects the queries that go to the resolver at `address`. A resolver in this namespace must still be able to ask other resolvers. */
function dnsScopes({ dnsPort, takesAllDns, proxyUser }: Redirection, address: string): readonly string[] {
  const all = `meta nfproto ipv${isIP(address)}`;
  if (dnsPort === 0) return [all];
  const forResolver = `${familyOf(address)} daddr ${address}`;
  return takesAllDns ? [forResolver, `${all} meta skuid != ${userId(proxyUser)}`] : [forResolver];
}

function portRange(text: string): string {
  const [, from, to = from] = /^(\d+)(?:[:-](\d+))?$/.exec(text) ?? [];
  const [first, last] = [Number(from), Number(to)];
  if (!(first >= 1 && first <= last && last <= MAX_PORT)) throw invalid(text, 'a port or a range of ports');
  return first === last ? String(first) : `${first}-${last}`;
}

function userId(text: string): number {
  if (!/^\d+$/.test(text) || Number(text) > MAX_USER_ID) throw invalid(text, 'a numeric user ID');
  return Number(text);
}

function familyOf(network: string): 'ip' | 'ip6' {
  const [, address = '', length = '0'] = /^([\da-f.:]+)(?:\/(0|[1-9]\d*))?$/i.exec(network) ?? [];
  const version = isIP(address);
  if (version === 0 || Number(length) > (version === 4 ? 32 : 128)) throw invalid(network, 'an IP address or a CIDR');
  return version === 4 ? 'ip' : 'ip6';
}

function invalid(text: string, expected: string): CommandFailure {
  return new CommandFailure(`${JSON.stringify(text)} is not ${expected}`);
}
