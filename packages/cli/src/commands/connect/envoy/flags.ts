import { booleanFlag, type FlagValues, portFlag, stringFlag } from '../../../framework/flags.ts';
import { type ClientFlagValues, tenancyFlags } from '../../../framework/http-flags.ts';
import { gatewayFlags } from '../gateway-registration.ts';

export const envoyFlags = {
  'sidecar-for': stringFlag('Run the only sidecar of the local service instance with this ID. Also CONNECT_SIDECAR_FOR.', '', 'id'),
  'proxy-id': stringFlag('Run the proxy or gateway with this ID. Also CONNECT_PROXY_ID.', '', 'id'),
  'node-name': stringFlag('Find -proxy-id on this node of the catalog instead of at the agent, which must be a server.', '', 'name'),
  ...gatewayFlags,
  'mesh-gateway': booleanFlag('This is the old form of -gateway=mesh.'),
  register: booleanFlag('Register the gateway at the agent first.'),
  service: stringFlag("Set the gateway's service name. Default: its kind, such as mesh-gateway.", '', 'name'),
  bootstrap: booleanFlag('Print the bootstrap, which contains the token, instead of running Envoy.'),
  'envoy-binary': stringFlag('Run this program. Default: envoy in PATH.', '', 'path'),
  'envoy-version': stringFlag(
    "Warn if this version of Envoy is not supported, also with -bootstrap. Default: the program's own.",
    '',
    'version',
  ),
  'ignore-envoy-compatibility': booleanFlag("Do not check Envoy's version."),
  'admin-bind': stringFlag(
    "Serve Envoy's admin interface here. It gives full control of the proxy. Default: localhost:19000.",
    'localhost:19000',
    'address',
  ),
  'admin-access-log-path': stringFlag(
    'Log requests to the admin interface in this file, unless proxy-defaults has AccessLogs.',
    '',
    'file',
  ),
  'grpc-addr': stringFlag(
    "Set the agent's gRPC address: host:port, https://host:port or unix:///path. Also CONSUL_GRPC_ADDR. Default: the agent's port on localhost.",
    '',
    'address',
  ),
  'grpc-ca-file': stringFlag('Verify the gRPC port with the CAs in this PEM file. Also CONSUL_GRPC_CACERT. Default: -ca-file.', '', 'file'),
  'grpc-ca-path': stringFlag(
    'Verify the gRPC port with the CAs in this directory. Also CONSUL_GRPC_CAPATH. Default: -ca-path.',
    '',
    'directory',
  ),
  'no-central-config': booleanFlag("Ignore the bootstrap keys in the proxy's config."),
  'omit-deprecated-tags': booleanFlag('Leave out the old tags of metrics, such as consul.service beside consul.destination.service.'),
  'envoy-ready-bind-address': stringFlag('Serve /ready at this IP address. Requires -envoy-ready-bind-port.', '', 'ip'),
  'envoy-ready-bind-port': portFlag('Serve /ready at this port. Requires -envoy-ready-bind-address.'),
  'prometheus-backend-port': portFlag('Forward scrapes of envoy_prometheus_bind_addr to this port instead of the admin interface.'),
  'prometheus-scrape-path': stringFlag(
    'Serve the metrics of envoy_prometheus_bind_addr at this path. Default: /metrics.',
    '/metrics',
    'path',
  ),
  'prometheus-cert-file': stringFlag('Serve envoy_prometheus_bind_addr by TLS with this certificate. Requires a key and a CA.', '', 'file'),
  'prometheus-key-file': stringFlag('Read the key of -prometheus-cert-file from this file.', '', 'file'),
  'prometheus-ca-file': stringFlag('Verify the certificates that scrapers present with the CAs in this file.', '', 'file'),
  'prometheus-ca-path': stringFlag('Verify the certificates that scrapers present with the CAs in this directory.', '', 'directory'),
  'enable-config-gen-logging': booleanFlag('Log the steps taken before Envoy starts to standard error.'),
  ...tenancyFlags,
} as const;

export type EnvoyFlagValues = FlagValues<typeof envoyFlags> & ClientFlagValues;
