import type { RuntimeConfig } from '../runtime-config.ts';
import type { RawReader } from '../source/index.ts';
import { invalidOption, isAddress } from './rules.ts';

export function buildAutoEncrypt(raw: RawReader): RuntimeConfig['autoEncrypt'] {
  return {
    tls: raw.boolean('auto_encrypt.tls'),
    allowTls: raw.boolean('auto_encrypt.allow_tls'),
    dnsSans: raw.strings('auto_encrypt.dns_san'),
    ipSans: raw.strings('auto_encrypt.ip_san').filter(isAddress),
  };
}

/** Checks the settings of auto_encrypt. @throws InputError @returns the warnings, with Consul's texts where it has them */
export function validateAutoEncrypt(
  { server, devMode, autoEncrypt, internalRpcTls, aclEnabled }: RuntimeConfig,
  raw: RawReader,
): readonly string[] {
  const { tls, allowTls } = autoEncrypt;
  if (server && tls) throw invalidOption('auto_encrypt.tls', 'can only be used on a client.');
  if (!server && allowTls) throw invalidOption('auto_encrypt.allow_tls', 'can only be used on a server.');
  const warnings = raw
    .strings('auto_encrypt.ip_san')
    .filter((ip) => !isAddress(ip))
    .map((ip) => `Cannot parse ip ${JSON.stringify(ip)} from AutoEncrypt.IPSAN`);
  const { verifyIncoming, certFile, caFile, caPath } = internalRpcTls;
  if (allowTls && !devMode && certFile === '') {
    warnings.push('auto_encrypt.allow_tls has no effect on a server without a certificate for tls.internal_rpc');
  } else if (allowTls && !verifyIncoming) {
    warnings.push(
      'auto_encrypt.allow_tls without tls.internal_rpc.verify_incoming: servers also accept callers that have no certificate. Set verify_incoming as soon as all agents use TLS.',
    );
  }
  if (allowTls && !aclEnabled) {
    warnings.push('auto_encrypt.allow_tls without ACLs: any host that reaches the RPC port gets the certificate of a client');
  }
  if (tls && caFile === '' && caPath === '') {
    warnings.push('auto_encrypt.tls without a CA in tls.internal_rpc.ca_file: the first host that answers is believed to be a server');
  }
  return warnings;
}
