import { isIP } from 'node:net';
import { joinHostPort } from '@lictor/base';
import { CommandFailure } from '../../../framework/command.ts';

const TABLE = 'inet lictor_proxy';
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
  /** The numeric IDs of the users whose outbound connections are not redirected, including the proxy's user. */
  readonly excludedUsers: readonly string[];
  /** The destination of DNS queries. With an empty address and a `dnsPort` of 0, they are not redirected. */
  readonly dnsAddress: string;
  readonly dnsPort: number;
}

/**
 * Returns a script for `nft` that replaces the rules of an earlier run in one transaction, for IPv4 and IPv6. Every value is validated
 * here, because some come from a registration and the script has the privilege to change the whole firewall.
 * @throws CommandFailure
 */
export function redirectionScript(redirection: Redirection): string {
  const { inboundPort, outboundPort, excludedInboundPorts, excludedOutboundPorts, excludedNetworks, excludedUsers } = redirection;
  const inbound = [
    ...excludedInboundPorts.map((text) => `tcp dport ${portRange(text)} return`),
    `meta l4proto tcp redirect to :${portRange(String(inboundPort))}`,
  ];
  const outbound = [
    ...dnsRules(redirection),
    ...excludedUsers.map((text) => `meta skuid ${userId(text)} return`),
    ...['127.0.0.0/8', '::1', ...excludedNetworks].map((text) => `${familyOf(text)} daddr ${text} return`),
    ...excludedOutboundPorts.map((text) => `tcp dport ${portRange(text)} return`),
    `meta l4proto tcp redirect to :${portRange(String(outboundPort))}`,
  ];
  const chains = [...chain('inbound', 'prerouting', inbound), ...chain('outbound', 'output', outbound)];
  // Deleting fails for a table that does not exist, so it is added first.
  return [`add table ${TABLE}`, `delete table ${TABLE}`, `table ${TABLE} {`, ...chains, '}', ''].join('\n');
}

function chain(name: string, hook: string, rules: readonly string[]): readonly string[] {
  return [`  chain ${name} {`, `    type nat hook ${hook} priority -100;`, ...rules.map((rule) => `    ${rule}`), '  }'];
}

/**
 * Returns the rules for DNS. With a port, only queries to `dnsAddress` are redirected, so that the resolver there can still ask other
 * resolvers.
 */
function dnsRules({ dnsAddress, dnsPort }: Redirection): readonly string[] {
  if (dnsAddress === '' && dnsPort === 0) return [];
  const address = dnsAddress || '127.0.0.1';
  if (isIP(address) === 0) throw invalid(address, 'an IP address');
  const family = familyOf(address);
  const scope = dnsPort === 0 ? `meta nfproto ipv${isIP(address)}` : `${family} daddr ${address}`;
  return ['udp', 'tcp'].map((protocol) => `${scope} ${protocol} dport 53 dnat ${family} to ${joinHostPort(address, dnsPort || 53)}`);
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
