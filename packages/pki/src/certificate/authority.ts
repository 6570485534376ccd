import { Oid, write } from '../der/index.ts';
import { keyId, keyIdOfSpki, type PrivateKey, publicKeyOf, spkiDer } from '../keys/index.ts';
import { trustDomainOf } from '../spiffe/index.ts';
import { buildCertificate } from './build.ts';
import {
  authorityKeyIdExtension,
  basicConstraintsExtension,
  copiedExtension,
  keyUsageExtension,
  subjectAltNameExtension,
  subjectKeyIdExtension,
} from './extensions-write.ts';
import { CA_KEY_USAGE } from './key-usage.ts';
import { commonName, EMPTY_NAME } from './names.ts';
import type { ParsedCertificate } from './parse.ts';

interface Validity {
  /** The start of the period of validity, in ms since the Unix epoch. */
  readonly notBeforeMs: number;
  /** The end of the period of validity, in ms since the Unix epoch. */
  readonly notAfterMs: number;
}

export interface RootOptions extends Validity {
  /** The private key of the CA. */
  readonly key: PrivateKey;
  /** The serial number, which must be positive and unique for its issuer. */
  readonly serial: number | bigint;
  /** The common name of the root's subject. */
  readonly commonName: string;
  /** The cluster's ID, from which the trust domain `<id>.consul` is made. */
  readonly clusterId: string;
}

/** A CA certificate with its key, which signs other certificates. */
export interface Signer {
  readonly certificate: ParsedCertificate;
  /** The private key of the CA. */
  readonly key: PrivateKey;
}

export interface IntermediateOptions extends Validity {
  /** The CA that signs the certificate. */
  readonly signer: Signer;
  /** The serial number, which must be positive and unique for its issuer. */
  readonly serial: number | bigint;
  /** The cluster's ID, from which the trust domain `<id>.consul` is made. */
  readonly clusterId: string;
  /** The SubjectPublicKeyInfo of the new CA. */
  readonly spki: Uint8Array;
}

export interface CrossSignedOptions extends Validity {
  /** The CA that signs the certificate. */
  readonly signer: Signer;
  /** The serial number, which must be positive and unique for its issuer. */
  readonly serial: number | bigint;
  /** The new root. */
  readonly root: ParsedCertificate;
}

/** Builds a self-signed root with the same fields as Consul's; PEM. */
export function buildRoot(options: RootOptions): string {
  const publicKey = publicKeyOf(options.key);
  const id = keyId(publicKey);
  const name = commonName(options.commonName);
  return buildCertificate(
    {
      ...options,
      issuer: name,
      subject: name,
      spki: spkiDer(publicKey),
      extensions: [
        keyUsageExtension(CA_KEY_USAGE),
        basicConstraintsExtension(true),
        subjectKeyIdExtension(id),
        authorityKeyIdExtension(id),
        subjectAltNameExtension({ uris: [signingUri(options.clusterId)] }, false),
      ],
    },
    options.key,
  );
}

/** Builds an intermediate CA with path length 0: it can sign leaf certificates, but no further CA; PEM. */
export function buildIntermediate(options: IntermediateOptions): string {
  return buildCertificate(
    {
      ...options,
      issuer: write.encoded(options.signer.certificate.subject),
      subject: EMPTY_NAME,
      extensions: [
        keyUsageExtension(CA_KEY_USAGE),
        basicConstraintsExtension(true, 0),
        subjectKeyIdExtension(keyIdOfSpki(options.spki)),
        authorityKeyIdExtension(signerKeyId(options.signer)),
        subjectAltNameExtension({ uris: [signingUri(options.clusterId)] }, true),
      ],
    },
    options.signer.key,
  );
}

/** Builds a cross-signed certificate: the new root's name, key and constraints, signed by the old root; PEM. */
export function buildCrossSigned(options: CrossSignedOptions): string {
  const { root, signer } = options;
  const copied = [Oid.keyUsage, Oid.extKeyUsage, Oid.basicConstraints, Oid.subjectKeyIdentifier, Oid.subjectAltName].flatMap((oid) => {
    const extension = root.extensions.raw.get(oid);
    return extension === undefined ? [] : [copiedExtension(oid, extension.critical, extension.value)];
  });
  return buildCertificate(
    {
      serial: options.serial,
      issuer: write.encoded(signer.certificate.subject),
      subject: write.encoded(root.subject),
      notBeforeMs: options.notBeforeMs,
      notAfterMs: options.notAfterMs,
      spki: root.spki,
      extensions: [...copied, authorityKeyIdExtension(signerKeyId(signer))],
    },
    signer.key,
  );
}

/**
 * The subject key id in the signer's certificate, which OpenSSL needs to find the issuer. It is read instead of computed, because an
 * external root may use another hash.
 */
export function signerKeyId(signer: Signer): Buffer {
  return signer.certificate.subjectKeyId ?? keyIdOfSpki(signer.certificate.spki);
}

function signingUri(clusterId: string): string {
  return `spiffe://${trustDomainOf(clusterId)}`;
}
