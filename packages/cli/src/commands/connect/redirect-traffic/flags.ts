import { booleanFlag, listFlag, portFlag, stringFlag } from '../../../framework/flag-types.ts';
import { tenancyFlags } from '../../../framework/http-flags.ts';

export const redirectFlags = {
  'proxy-uid': stringFlag('Let the connections of this user pass, as which the proxy runs. Required.', '', 'number'),
  'proxy-id': stringFlag('Take the ports from the proxy that is registered with this ID.', '', 'id'),
  'node-name': stringFlag('Find -proxy-id on this node of the catalog instead of at the agent.', '', 'name'),
  'proxy-inbound-port': portFlag('Redirect inbound connections to this port. Required without -proxy-id.'),
  'proxy-outbound-port': portFlag('Redirect outbound connections to this port. Default: 15001.'),
  'exclude-inbound-port': listFlag('Let inbound connections to this port or range pass. May be given more than once.', 'port'),
  'exclude-outbound-port': listFlag('Let outbound connections to this port or range pass. May be given more than once.', 'port'),
  'exclude-outbound-cidr': listFlag('Let outbound connections to this address or network pass. May be given more than once.', 'cidr'),
  'exclude-uid': listFlag('Let outbound connections of this user pass. May be given more than once.', 'number'),
  'consul-dns-ip': stringFlag('Send DNS queries to this address.', '', 'ip'),
  'consul-dns-port': portFlag('Send only the DNS queries for -consul-dns-ip, by default 127.0.0.1, to this port of it.'),
  netns: stringFlag('Apply the rules in the network namespace with this path. Requires nsenter.', '', 'path'),
  'dry-run': booleanFlag('Print the rules instead of applying them.'),
  ...tenancyFlags,
} as const;
