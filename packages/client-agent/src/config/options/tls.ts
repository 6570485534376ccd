import { option } from './types.ts';

const protocols = ['defaults', 'https', 'grpc', 'internal_rpc'] as const;

const inert = { status: 'inert' } as const;

/** TLS of the agent's listeners and of traffic between nodes. */
export const tlsOptions = [
  ...protocols.flatMap((protocol) => [
    option(`tls.${protocol}.ca_file`, 'string', 'Accept certificates of the CA in this PEM file.'),
    option(`tls.${protocol}.cert_file`, 'string', 'Read the certificate from this PEM file.'),
    option(`tls.${protocol}.key_file`, 'string', 'Read the private key from this PEM file.'),
    option(
      `tls.${protocol}.ca_path`,
      'string',
      'Accept certificates of the CAs in the PEM files of this directory. `ca_file` takes precedence.',
    ),
    option(`tls.${protocol}.tls_min_version`, 'string', 'Set the lowest allowed version of TLS: TLSv1_2 or TLSv1_3.'),
    option(`tls.${protocol}.tls_cipher_suites`, 'string', 'Allow these cipher suites for TLS 1.2: IANA names, separated by commas.'),
    option(`tls.${protocol}.verify_incoming`, 'bool', 'Require clients to present a certificate of the configured CA.'),
  ]),
  ...protocols.map((protocol) => {
    if (protocol === 'grpc')
      return option(`tls.${protocol}.verify_outgoing`, 'bool', 'This option is an error, because the gRPC listener opens no connections.');
    return option(
      `tls.${protocol}.verify_outgoing`,
      'bool',
      'Connect to servers with TLS and verify their certificates.',
      protocol === 'https' ? inert : {},
    );
  }),
  ...protocols.map((protocol) => {
    const isHere = protocol === 'defaults' || protocol === 'internal_rpc';
    const doc = isHere
      ? 'Require the name `server.<dc>.<domain>` in the certificates of servers, also for Raft.'
      : 'This option is an error here. Set it in tls.defaults or tls.internal_rpc.';
    return option(`tls.${protocol}.verify_server_hostname`, 'bool', doc);
  }),
  ...protocols.map((protocol) => {
    if (protocol === 'grpc') return option(`tls.${protocol}.use_auto_cert`, 'bool', 'Use the certificate of auto_encrypt.');
    return option(`tls.${protocol}.use_auto_cert`, 'bool', 'This option is an error here. Set it in tls.grpc.');
  }),
  option('ca_file', 'string', 'This is an old name.', { status: 'deprecated', replacedBy: 'tls.defaults.ca_file' }),
  option('ca_path', 'string', 'This is an old name.', { status: 'deprecated', replacedBy: 'tls.defaults.ca_path' }),
  option('cert_file', 'string', 'This is an old name.', { status: 'deprecated', replacedBy: 'tls.defaults.cert_file' }),
  option('key_file', 'string', 'This is an old name.', { status: 'deprecated', replacedBy: 'tls.defaults.key_file' }),
  option('tls_min_version', 'string', 'This is an old name.', { status: 'deprecated', replacedBy: 'tls.defaults.tls_min_version' }),
  option('tls_cipher_suites', 'string', 'This is an old name.', { status: 'deprecated', replacedBy: 'tls.defaults.tls_cipher_suites' }),
  option('verify_incoming', 'bool', 'This is an old name.', { status: 'deprecated', replacedBy: 'tls.defaults.verify_incoming' }),
  option('verify_incoming_https', 'bool', 'This is an old name.', { status: 'deprecated', replacedBy: 'tls.https.verify_incoming' }),
  option('verify_incoming_rpc', 'bool', 'This is an old name.', { status: 'deprecated', replacedBy: 'tls.internal_rpc.verify_incoming' }),
  option('verify_outgoing', 'bool', 'This is an old name.', { status: 'deprecated', replacedBy: 'tls.defaults.verify_outgoing' }),
  option('verify_server_hostname', 'bool', 'This is an old name.', {
    status: 'deprecated',
    replacedBy: 'tls.internal_rpc.verify_server_hostname',
  }),
  option('tls_prefer_server_cipher_suites', 'bool', 'This option has no effect since TLS 1.3.', { status: 'inert' }),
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
  option('auto_config', 'map', 'Configure clients through a token.', { status: 'inert' }),
] as const;
