import { type Attributes, ignoredBecause, oldName, option } from './types.ts';

const protocols = ['defaults', 'https', 'grpc', 'internal_rpc'] as const;
type Protocol = (typeof protocols)[number];

/** The fields of `RuntimeConfig` that have the settings of each listener. */
const SETTINGS = { https: 'http', grpc: 'grpc.tls', internal_rpc: 'internalRpcTls' } as const;

/** The attributes of an option that names a TLS file. A reload reads these files again for every listener. */
function file(protocol: Protocol, name: string, field: 'caFile' | 'caPath' | 'certFile' | 'keyFile'): Attributes {
  return protocol === 'defaults' ? {} : { inherits: `tls.defaults.${name}`, reloads: [`${SETTINGS[protocol]}.${field}`] };
}

/** The attributes of a handshake option. A reload changes it for HTTPS and gRPC, but not for calls between agents. */
function parameter(protocol: Protocol, name: string, field: 'minVersion' | 'ciphers'): Attributes {
  if (protocol === 'defaults') return {};
  return { inherits: `tls.defaults.${name}`, ...(protocol !== 'internal_rpc' && { reloads: [`${SETTINGS[protocol]}.${field}`] }) };
}

/** The attributes of a `verify_*` option, whose change needs a restart. */
function verification(protocol: Protocol, name: string): Attributes {
  return protocol === 'defaults' ? { default: false } : { inherits: `tls.defaults.${name}` };
}

/** TLS of the agent's listeners and of traffic between nodes. */
export const tlsOptions = [
  ...protocols.flatMap((protocol) => [
    option(`tls.${protocol}.ca_file`, 'string', 'Trust the CA in this PEM file.', file(protocol, 'ca_file', 'caFile')),
    option(`tls.${protocol}.cert_file`, 'string', 'Read the certificate from this PEM file.', file(protocol, 'cert_file', 'certFile')),
    option(`tls.${protocol}.key_file`, 'string', 'Read the private key from this PEM file.', file(protocol, 'key_file', 'keyFile')),
    option(
      `tls.${protocol}.ca_path`,
      'string',
      'Trust the CAs in this directory of PEM files. `ca_file` takes precedence.',
      file(protocol, 'ca_path', 'caPath'),
    ),
    option(
      `tls.${protocol}.tls_min_version`,
      'string',
      'Set the minimum TLS version: TLSv1_2 or TLSv1_3.',
      parameter(protocol, 'tls_min_version', 'minVersion'),
    ),
    option(
      `tls.${protocol}.tls_cipher_suites`,
      'string',
      'Allow these cipher suites for TLS 1.2: IANA names, separated by commas.',
      parameter(protocol, 'tls_cipher_suites', 'ciphers'),
    ),
    option(
      `tls.${protocol}.verify_incoming`,
      'bool',
      'Require a client certificate signed by the configured CA (mutual TLS).',
      verification(protocol, 'verify_incoming'),
    ),
  ]),
  ...protocols.map((protocol) => {
    if (protocol === 'grpc')
      return option(`tls.${protocol}.verify_outgoing`, 'bool', 'This option is an error, because the gRPC listener opens no connections.');
    return option(
      `tls.${protocol}.verify_outgoing`,
      'bool',
      'Connect to servers with TLS and verify their certificates.',
      protocol === 'https' ? ignoredBecause('the HTTPS listener opens no connections') : verification(protocol, 'verify_outgoing'),
    );
  }),
  ...protocols.map((protocol) => {
    const key = `tls.${protocol}.verify_server_hostname` as const;
    if (protocol === 'https' || protocol === 'grpc')
      return option(key, 'bool', 'This option is an error here. Set it in tls.defaults or tls.internal_rpc.');
    const doc = 'Require the name `server.<dc>.<domain>` in the certificates of servers, also for Raft.';
    return option(key, 'bool', doc, verification(protocol, 'verify_server_hostname'));
  }),
  ...protocols.map((protocol) => {
    if (protocol === 'grpc')
      return option(`tls.${protocol}.use_auto_cert`, 'bool', 'Use the certificate of auto_encrypt.', { default: false });
    return option(`tls.${protocol}.use_auto_cert`, 'bool', 'This option is an error here. Set it in tls.grpc.');
  }),
  oldName('ca_file', 'string', 'tls.defaults.ca_file'),
  oldName('ca_path', 'string', 'tls.defaults.ca_path'),
  oldName('cert_file', 'string', 'tls.defaults.cert_file'),
  oldName('key_file', 'string', 'tls.defaults.key_file'),
  oldName('tls_min_version', 'string', 'tls.defaults.tls_min_version'),
  oldName('tls_cipher_suites', 'string', 'tls.defaults.tls_cipher_suites'),
  oldName('verify_incoming', 'bool', 'tls.defaults.verify_incoming'),
  oldName('verify_incoming_https', 'bool', 'tls.https.verify_incoming'),
  oldName('verify_incoming_rpc', 'bool', 'tls.internal_rpc.verify_incoming'),
  oldName('verify_outgoing', 'bool', 'tls.defaults.verify_outgoing'),
  oldName('verify_server_hostname', 'bool', 'tls.internal_rpc.verify_server_hostname'),
  option(
    'tls_prefer_server_cipher_suites',
    'bool',
    "Prefer the server's order of cipher suites.",
    ignoredBecause('Consul has dropped it too'),
  ),
  option('auto_encrypt.tls', 'bool', 'Get the certificate of this client agent from the servers.', { default: false }),
  option('auto_encrypt.allow_tls', 'bool', 'Issue certificates to client agents. The server needs a certificate itself.', {
    default: false,
  }),
  option('auto_encrypt.dns_san', 'strings', 'Add these DNS names to the certificate of `auto_encrypt.tls`, besides localhost.'),
  option(
    'auto_encrypt.ip_san',
    'strings',
    'Add these IP addresses to the certificate of `auto_encrypt.tls`, besides the loopback addresses.',
  ),
  option('auto_config', 'map', 'Let client agents [get their settings](auto-config.md) from the servers with a JWT.'),
] as const;
