import { messageOf } from '@lictor/base';
import { Secret } from '@lictor/protocol/internal';
import { loadCas } from './authorities.ts';
import { validityWarnings } from './certificates.ts';
import { chainWarnings, readPair } from './pair.ts';
import { readTlsFile, TlsFileError } from './read-file.ts';
import { buildSecureContext, secureContextOptions } from './secure-context.ts';
import type { TlsFiles, TlsMaterial, TlsParameters } from './types.ts';

export interface LoadedTls {
  readonly material: TlsMaterial;
  /** Problems that do not prevent the use of the files, such as an expired certificate or a chain in the wrong order. */
  readonly warnings: readonly string[];
}

const SAFE_DEFAULTS: TlsParameters = { minVersion: 'TLSv1.2', ciphers: '' };

/**
 * Loads certificates, key and CAs, and checks that they match each other and `parameters`, so that errors appear now and not in the first
 * handshake.
 * @throws TlsFileError with the file and the cause
 */
export function loadTlsFiles(files: TlsFiles, nowMs: number, parameters: TlsParameters = SAFE_DEFAULTS): LoadedTls {
  const { certFile, keyFile } = files;
  const authorities = loadCas(files, nowMs);
  if (certFile === '' || keyFile === '') {
    return { material: { caPems: authorities.pems, certPem: '', keyPem: new Secret('') }, warnings: authorities.warnings };
  }
  const { certPem, keyPem, chain } = readPair(readTlsFile(certFile), readTlsFile(keyFile), files);
  const material = { caPems: authorities.pems, certPem, keyPem };
  try {
    buildSecureContext(secureContextOptions(parameters, material));
  } catch (error) {
    throw new TlsFileError(certFile, `${certFile}: ${messageOf(error)}`, { cause: error });
  }
  const [leaf] = chain;
  const warnings = [
    ...authorities.warnings,
    ...(leaf === undefined
      ? []
      : [...validityWarnings(leaf, certFile, nowMs), ...cipherWarnings(leaf.publicKey.asymmetricKeyType, certFile, parameters)]),
    ...chainWarnings(chain, certFile),
  ];
  return { material, warnings };
}

/** The cipher suites of TLS 1.2 require a specific type of key. */
function cipherWarnings(keyType: string | undefined, certFile: string, { minVersion, ciphers }: TlsParameters): readonly string[] {
  const wanted = keyType === 'rsa' ? '-RSA-' : '-ECDSA-';
  if (ciphers === '' || minVersion === 'TLSv1.3' || ciphers.split(':').some((suite) => suite.includes(wanted))) return [];
  const kind = keyType === 'rsa' ? 'an RSA' : 'an EC';
  return [`${certFile}: none of the configured tls_cipher_suites goes with ${kind} key, so callers must speak TLS 1.3`];
}
