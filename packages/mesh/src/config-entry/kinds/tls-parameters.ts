import { type EdgeTlsParameters, rejected } from '@lictor/protocol/internal';
import { boolean, kept, list, object, string, toggle } from '../../fields.ts';

/** The Envoy secret discovery service from which a gateway gets its certificate. */
export const sds = object({ ClusterName: string(), CertResource: string() });
/** The TLS settings of a gateway or of one of its listeners. */
export const gatewayTls = object({
  Enabled: kept(boolean()),
  SDS: toggle(sds),
  TLSMinVersion: string(),
  TLSMaxVersion: string(),
  CipherSuites: list(string()),
});
/** The TLS settings for one service of a gateway. */
export const gatewayServiceTls = object({ SDS: toggle(sds) });

const VERSIONS = ['TLS_AUTO', 'TLSv1_0', 'TLSv1_1', 'TLSv1_2', 'TLSv1_3'];
/** Cipher suites can be configured only with these minimum versions, because those of TLS 1.3 are fixed. */
const CONFIGURABLE = ['', 'TLS_AUTO', 'TLSv1_0', 'TLSv1_1', 'TLSv1_2'];
const SUITES = [
  'TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256',
  'TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256',
  'TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256',
  'TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256',
  'TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA',
  'TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA',
  'TLS_RSA_WITH_AES_128_GCM_SHA256',
  'TLS_RSA_WITH_AES_128_CBC_SHA',
  'TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384',
  'TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384',
  'TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA',
  'TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA',
  'TLS_RSA_WITH_AES_256_GCM_SHA384',
  'TLS_RSA_WITH_AES_256_CBC_SHA',
];

/** @throws LictorError `rejected`, with `prefix` before the message */
export function validateTlsParameters(tls: EdgeTlsParameters, prefix = ''): void {
  const { TLSMinVersion: minVersion, TLSMaxVersion: maxVersion, CipherSuites: cipherSuites } = tls;
  for (const version of [minVersion, maxVersion]) {
    if (version !== '' && !VERSIONS.includes(version)) {
      throw rejected(`${prefix}no matching TLS version found for ${version}, please specify one of [${VERSIONS.join(', ')}]`);
    }
  }
  const isOrdered = minVersion !== '' && maxVersion !== '' && minVersion !== 'TLS_AUTO' && maxVersion !== 'TLS_AUTO';
  if (isOrdered && VERSIONS.indexOf(maxVersion) < VERSIONS.indexOf(minVersion)) {
    throw rejected(`${prefix}configuring max version ${maxVersion} less than the configured min version ${minVersion} is invalid`);
  }
  if (cipherSuites.length === 0) return;
  if (!CONFIGURABLE.includes(minVersion)) {
    throw rejected(
      `${prefix}configuring CipherSuites is only applicable to connections negotiated with TLS 1.2 or earlier, TLSMinVersion is set to ${minVersion}`,
    );
  }
  const unknown = cipherSuites.find((suite) => !SUITES.includes(suite));
  if (unknown !== undefined) throw rejected(`${prefix}unsupported Envoy cipher suite: ${unknown}`);
}

/** Whether a name is valid in a certificate or as a TLS server name. It may begin with `*.`. */
export function isServerName(name: string): boolean {
  return name.length <= 253 && /^(?:\*\.)?(?:[\w-]{1,63}\.)*[\w-]{1,63}$/.test(name);
}
