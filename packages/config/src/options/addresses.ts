import { ignoredBecause, option } from './types.ts';

/** The addresses that the agent listens on and advertises. They may be go-sockaddr templates. */
export const addressOptions = [
  option('bind_addr', 'string', 'Listen on this address for cluster traffic.', { flag: 'bind', default: '0.0.0.0', dev: '127.0.0.1' }),
  option('client_addr', 'string', 'Listen on these addresses for HTTP, DNS and gRPC. Separate them by spaces.', {
    flag: 'client',
    default: '127.0.0.1',
  }),
  option(
    'advertise_addr',
    'string',
    'Tell other nodes to use this address for the agent. Default: bind_addr, or the only private IPv4 address.',
    {
      flag: 'advertise',
    },
  ),
  option('advertise_addr_ipv4', 'string', 'Set the tagged address `lan_ipv4`.'),
  option('advertise_addr_ipv6', 'string', 'Set the tagged address `lan_ipv6`.'),
  option('advertise_addr_wan', 'string', 'Tell other datacenters to use this address for the agent. Default: advertise_addr.', {
    flag: 'advertise-wan',
  }),
  option('advertise_addr_wan_ipv4', 'string', 'Set the tagged address `wan_ipv4`.'),
  option('advertise_addr_wan_ipv6', 'string', 'Set the tagged address `wan_ipv6`.'),
  option('tagged_addresses', 'stringMap', 'Set additional addresses for the node, keyed by tag.'),
  option('addresses.dns', 'string', 'Listen on this address for DNS, instead of client_addr.'),
  option('addresses.http', 'string', 'Listen on this address or `unix:///path` for HTTP, instead of client_addr.'),
  option('addresses.https', 'string', 'Listen on this address for HTTPS, instead of client_addr.'),
  option('addresses.grpc', 'string', 'Listen on this address or `unix:///path` for gRPC, instead of client_addr.'),
  option('addresses.grpc_tls', 'string', 'Listen on this address for gRPC with TLS, instead of client_addr.'),
  option('ports.dns', 'int', 'Set the port for DNS over UDP and TCP; -1 disables it.', { flag: 'dns-port', default: 8600 }),
  option('ports.http', 'int', 'Set the port of the HTTP API; -1 disables it.', { flag: 'http-port', default: 8500 }),
  option('ports.https', 'int', 'Set the port of the HTTPS API; -1 disables it.', { flag: 'https-port', default: -1 }),
  option('ports.grpc', 'int', 'Set the port for xDS and gRPC without TLS; -1 disables it.', { flag: 'grpc-port', default: -1, dev: 8502 }),
  option('ports.grpc_tls', 'int', 'Set the port for xDS and gRPC with TLS; -1 disables it. Default: 8503 on servers, -1 on clients.', {
    flag: 'grpc-tls-port',
  }),
  option('ports.serf_lan', 'int', 'Set the port for gossip in the datacenter.', { flag: 'serf-lan-port', default: 8301 }),
  option('ports.serf_wan', 'int', 'Set the port for gossip between datacenters; -1 disables it.', { flag: 'serf-wan-port', default: 8302 }),
  option('ports.server', 'int', 'Set the port for RPC from agents and between servers.', { flag: 'server-port', default: 8300 }),
  option('ports.proxy_min_port', 'int', 'Set the first port of managed proxies.', {
    default: 20000,
    ...ignoredBecause('the agent starts no proxies'),
  }),
  option('ports.proxy_max_port', 'int', 'Set the last port of managed proxies.', {
    default: 20255,
    ...ignoredBecause('the agent starts no proxies'),
  }),
  option('ports.sidecar_min_port', 'int', 'Set the first port for sidecars without a configured port.', { default: 21000 }),
  option('ports.sidecar_max_port', 'int', 'Set the last port for sidecars without a configured port.', { default: 21255 }),
  option('ports.expose_min_port', 'int', 'Set the first port for checks that are exposed through a proxy.', { default: 21500 }),
  option('ports.expose_max_port', 'int', 'Set the last port for checks that are exposed through a proxy.', { default: 21755 }),
  option('serf_lan', 'string', 'Listen on this address for gossip in the datacenter.', { flag: 'serf-lan-bind' }),
  option('serf_wan', 'string', 'Listen on this address for gossip between datacenters.', { flag: 'serf-wan-bind' }),
  option('unix_sockets.user', 'string', 'Set the owner of the Unix sockets for HTTP and gRPC: a number, or a name in /etc/passwd.'),
  option('unix_sockets.group', 'string', 'Set the group of the Unix sockets for HTTP and gRPC: a number, or a name in /etc/group.'),
  option('unix_sockets.mode', 'string', 'Set the mode of the Unix sockets for HTTP and gRPC, in octal.'),
] as const;
