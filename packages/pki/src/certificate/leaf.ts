import { write } from '../der/index.ts';
import { keyIdOfSpki } from '../keys/index.ts';
import { formatSpiffeId, type SpiffeId } from '../spiffe/index.ts';
import { type Signer, signerKeyId } from './authority.ts';
import { buildCertificate } from './build.ts';
import {
  authorityKeyIdExtension,
  basicConstraintsExtension,
  keyUsageExtension,
  leafExtKeyUsageExtension,
  subjectAltNameExtension,
  subjectKeyIdExtension,
} from './extensions-write.ts';
import { LEAF_KEY_USAGE } from './key-usage.ts';
import { EMPTY_NAME } from './names.ts';

export interface LeafOptions {
  /** The CA that signs the certificate. */
  readonly signer: Signer;
  /** The serial number, which must be positive and unique for its issuer. */
  readonly serial: number | bigint;
  /** The identity, which becomes the certificate's only URI. */
  readonly id: SpiffeId;
  /** The DNS names of an agent, a server or an ingress gateway. Default: none. */
  readonly dnsNames?: readonly string[];
  /** The IP addresses of an agent. Default: none. */
  readonly ips?: readonly string[];
  /** The SubjectPublicKeyInfo of the certificate request. */
  readonly spki: Uint8Array;
  /** The start of the period of validity, in ms since the Unix epoch. */
  readonly notBeforeMs: number;
  /** The end of the period of validity, in ms since the Unix epoch. */
  readonly notAfterMs: number;
}

/**
 * Builds a leaf certificate like Consul's: with an empty subject and the identity in a critical URI SAN; PEM.
 * @throws PkiError invalid-san
 */
export function buildLeaf(options: LeafOptions): string {
  const { signer, id, dnsNames = [], ips = [] } = options;
  return buildCertificate(
    {
      serial: options.serial,
      issuer: write.encoded(signer.certificate.subject),
      subject: EMPTY_NAME,
      notBeforeMs: options.notBeforeMs,
      notAfterMs: options.notAfterMs,
      spki: options.spki,
      extensions: [
        keyUsageExtension(LEAF_KEY_USAGE),
        leafExtKeyUsageExtension(),
        basicConstraintsExtension(false),
        subjectKeyIdExtension(keyIdOfSpki(options.spki)),
        authorityKeyIdExtension(signerKeyId(signer)),
        subjectAltNameExtension({ uris: [formatSpiffeId(id)], dnsNames, ips }, true),
      ],
    },
    signer.key,
  );
}
