import { constants } from 'node:crypto';
import type { SecureContext, SecureContextOptions } from 'node:tls';
import { messageOf } from '@lictor/base';
import { asTrustAnchors } from './trust-anchors.ts';
import type { TlsMaterial, TlsParameters } from './types.ts';

/**
 * The options for node:tls. Only the CAs of `material` are trusted; if there are none, no CA is trusted, not even public ones. As in Go,
 * each CA is trusted on its own, so an intermediate CA (Vault's `issuing_ca`) does not need its root.
 */
export function secureContextOptions(
  { minVersion, ciphers }: TlsParameters,
  { caPems, certPem, keyPem }: TlsMaterial,
): SecureContextOptions {
  return {
    // Only a context with a certificate can serve. The others skip the conversion, because they often have all public CAs.
    ca: certPem === '' ? [...caPems] : caPems.map(asTrustAnchors),
    allowPartialTrustChain: true,
    ...(certPem === '' ? {} : { cert: certPem, key: keyPem.reveal() }),
    minVersion,
    // Set explicitly, because NODE_OPTIONS can change Node's defaults (--tls-max-v1.2, --tls-cipher-list).
    maxVersion: 'TLSv1.3',
    ciphers: ciphers === '' ? constants.defaultCoreCipherList : ciphers,
    // Renegotiation in TLS 1.2 could change the peer, and a session ticket would stay valid after the rotation of a CA (Envoy
    // CVE-2022-21654).
    secureOptions: constants.SSL_OP_NO_RENEGOTIATION | constants.SSL_OP_NO_TICKET,
  };
}

/** Plain messages for errors of OpenSSL. */
const CAUSES: readonly (readonly [RegExp, string])[] = [
  [/ee key too small/i, 'the key of the certificate is too short to be safe: RSA keys need 2048 bits'],
  [/ca key too small/i, 'the key of a CA in the chain is too short to be safe: RSA keys need 2048 bits'],
  [/md too weak/i, 'the certificate is signed with MD5 or SHA-1, which is not safe: it must be issued again'],
  [/no cipher match|no ciphers? available/i, 'none of the cipher suites is known to this OpenSSL'],
  [/key values mismatch/i, 'the private key belongs to another certificate'],
];

/** @throws Error with a plain message when OpenSSL rejects the options */
export function buildSecureContext(options: SecureContextOptions): SecureContext {
  try {
    return process.getBuiltinModule('node:tls').createSecureContext(options);
  } catch (thrown) {
    const reason = messageOf(thrown);
    throw new Error(CAUSES.find(([pattern]) => pattern.test(reason))?.[1] ?? reason, { cause: thrown });
  }
}
